package definitions

import (
	"context"
	"fmt"
	"time"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb/backoff"
)

const rehearseLong = `

With --rehearse, the cluster also runs its retained samples through the current
and the proposed version, without writes, and reports the differences. This
requires the developer role and the permission to read message content. Nothing
is sent to partners, unless --reads allows queries and GET requests.`

const applyRehearsedLong = `
The change is then applied only if the verdict is equal. Otherwise nothing is
changed and the exit code is 1. --accept-partial also accepts the verdict
partial, if every sample is equal as far as it was compared. A plan without
changes is not rehearsed.`

const (
	maxPollInterval  = 500 * time.Millisecond
	progressInterval = 2 * time.Second
	cancelTimeout    = 15 * time.Second
)

// rehearsalOutput is a rehearsal whose JSON always has its lists.
type rehearsalOutput struct {
	rehearsalapi.Rehearsal
	Differences []rehearsalapi.Difference `json:"differences"`
	Omissions   []rehearsalapi.Omission   `json:"omissions"`
}

// planAndRehearse plans a merge. If requested, it rehearses a plan that has changes, and neither conflicts nor errors.
func (a *app) planAndRehearse(ctx context.Context, c *client.Client, f *fileFlags, request promotionapi.MergeRequest) (out mergeOutput, err error) {
	if out.Merge, err = c.Call(ctx, promotionapi.PlanMerge, wire.WithBody(request)); err != nil || !f.rehearse || out.Conflicts+len(out.Errors) > 0 || len(out.Changes) == 0 {
		return out, err
	}
	request.Digest, request.Revision = out.Digest, out.Revision
	start := wire.Body[rehearsalapi.Request]{Body: rehearsalapi.Request{Merge: &request, WithoutReads: new(!f.reads)}}
	r, err := c.Call(ctx, rehearsalapi.StartRehearsal, start)
	if err != nil {
		return out, err
	}
	if r, err = a.awaitRehearsal(ctx, c, r); err != nil {
		return out, err
	}
	out.Rehearsal = &rehearsalOutput{Rehearsal: r, Differences: command.NotNil(r.Differences), Omissions: command.NotNil(r.Omissions)}
	return out, nil
}

// awaitRehearsal shows the progress until a rehearsal has ended. If it cannot, it cancels the rehearsal.
func (a *app) awaitRehearsal(ctx context.Context, c *client.Client, r rehearsalapi.Rehearsal) (rehearsalapi.Rehearsal, error) {
	id := rehearsalapi.IDInput{ID: r.ID}
	if r.State == rehearsalapi.Running {
		a.Note("rehearsing; press Ctrl-C to cancel")
	}
	noted := time.Now()
	for pause := 20 * time.Millisecond; r.State == rehearsalapi.Running; pause = min(2*pause, maxPollInterval) {
		backoff.Sleep(ctx, pause)
		var err error
		if r, err = c.Call(ctx, rehearsalapi.ShowRehearsal, id); err != nil {
			a.cancelRehearsal(ctx, c, id)
			if ctx.Err() != nil {
				return r, ctx.Err()
			}
			return r, command.Failf(command.ExitFailed, "the rehearsal has no result; nothing was changed: %s", err.Error()).Trying("repeat the command")
		}
		if time.Since(noted) >= progressInterval {
			noted = time.Now()
			a.Note("rehearsing: %d of %s", r.Equal+r.Different+r.Rejected+r.NotRehearsed, screen.Plural(r.Total, "sample"))
		}
	}
	return r, nil
}

func (a *app) cancelRehearsal(ctx context.Context, c *client.Client, id rehearsalapi.IDInput) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cancelTimeout)
	defer cancel()
	if _, err := c.Call(ctx, rehearsalapi.CancelRehearsal, id); err != nil {
		a.Warn("cannot cancel the rehearsal, which stops at its time limit: %s", screen.Clean(err.Error()))
		return
	}
	a.Note("canceled the rehearsal")
}

// passRehearsal returns a rehearsed plan that may be applied. It shows any other, and returns the command's error.
func (a *app) passRehearsal(ctx context.Context, c *client.Client, f *applyFlags, in input, request promotionapi.MergeRequest) (mergeOutput, error) {
	plan, err := a.planAndRehearse(ctx, c, &f.fileFlags, request)
	if err != nil {
		return plan, a.mergeFailed(in, "apply", err)
	}
	switch {
	case plan.Conflicts+len(plan.Errors) > 0:
		return plan, a.showMerge(in, plan) // it returns them
	case plan.Rehearsal == nil: // there are no changes, as when a pipeline is repeated
		return plan, nil
	}
	cause, advice := obstacle(plan.Rehearsal.Summary, f.acceptPartial)
	if cause == "" {
		return plan, nil
	}
	if err := a.showMerge(in, plan); err != nil {
		return plan, err
	}
	return plan, command.Failf(command.ExitFailed, "%s; nothing was changed", cause).Trying("%s", advice)
}

// obstacle returns why a rehearsal does not allow applying its plan, and what to try. cause is empty if it does.
func obstacle(r rehearsalapi.Summary, acceptPartial bool) (cause, advice string) {
	resolveOmissions := "resolve the reasons listed as not rehearsed, or apply without --rehearse"
	if r.WithoutReads {
		resolveOmissions += "; if the code needs reads, add --reads"
	}
	switch {
	case r.Verdict == rehearsalapi.VerdictDifferent:
		return fmt.Sprintf("the rehearsal found differences in %s", screen.Plural(r.Different+r.Rejected, "sample")),
			"correct the project; if the differences are intended, apply without --rehearse"
	case r.State != rehearsalapi.Finished || r.Incomplete:
		return "the rehearsal was cut short", "resolve the reasons listed as not rehearsed, and repeat the command"
	case r.Equal == 0 || r.Verdict != rehearsalapi.VerdictEqual && r.Verdict != rehearsalapi.VerdictPartial:
		return "no sample was rehearsed", resolveOmissions
	case r.Equal != r.Total:
		return fmt.Sprintf("the rehearsal compared only %d of %d samples", r.Equal, r.Total), resolveOmissions
	case r.Verdict == rehearsalapi.VerdictPartial && !acceptPartial:
		return "the rehearsal compared only a part of the change", "review the rest in the plan, then add --accept-partial"
	}
	return "", ""
}
