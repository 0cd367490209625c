package scheduler_test

import (
	"context"
	"fmt"
	"testing"

	"signalbox.internal/odb"
	"signalbox.internal/scheduler"
	"signalbox.internal/scheduler/crew"
)

func TestRepairRecountsFailures(t *testing.T) {
	for name, x := range map[string]struct {
		run  int // from the oldest
		cid  string
		want string
	}{
		"resend of the latest":  {2, "resend", "done 0"},
		"resend of an older":    {1, "resend", "done 1"},
		"discard of the latest": {2, "", "dismissed 2"},
	} {
		t.Run(name, func(t *testing.T) {
			start(t, func(c *cluster) {
				leader := c.leader().sched
				c.service = func(context.Context, crew.Order) crew.Outcome {
					return crew.Outcome{State: odb.RunFailed, Reason: "no"}
				}
				c.define("job", "job", map[string]any{"service": "work", "cron": "* * * * *"})
				c.advanceTo("00:03:30")
				for range 2 {
					if !leader.Repair(c.ctx, scheduler.Repair{Run: c.ledger()[x.run].ID, CID: x.cid, By: "ann"}) {
						c.Fatal("the repair was not stored")
					}
				}
				states, err := c.db.JobStates(c.ctx)
				if err != nil || len(states) != 1 {
					c.Fatalf("got the states %+v, %v", states, err)
				}
				if got := fmt.Sprint(c.ledger()[x.run].State, " ", states[0].Failures); got != x.want {
					c.Errorf("got %s, want %s", got, x.want)
				}
			}, "n1")
		})
	}
}
