package outcomes

import (
	"context"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

// ResultMismatch is an error of [ClaimRules.CheckResult].
var ResultMismatch = message.Template{
	Code: "tool_result_mismatch",
	Text: "the result violates the service's output type ({reason}), so the agent could not read it; correct it, or give null as the result",
}

var callMayRun = message.Template{
	Code: "tool_may_run",
	Text: "node {name} may still be running this call, and can complete it in the next {wait}; wait that long, check the other system again, and then decide",
}

// ClaimRules are a feature's part in the decisions about its claims.
type ClaimRules struct {
	// CheckResult says why an operator cannot settle a call of a service with a result. It must reject one that
	// exceeds [MaxResult].
	CheckResult func(service string, result []byte) error
	// Unawaited follows a release that has resent no message.
	Unawaited base.Notice
}

// checkClaimEnded returns a Conflict while the call of an expired claim can still take effect. Its node may only be
// frozen, or cut off from the ODB.
func (s *Store) checkClaimEnded(op string, o odb.Once) error {
	left := detailsOf(o).RunsUntil.Sub(s.cfg.Now())
	if left <= 0 {
		return nil
	}
	wait := left.Truncate(time.Second) + time.Second
	return &odb.Error{Kind: odb.Conflict, Op: op, Key: o.Key, Err: callMayRun.New("name", s.describe(o).Node, "wait", wait.String())}
}

// releasedClaim returns the details that replace those of o. Its ID remains bound to its arguments.
func (s *Store) releasedClaim(ctx context.Context, o odb.Once) []byte {
	old := detailsOf(o)
	s.decrypt(ctx, &old)
	released := details{Send: true}
	released.Value = old.Value
	return released.encode()
}

// settleClaim stores the result that an operator has given for o. With null, the result is not available.
func (s *Store) settleClaim(ctx context.Context, in outcomeapi.OnceDecision, o odb.Once, result []byte) (Decision, error) {
	const op = "settle"
	if o.State == odb.OnceDone && !in.Force {
		return Decision{}, odb.Errorf(odb.Conflict, op, in.Key, "it has already completed, or another operator has settled or released it")
	}
	old := detailsOf(o)
	s.decrypt(ctx, &old)
	settled := details{At: s.cfg.Now()}
	settled.Value = old.Value
	if string(result) != "null" {
		if err := s.cfg.Claims.CheckResult(s.describe(o).Service, result); err != nil {
			return Decision{}, odb.Errorf(odb.Invalid, op, in.Key, "%w", err)
		}
		settled.Tool.Output = result
	}
	to := s.decided(o)
	to.Left, to.Answer = DefaultKeep, settled.encode()
	return Decision{Record: s.describe(o), store: s, key: o.Key, waiting: old.Messages}, s.commit(ctx, op, in, o, []odb.OnceChange{{From: &o, To: to}})
}
