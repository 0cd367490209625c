package consumer_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/payload/xlsx/xlsxtest"
	"signalbox.internal/node/service"
)

// Each workbook has about 1 KiB, but its rows need most of the node's budget of 1 MiB.
func TestWorkbooksWaitForMemory(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		var running atomic.Int32
		dir, i := t.TempDir(), &importer{do: func(*service.Call) error {
			defer running.Add(-1)
			if n := running.Add(1); n > 1 {
				t.Errorf("%d calls run at a time", n)
			}
			time.Sleep(time.Second)
			return nil
		}}
		start(t, "a", dir, i, `,"max_in_flight":4,"file":{"settle":"0s"}`)
		book := xlsxtest.Workbook(slices.Repeat([][]string{{strings.Repeat("x", 1000)}}, 60))
		for n := range 4 {
			write(t, filepath.Join(dir, fmt.Sprintf("%d.xlsm", n)), string(book))
		}
		time.Sleep(time.Minute)
		if got := len(i.seen()); got != 4 {
			t.Errorf("got %d calls, want 4", got)
		}
	})
}
