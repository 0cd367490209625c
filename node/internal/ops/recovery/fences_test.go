package recovery

import (
	"testing"
	"time"
)

// A second restore of one backup starts above everything that the first can have issued.
func TestFenceMargin(t *testing.T) {
	made := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	first, second := fenceMargin(made, made.Add(time.Minute)), fenceMargin(made, made.Add(2*time.Minute))
	if second-first != 600_000 {
		t.Errorf("a minute adds %d", second-first)
	}
	if got := fenceMargin(made, time.Unix(0, 0)); got != 36_000_000 {
		t.Errorf("with a clock in the past the margin is %d", got)
	}
}
