package health

import (
	"testing"
	"time"

	"signalbox.internal/node/trace"
)

func TestRunningDuplicateIsNoFailure(t *testing.T) {
	m := &Monitor{cfg: Config{Now: time.Now}}
	for code, want := range map[string]int{"delivery_in_progress": 0, "deduplication_unavailable": 1} {
		e := &trace.Exchange{Details: new(trace.Details)}
		e.Channel, e.Fault = "hook", trace.Fault{Status: 503, Code: code}
		m.Take(e)
		if got := len(m.rates.notes.take()); got != want {
			t.Errorf("%s: %d failures, want %d", code, got, want)
		}
	}
}
