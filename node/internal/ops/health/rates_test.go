package health

import (
	"testing"
	"time"
)

func TestWindow(t *testing.T) {
	t.Parallel()
	type sample struct {
		after         time.Duration
		total, failed int64
	}
	for name, tc := range map[string]struct {
		samples []sample
		want    calls
	}{
		"all calls fail":                {[]sample{{0, 31, 31}, {4 * time.Minute, 0, 0}}, calls{Total: 31, Failed: 31}},
		"failures leave the window":     {[]sample{{0, 31, 31}, {4 * time.Minute, 2, 1}, {2 * time.Minute, 0, 0}}, calls{Total: 2, Failed: 1}},
		"nine successes":                {[]sample{{0, 31, 31}, {time.Second, 9, 0}}, calls{Total: 40, Failed: 31}},
		"ten successes":                 {[]sample{{0, 31, 31}, {time.Second, 9, 0}, {time.Second, 1, 0}}, calls{Total: 10}},
		"a failure after a recovery":    {[]sample{{0, 31, 31}, {time.Second, 10, 0}, {time.Second, 1, 1}}, calls{Total: 11, Failed: 1}},
		"a lucky streak at 5%":          {[]sample{{0, 200, 10}, {time.Second, 199, 0}}, calls{Total: 399, Failed: 10}},
		"a failure is explained late":   {[]sample{{0, 1, 1}, {time.Second, -1, -1}}, calls{}},
		"a failure interrupts a streak": {[]sample{{0, 31, 31}, {time.Second, 6, 0}, {time.Second, 1, 1}, {time.Second, 6, 0}}, calls{Total: 44, Failed: 32}},
	} {
		var w window
		now := time.Now()
		for _, s := range tc.samples {
			now = now.Add(s.after)
			w.advance(now, w.total+s.total, w.failed+s.failed)
		}
		if got := w.sum(); got != tc.want {
			t.Errorf("%s: got %+v, want %+v", name, got, tc.want)
		}
	}
}
