package definitions

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/odb/backoff"
)

// applyFlags are the flags of apply.
type applyFlags struct {
	fileFlags
	reason    string
	revision  int64
	force     bool
	verifyFor time.Duration
}

// appliedOutput is the JSON output of apply without --merge.
type appliedOutput struct {
	api.Applied
	Verification *api.CallVerification `json:"verification,omitempty"`
}

func (a *app) apply(ctx context.Context, c *client.Client, f *applyFlags, given []string) error {
	if f.force && f.project == "" {
		return command.Usagef("--force requires --project")
	}
	if f.verifyFor < 0 || f.verifyFor > time.Hour {
		return command.Usagef("--verify-for must be between 0 and 1h")
	}
	in, err := f.read(a, given)
	if err != nil {
		return err
	}
	if f.merge {
		return a.applyMerge(ctx, c, f, in)
	}
	if f.verifyFor > 0 { // a release without this route cannot verify either
		if _, err := c.Drift(ctx); command.ExitCode(err) == command.ExitNotFound {
			return command.Failf(command.ExitFailed, "apply: this cluster's release does not support --verify-for; nothing was changed").Trying("upgrade the cluster")
		}
	}
	request := client.ApplyRequest{
		Documents: in.documents, Packages: in.packages, FromFolder: in.packages != nil, Source: in.source, Local: in.local,
		Prune: f.prune, Reason: f.reason, Revision: f.revision, Force: f.force,
	}
	applied, err := c.Apply(ctx, request)
	if lacksSource(err) {
		request.Source, request.Local = nil, nil
		in.warnings = append(in.warnings, olderCluster)
		applied, err = c.Apply(ctx, request)
	}
	if err != nil {
		return in.failed("apply", err)
	}
	for _, pkg := range applied.Packages {
		a.warnOfCode(in, pkg.Warnings)
	}
	applied.Changes, applied.Warnings = command.NotNil(applied.Changes), append(applied.Warnings, in.warnings...)
	verification, err := a.verify(ctx, c, in, applied, f.verifyFor)
	return cmp.Or(a.showApplied(appliedOutput{applied, verification}, "applied"), err)
}

func (a *app) applyMerge(ctx context.Context, c *client.Client, f *applyFlags, in input) error {
	request := f.mergeRequest(in)
	request.Reason, request.Revision, request.Force = f.reason, f.revision, f.force
	merged, err := c.Merge(ctx, request)
	if err != nil {
		return a.mergeFailed(in, "apply", err)
	}
	verification, err := a.verify(ctx, c, in, api.Applied{Revision: merged.Revision, Changes: merged.Changes}, f.verifyFor)
	return cmp.Or(a.showMerge(in, mergeOutput{merged, verification}), err)
}

// verify counts the calls that a revision affects for a period, and returns an error unless they
// passed. Without changes, it verifies the project's latest promotion, as a repeated CI job needs.
func (a *app) verify(ctx context.Context, c *client.Client, in input, applied api.Applied, period time.Duration) (*api.CallVerification, error) {
	if period == 0 {
		return nil, nil
	}
	if len(applied.Changes) == 0 {
		drift, err := c.Drift(ctx)
		if err != nil {
			return nil, command.Failf(command.ExitFailed, "not verified: %w", err)
		}
		i := slices.IndexFunc(drift.Promotions, func(p api.Promotion) bool {
			return in.source != nil && p.Source == in.source.ID && p.Applied.Revision != 0
		})
		if i < 0 {
			v := &api.CallVerification{Revision: applied.Revision, Result: api.NotVerified, Detail: "nothing changed", Items: []api.VerifiedCalls{}}
			return v, command.Failf(command.ExitFailed, "not verified: nothing changed, so there are no calls to count").Trying("omit --verify-for")
		}
		applied.Revision = drift.Promotions[i].Applied.Revision
	}
	v, err := c.Verify(ctx, api.VerifyRequest{Revision: applied.Revision})
	if err == nil {
		a.Err.Line("revision %d is applied; counting its calls for %s", applied.Revision, period)
		backoff.Sleep(ctx, period)
		v, err = c.Verify(ctx, api.VerifyRequest{Revision: applied.Revision, Checkpoint: v.Checkpoint})
	}
	if err != nil {
		return nil, command.Failf(command.ExitFailed, "revision %d is applied, but not verified: %w", applied.Revision, err).
			Trying("check signalbox status; for a project, the same command verifies it again")
	}
	v.Checkpoint = ""
	for _, item := range v.Items {
		a.Err.Line("%-12s  %s: %d succeeded, %d failed, %d rejected", item.Result, screen.Clean(item.Kind+"/"+item.Name), item.After.Succeeded, item.After.Failed, item.After.Rejected)
	}
	prefix := fmt.Sprintf("revision %d is applied, but", v.Revision)
	switch v.Result {
	case api.VerificationPassed:
		return &v, nil
	case api.VerificationFailed:
		return &v, command.Failf(command.ExitFailed, "%s its verification failed: %s", prefix, v.Detail).Trying("signalbox revert %d", v.Revision)
	}
	return &v, command.Failf(command.ExitFailed, "%s not verified: %s", prefix, v.Detail)
}
