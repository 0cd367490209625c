package ledger

import (
	"context"
	"errors"
	"slices"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	// Expired questions are searched every minExpiryDelay, and for at most one part in expiryShare of the time.
	minExpiryDelay = 3 * time.Second
	maxExpiryDelay = 10 * time.Minute
	expiryShare    = 100

	maxApproved = 50   // one for each step
	maxCompared = 1000 // waiting records, with one that is approved
)

var (
	approved = reject.Reason{Code: "approval_undelivered", Text: "approved by {account}, but its delivery has not finished; check whether the target has it before you resend it: {message}"}
	declined = reject.Reason{Code: "approval_declined", Text: "declined by {account}: {message}"}
	expired  = reject.Reason{Code: "approval_expired", Text: "not approved in time: {message}"}
)

// Approve lets the resends of a waiting record pass the check that has asked. Until one succeeds, it is a rejected
// record. The error is Conflict if the question is no longer open, or has another version.
func (l *Ledger) Approve(ctx context.Context, integration string, d integrationapi.RecordDecision, account string) error {
	err := l.decideRecord(ctx, "approve record", integration, d, func(r *deadletter.Record) {
		r.Approved = append(r.Approved[max(len(r.Approved)+1-maxApproved, 0):], r.Question.ID)
		l.endQuestion(r, approved, account)
	})
	if err != nil {
		return err
	}
	if err := l.markEqual(ctx, integration, d.Version); err != nil { // the approval stands
		l.cfg.Log.WarnContext(ctx, "cannot mark the waiting records that equal an approved one", "integration", integration, "error", err)
	}
	return nil
}

// markEqual notes in the newest questions with a version that an equal record was approved.
func (l *Ledger) markEqual(ctx context.Context, integration, version string) error {
	var keys []string
	remaining := maxCompared
	isEqual := func(r *deadletter.Record) bool { return r != nil && r.Question != nil && r.Question.Version == version }
	errs := []error{l.cfg.Letters.Each(ctx, deadletter.Query{Owner: deadletter.ApprovalOwner(integration)}, func(d deadletter.Letter) bool {
		if isEqual(d.Record) && !d.Record.Question.EqualApproved {
			keys = append(keys, d.Key)
		}
		remaining--
		return remaining > 0
	})}
	for _, key := range keys {
		errs = append(errs, l.updateRecord(ctx, key, func(r *deadletter.Record) error {
			if isEqual(r) {
				r.Question.EqualApproved = true
			}
			return nil
		}))
	}
	return errors.Join(errs...)
}

// Decline closes a waiting record without delivering it. Errors are as in [Ledger.Approve].
func (l *Ledger) Decline(ctx context.Context, integration string, d integrationapi.RecordDecision, account string) error {
	return l.decideRecord(ctx, "decline record", integration, d, func(r *deadletter.Record) {
		l.deny(r, declined, account)
		r.Closed = &messageapi.Resolution{How: messageapi.ResolvedByDecline, At: l.cfg.Now().UTC(), By: account}
	})
}

func (l *Ledger) deny(r *deadletter.Record, reason reject.Reason, account string) {
	r.Declined, r.Approved = true, nil
	l.endQuestion(r, reason, account)
}

func (l *Ledger) endQuestion(r *deadletter.Record, reason reject.Reason, account string) {
	e := reason.New("account", account, "message", r.Question.Text)
	r.Reason, r.Cause = l.visibleReason(e.Sentence(false)), base.CauseWith(e.Code, e.Params(false), l.visibleReason)
	r.Question = nil
}

// decideRecord changes a record whose question is the one that the person has seen.
func (l *Ledger) decideRecord(ctx context.Context, op, integration string, d integrationapi.RecordDecision, change func(*deadletter.Record)) error {
	_, key, ok := messagelog.ParseLetterID(d.ID)
	if !ok || d.Version == "" {
		return odb.Errorf(odb.Invalid, op, "", "id and version must be those of a record in the to-do list")
	}
	conflict := func(reason string) error { return odb.Errorf(odb.Conflict, op, d.ID, "%s", reason) }
	err := l.updateRecord(ctx, key, func(r *deadletter.Record) error {
		switch {
		case r == nil || r.Integration != integration:
			return odb.Errorf(odb.Invalid, op, d.ID, "it is not a record of the integration %s", integration)
		case r.Closed != nil && r.Declined:
			return conflict("it has already been declined")
		case r.Question == nil:
			return conflict("it no longer waits for an approval, and is listed as a rejected record")
		case r.Question.Version != d.Version:
			return conflict("the record or its question has changed; review it again")
		case l.hasExpired(r):
			return conflict("its question has expired; resend the record to ask again")
		}
		change(r)
		return nil
	})
	switch {
	case errors.Is(err, deadletter.ErrClaimed):
		return conflict("another request or a run is processing it; try again when that has finished")
	case odb.KindOf(err) == odb.NotFound:
		return conflict("it has already been delivered or discarded")
	}
	return err
}

// updateRecord changes a record under its claim, unless change fails. change gets nil for another dead letter.
func (l *Ledger) updateRecord(ctx context.Context, key string, change func(*deadletter.Record) error) error {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	c, err := l.cfg.Letters.Claim(ctx, key)
	if err != nil {
		return err
	}
	defer c.Release(ctx)
	if err := change(c.Record); err != nil {
		return err
	}
	c.SyncWithRecord()
	return c.Save(ctx)
}

func (l *Ledger) hasExpired(r *deadletter.Record) bool {
	return r != nil && r.Question != nil && !l.cfg.Now().Before(r.Question.Due)
}

// expireQuestions rejects the records that have waited too long, until ctx ends. Every node does so.
func (l *Ledger) expireQuestions(ctx context.Context) {
	for delay := minExpiryDelay; backoff.Sleep(ctx, delay); {
		if l.cfg.Snapshot().Pause() != nil { // a restored cluster must not change until it is resumed
			continue
		}
		var keys []string
		start := time.Now()
		err := l.cfg.Letters.EachWaiting(ctx, func(d deadletter.Letter) bool {
			if l.hasExpired(d.Record) {
				keys = append(keys, d.Key)
			}
			return true
		})
		delay = min(max(expiryShare*time.Since(start), minExpiryDelay), maxExpiryDelay)
		if err != nil {
			l.cfg.Log.DebugContext(ctx, "cannot read the records that wait for an approval; will retry", "error", err)
			delay = minExpiryDelay
		}
		for _, key := range slices.Backward(keys) {
			_ = l.updateRecord(ctx, key, l.expire) // another node or a person was first, or else the next search finds it
		}
	}
}

var errNotExpired = errors.New("the record has no expired question")

func (l *Ledger) expire(r *deadletter.Record) error {
	if !l.hasExpired(r) {
		return errNotExpired
	}
	l.deny(r, expired, "")
	return nil
}

// waitingServices returns the services with a record that waits for an approval.
func (l *Ledger) waitingServices(ctx context.Context) (map[string]bool, error) {
	l.cfg.Letters.CurrentCounts(ctx)
	services := map[string]bool{}
	err := l.cfg.Letters.EachWaiting(ctx, func(d deadletter.Letter) bool {
		services[d.Service] = true
		return false
	})
	return services, err
}
