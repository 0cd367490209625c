package outcomes

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

// Messages lists and resends the cluster's messages; *failures.Manager implements it.
type Messages interface {
	List(ctx context.Context, q messageapi.MessageQuery, permission content.Permission) (messageapi.Messages, error)
	Resend(ctx context.Context, in messageapi.Resend, account string, permission content.Permission) (messageapi.ResentMessages, error)
}

// Decision is a stored decision whose messages can continue.
type Decision struct {
	Record outcomeapi.OnceRecord // as it was before

	store   *Store
	key     string // not masked
	waiting []messageRef
	inOnce  bool  // the key is that of a write inside ctx.once
	note    error // why no message continues

	unawaited error // reported if there is no message to resend

	correction *correction // nil unless the waiting message was corrected
}

// Settle records that an operation with an unknown outcome happened. The error is Conflict if the outcome is known,
// unless in.Force replaces the result of ctx.once.
func (s *Store) Settle(ctx context.Context, in outcomeapi.OnceDecision) (Decision, error) {
	const op = "settle"
	if isEffect(withEffectPrefix(in.Key)) {
		return s.decideEffect(ctx, op, in, true)
	}
	var result bytes.Buffer
	if !isWrite(in.Key) && (json.Compact(&result, in.Result) != nil || result.Len() > odb.MaxOnceAnswer || !utf8.Valid(in.Result)) {
		return Decision{}, odb.Errorf(odb.Invalid, op, in.Key, "a result is required: the JSON that the function would have returned, at most 1 MiB, or null")
	}
	o, err := s.undecided(ctx, op, &in)
	if err != nil {
		return Decision{}, err
	}
	if isClaim(o.Key) {
		return s.settleClaim(ctx, in, o, result.Bytes())
	}
	if o.State == odb.OnceDone && in.Force && !isWrite(o.Key) {
		return s.replaceResult(ctx, o, result.Bytes())
	}
	if o.State == odb.OnceDone {
		return Decision{}, odb.Errorf(odb.Conflict, op, in.Key, "it has already completed, or another operator has settled or released it")
	}
	if isWrite(o.Key) {
		return s.decideWrite(ctx, op, in, o, true)
	}
	changes, err := s.abandonWrites(ctx, in, o)
	if err != nil {
		return Decision{}, err
	}
	d, to := detailsOf(o), s.decided(o)
	to.Left, to.Answer = cmp.Or(d.Keep, DefaultKeep), result.Bytes()
	for _, m := range d.Messages {
		changes = append(changes, s.retain(o.Key, to.Answer, m))
	}
	return Decision{Record: s.describe(o), store: s, key: o.Key, waiting: d.Messages}, s.commit(ctx, op, in, o, slices.Insert(changes, 0, odb.OnceChange{From: &o, To: to}))
}

// replaceResult corrects a stored result and the copies that failed messages retain.
func (s *Store) replaceResult(ctx context.Context, o odb.Once, result []byte) (Decision, error) {
	out, to := Decision{Record: s.describe(o), store: s, key: o.Key}, s.decided(o)
	to.Left, to.Answer = max(o.Left, DefaultKeep), result
	changes := []odb.OnceChange{{From: &o, To: to}}
	if err := s.scan(ctx, retainedKey(o.Key, ""), "", func(retained odb.Once) bool {
		d, corrected := detailsOf(retained), retained
		d.storedResult = storedResult{Result: result}
		corrected.Answer = d.encode()
		out.waiting, changes = append(out.waiting, d.Messages...), append(changes, odb.OnceChange{From: &retained, To: corrected})
		return true
	}); err != nil {
		return Decision{}, err
	}
	return out, s.change(ctx, changes...)
}

