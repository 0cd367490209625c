package loop

import (
	"net/http"
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/service"
)

// skippingState says whether the node skips the records that the database rejects. That costs a savepoint per batch, so
// it starts with the first rejection. It stops if the node cannot do it.
type skippingState uint8

const (
	skippingUnused skippingState = iota
	skippingActive
	skippingStopped
)

// skippingWrite is the executor for a write of one statement, in which the node skips the records that the database
// rejects.
type skippingWrite struct {
	pipeline.Executor
	items   []*pipeline.Item // those that have results
	records []int            // the number of results of each
	result  pipeline.ManyResult
}

// ExecMany implements [pipeline.Executor].
func (w *skippingWrite) ExecMany(sql string, rows []any, options pipeline.ManyOptions) (_ pipeline.ManyResult, err error) {
	options.Records = w.records
	w.result, err = w.Executor.ExecMany(sql, rows, options)
	return w.result, err
}

// skippingWriteOf returns nil unless skipping is active, and the write runs one ExecMany with a row for each result of
// several items. The caller sets the executor.
func (s *tableStage) skippingWriteOf(write *tableWrite) *skippingWrite {
	if s.skipping != skippingActive || len(write.parts) != 1 {
		return nil
	}
	p := &write.parts[0]
	writer := p.writer()
	if len(p.ids) < 2 || !writer.Deferrable || writer.IsOneStatement == nil || !writer.IsOneStatement(p.results) {
		return nil
	}
	items := write.items
	if len(items) != len(p.ids) {
		isDue := make(map[string]bool, len(p.ids))
		for _, id := range p.ids {
			isDue[id] = true
		}
		items = filtered(items, func(item *pipeline.Item) bool { return isDue[item.ID] })
	}
	if len(items) != len(p.ids) {
		return nil
	}
	records := slices.Repeat([]int{1}, len(items))
	if len(p.results) != len(items) {
		for i := range items {
			records[i] = len(dueFor(p.outlet, items[i:i+1]).results)
		}
	}
	return &skippingWrite{items: items, records: records}
}

// writeSkipping lets the node write the items that the table accepts. If it returns nil, nothing is written; use write.
func (s *tableStage) writeSkipping(items []*pipeline.Item) (written *tableWrite, err error) {
	if s.started != nil {
		return s.finishSkipping()
	}
	if s.skipping != skippingActive {
		return nil, nil
	}
	all := &tableWrite{items: items, parts: s.partsOf(items)}
	skipping := s.skippingWriteOf(all)
	if skipping == nil {
		return nil, nil
	}
	if err := s.prepare(all.parts); err != nil {
		return nil, err
	}
	err = s.atomically(func(tx pipeline.Executor) (_ *tableWrite, err error) {
		skipping.Executor = tx
		if _, err = writeParts(s.run, skipping, all.parts); err == nil {
			written, err = s.withoutSkipped(all, skipping)
		}
		return written, err
	})
	if err != nil {
		return nil, s.stopSkipping(err, written != nil)
	}
	return written, nil
}

// withoutSkipped returns what the node has written of all. It fails with the error of a record which the writer does not
// count as a rejection.
func (s *tableStage) withoutSkipped(all *tableWrite, skipping *skippingWrite) (*tableWrite, error) {
	var omitted []rejectedItem
	for _, skipped := range skipping.result.Rejected {
		skipped.Error.Status = http.StatusInternalServerError
		failed, err := s.failureOf(all.parts[0].outlet, skipped.Error, false)
		if err != nil {
			return nil, err
		}
		omitted = append(omitted, rejectedItem{skipping.items[skipped.Record], failed})
	}
	if len(omitted) == 0 {
		return all, nil
	}
	return s.without(all.items, omitted), nil
}

// stopSkipping returns the error of a skipping write, unless nothing was committed and ordinary writes may avoid it or
// find its record.
func (s *tableStage) stopSkipping(err error, atCommit bool) error {
	isRejection := slices.ContainsFunc(s.outlets, func(o *outlet) bool { return o.Writer.Table.Rejection(s.run, err) != nil })
	isPermanent := pipeline.Failure(err, service.CodeSQL) != nil && pipeline.Details(err).Get("transient") != true
	if !isRejection && (atCommit || !isPermanent) {
		return err
	}
	s.skipping = skippingStopped
	return nil
}
