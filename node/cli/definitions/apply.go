package definitions

import (
	"context"
	"time"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
)

// applyFlags are the flags of apply.
type applyFlags struct {
	fileFlags
	reason    string
	revision  int64
	force     bool
	verifyFor time.Duration
	accept    string

	acceptPartial bool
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
	if f.accept != "" && (f.verifyFor == 0 || f.accept != api.NotVerified && f.accept != api.VerificationFailed) {
		return command.Usagef("--accept requires --verify-for, and must be not_verified or failed")
	}
	if f.acceptPartial && !f.rehearse {
		return command.Usagef("--accept-partial requires --rehearse")
	}
	in, err := f.read(a, given)
	if err != nil {
		return err
	}
	if f.merge {
		return a.applyMerge(ctx, c, f, in)
	}
	request := client.ApplyRequest{
		Documents: in.documents, Packages: in.packages, FromFolder: in.packages != nil, Source: in.source, Local: in.local,
		Prune: f.prune, Reason: f.reason, Revision: f.revision, Force: f.force,
	}
	applied, err := c.Apply(ctx, request)
	if err != nil {
		return in.failed("apply", err)
	}
	for _, pkg := range applied.Packages {
		a.warnOfCode(in, pkg.Warnings)
	}
	applied.Changes, applied.Warnings = command.NotNil(applied.Changes), append(applied.Warnings, in.warnings...)
	verify := func() (*api.CallVerification, error) { return a.verify(ctx, c, f, in, applied) }
	return a.showAndVerify(f, verify, func(v *api.CallVerification) error { return a.showApplied(appliedOutput{applied, v}, "applied") })
}

func (a *app) applyMerge(ctx context.Context, c *client.Client, f *applyFlags, in input) error {
	request := f.mergeRequest(in)
	request.Reason, request.Revision, request.Force = f.reason, f.revision, f.force
	var rehearsed mergeOutput
	if f.rehearse {
		var err error
		if rehearsed, err = a.passRehearsal(ctx, c, f, in, request); err != nil {
			return err
		}
		request.Digest, request.Revision = rehearsed.Digest, rehearsed.Revision
	}
	merged, err := c.Merge(ctx, request)
	if f.rehearse && command.ExitCode(err) == command.ExitConflict {
		return command.Failf(command.ExitFailed, "apply: the rehearsed plan is outdated; nothing was changed: %w", err).Trying("repeat the command")
	}
	if err != nil {
		return a.mergeFailed(in, "apply", err)
	}
	applied := api.Applied{Revision: merged.Revision, Changes: merged.Changes}
	verify := func() (*api.CallVerification, error) { return a.verify(ctx, c, f, in, applied) }
	return a.showAndVerify(f, verify, func(v *api.CallVerification) error {
		return a.showMerge(in, mergeOutput{Merge: merged, Rehearsal: rehearsed.Rehearsal, Verification: v})
	})
}
