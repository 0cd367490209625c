package ledger

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"signalbox.internal/node/internal/runtime/pipeline/memory"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// Memory returns the store of the keys that integrations remember between runs.
func (l *Ledger) Memory() *memory.Store { return l.memory }

// adoptMemories gives the memories of an earlier release their basis once the upgrade is complete.
func (l *Ledger) adoptMemories(ctx context.Context) {
	for backoff.Sleep(ctx, time.Second) {
		if err := l.memory.Adopt(ctx); err != nil {
			l.cfg.Log.DebugContext(ctx, "cannot adopt the remembered keys; will retry", "error", err)
		}
	}
}

// latest returns the newest configuration, even while it is partly active.
func (l *Ledger) latest() *odb.Snapshot {
	if next := l.applying.Load(); next != nil {
		return next
	}
	return l.cfg.Snapshot()
}

func (l *Ledger) beginMemory(ctx context.Context, a *attempt) error {
	if a.memory != nil {
		return nil
	}
	definition, exists := l.latest().Get("service", a.call.Service)
	if !exists {
		return service.Errorf(http.StatusServiceUnavailable, service.CodeCanceled, "the run has stopped, because its service was deleted or renamed")
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	// The ID alone returns when a message is submitted again after its progress has expired.
	a.memory = l.memory.Begin(definition, fmt.Sprint(a.ID, a.Started.UnixNano()))
	a.memory.Repeat, a.memory.Version = a.control.Repeat, a.call.Version()
	a.memory.Forced = a.control.Resend != nil && !a.control.Resend.SkipOutdated
	a.call.AtEnd(func() { _ = a.memory.Close(ctx) }) // unconfirmed keys count as changed
	return nil
}

func recordsOf(in store.Comparison) []memory.Record {
	records := make([]memory.Record, 0, len(in.Digests)/store.DigestsSize)
	for key, values := range store.Digests(in.Digests) {
		records = append(records, memory.Record{Key: key, Values: values})
	}
	for _, digests := range in.Former {
		owners := in.FormerOf
		for _, values := range store.Digests(digests) {
			if len(owners) == 0 || owners[0] < 0 || owners[0] >= len(records) {
				break
			}
			r := &records[owners[0]]
			r.Former, owners = append(r.Former, values), owners[1:]
		}
	}
	return records
}

func (l *Ledger) compare(ctx context.Context, a *attempt, in store.Comparison, forgetAfter time.Duration) (store.Compared, error) {
	if l.cfg.ODBDown() {
		return store.Compared{}, errODBDown
	}
	if forgetAfter > 0 && a.compared == 0 {
		a.mu.Lock()
		a.memory.ForgetBefore(a.Started.Add(-forgetAfter)) // the same in each attempt of the run
		a.mu.Unlock()
	}
	records := recordsOf(in)
	a.memory.Fields = in.Fields
	out, err := a.memory.Compare(ctx, records)
	if len(out.Former) > 0 {
		return out, err
	}
	if err == nil && len(out.Passed) > 0 && !in.Postpone {
		err = a.memory.StoreClaims(ctx)
	}
	a.compared += len(records)
	a.mu.Lock()
	defer a.mu.Unlock()
	if err == nil && len(out.Passed) > 0 && a.compared > 1 && !a.stored {
		err = l.save(ctx, a.progress) // so that the next attempt is recognized as the same run
	}
	return out, err
}

func (a *attempt) remember(ctx context.Context, in store.Remembered) error {
	a.memory.Withhold(in.Undelivered, in.Resumed)
	if in.Confirm {
		a.memory.Confirm()
	}
	if in.Mirrored {
		if err := a.memory.ForgetRows(ctx); err != nil {
			return err
		}
	}
	if in.End {
		return a.memory.Close(ctx)
	}
	return nil
}

func (a *attempt) forgetKeys(ctx context.Context, digests []byte) error {
	var keys []uint64
	for key := range store.Digests(digests) {
		keys = append(keys, key)
	}
	return a.memory.Forget(ctx, keys)
}

// noteRows gets the number of the first rows, which are about to be written.
func (a *attempt) noteRows(ctx context.Context, digests []byte, count int) ([]int, error) {
	var written, unchanged []memory.RowUse
	for row, key := range store.Digests(digests) {
		if len(written) < count {
			written = append(written, memory.RowUse{Row: row, Key: key})
		} else {
			unchanged = append(unchanged, memory.RowUse{Row: row, Key: key})
		}
	}
	return a.memory.NoteRows(ctx, written, unchanged)
}
