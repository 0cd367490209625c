package ledger

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"signalbox.internal/node/internal/runtime/pipeline/store"
)

// allKeys is the key that an input writes if it replaces a whole table.
const allKeys = "*"

// newAge returns the age of input that has not been attempted before, or 0 if the integration needs none.
func (a *attempt) newAge() int64 {
	if a.turn == nil {
		return 0
	}
	return a.turn.age
}

// placeInput determines the age of an attempt's input, and which later input it must not overwrite.
func (l *Ledger) placeInput(ctx context.Context, a *attempt, out *store.Begun) error {
	a.setAge()
	a.beginReplay(out)
	if err := l.checkRestoredInput(ctx, a); err != nil {
		return err
	}
	a.spareNewerValues()
	return nil
}

// setAge determines the position of an attempt's input. Input that has failed without an age has a time instead.
func (a *attempt) setAge() {
	resend := a.control.Resend
	mayBeSuperseded := a.turn.mayBeOvertaken() && a.request.isAbandoned() // its sender may have sent newer input since
	switch {
	case a.claim != nil:
		a.read, a.isRepeated = cmp.Or(a.claim.Record.Read, a.claim.At), true
	case a.call.Job != nil: // each attempt reads the current rows
		a.Age, a.isRepeated = a.newAge(), false
	case resend != nil && a.control.Repeat: // a new run of an old message
		a.read, a.isRepeated = cmp.Or(resend.Failed, a.Started), true
	case resend != nil && !a.isRepeated:
		a.Started = cmp.Or(resend.Failed, a.Started)
		a.read, a.isRepeated = a.Started, true
	case !a.isRepeated && mayBeSuperseded:
		a.Age, a.LateAge, a.isRepeated = max(a.turn.known, 1), a.turn.tenure.lateAge(), true
	case !a.isRepeated, a.request.isRenewed() && !mayBeSuperseded:
		a.Age = a.newAge()
	}
	switch {
	case !a.read.IsZero():
		a.Age = a.read.UnixMicro()
	case a.Age != 0:
		a.read = time.UnixMicro(a.Age)
	default:
		a.read = a.Started
	}
}

// writeAge returns the age under which the attempt logs its keys. It is unknown whether a request whose sender has gone
// precedes the input of other nodes, so each counts as later than the other.
func (a *attempt) writeAge() int64 { return max(a.read.UnixMicro(), a.LateAge) }

// spareNewerValues makes an operator decide one question at a time. Sending an input that may have been delivered
// overwrites newer values only after a resend has reported them.
func (a *attempt) spareNewerValues() {
	if a.overrules && a.turn != nil && !a.HasHeld {
		a.control.Resend.SkipOutdated = true
	}
}

// beginWrites waits for the earlier attempts, unless the run will name its keys first. It decides whether
// the attempt logs and compares the keys that it writes.
func (l *Ledger) beginWrites(ctx context.Context, a *attempt, out *store.Begun) error {
	if a.turn == nil {
		return nil
	}
	a.Version = cmp.Or(a.Version, a.call.Version())
	out.Remapped = a.Version != a.call.Version() && !a.Done && a.call.Job == nil
	out.Waits = !a.Bulk && !a.remembers && !a.isRepeated
	if out.Waits {
		return nil
	}
	if err := l.awaitKeys(ctx, a, nil); err != nil {
		return err
	}
	if a.isRepeated && !a.Done {
		l.startWatch(ctx, a)
	}
	if err := a.turn.tenure.awaitInterrupted(ctx, a); err != nil {
		return err
	}
	if err := a.turn.tenure.beginBatches(ctx, a); err != nil {
		return err
	}
	out.Watched = a.watched
	switch resend := a.control.Resend; {
	case !a.isRepeated:
	case resend != nil && !resend.SkipOutdated:
		out.Outdated = store.OutdatedCount
	case resend != nil || a.Done:
		out.Outdated = store.OutdatedHold
	default: // comparing keys would slow each file that is merely resumed
		err := l.withWrites(ctx, a.integration, func(log *loadedWrites) {
			if log.latest > a.read.UnixMicro() {
				out.Outdated = store.OutdatedHold
			}
		})
		if err != nil {
			return unavailable(err)
		}
	}
	return nil
}

// endWrites precedes the next attempt of the queue. The input of a run that is not done may be attempted again.
func (l *Ledger) endWrites(ctx context.Context, a *attempt) {
	l.forgetUnderWay(ctx, a)
	l.noteResend(a)
	if a.turn != nil {
		a.turn.tenure.endBatches(ctx, a)
	}
	if !a.Done && a.call.Job == nil {
		l.startWatch(ctx, a)
	}
}