// Release records that an operation did not happen. Unless in.Force is set, a result causes a Conflict,
// because another operator's decision may have led to it. A response that asks for a retry does not.
func (s *Store) Release(ctx context.Context, in outcomeapi.OnceDecision) (Decision, error) {
	const op = "release"
	if len(in.Result) > 0 {
		return Decision{}, odb.Errorf(odb.Invalid, op, in.Key, "an operation that did not happen has no result; settle the key to store one")
	}
	if isEffect(withEffectPrefix(in.Key)) {
		return s.decideEffect(ctx, op, in, false)
	}
	o, err := s.undecided(ctx, op, &in)
	if err != nil && odb.KindOf(err) != odb.NotFound {
		return Decision{}, err
	}
	if isWrite(o.Key) && o.State == odb.OnceLost {
		return s.decideWrite(ctx, op, in, o, false)
	}
	if running := s.checkClaimEnded(op, o); running != nil && !in.Force {
		return Decision{}, running
	}
	return s.release(ctx, in, o, err)
}

// release releases o and the retained copies of its result. err is NotFound if only copies can exist.
func (s *Store) release(ctx context.Context, in outcomeapi.OnceDecision, o odb.Once, err error) (Decision, error) {
	const op = "release"
	out, results := Decision{Record: s.describe(o), store: s, key: in.Key, waiting: detailsOf(o).Messages}, []odb.Once{}
	changes, writesErr := s.writesOf(ctx, op, in.Key)
	if writesErr != nil {
		return Decision{}, writesErr
	}
	if o.State != odb.OnceDone || o.Left == 0 {
		changes = nil // the next attempt skips these writes
	}
	to := s.decided(o)
	if err == nil {
		if isWrite(o.Key) {
			to.State = ""
		}
		if isClaim(o.Key) {
			to.Answer = s.releasedClaim(ctx, o)
			out.unawaited = new(s.cfg.Claims.Unawaited)
		}
		changes = append(changes, odb.OnceChange{From: &o, To: to})
	}
	if o.State == odb.OnceDone {
		results = append(results, o)
	}
	if o.State != odb.OnceLost { // otherwise, any copy is of an earlier operation with this key
		if err := s.scan(ctx, retainedKey(in.Key, ""), "", func(retained odb.Once) bool {
			d, c := detailsOf(retained), deletion(retained)
			c.From = &retained
			out.waiting, results, changes = append(out.waiting, d.Messages...), append(results, retained), append(changes, c)
			return true
		}); err != nil {
			return Decision{}, err
		}
	}
	if len(changes) == 0 {
		return Decision{}, err
	}
	isFinal := func(o odb.Once) bool {
		result, err := s.decryptResult(ctx, o)
		return err != nil || ResultWarning(result) == ""
	}
	if !in.Force && (strings.HasPrefix(out.Record.Version, decidedMark) || slices.ContainsFunc(results, isFinal)) {
		return Decision{}, odb.Errorf(odb.Conflict, op, in.Key, "it has already completed, or another operator has settled or released it; use --force only if it must run again")
	}
	return out, s.commit(ctx, op, in, o, changes)
}

// undecided returns the record that a decision refers to, unless it is running or has changed. It replaces
// a masked key with the stored one.
func (s *Store) undecided(ctx context.Context, op string, in *outcomeapi.OnceDecision) (odb.Once, error) {
	if in.Key == "" {
		return odb.Once{}, odb.Errorf(odb.Invalid, op, "", "a key is required")
	}
	var err error
	if in.Key, err = s.storedKey(ctx, in.Key); err != nil {
		return odb.Once{}, err
	}
	o, err := s.get(ctx, in.Key)
	switch r := s.describe(o); {
	case err != nil:
	case in.Version != "" && in.Version != r.Version, o.State == "" && isWrite(in.Key):
		err = odb.Errorf(odb.Conflict, op, in.Key, "another operator or call has changed it since it was listed")
	case r.Version == "":
		return odb.Once{}, odb.Errorf(odb.NotFound, op, in.Key, "there is no such key; see signalbox once list")
	case o.State == odb.OnceBegun:
		err = odb.Errorf(odb.Conflict, op, in.Key, "it is running on node %s; wait until it ends", r.Node)
	}
	return o, err
}

// decided returns an expired result that replaces o. Its new holder fences a call that is still running.
func (s *Store) decided(o odb.Once) odb.Once {
	r := s.describe(o)
	return odb.Once{Key: o.Key, Holder: holder(r.Node, decidedMark+odb.NewID(), r.Service, r.CID), State: odb.OnceDone}
}

