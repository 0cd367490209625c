package ledger

import (
	"context"
	"math"
	"net/http"
	"time"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/service"
)

// A replay delivers a completed input again, to the targets with a key. The inputs are replayed newest first, and each
// retains its age, so the write log has every key that an older one must skip.

// replay returns nil unless the attempt is one.
func (a *attempt) replay() *resumable.Replay {
	if a.control.Resend == nil {
		return nil
	}
	return a.control.Resend.Replay
}

// replayOf returns the run whose input the attempt delivers again, or "".
func (a *attempt) replayOf() string {
	if a.replay() == nil {
		return ""
	}
	return a.replay().Run
}

// onlyLogsKeys reports whether the attempt replays a discarded input.
func (a *attempt) onlyLogsKeys() bool { return a.replay() != nil && a.replay().OnlyKeys }

// replayedThrough returns the time up to which replays have logged the keys of the input after the attempt's own.
// It is zero unless the attempt is a replay, or resends a record that one has rejected.
func (a *attempt) replayedThrough() time.Time {
	switch {
	case a.replay() != nil:
		return instant.Latest(a.replay().Through, a.read)
	case a.claim != nil:
		return a.claim.Record.Replayed
	}
	return time.Time{}
}

// beginReplay follows [attempt.setAge]. A replay bypasses the remembered keys, which describe all targets.
func (a *attempt) beginReplay(out *store.Begun) {
	replay := a.replay()
	if replay == nil {
		return
	}
	a.Age, a.read, a.isRepeated = replay.Age, time.UnixMicro(replay.Age), true
	a.File = "" // no later file continues this run
	out.Replay, out.Remembers = true, false
}

// outdatedInReplay is [Ledger.outdated] for a replay. It fails if the keys of any later input are unknown.
func (l *Ledger) outdatedInReplay(ctx context.Context, a *attempt, in store.TableKeys) (store.Outdated, error) {
	own, out, isKnown := a.positionOf(math.MaxUint32), store.Outdated{}, false
	err := l.withWrites(ctx, a.integration, func(log *loadedWrites) {
		isLater := func(key uint64) bool { return log.writes[key].compare(own) > 0 }
		isReplayed := log.writes[unknownKey].micros <= a.replay().Through.UnixMicro() && len(log.writes) < MaxWrittenKeys
		isKnown = a.watched && (isReplayed || !isLater(unknownKey))
		isReplaced := isLater(keyDigest(in.Table, allKeys))
		for i, key := range in.Keys {
			if a.onlyLogsKeys() || isReplaced || isLater(keyDigest(in.Table, key)) {
				out.Indexes = append(out.Indexes, i)
			}
		}
	})
	if err != nil {
		return out, unavailable(err)
	}
	if !isKnown {
		return out, service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "it could overwrite later input, whose keys are not known")
	}
	if a.onlyLogsKeys() {
		written := writes{}
		for _, key := range in.Keys {
			written.add(keyDigest(in.Table, key), a.positionOf(0))
		}
		l.log(ctx, a, written)
	}
	return out, nil
}