// noteWritten follows the counts of a commit. A record that changed has skipped is as new as one that is written.
func (a *attempt) noteWritten() {
	hasWritten := a.Counts.Written+a.Counts.Removed > 0 || a.remembers && a.Counts.Skipped > 0
	if a.turn != nil && hasWritten {
		a.turn.tenure.noteWritten(a.writeAge())
	}
}

func lineOf(line int) uint32 { return uint32(max(line, 0)) } //nolint:gosec // no input has that many lines

// positionOf returns the position of a record of the attempt's input.
func (a *attempt) positionOf(line uint32) position {
	if a.claim != nil {
		line = lineOf(a.claim.Record.Line)
	}
	return position{a.read.UnixMicro(), line}
}

// logWrites handles the part of a commit that concerns outdated records.
func (l *Ledger) logWrites(ctx context.Context, a *attempt, in store.Commit) {
	if resend := a.control.Resend; resend != nil && in.Outdated != nil {
		resend.Outdated.Store(int64(in.Outdated.Records))
		resend.Uncertain.Store(in.Outdated.Uncertain)
		a.HasHeld = a.HasHeld || !a.lacksWrites
	}
	if len(in.Rejected) > 0 || in.End != nil && in.End.Failed && a.call.Job == nil {
		l.startWatch(ctx, a)
	}
	if !a.watched || len(in.Written) == 0 {
		return
	}
	written := writes{}
	for _, table := range in.Written {
		for i, key := range table.Keys[:min(len(table.Keys), len(table.Lines))] {
			id := keyDigest(table.Table, key)
			if table.Unproven {
				id = unprovenKey(id)
			}
			written.add(id, position{a.writeAge(), a.positionOf(lineOf(table.Lines[i])).line})
		}
	}
	l.log(ctx, a, written)
}

// compareAndLog is [Ledger.compare]. A record that it skips is as new as one that is written, so its key is logged too.
func (l *Ledger) compareAndLog(ctx context.Context, a *attempt, in store.Comparison, forgetAfter time.Duration) (store.Compared, error) {
	out, err := l.compare(ctx, a, in, forgetAfter)
	if err != nil || !a.watched {
		return out, err
	}
	skipped, index := writes{}, 0
	for key := range store.Digests(in.Digests) {
		if _, hasPassed := slices.BinarySearch(out.Passed, index); !hasPassed {
			skipped.add(key, position{micros: a.writeAge()})
		}
		index++
	}
	l.log(ctx, a, skipped)
	return out, nil
}

func (l *Ledger) log(ctx context.Context, a *attempt, written writes) {
	l.writes.buffer(a.integration, written)
	if a.Bulk {
		_ = l.flushWritesOf(ctx, a.integration) // retried in the background
	}
}

// outdated finds the keys that input after the attempt's own has written.
func (l *Ledger) outdated(ctx context.Context, a *attempt, in store.TableKeys, after int64) (out store.Outdated, err error) {
	if a.replay() != nil {
		return l.outdatedInReplay(ctx, a, in)
	}
	own := a.positionOf(math.MaxUint32) // the records of one message do not outdate each other
	own.micros = cmp.Or(after, own.micros)
	if !a.watched {
		last, _, err := l.lastWriter(ctx, a.integration, a.ID)
		if err != nil {
			return out, unavailable(err)
		}
		out.Uncertain = last.UnixMicro() > own.micros
	}
	out.Uncertain = out.Uncertain || a.lacksWrites && after == 0
	err = l.withWrites(ctx, a.integration, func(log *loadedWrites) {
		isLater := func(key uint64) bool { return log.writes[key].compare(own) > 0 && log.writes[key].micros != a.LateAge }
		out.Uncertain = out.Uncertain || isLater(unknownKey) && log.writes[unknownKey].micros > a.replayedThrough().UnixMicro()
		isReplaced := isLater(keyDigest(in.Table, allKeys))
		for i, key := range in.Keys {
			wasSkipped := i < len(in.Claims) && a.memory != nil && slices.ContainsFunc(a.memory.KeysOf(in.Claims[i]), isLater)
			if isReplaced || wasSkipped || isLater(keyDigest(in.Table, key)) {
				out.Indexes = append(out.Indexes, i)
			}
		}
	})
	if err != nil {
		return out, unavailable(err)
	}
	return out, nil
}

// LastWrite returns when an integration read the latest input that may have overwritten data. found is false if no
// integration with that name has run, and logged if a resend is not known to compare keys.
func (l *Ledger) LastWrite(ctx context.Context, integration string) (last time.Time, found, logged bool, err error) {
	logged, err = l.read(ctx, writesCursor(integration), watchID, &watch{})
	if err != nil {
		return last, false, false, err
	}
	if !logged {
		last, found, err = l.lastWriter(ctx, integration, "")
		return last, found, logged, err
	}
	err = l.withWrites(ctx, integration, func(log *loadedWrites) { last = time.UnixMicro(log.latest) })
	return last, true, true, err
}
