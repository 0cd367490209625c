//go:build linux

package drill_test

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/statusapi"
)

// lastingJump is longer than a node ignores a step of its clock, so that its peers must veto the step.
const lastingJump = 15 * time.Second

// jumpClock offsets a node's clock for at least the given duration. All workloads must continue on all nodes,
// and the ODB must keep the real time.
func (r round) jumpClock(n *node, by, lasts time.Duration) {
	r.t.Helper()
	r.logf("  the clock of %s jumps by %s", n.Name, by)
	over := time.After(lasts + r.linger)
	n.SetClock(by)
	await(r.t, "a report of the wrong clock", func() error { return r.clockReported(n, true) })
	<-over
	since := time.Now()
	r.awaitRecovery()
	await(r.t, "the time of the last change", func() error {
		s, err := n.admin.Call(r.t.Context(), statusapi.GetStatus, wire.None{})
		if err != nil || s.LastChange == nil {
			return errors.Join(err, errors.New("the status has no last change"))
		}
		if at := s.LastChange.At; since.Sub(at) > time.Minute || time.Until(at) > time.Minute {
			r.t.Errorf("the ODB followed the clock of %s: a change is dated %s", n.Name, s.LastChange.At)
		}
		return nil
	})
	n.SetClock(0)
	await(r.t, "the report of the wrong clock to end", func() error { return r.clockReported(n, false) })
}

func (r round) clockReported(n *node, want bool) error {
	all, err := n.admin.List(r.t.Context(), statusapi.ListProblems, wire.None{})
	if err == nil && slices.ContainsFunc(all, func(p statusapi.NodeProblem) bool { return p.Kind == "clock" }) != want {
		err = fmt.Errorf("the problems are %+v", all)
	}
	return err
}
