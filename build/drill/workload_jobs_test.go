//go:build linux

package drill_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/jobapi"
)

// jobsWorkload has a job that is due every second, and one that clients start. Both report
// each attempt to the partner, with the planned time or the operation's id.
type jobsWorkload struct {
	ledger
	partner partner
}

func (w *jobsWorkload) setup(c *cluster) fixture {
	w.partner.listen(c, "/jobs", 100*time.Millisecond)
	const policy = "service: jobs.work, overlap: allow, max_running: 1000, lost: again, retries: 5, backoff: 1s"
	return fixture{
		every: time.Second,
		definitions: "kind: job\nname: scheduled\nspec: {interval: 1s, missed: all, max_missed: 10000, " + policy + "}\n---\n" +
			"kind: job\nname: manual\nspec: {at: \"2099-01-01 00:00:00\", " + policy + "}\n",
		code: `
export const work = service({ name: "jobs.work", handle(ctx, input) {
  const { run, attempt, planned } = ctx.job;
  ctx.conn.http("partner").post("/jobs", { json: { id: input?.id, key: input?.id ? "#" + input.id : planned, token: run, attempt } });
} });`,
	}
}

func (w *jobsWorkload) step(ctx context.Context, n *node) {
	w.record(n, func(op *operation) error {
		run, err := n.admin.Call(ctx, jobapi.RunJobOp, wire.WithNameAndBody("manual", jobapi.RunJob{Payload: fmt.Appendf(nil, `{"id":%d}`, op.id)}))
		op.key = run.ID
		return err
	})
}

func (w *jobsWorkload) progress(n *node, since time.Time) error {
	if !w.partner.received(since, func(d delivery) bool { return d.ID == 0 && d.begin.After(since) }) {
		return errors.New("the scheduled job has not run")
	}
	return w.ledger.progress(n, since)
}

func (w *jobsWorkload) verify(t *testing.T, c *cluster, f findings) {
	until := time.Now()
	var scheduled, manual []jobapi.Run
	await(t, "all runs to finish", func() (err error) {
		if scheduled, err = finishedRuns(t.Context(), c.nodes[0], jobapi.ListRunsInput{Job: "scheduled", To: until}); err != nil {
			return err
		}
		if len(scheduled) == 0 || until.Sub(scheduled[0].Planned) > 2*time.Second {
			return errors.New("the scheduler has not caught up")
		}
		manual, err = finishedRuns(t.Context(), c.nodes[0], jobapi.ListRunsInput{Job: "manual", To: until})
		return err
	})
	t.Logf("%d scheduled runs", len(scheduled))
	for i, r := range scheduled[1:] {
		next := scheduled[i].Planned
		if next.Sub(r.Planned) != time.Second && !c.odbLoss.overlap(r.Planned, next) {
			f.add("gap or duplicate in the schedule", "%s follows %s", next.Format(clock), r.Planned.Format(clock))
		}
	}
	deliveries := w.partner.deliveries()
	attempts := groupBy(deliveries, func(d delivery) string { return fmt.Sprint(d.Token, "/", d.Attempt) })
	stored := map[string]bool{}
	for _, r := range slices.Concat(scheduled, manual) {
		stored[r.ID] = true
		switch {
		case r.State != "done" && !c.odbLoss.overlap(r.Planned, cmp.Or(r.Finished, r.Planned)):
			f.add("run not done", "%s of %s, planned %s, is %s: %s", r.ID, r.Job, r.Planned.Format(clock), r.State, r.Reason)
		case r.State == "done" && len(attempts[fmt.Sprint(r.ID, "/", r.Attempt)]) == 0:
			f.add("run done without work", "%s of %s, attempt %d", r.ID, r.Job, r.Attempt)
		}
	}
	for _, op := range only(c.odbLoss.excuse(w.operations()), confirmed) {
		if !stored[op.key] {
			f.add("confirmed run lost", "%v", op)
		}
	}
	for _, same := range attempts {
		if len(same) > 1 && !c.odbLoss.overlap(same[0].begin, same[0].end) {
			f.add("attempt executed more than once", "%v", same)
		}
	}
	for _, same := range groupBy(deliveries, deliveryKey) {
		first := same[0]
		if slices.ContainsFunc(same, func(d delivery) bool { return d.Token != first.Token }) {
			f.add("several runs for one planned time or request", "%v", same)
		}
		if !stored[first.Token] && first.end.Before(scheduled[0].Planned) && !c.odbLoss.overlap(first.begin, first.end) {
			f.add("work without a stored run", "%v", first)
		}
	}
}

// finishedRuns returns the matching runs, the newest first, or an error if one is still active.
func finishedRuns(ctx context.Context, n *node, q jobapi.ListRunsInput) (all []jobapi.Run, err error) {
	q.Limit = 1000
	for {
		page, err := n.admin.Call(ctx, jobapi.ListRuns, q)
		if err != nil {
			return nil, err
		}
		for _, r := range page.Items {
			if slices.Contains([]string{"planned", "claimed", "started"}, r.State) {
				return nil, fmt.Errorf("run %s of %s, planned %s, is %s", r.ID, r.Job, r.Planned.Format(clock), r.State)
			}
		}
		all = append(all, page.Items...)
		if q.Before = page.Next; q.Before == "" {
			slices.SortFunc(all, func(a, b jobapi.Run) int { return b.Planned.Compare(a.Planned) })
			return all, nil
		}
	}
}
