package ledger

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	// maxOverwrites limits the keys of a record that can be superseded.
	maxOverwrites = 100
	// supersedeWait is how long a file or job spends on closing records before it leaves the rest to the background.
	supersedeWait = 2 * time.Second
	// The background searches every flushEvery, and for at most one part in supersedeShare of the time.
	supersedeShare = 20

	keepClosed = 90 * 24 * time.Hour
)

// replacedRuns selects the failed runs of a job that a later one has replaced.
type replacedRuns struct{ job, service string }

func digestsOf(tables []store.TableKeys) (digests []uint64) {
	for _, t := range tables {
		for _, key := range t.Keys {
			digests = append(digests, keyDigest(t.Table, key))
		}
	}
	if len(digests) > maxOverwrites {
		return nil
	}
	return digests
}

// unprovenKey returns the key under which the write log also has a partial or unconfirmed write.
func unprovenKey(key uint64) uint64 { return ^key }

// hasReplaced reports whether the latest input that has written a key is newer than read, and has certainly set all its values.
func (w writes) hasReplaced(key uint64, read time.Time) bool {
	return w[key].micros > max(read.UnixMicro(), w[unprovenKey(key)].micros)
}

// supersedeEarlier ends the failures that a successful attempt has made obsolete.
func (l *Ledger) supersedeEarlier(ctx context.Context, a *attempt, e *store.End) {
	isPending := a.watched && a.Counts.Written > 0
	if isPending && a.Bulk && a.claim == nil { // a message cannot afford the search
		limited, cancel := context.WithTimeout(ctx, supersedeWait)
		defer cancel()
		isPending = l.closeSuperseded(limited, a.integration) != nil
	}
	isWhole := a.notRemoved == nil && a.scope == "" && a.replay() == nil
	l.mu.Lock()
	defer l.mu.Unlock()
	if isPending {
		l.overwriting[a.integration] = true
	}
	if job := a.call.Job; job != nil && e.Replaces && isWhole && !a.direct {
		l.replaced[replacedRuns{job.Name, a.origin.Service}] = a.began
		l.flushSoon()
	}
}

// closeSuperseded closes the rejected records whose keys later input has all written.
func (l *Ledger) closeSuperseded(ctx context.Context, integration string) error {
	records := map[string]*deadletter.Record{}
	err := l.cfg.Letters.Each(ctx, deadletter.Query{Integration: integration}, func(d deadletter.Letter) bool {
		if d.Record != nil && len(d.Record.Overwrites) > 0 {
			records[d.Key] = &deadletter.Record{Read: d.Record.Read, Overwrites: d.Record.Overwrites}
		}
		return true
	})
	if err != nil || len(records) == 0 {
		return err
	}
	err = l.withWrites(ctx, integration, func(log *loadedWrites) {
		maps.DeleteFunc(records, func(_ string, r *deadletter.Record) bool {
			return slices.ContainsFunc(r.Overwrites, func(key uint64) bool { return !log.hasReplaced(key, r.Read) })
		})
	})
	if err != nil || len(records) == 0 {
		return err
	}
	defer l.cfg.Letters.CurrentCounts(ctx) // the finding ends with the run
	return inParallel(ctx, slices.Collect(maps.Keys(records)), func(ctx context.Context, key string) error {
		return l.closeRecord(ctx, key, records[key])
	})
}

var errRecordChanged = errors.New("the record has changed")

// closeRecord skips a record that differs from the one that was compared, or that is being processed.
func (l *Ledger) closeRecord(ctx context.Context, key string, compared *deadletter.Record) error {
	err := l.updateRecord(ctx, key, func(r *deadletter.Record) error {
		if r == nil || r.Question != nil || !r.Read.Equal(compared.Read) || !slices.Equal(r.Overwrites, compared.Overwrites) {
			return errRecordChanged
		}
		r.Closed = cmp.Or(r.Closed, &messageapi.Resolution{How: messageapi.ResolvedByLaterInput, At: l.cfg.Now().UTC()})
		return nil
	})
	if errors.Is(err, errRecordChanged) || errors.Is(err, deadletter.ErrClaimed) || odb.KindOf(err) == odb.NotFound {
		return nil
	}
	return err
}

// closeSupersededRecords does so for the integrations that have written on this node, until ctx ends.
func (l *Ledger) closeSupersededRecords(ctx context.Context) {
	for delay := flushEvery; backoff.Sleep(ctx, delay); {
		l.mu.Lock()
		names := slices.Collect(maps.Keys(l.overwriting))
		clear(l.overwriting)
		l.mu.Unlock()
		start := time.Now()
		for _, name := range names {
			if err := l.closeSuperseded(ctx, name); err != nil {
				l.cfg.Log.DebugContext(ctx, "cannot close superseded records; the next run tries again", "integration", name, "error", err)
			}
		}
		delay = min(max(supersedeShare*time.Since(start), flushEvery), time.Minute)
	}
}

// findReplacedRuns passes the messages of replaced job runs to [Ledger.discardSuperseded].
func (l *Ledger) findReplacedRuns(ctx context.Context) {
	l.mu.Lock()
	replaced := maps.Clone(l.replaced)
	clear(l.replaced)
	l.mu.Unlock()
	if l.cfg.Discard == nil {
		return
	}
	for runs, before := range replaced {
		ids, err := l.cfg.Messages().FailedJobMessages(ctx, runs.job, runs.service, before)
		if err != nil {
			l.cfg.Log.DebugContext(ctx, "cannot list the failed runs of a job; the next run tries again", "job", runs.job, "error", err)
		}
		l.mu.Lock()
		for _, id := range ids {
			l.superseded[id] = 0
		}
		l.mu.Unlock()
	}
}

// pruneClosed deletes the records that were closed long ago, and that no run has read since.
func (l *Ledger) pruneClosed(ctx context.Context) (failure error) {
	hasExpired := func(r *deadletter.Record) bool {
		return r != nil && r.Closed != nil && l.cfg.Now().Sub(instant.Latest(r.Closed.At, r.Read)) > keepClosed
	}
	var keys []string
	for owner := range l.cfg.Letters.Counts() {
		if !deadletter.IsClosedOwner(owner) {
			continue
		}
		failure = errors.Join(failure, l.cfg.Letters.Each(ctx, deadletter.Query{Owner: owner, Oldest: true, To: l.cfg.Now().Add(-keepClosed)}, func(d deadletter.Letter) bool {
			if hasExpired(d.Record) {
				keys = append(keys, d.Key)
			}
			return true
		}))
	}
	return errors.Join(failure, inParallel(ctx, keys, func(ctx context.Context, key string) error {
		c, err := l.cfg.Letters.Claim(ctx, key)
		if err != nil {
			return err
		}
		defer c.Release(ctx)
		if !hasExpired(c.Record) {
			return nil
		}
		return l.remove(ctx, []*deadletter.Claim{c}, messageapi.Resent{Outcome: messageapi.ResolvedByDiscard})
	}))
}
