package rejoin

import (
	"context"
	"fmt"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

const runPage = 1000

// notice returns a step that only reports something.
func (m *merger) notice(c category, n int64, subject, detail string) step {
	return step{fmt.Sprint(c, subject, m.forkedAt.UnixMicro()), func(ctx context.Context, _ odb.Lease) (counts, error) {
		return counts{c: n}, m.audit(ctx, subject, "", detail)
	}}
}

// channelSubject returns the audit subject of a channel or pull subscription.
func (m *merger) channelSubject(id string) string {
	if c, known := m.channels[id]; known {
		return "channel/" + c.Name
	}
	return "subscription/" + id
}

// reportCursors reports the positions and OAuth grants that changed after the fork.
func (m *merger) reportCursors(ctx context.Context) error {
	names, err := m.old.CursorsWrittenAfter(ctx, m.forkedAt)
	if err != nil {
		return err
	}
	var steps []step
	for _, name := range names {
		switch treatment, id := smallstate.RejoinOf(name); treatment {
		case smallstate.Discarded:
		case smallstate.ReportedAsPosition:
			steps = append(steps, m.notice(positions, 1, m.channelSubject(id), "discarded the position of the separated nodes; the channel may process their files or rows again"))
		case smallstate.ReportedAsGrant:
			steps = append(steps, m.notice(grants, 1, name, "discarded the OAuth token of the separated nodes; if the provider rotates refresh tokens, set a new one"))
		}
	}
	return m.runOnce(ctx, steps)
}

// reportRuns reports the jobs that ran after the fork.
func (m *merger) reportRuns(ctx context.Context) error {
	byJob := map[string]int64{}
	for q := (odb.RunQuery{Own: new(bool), Limit: runPage}); ; {
		page, err := m.old.ListRuns(ctx, q)
		if err != nil {
			return err
		}
		for _, r := range page {
			q.Before = r.ID
			if r.Started.After(m.forkedAt) {
				byJob[r.Name]++
			}
		}
		if len(page) < runPage {
			break
		}
	}
	steps := make([]step, 0, len(byJob))
	for job, n := range byJob {
		steps = append(steps, m.notice(repeatedRuns, n, "job/"+job, fmt.Sprintf("runs on the separated nodes, which this cluster may repeat: %d", n)))
	}
	return m.runOnce(ctx, steps)
}

// reportWorkflows reports the workflow runs that started or changed after the fork, and names the first runPage.
func (m *merger) reportWorkflows(ctx context.Context) error {
	runs, total, err := m.old.WorkflowRunsChangedAfter(ctx, m.forkedAt, runPage)
	if err != nil {
		return err
	}
	steps := make([]step, 0, len(runs)+1)
	for _, r := range runs {
		state := string(r.State)
		if r.Step != "" {
			state += " at " + r.Step
		}
		steps = append(steps, m.notice(workflowRuns, 1, "workflow/"+r.Workflow+"/"+r.ID,
			"discarded its progress on the separated nodes ("+state+"); check its effects before you resume it or start it again"))
	}
	if more := total - int64(len(runs)); more > 0 {
		steps = append(steps, m.notice(workflowRuns, more, "workflows",
			fmt.Sprintf("discarded the progress of %d more runs; see the table odb_workflow_run in %s", more, m.path)))
	}
	return m.runOnce(ctx, steps)
}
