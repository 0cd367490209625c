package definitions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb/backoff"
)

// showAndVerify shows what was applied, and verifies it if requested. JSON and YAML are written last, because they contain the result.
func (a *app) showAndVerify(f *applyFlags, verify func() (*promotionapi.CallVerification, error), show func(*promotionapi.CallVerification) error) error {
	if f.verifyFor == 0 {
		return show(nil)
	}
	if a.Flags.Output == command.OutputJSON || a.Flags.Output == command.OutputYAML {
		v, err := verify()
		return cmp.Or(show(v), err)
	}
	if err := show(nil); err != nil {
		return err
	}
	_, err := verify()
	return err
}

// verify returns an error unless the calls that a revision affects pass or the result is accepted.
// Without changes, it verifies the project's latest promotion, as a repeated CI job needs, or else the cluster's.
func (a *app) verify(ctx context.Context, c *client.Client, f *applyFlags, in input, applied revisionapi.Applied) (*promotionapi.CallVerification, error) {
	revision := applied.Revision
	if len(applied.Changes) == 0 {
		drift, err := c.Call(ctx, promotionapi.GetDrift, wire.None{})
		if err != nil {
			return nil, command.Failf(command.ExitFailed, "not verified: %w", err)
		}
		revision = 0
		if i := slices.IndexFunc(drift.Promotions, func(p promotionapi.Promotion) bool { return in.source != nil && p.Source == in.source.ID }); i >= 0 {
			revision = drift.Promotions[i].Applied.Revision
		}
	}
	v, err := a.countCalls(ctx, c, revision, f.verifyFor)
	if err != nil {
		return nil, command.Failf(command.ExitFailed, "revision %d is applied, but not verified: %w", applied.Revision, err).
			Trying("check signalbox status; for a project, the same command verifies it again")
	}
	for _, item := range v.Items {
		a.Err.Line("%-12s  %s: %s", item.Result, screen.Clean(item.Kind+"/"+item.Name), describeOutcomes(item))
	}
	if revision == 0 && v.Result == promotionapi.VerificationPassed { // those calls say nothing about these files
		v.Result, v.Reason, v.Detail = promotionapi.NotVerified, promotionapi.ReasonNothingToCount, "nothing changed"
	}
	switch revision = cmp.Or(revision, applied.Revision); {
	case v.Result == promotionapi.VerificationPassed:
		if v.Detail != "" {
			a.Warn("%s", screen.Clean(v.Detail))
		}
		return &v, nil
	case v.Result == f.accept, f.accept == promotionapi.VerificationFailed:
		a.Warn("accepting the result %s: %s", v.Result, screen.Clean(v.Detail))
		if err := c.Do(ctx, promotionapi.AcceptRevision, wire.WithBody(promotionapi.AcceptRequest{Revision: applied.Revision})); err != nil {
			return &v, command.Failf(command.ExitFailed, "revision %d is applied, but not accepted: %w", revision, err)
		}
		return &v, nil
	case v.Result == promotionapi.VerificationFailed:
		return &v, command.Failf(command.ExitFailed, "revision %d is applied, but its verification failed: %s", revision, v.Detail).
			Trying("%s", failureHint(v))
	}
	hint := "to continue without verification, add --accept not_verified"
	if v.Reason == promotionapi.ReasonRunsUnfinished {
		hint = "repeat the command with a longer --verify-for; " + hint
	}
	return &v, command.Failf(command.ExitFailed, "revision %d is applied, but not verified: %s", revision, v.Detail).Trying("%s", hint)
}

// describeOutcomes returns the counts of an item in the terms of its kind.
func describeOutcomes(item promotionapi.VerifiedCalls) string {
	switch n := item.After; item.Kind {
	case promotionapi.KindWorkflow:
		return fmt.Sprintf("%d runs succeeded, %d parked, %d failed", n.Succeeded, n.Failed, n.Rejected)
	case promotionapi.KindIntegration:
		return fmt.Sprintf("%d records accepted, %d rejected", n.Succeeded, n.Rejected)
	default:
		return fmt.Sprintf("%d succeeded, %d failed, %d rejected", n.Succeeded, n.Failed, n.Rejected)
	}
}

// failureHint says how to recover from a failed verification. A revert would conflict with a hotfix.
func failureHint(v promotionapi.CallVerification) string {
	if strings.Contains(v.Detail, merge.HotfixDetail) {
		return "export what signalbox drift lists, and apply it to the source with --merge --untracked"
	}
	var failed int64
	next := "resend any dead letters with signalbox messages resend"
	for _, item := range v.Items {
		if item.Result == promotionapi.VerificationFailed {
			failed = max(failed, item.Revision)
			if item.Kind == promotionapi.KindWorkflow || item.Kind == promotionapi.KindIntegration {
				next = "repair the runs and records that signalbox todo lists"
			}
		}
	}
	return fmt.Sprintf("signalbox revert %d, then %s", failed, next)
}

// countCalls observes a revision for a period, unless there is nothing to count.
func (a *app) countCalls(ctx context.Context, c *client.Client, revision int64, period time.Duration) (promotionapi.CallVerification, error) {
	v, err := c.Call(ctx, promotionapi.VerifyRevision, wire.WithBody(promotionapi.VerifyRequest{Revision: revision}))
	if err == nil && v.Reason != promotionapi.ReasonNothingToCount {
		a.Err.Line("counting calls for %s", period)
		backoff.Sleep(ctx, period)
		v, err = c.Call(ctx, promotionapi.VerifyRevision, wire.WithBody(promotionapi.VerifyRequest{Revision: revision, Checkpoint: v.Checkpoint, Final: true}))
		err = explainLostToken(err)
	}
	v.Checkpoint = ""
	return v, err
}

// explainLostToken explains the rejection of a token that was valid when counting started.
func explainLostToken(err error) error {
	var p *api.Problem
	if errors.As(err, &p) && p.Code == api.CodeUnauthorized {
		return errors.New("the node restarted during the verification, which replaces its local token, or your token expired or was revoked")
	}
	return err
}
