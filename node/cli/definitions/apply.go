package definitions

import (
	"context"
	"time"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/revisionapi"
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
	revisionapi.Applied
	Verification *promotionapi.CallVerification `json:"verification,omitempty"`
}

func (a *app) apply(ctx context.Context, c *client.Client, f *applyFlags, given []string) error {
	if f.force && f.project == "" {
		return command.Usagef("--force requires --project")
	}
	if f.verifyFor < 0 || f.verifyFor > time.Hour {
		return command.Usagef("--verify-for must be between 0 and 1h")
	}
	if f.accept != "" && (f.verifyFor == 0 || f.accept != promotionapi.NotVerified && f.accept != promotionapi.VerificationFailed) {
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
	request := projectapi.ApplyRequest{
		Documents: in.documents, Packages: in.packages, FromFolder: in.packages != nil, Source: in.source, Local: in.local,
		Prune: f.prune, Reason: f.reason, Revision: f.revision, Force: f.force,
	}
	applied, err := c.Call(ctx, projectapi.Apply, wire.WithBody(request))
	if err != nil {
		return in.failed("apply", err)
	}
	for _, pkg := range applied.Packages {
		a.warnOfCode(in, pkg.Warnings)
	}
	applied.Changes, applied.Warnings = command.NotNil(applied.Changes), append(applied.Warnings, in.warnings...)
	verify := func() (*promotionapi.CallVerification, error) { return a.verify(ctx, c, f, in, applied) }
	return a.showAndVerify(f, verify, func(v *promotionapi.CallVerification) error {
		return a.showApplied(appliedOutput{applied, v}, "applied")
	})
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
	merged, err := c.Call(ctx, promotionapi.MergeOp, wire.WithBody(request))
	if f.rehearse && command.ExitCode(err) == command.ExitConflict {
		return command.Failf(command.ExitFailed, "apply: the rehearsed plan is outdated; nothing was changed: %w", err).Trying("repeat the command")
	}
	if err != nil {
		return a.mergeFailed(in, "apply", err)
	}
	applied := revisionapi.Applied{Revision: merged.Revision, Changes: merged.Changes}
	verify := func() (*promotionapi.CallVerification, error) { return a.verify(ctx, c, f, in, applied) }
	return a.showAndVerify(f, verify, func(v *promotionapi.CallVerification) error {
		return a.showMerge(in, mergeOutput{Merge: merged, Rehearsal: rehearsed.Rehearsal, Verification: v})
	})
}
