package ledger

import (
	"cmp"
	"context"
	"errors"
	"time"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

// watchID is the entry of a write log that makes the integration's runs append to it.
const watchID = "a"

type watch struct {
	Service string    `json:"service"` // empty if it only follows the failure of a node
	Since   time.Time `json:"since"`
}

// watchStart describes the writes that a log lacks.
type watchStart struct {
	service   string
	exceptRun string // its writes do not matter
	gapLimit  int64  // no run with a higher age has written without a watch
	written   int64  // see [ageState]; the list of runs can lack that run, and has the times of other clocks
	lost      int64  // the highest age of a run whose logged keys may be lost, or 0
}

// startWatch makes the runs of an integration log their writes, because the attempt's input may be attempted again.
// If that fails, a resend of the input finds that its keys cannot be compared.
func (l *Ledger) startWatch(ctx context.Context, a *attempt) {
	if a.turn == nil {
		return
	}
	start := watchStart{service: a.Service, exceptRun: a.ID, gapLimit: a.turn.oldestAge() - 1}
	a.watched = a.turn.tenure.watch(ctx, a.read.UnixMicro(), start) == nil
}

// storeWatch starts or renews the watch. The caller holds the integration's lease.
func (l *Ledger) storeWatch(ctx context.Context, integration string, start watchStart) error {
	if l.cfg.ODBDown() {
		return errODBDown
	}
	cursor := writesCursor(integration)
	var earlier watch
	isActive, err := l.read(ctx, cursor, watchID, &earlier)
	if err != nil {
		return err
	}
	gap := start.lost
	if !isActive {
		unlogged := start.gapLimit
		if last, _, err := l.lastWriter(ctx, integration, start.exceptRun); err == nil {
			unlogged = min(unlogged, max(last.UnixMicro(), start.written))
		}
		gap = max(gap, unlogged)
	}
	now := l.cfg.Now()
	entries := []odb.CursorEntry{entryOf(watchID, watch{Service: cmp.Or(start.service, earlier.Service), Since: now})}
	if gap > 0 {
		entries = append(entries, writes{unknownKey: {micros: gap}}.chunks(now)...)
		l.unloadWrites(integration)
	}
	return l.write(ctx, cursor, entries)
}

// lastWriter returns the start of the latest run, except one, that has or may have written records. found is false
// if the integration has never run.
func (l *Ledger) lastWriter(ctx context.Context, integration, exceptRun string) (last time.Time, found bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	if err := l.flush(ctx); err != nil {
		return last, false, err
	}
	var s activity
	found, err = l.read(ctx, smallstate.IntegrationActivity, digest(integration), &s)
	last = s.Unlisted
	for _, r := range s.Runs {
		if r.ID != exceptRun && (r.counts().Written > 0 || r.State == integrationapi.RunRunning) {
			last = instant.Latest(last, r.Started)
		}
	}
	return last, found, err
}

// pruneWrites deletes the write logs of integrations without unresolved input, and compacts the others.
func (l *Ledger) pruneWrites(ctx context.Context, digests []string, hasUnresolved func(service string) bool) (failure error) {
	for _, id := range digests {
		cursor := smallstate.IntegrationWrites.For(id)
		var w watch
		active, err := l.read(ctx, cursor, watchID, &w)
		switch {
		case err != nil:
		case active && (hasUnresolved(w.Service) || l.cfg.Now().Sub(w.Since) < pruneEvery): // its input may not be listed yet
			err = l.compactWrites(ctx, cursor, MaxWrittenKeys)
		default:
			err = cursor.Delete(ctx, l.cfg.Cursors)
		}
		failure = errors.Join(failure, err)
	}
	return failure
}