// Continue resends the unresolved messages that had failed on the record. The error says why some were not resent,
// and which outcomes the others have left unknown. Resending a correction requires p.
func (d Decision) Continue(ctx context.Context, log Messages, account string, p content.Permission) ([]messageapi.Resent, error) {
	ids, err := d.unlisted(ctx, log)
	problems := []error{d.note, err}
	for i, ref := range d.waiting {
		if ref.Run != "" && !slices.ContainsFunc(d.waiting[:i], func(m messageRef) bool { return m.Run == ref.Run }) {
			problems = append(problems, d.store.cfg.Steps.RetryAdvice(ref.Run))
		}
		if !ref.Resend || ref.Run != "" {
			continue
		}
		err := eachUnresolved(ctx, log, ref.CID, func(m messageapi.Message) {
			if !ref.matches(m) || slices.Contains(ids, m.ID) {
				return
			}
			unknown, err := d.store.unknownOf(ctx, m)
			if other := firstOf(unknown, isWrite).Key; other != "" {
				err = notice(base.NewCause(base.CauseWaitsForOther, "message", m.ID, "key", other), "message %s also waits for %s", m.ID, other)
			}
			problems = append(problems, err)
			if err == nil {
				ids = append(ids, m.ID)
			}
		})
		problems = append(problems, err)
	}
	if len(ids) == 0 {
		return nil, errors.Join(append(problems, d.unawaited)...)
	}
	if last := len(ids) - 1; last > 0 && isWrite(d.key) && !d.inOnce {
		others := strings.Join(ids[:last], ", ")
		problems = append(problems, notice(base.NewCause(base.CauseOtherDeliveries, "ids", others),
			"not resent, because they may be other deliveries of the same message: %s; discard them, or resend them to write again", others))
		ids = ids[last:]
	}
	out, err := d.resend(ctx, log, ids, account, p)
	for i := range out.Items {
		dropUnrecorded(&out.Items[i])
	}
	return out.Items, errors.Join(append(problems, err, d.reportUnknown(ctx, out.Items))...)
}

// dropUnrecorded removes the warning about a device write without a record, because the operator has just checked the device.
func dropUnrecorded(r *messageapi.Resent) {
	isUnrecorded := func(n message.Notice) bool { return n.Cause.Is(unrecordedWrite.Code) }
	if slices.ContainsFunc(r.Notices, isUnrecorded) {
		r.SetWarnings(slices.DeleteFunc(r.Notices, isUnrecorded))
		r.MayRepeat = false
	}
}

// unlisted returns the messages that failed on a key under a release whose records name no messages.
func (d Decision) unlisted(ctx context.Context, log Messages) (ids []string, err error) {
	if d.Record.Service != "" || isWrite(d.key) {
		return nil, nil
	}
	err = eachUnresolved(ctx, log, "", func(m messageapi.Message) {
		if len(ids) < maxListed && m.Code == codeLost && statesLostOperation(m.Error, d.key) {
			ids = append(ids, m.ID)
		}
	})
	if err == nil && len(ids)+len(d.waiting) == 0 {
		err = notice(base.NewCause(base.CauseNoMessageNamed), "the record is from an earlier release and names no message; resend any that failed on it")
	}
	return ids, err
}

var errIncomplete = errors.New("not all messages could be searched")

// eachUnresolved visits the unresolved messages, with a correlation ID unless it is empty.
func eachUnresolved(ctx context.Context, log Messages, cid string, visit func(messageapi.Message)) error {
	var incomplete error
	for q := (messageapi.MessageQuery{CID: cid, Unresolved: true, Limit: 1000}); ; {
		page, err := log.List(ctx, q, content.Permission{})
		for _, m := range page.Items {
			visit(m)
		}
		if len(page.Coverage.Missing) > 0 {
			nodes := strings.Join(page.Coverage.Missing, ", ")
			incomplete = fmt.Errorf("%w: %w", errIncomplete, notice(base.NewCause(base.CauseSearchIncomplete, "nodes", nodes), "no response from %s", nodes))
		}
		if q.After = page.Next; err != nil || q.After == "" {
			return cmp.Or(err, incomplete)
		}
	}
}
