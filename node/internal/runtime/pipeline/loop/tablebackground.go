package loop

import (
	"fmt"
	"net/http"
	"runtime/debug"
	"slices"
	"sync"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/service"
)

// backgroundWrite is a transaction whose statements run while the next batch is read and mapped. The run's goroutine
// commits and marks, because a commit in the background would lengthen the time in which a crash repeats a batch.
type backgroundWrite struct {
	tableWrite
	tx       pipeline.Transaction
	skipping *skippingWrite // nil for an ordinary write

	running sync.WaitGroup
	last    *outlet // valid once running is done, like err
	err     error
}

// start starts the transaction that the next writeBatch ends, and returns whether it has. Call abandon if that may not
// follow.
func (s *tableStage) start(items []*pipeline.Item) (bool, error) {
	if slices.ContainsFunc(s.outlets, func(o *outlet) bool { return !o.Writer.Table.Deferrable }) {
		return false, nil
	}
	if canUndo, err := s.canUndo(items); !canUndo {
		return false, err
	}
	w := &backgroundWrite{tableWrite: tableWrite{items: items, parts: s.partsOf(items)}}
	if len(w.parts) == 0 {
		return false, nil
	}
	err := s.prepare(w.parts)
	if err != nil {
		return false, err
	}
	if w.tx, err = s.run.BeginBackground(s.connection); err != nil {
		return false, err
	}
	var tx pipeline.Executor = w.tx
	if w.skipping = s.skippingWriteOf(&w.tableWrite); w.skipping != nil {
		w.skipping.Executor, tx = w.tx, w.skipping
	}
	s.started = w
	w.running.Go(func() {
		defer w.recoverPanic()
		w.last, w.err = writeParts(s.run, tx, w.parts)
	})
	return true, nil
}

func (w *backgroundWrite) recoverPanic() {
	if p := recover(); p != nil {
		w.last = w.parts[0].outlet
		w.err = &service.Error{
			Code: service.CodeInternal, Status: http.StatusInternalServerError, Message: "writing a batch to a table failed",
			Cause: fmt.Errorf("panic: %v\n%s", p, debug.Stack()),
		}
	}
}

// await waits for the statements of the started write, which the caller must end. They have the call's deadline.
func (s *tableStage) await() *backgroundWrite {
	w := s.started
	s.started = nil
	w.running.Wait()
	return w
}

// abandon waits for a started write that was not ended, and rolls it back.
func (s *tableStage) abandon() {
	if s.started != nil {
		s.await().tx.Rollback()
	}
}

// finishStarted ends a started write that skips no records.
func (s *tableStage) finishStarted() (*failure, error) {
	w := s.await()
	if w.err != nil {
		w.tx.Rollback()
		return s.failureOf(w.last, w.err, false)
	}
	if err := s.commitStarted(w.tx, &w.tableWrite); err != nil {
		return s.failureOf(w.last, err, true)
	}
	return nil, nil
}

// finishSkipping is writeSkipping for a started write. It leaves an ordinary one running.
func (s *tableStage) finishSkipping() (written *tableWrite, err error) {
	if s.started.skipping == nil {
		return nil, nil
	}
	w := s.await()
	if err = w.err; err == nil {
		written, err = s.withoutSkipped(&w.tableWrite, w.skipping)
	}
	if err != nil {
		w.tx.Rollback()
		return nil, s.stopSkipping(err, false)
	}
	if err := s.commitStarted(w.tx, written); err != nil {
		return nil, s.stopSkipping(err, true)
	}
	return written, nil
}

func (s *tableStage) commitStarted(tx pipeline.Transaction, written *tableWrite) error {
	return s.commit.run(true, func() error {
		if err := s.commit.announce(written); err != nil {
			tx.Rollback()
			return err
		}
		return tx.Commit()
	})
}
