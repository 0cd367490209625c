package resources

import "testing"

func TestPacePercent(t *testing.T) {
	for live, want := range map[uint64]int{0: 800, 8 << 20: 800, 16 << 20: 400, 64 << 20: 100, 128 << 20: 100, 192 << 20: 66, 1 << 30: 50} {
		if got := pacePercent(live, 800); got != want {
			t.Errorf("with %d MB live the percentage is %d, want %d", live>>20, got, want)
		}
	}
}
