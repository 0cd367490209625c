package outcomes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
)

// commit stores a decision about o. If the operation has run since an earlier decision, in must name the
// version: its operator may have examined the earlier attempt.
func (s *Store) commit(ctx context.Context, op string, in outcomeapi.OnceDecision, o odb.Once, changes []odb.OnceChange) error {
	marker := odb.Once{Key: decidedPrefix + digest(in.Key), Holder: odb.NewID(), State: odb.OnceDone, Left: DefaultKeep}
	if r := s.describe(o); in.Version != r.Version && !strings.HasPrefix(r.Version, decidedMark) {
		earlier, err := s.get(ctx, marker.Key)
		if err != nil {
			return err
		}
		if earlier.Left > 0 {
			return odb.Errorf(odb.Conflict, op, in.Key, "an operator has already decided it, and it has run again since; %s", CheckAdvice(r))
		}
	}
	return s.change(ctx, append(changes, odb.OnceChange{To: marker})...)
}

// CheckAdvice tells an operator how to decide the latest attempt of an operation.
func CheckAdvice(r outcomeapi.OnceRecord) string {
	return fmt.Sprintf("check the remote system for the attempt at %s, then decide that attempt (--version %s)", r.At.UTC().Format(time.RFC3339), r.Version)
}

// reportUnknown returns an error for each unknown outcome that the resent messages have caused.
func (d Decision) reportUnknown(ctx context.Context, resent []messageapi.Resent) error {
	s := d.store
	all, err := s.lost(ctx)
	own, ownErr := s.get(ctx, d.key) // its claim may not have expired yet
	problems := []error{err, ownErr}
	for _, o := range append(slices.DeleteFunc(all, func(o odb.Once) bool { return o.Key == d.key }), own) {
		r := s.describe(o)
		at := r.At.UTC().Format(time.RFC3339)
		switch {
		case o.State == odb.OnceDone, detailsOf(o).Write != "", r.CID == "", !slices.ContainsFunc(resent, func(m messageapi.Resent) bool { return m.CID == r.CID }):
		case detailsOf(o).Held != "":
			problems = append(problems, notice(r.Cause, "%s needs a decision: %s", r.Key, r.Warning))
		case o.Key == d.key:
			problems = append(problems, notice(base.NewCause(base.CauseUnknownAgain, "at", at), "the outcome of %s is unknown again; %s", r.Key, CheckAdvice(r)))
		default:
			problems = append(problems, notice(base.NewCause(base.CauseOtherUnknown, "at", at), "the outcome of another operation, %s, is now unknown; %s", r.Key, CheckAdvice(r)))
		}
	}
	return errors.Join(problems...)
}
