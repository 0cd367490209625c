package outcomes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/textlimit"
)

var correctionUnchecked = message.Template{Code: "resend_correction_unchecked", Text: "cannot check whether a correction of it was delivered"}

var errCorrectionUnconfirmed = errors.New("a correction of it may have been delivered, so the original was not resent; " +
	"settle or release its unknown outcome if one is listed, and otherwise correct the message again or discard it")

// correctionKey is the key of the mark that a correction of a message may have taken effect. The mark outlasts a crash
// and a decision. It is a retained record, so every release prunes it when the message is resolved.
func correctionKey(m messageRef) string {
	return retainedKey(ReservedPrefix+"correction", digest(m.CID, m.Service, m.Source))
}

// markCorrection stores the mark, if the call is a correction. effect is the stored key of the one that follows, if any.
func (t *Tracker) markCorrection(ctx context.Context, effect string) {
	if !t.isCorrection() {
		return
	}
	s, message := t.store, t.waiter()
	earlier := s.lookUp(ctx, correctionKey(message))
	d := detailsOf(earlier)
	d.At, d.LastEffect = s.cfg.Now(), cmp.Or(effect, d.LastEffect)
	d.addMessage(message)
	mark := odb.Once{Key: correctionKey(message), Holder: cmp.Or(earlier.Holder, odb.NewID()), State: odb.OnceDone, Left: Forever, Answer: d.encode()}
	s.put(ctx, odb.OnceChange{To: mark}, false)
	if earlier.State == "" && !s.bypassODB.Load() {
		t.update(func() { t.effects.ownMark = &mark })
	}
}

// Announce must precede an operation whose intent the caller stores itself. It writes to the ODB only for a corrected
// message. t can be nil.
func (t *Tracker) Announce(ctx context.Context) { t.markBeforeWrite(ctx) }

// markBeforeWrite stores the mark before the call's first device write or function of ctx.once. The caller does not hold t.mu.
func (t *Tracker) markBeforeWrite(ctx context.Context) {
	isRunningCorrection := false
	t.update(func() { isRunningCorrection = t.isCorrection() })
	if isRunningCorrection {
		t.firstWrite.Do(func() { t.markCorrection(ctx, "") })
	}
}

// endCorrection retains the mark if the call has left an unknown outcome, or if an earlier correction has.
func (t *Tracker) endCorrection(ctx context.Context, failed bool) {
	if !t.isCorrection() {
		return
	}
	hasRun := func(key string) bool {
		_, ran := t.progress[key]
		return ran
	}
	isUnconfirmed := func(w *write) bool { return w.State == odb.OnceBegun && !w.earlier }
	hasOtherUnknown := slices.ContainsFunc(slices.Collect(maps.Keys(t.lost)), hasRun) || slices.ContainsFunc(t.allWrites(), isUnconfirmed)
	switch {
	case failed && hasOtherUnknown:
		t.markCorrection(ctx, "")
	case t.effects.ownMark != nil && len(t.effects.unknown) == 0:
		t.store.put(ctx, deletion(*t.effects.ownMark), false)
	}
}

// InterruptedCorrection returns the open effect of an earlier correction, or nil. There is one if a node has crashed
// during it. A correction must await that before its own first intent, although its record has not expired yet.
func (t *Tracker) InterruptedCorrection(ctx context.Context) *Effect {
	isFirst := false
	t.update(func() { isFirst = t.effects.corrected == 0 })
	if !t.isCorrection() || !isFirst {
		return nil
	}
	key := detailsOf(t.store.lookUp(ctx, correctionKey(t.waiter()))).LastEffect
	if key == "" {
		return nil
	}
	if e := t.effectOf(key, t.store.lookUp(ctx, key)); e.IsOpen() {
		return e
	}
	return nil
}

// CheckOriginal returns an error if m must not be resent unchanged, because a correction of it may have taken effect.
// Without the ODB, a message that needs no ODB gets only a warning.
func (s *Store) CheckOriginal(ctx context.Context, m messageapi.Message) (warning *message.Notice, err error) {
	if m.Resolved || m.State == messageapi.MessageDone {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, odbWait)
	defer cancel()
	sources := slices.Compact([]string{textlimit.Prefix(m.Source, maxSource), ""}) // a rejected record or a request has none
	for _, cid := range slices.Compact(slices.Sorted(slices.Values(correlationIDs(m)))) {
		for _, source := range sources {
			mark, err := s.read(ctx, correctionKey(messageRef{CID: cid, Service: m.Service, Source: source}))
			switch {
			case err != nil && m.DeadLetter == "":
				return correctionUnchecked.New(), nil
			case err != nil:
				return nil, fmt.Errorf("%s; try again when the ODB is available: %w", correctionUnchecked.Text, err)
			case slices.ContainsFunc(detailsOf(mark).Messages, func(r messageRef) bool { return r.matches(m) }):
				return nil, errCorrectionUnconfirmed
			}
		}
	}
	return nil, nil
}
