package workflow

import (
	"context"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb/message"
)

var optionsRetained = message.Template{Code: "workflow_options_retained", Text: "retains {options}"}

// optionChanges describes the options that a migration changes, and those that it cannot.
type optionChanges struct{ adopted, retained []string }

func (c *optionChanges) adopt(format string, args ...any) {
	c.adopted = append(c.adopted, fmt.Sprintf(format, args...))
}

func (c *optionChanges) retain(format string, args ...any) {
	c.retained = append(c.retained, fmt.Sprintf(format, args...))
}

// describe returns the detail and the warnings of an outcome.
func (c *optionChanges) describe() (detail string, warnings message.List) {
	if len(c.adopted) > 0 {
		detail = "adopts " + enumerate(c.adopted)
	}
	if len(c.retained) > 0 {
		warnings.Add(optionsRetained.New("options", enumerate(c.retained)))
	}
	return detail, warnings
}

// adoptOptions gives the run's steps, their undos and its pending wait the options that another version declares.
// The SDKs report the options only of the next request, so each needs a replay.
func (m *Runner) adoptOptions(ctx context.Context, r *run, hash string, c *optionChanges) (*parking, error) {
	all := slices.Concat(r.requests())
	r.Undos = nil
	for i := 0; i < len(all); i++ {
		if e := all[i]; e.Kind != kindStep && e.Kind != kindChild && e != r.Wait {
			continue
		}
		q, obstacle, err := m.replayAfter(ctx, r, hash, all[:i])
		if obstacle == nil && err == nil && all[i] == r.Wait {
			obstacle = m.checkChildren(q)
		}
		if obstacle != nil || err != nil {
			return obstacle, err
		}
		group := all[i:min(i+max(len(q.Steps), 1), len(all))]
		if obstacle := r.adoptRequest(group, q, c); obstacle != nil {
			return obstacle, nil
		}
		i += len(group) - 1
	}
	for _, s := range r.Steps {
		if s.Kind == kindUndo {
			s.policy = r.events[s.Ref].policy
			s.Service = s.Undo
		}
		r.applyLost(s, c)
	}
	return nil, nil
}

// adoptRequest applies the options of a request to the events that it has caused: one, or a parallel group.
func (r *run) adoptRequest(group []*event, q request, c *optionChanges) *parking {
	requested := q.describe()
	for i, e := range group {
		if now := requested[i]; now.Kind != e.Kind || now.Name != e.Name {
			return mismatch(e, now)
		}
		var err error
		if e == r.Wait {
			err = r.adoptWait(q, c)
		} else {
			err = r.adoptStep(e, q.Steps[i], c)
		}
		if err != nil {
			return parkingFor(fmt.Errorf("%s: %w", title(e.WorkflowEvent), err))
		}
	}
	return nil
}

// adoptStep never removes an undo, because the step has happened with the promise of one.
func (r *run) adoptStep(e *event, declared stepRequest, c *optionChanges) error {
	p, err := declared.policy()
	if err != nil {
		return err
	}
	if p.Undo == "" && e.Undo != "" {
		p.Undo = e.Undo
		c.retain("the undo %s of %q", e.Undo, e.Name)
	}
	r.needUndo(p.Undo)
	if p == e.policy {
		return nil
	}
	pending := slices.ContainsFunc(r.Steps, func(s *step) bool { return &s.event == e })
	if pending || p.Undo != "" { // otherwise nothing uses the options again
		c.describePolicy(e.Name, e.policy, p)
	}
	e.policy, r.saved = p, 0 // rewrites the history
	return nil
}

func (c *optionChanges) describePolicy(name string, before, after policy) {
	if after.Undo != before.Undo {
		c.adopt("undo=%s for %q", after.Undo, name)
	}
	if after.Again && !before.Again {
		c.adopt("lost=again for %q", name)
	} else if before.Again && !after.Again {
		c.adopt("lost=park for %q", name)
	}
	if after.MaxAttempts != before.MaxAttempts {
		c.adopt("attempts=%d for %q", after.MaxAttempts, name)
	}
	if after.Delay != before.Delay {
		c.adopt("delay=%s for %q", after.Delay, name)
	}
}

// applyLost stops a repetition that the options no longer allow. A parked step still needs its decision.
func (r *run) applyLost(s *step, c *optionChanges) {
	switch {
	case s.Doubt && !s.Again && (s.Status == stepRetrying || s.Status == stepReady):
		s.Status = stepUnknown
		r.disarm()
		c.adopt("the parking of %q, which may have happened", s.Label())
	case s.Status == stepUnknown && s.Again:
		c.retain("the unknown outcome of %q until it is settled or retried", s.Label())
	}
}

// adoptWait counts a new duration from the start of the pending sleep or wait. It never ends one at once, which
// could undo all runs, and never overrides an operator's extension.
func (r *run) adoptWait(q request, c *optionChanges) error {
	probe := &run{odbTime: r.Wait.Began}
	probe.note(workflowapi.WorkflowEvent{Kind: kindStart})
	if err := probe.accept(q); err != nil {
		return err
	}
	if probe.Wait.Ask != r.Wait.Ask {
		r.Wait.Ask, r.Format = probe.Wait.Ask, max(r.Format, probe.Format)
		c.adopt("the option ask of its wait")
	}
	timed, wasTimed := probe.Timer != "", r.Timer != ""
	switch left := probe.Due.Sub(r.now()); {
	case timed == wasTimed && (probe.Wait.Delay-r.Wait.Delay).Abs() < time.Second: // that of w.sleepUntil is computed
		return nil
	case !timed:
		r.disarm()
		c.adopt("a wait without a timeout")
	case !r.Wait.Due.IsZero() && r.Due.After(probe.Due):
		c.retain("the deadline %s, which an operator has set", r.Due.UTC().Format(time.RFC3339))
	case left <= 0 && !wasTimed:
		c.retain("its wait without a timeout, because the new one has already passed")
		return nil
	case left <= 0:
		c.retain("the deadline %s, because the new one has already passed", r.Due.UTC().Format(time.RFC3339))
		return nil
	default:
		r.arm(left)
		c.adopt("the deadline %s", probe.Due.UTC().Format(time.RFC3339))
	}
	r.Wait.Delay = probe.Wait.Delay
	return nil
}
