package mcp

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// causeToolNotAwaited is the cause of a release that has no message to resend, such as after a crash.
const causeToolNotAwaited = "tool_not_awaited"

// The reasons why a tool call is not started.
var (
	errOtherArguments = errors.New("its ID was used with other arguments")
	errStillRunning   = errors.New("an earlier call with its ID is still running")
	errUnknownOutcome = errors.New("the outcome of an earlier call with its ID is unknown")
	errNotReleased    = errors.New("no operator has released it")
)

// toolCall is an attempt at a call of a tool that must not take effect twice.
type toolCall struct {
	// call has the identity under which it is recorded. If it has a RepeatID, it is a resend, which starts only
	// after a release.
	call *service.Call
	// arguments is a digest. An empty one matches all others.
	arguments string
	// idempotent means that it may start again after an attempt with an unknown outcome.
	idempotent bool
}

// begin returns either a claim that has begun or the result of an earlier attempt. It waits for a running one until ctx
// ends. After an error, the call must not run.
func (t toolCall) begin(ctx context.Context, store Outcomes) (*outcomes.Claim, outcomes.Result, error) {
	for attempt := 0; ; attempt++ {
		claim, result, err := t.tryToBegin(ctx, store)
		if !errors.Is(err, errStillRunning) && odb.KindOf(err) != odb.Conflict {
			if attempt > 0 && err != nil && ctx.Err() != nil {
				err = errStillRunning
			}
			return claim, result, err
		}
		if !backoff.Sleep(ctx, backoff.Policy{First: 10 * time.Millisecond, Max: 500 * time.Millisecond}.Delay(attempt)) {
			return nil, outcomes.Result{}, errStillRunning
		}
	}
}

func (t toolCall) tryToBegin(ctx context.Context, store Outcomes) (_ *outcomes.Claim, none outcomes.Result, _ error) {
	claim, err := store.ReadClaim(ctx, t.call.RequestID())
	if err != nil {
		return nil, none, err
	}
	resent := t.call.RepeatID != ""
	switch {
	case claim.State == outcomes.ClaimFree && resent:
		return nil, none, errNotReleased
	case claim.State == outcomes.ClaimFree:
	case !t.hasArguments(claim.Arguments):
		return nil, none, errOtherArguments
	case claim.State == outcomes.ClaimReleased:
		t.arguments = claim.Arguments // a resend has none
	case claim.State == outcomes.ClaimConfirmed:
		return nil, claim.Result, nil
	case claim.State == outcomes.ClaimRunning:
		return nil, none, errStillRunning
	case !claim.Idempotent || !t.idempotent || resent:
		return nil, none, errUnknownOutcome
	}
	if err := claim.Begin(ctx, t.call, t.arguments, t.idempotent); err != nil {
		return nil, none, err
	}
	return claim, none, nil
}

func (t toolCall) hasArguments(stored string) bool {
	return stored == "" || t.arguments == "" || stored == t.arguments
}

// ClaimRules returns the rules for decisions about tool calls. checkOutput says how a result violates the output type of
// a service; see [CheckSettledResult].
func ClaimRules(checkOutput func(service string, result []byte) error) outcomes.ClaimRules {
	return outcomes.ClaimRules{
		CheckResult: func(name string, result []byte) error {
			if len(result) > outcomes.MaxResult {
				return errors.New("the result of a tool call can have at most 512 KiB")
			}
			if err := checkOutput(name, result); err != nil {
				return outcomes.ResultMismatch.New("reason", err.Error())
			}
			return nil
		},
		Unawaited: base.Notice{
			Text:  "no failed message has this tool call, so it runs only when the agent repeats it; ask the agent's user to try again, or carry it out yourself",
			Cause: base.NewCause(causeToolNotAwaited),
		},
	}
}
