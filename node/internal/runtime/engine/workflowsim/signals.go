package workflowsim

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"
)

// Signal is a signal of a [Scenario].
type Signal struct {
	Name, After, ID string
	By              *string
	Data            json.RawMessage

	at time.Duration
}

// scheduleSignals sorts the scenario's signals by time, and drops those with a repeated name and ID.
func (r *Run) scheduleSignals() (err error) {
	signals := slices.Clone(r.scenario.Signals)
	for i, s := range signals {
		signals[i].at, err = parseDuration("the time of the signal "+s.Name, s.After, 0, never)
		if err := cmp.Or(err, checkName("the name of a signal", s.Name), checkSize("the signal "+s.Name, s.Data)); err != nil {
			return err
		}
	}
	slices.SortStableFunc(signals, func(a, b Signal) int { return cmp.Compare(a.at, b.at) })
	seen := map[string]bool{}
	r.scenario.Signals = nil
	for _, s := range signals {
		if key := s.Name + "," + s.ID; s.ID == "" || !seen[key] {
			r.scenario.Signals, seen[key] = append(r.scenario.Signals, s), true
		}
	}
	return nil
}

func (r *Run) wait(names []string, timeout string) error {
	end, err := parseDuration("the timeout of w.wait", timeout, never, maxWait)
	for _, name := range names {
		err = cmp.Or(err, checkName("the name of a signal", name))
	}
	if err != nil {
		return err
	}
	if end != never {
		end += r.now
	}
	signals := r.scenario.Signals
	i := slices.IndexFunc(signals, func(s Signal) bool { return slices.Contains(names, s.Name) && (s.at <= r.now || s.at < end) })
	if i >= 0 {
		end = signals[i].at
	}
	if !r.advance(end) {
		if r.ending == "" {
			r.report.Awaits = names
		}
		return nil
	}
	var received any
	if i >= 0 {
		s := signals[i]
		received = map[string]any{"name": s.Name, "data": s.Data, "by": s.By}
		r.scenario.Signals = slices.Delete(signals, i, i+1)
		r.size, r.events = r.size+len(s.Data), r.events+1
	}
	r.record("wait", strings.Join(names, ","), received)
	return nil
}
