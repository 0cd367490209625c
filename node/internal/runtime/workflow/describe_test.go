package workflow

import (
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/platform/admission"
)

func TestClosedRunPromisesNoUndo(t *testing.T) {
	r := newTestRun()
	r.accept(request{Steps: []stepRequest{{Name: "a", Service: "a"}}})
	r.applyOutcome(r.Steps[0], outcome{class: unknown})
	r.close(action{byParent: true})
	if got := r.problem(); !strings.Contains(got, "may have happened") || strings.Contains(got, "undo") {
		t.Errorf("got %q, want the unknown outcome and no undo", got)
	}
}

// limitedService applies limits to one service.
type limitedService struct {
	admission.Limits
	name string
}

func (l limitedService) Applies(_, name string) bool { return name == l.name }

func TestDelayedStepNamesTheLimit(t *testing.T) {
	m := &Runner{cfg: Config{Limits: limitedService{name: "limited"}}}
	for name, want := range map[string]bool{"limited": true, "free": false} {
		r := newTestRun()
		r.accept(request{Steps: []stepRequest{{Name: "a", Service: name}}})
		r.odbTime = r.odbTime.Add(time.Minute)
		if got := m.limitWarning(r); (got != nil && got.Cause.Is(stepLimited.Code)) != want {
			t.Errorf("%s: got %q, want a warning: %t", name, got, want)
		}
	}
}
