package ledger

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/odb"
)

const (
	pruneEvery = 15 * time.Minute // also after a start, so that redeliveries come first

	keepMessage    = time.Hour           // the progress of a completed message
	keepBulk       = 7 * 24 * time.Hour  // see [header.Bulk]
	keepUnfinished = 30 * 24 * time.Hour // and for as long as its service has unresolved messages or its file is failed
)

func (h *header) hasExpired(now time.Time, hasUnresolved func(*header) bool) bool {
	switch age := now.Sub(h.Updated); {
	case !h.Done:
		return age > keepUnfinished && !hasUnresolved(h)
	case h.Request != "":
		return age > retryWindow
	case h.Bulk:
		return age > keepBulk
	default:
		return age > keepMessage
	}
}

// prune deletes the progress of runs that will not be attempted again, and old closed records. One node does so in each period.
func (l *Ledger) prune(ctx context.Context) error {
	digests, err := smallstate.IntegrationProgress.Suffixes(ctx, l.cfg.Cursors)
	if err != nil {
		return err
	}
	logs, err := smallstate.IntegrationWrites.Suffixes(ctx, l.cfg.Cursors)
	hasClosed := slices.ContainsFunc(slices.Collect(maps.Keys(l.cfg.Letters.Counts())), deadletter.IsClosedOwner)
	if err != nil || len(digests)+len(logs) == 0 && !hasClosed || l.cfg.Snapshot().Pause() != nil {
		return err
	}
	if _, err := smallstate.PruneLease.Take(ctx, l.cfg.Leases, odb.NewID(), pruneEvery-time.Minute); err != nil {
		return err
	}
	waiting, err := l.waitingServices(ctx)
	if err != nil {
		return err
	}
	unresolved, coverage := l.cfg.Messages().Unresolved(ctx)
	isFailedFile := l.cfg.FailedFiles(ctx)
	hasMessages := func(service string) bool {
		isOwn := func(c messagelog.Count) bool { return c.Service == service || c.Service == "" }
		return len(coverage.Missing) > 0 || waiting[service] || slices.ContainsFunc(unresolved, isOwn)
	}
	hasUnresolved := func(h *header) bool { return hasMessages(h.Service) || isFailedFile(h.FileChannel, h.FileMessage) }
	err = errors.Join(l.pruneWrites(ctx, logs, hasMessages), l.pruneClosed(ctx))
	for _, id := range digests {
		err = errors.Join(err, l.pruneCursor(ctx, smallstate.IntegrationProgress.For(id), hasUnresolved))
	}
	return err
}

func (l *Ledger) pruneCursor(ctx context.Context, cursor smallstate.Cursor, hasUnresolved func(*header) bool) error {
	return l.deleteProgress(ctx, cursor, func(h *header) bool { return h.hasExpired(l.cfg.Now(), hasUnresolved) })
}

// deleteProgress deletes the selected headers with their chunks and responses.
func (l *Ledger) deleteProgress(ctx context.Context, cursor smallstate.Cursor, selected func(*header) bool) error {
	return l.eachHeaderPage(ctx, cursor, func(page map[string]*header) error {
		var entries []odb.CursorEntry
		for key, h := range page {
			if !selected(h) {
				continue
			}
			if err := l.deleteResponses(ctx, cursor, key, h); err != nil {
				return err
			}
			for i := range h.Allocated {
				entries = append(entries, odb.CursorEntry{Key: entryKey(chunkID(key, i))})
			}
			entries = append(entries, odb.CursorEntry{Key: entryKey(headerID(key))})
		}
		for batch := range slices.Chunk(entries, odb.MaxBatch) {
			if err := l.write(ctx, cursor, batch); err != nil {
				return err
			}
		}
		return nil
	})
}

// eachHeaderPage visits the readable headers of a cursor, by key.
func (l *Ledger) eachHeaderPage(ctx context.Context, cursor smallstate.Cursor, visit func(map[string]*header) error) error {
	for after := headerID(""); strings.HasPrefix(after, headerID("")); {
		page, err := l.readPage(ctx, cursor, after, pageSize)
		if err != nil || len(page) == 0 {
			return err
		}
		headers := map[string]*header{}
		for _, e := range page {
			var h header
			key, isHeader := strings.CutPrefix(strings.TrimSuffix(e.Key, entryKey("")), headerID(""))
			after = e.Key
			if isHeader && json.Unmarshal(e.Value, &h) == nil {
				headers[key] = &h
			}
		}
		if err := visit(headers); err != nil {
			return err
		}
	}
	return nil
}
