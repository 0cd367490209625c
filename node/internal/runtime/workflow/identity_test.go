package workflow

import (
	"testing"
	"time"

	"signalbox.internal/node/wire/workflowapi"
)

func TestOneRequestAdoptsTheSignalOfAnEarlierRelease(t *testing.T) {
	signal := func(key, service string) workflowapi.WorkflowEvent {
		return workflowapi.WorkflowEvent{Kind: kindSignal, Name: "scanned", Key: key, Service: service}
	}
	r := newTestRun()
	r.note(signal("outdated", "scan"))
	r.odbTime = r.odbTime.Add(adoptionWindow + time.Second)
	r.note(signal("former", "scan"))
	for _, c := range []struct{ id, service, former, want string }{
		{"a", "scan", "outdated", "a"},
		{"a", "scan", "unknown", "a"},
		{"a", "other", "former", "a"},
		{"b", "scan", "former", "former"},
		{"c", "scan", "former", "c"},
		{"b", "scan", "former", "former"},
	} {
		if got := r.signalID(signal(c.id, c.service), c.former); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
