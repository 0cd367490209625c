package workflow

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"signalbox.internal/odb"
)

// Limits of one transaction, so that lease renewals never wait long behind it.
const (
	batchChanges = 200
	batchBytes   = 1 << 20
)

// writer groups changes into transactions. One runs at a time, and the changes that arrive meanwhile
// form the next.
type writer struct {
	store   Store
	queue   Queue
	flusher sync.WaitGroup

	mu       sync.Mutex
	waiting  []*pendingWrite
	flushing bool
}

type pendingWrite struct {
	change odb.WorkflowChange
	done   chan error
}

// write returns nil, errConflict, or an error that wraps errUnconfirmed.
func (w *writer) write(ctx context.Context, change odb.WorkflowChange) error {
	p := &pendingWrite{change, make(chan error, 1)}
	w.mu.Lock()
	w.waiting = append(w.waiting, p)
	if !w.flushing {
		w.flushing = true
		w.flusher.Go(w.flush)
	}
	w.mu.Unlock()
	select {
	case err := <-p.done:
		return err
	case <-ctx.Done():
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.waiting = slices.DeleteFunc(w.waiting, func(other *pendingWrite) bool { return other == p })
	return fmt.Errorf("%w: %w", errUnconfirmed, ctx.Err())
}

// next removes the next batch. If it is empty, the caller must exit.
func (w *writer) next() (batch []*pendingWrite) {
	w.mu.Lock()
	defer w.mu.Unlock()
	size, keys := 0, map[string]bool{}
	w.waiting = slices.DeleteFunc(w.waiting, func(p *pendingWrite) bool {
		if len(batch) == batchChanges || size >= batchBytes || keys[p.change.Run.Key] {
			return false
		}
		size += len(p.change.Run.Body)
		for _, e := range p.change.Events {
			size += len(e)
		}
		batch, keys[p.change.Run.Key] = append(batch, p), true
		return true
	})
	w.flushing = len(batch) > 0
	return batch
}

func (w *writer) flush() {
	for batch := w.next(); len(batch) > 0; batch = w.next() {
		w.commit(batch)
	}
}

func (w *writer) commit(batch []*pendingWrite) {
	changes := make([]odb.WorkflowChange, len(batch))
	for i, p := range batch {
		changes[i] = p.change
	}
	ctx, cancel := context.WithTimeout(context.Background(), odbTimeout)
	defer cancel()
	applied, err := w.store.ChangeWorkflowRuns(ctx, changes)
	var stored []odb.Publication
	for i, p := range batch {
		switch {
		case odb.KindOf(err) == odb.Invalid && len(batch) > 1: // one change must not block the others
			w.commit(batch[i : i+1])
		case err != nil:
			p.done <- fmt.Errorf("%w: %w", errUnconfirmed, err)
		case !applied[i]:
			p.done <- errConflict
		default:
			if p.done <- nil; p.change.Wake != nil {
				stored = append(stored, *p.change.Wake)
			}
		}
	}
	if len(stored) > 0 {
		w.queue.Stored(stored)
	}
}
