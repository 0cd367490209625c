package loop

import (
	"fmt"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/identify"
	"signalbox.internal/node/internal/runtime/pipeline/store"
)

// unmarkedPart stands for a file that an earlier attempt has delivered as a singleFile.
const unmarkedPart = ""

// runFile is a file or mail of the whole run. It collects the results of a target, and delivers them together.
type runFile interface {
	add(items []*pipeline.Item) error
	// finish reports whether it has delivered anything.
	finish(evenEmpty bool) (bool, error)
}

// fileContext is what a file needs of its delivery.
type fileContext struct {
	run      *pipeline.Run
	progress *progress
	keyOf    func(id string) string // returns the idempotency key for an ID
	// marksRows means that a table can mark the query's rows, so the next run reads those that this one does not finish.
	marksRows bool
}

// deliveredID returns the ID of the mark that a job's run stores after it has delivered a file.
func (c fileContext) deliveredID(o *outlet) string {
	return identify.NewCounter(nil).JSON(resultScope(o.identity), `""`)
}

func (c fileContext) hasJobFile(o *outlet) (bool, error) {
	found, err := c.progress.marked(resultScope(o.identity), []string{c.deliveredID(o)})
	return len(found) > 0, err
}

// runOf returns the run as the writer of a part sees it.
func (c fileContext) runOf(o *outlet, part int) *pipeline.Run {
	run := *c.run
	run.Target, run.Part = o.identity.ID, part
	return &run
}

// singleFile is a file on which nothing else depends. A job's run delivers it once, whatever rows a later attempt reads.
type singleFile struct {
	fileContext
	outlet    *outlet
	isLast    bool
	collector *pipeline.Collector
	// These are the digests of the records in the collector, and of their results.
	ofRecords, ofResults string
}

func (f *singleFile) add(items []*pipeline.Item) (err error) {
	pending := dueFor(f.outlet, items)
	if len(pending.ids) == 0 {
		return nil
	}
	if err := f.start(); err != nil {
		return err
	}
	if err := f.collector.Add(pending.results); err != nil {
		return err
	}
	f.ofRecords = identify.Hash(f.ofRecords + strings.Join(pending.ids, ""))
	if f.isLast { // nothing can fail after the last delivery, so no correction follows it
		f.ofResults = f.ofRecords
		return nil
	}
	f.ofResults, err = f.run.Digest([]any{f.ofResults, pending.results})
	return err
}

func (f *singleFile) finish(evenEmpty bool) (_ bool, err error) {
	if f.collector == nil && !evenEmpty {
		return false, nil
	}
	// A job's query may return other rows in each attempt, but a message changes only when it is corrected.
	ids, scope := []string{f.deliveredID(f.outlet)}, resultScope(f.outlet.identity)
	if !f.run.IsJob {
		if ids, err = f.run.IdentifyAlone(scope, f.ofRecords, f.ofResults); err != nil {
			return false, err
		}
	}
	if found, err := f.progress.marked(scope, ids); err != nil || len(found) > 0 {
		return false, err
	}
	if err := f.progress.flush(); err != nil {
		return false, err
	}
	if err := f.start(); err != nil {
		return false, err
	}
	if err := f.collector.Finish(f.keyOf(ids[0])); err != nil {
		return false, err
	}
	f.progress.mark(f.outlet.identity, nil, ids, "")
	return true, nil
}

func (f *singleFile) start() (err error) {
	if f.collector == nil {
		f.collector, err = f.outlet.Writer.Run.Start(f.runOf(f.outlet, 0))
	}
	return err
}

// trackedFile is a file that a later target or the query's commit waits for. Its records are marked, and those that
// only a later attempt reads are delivered in a further part. The marks of a part are stored before it is written, and
// count once the target's identity lists its key.
type trackedFile struct {
	fileContext
	outlet    *outlet
	input     string // the digest of a resent record
	marks     *pipeline.Spool[[]store.Marks]
	collector *pipeline.Collector
	digest    string
	results   int
}

func newTrackedFile(c fileContext, o *outlet, input string) (*trackedFile, error) {
	f := &trackedFile{fileContext: c, outlet: o, input: input, marks: pipeline.NewSpool[[]store.Marks](c.run.Blobs)}
	state := o.state()
	if len(state.Parts) == 0 {
		state.Parts = []string{}
		hasFile, err := c.hasJobFile(o)
		if err != nil {
			return nil, err
		}
		if hasFile {
			state.Parts = append(state.Parts, unmarkedPart)
		}
	}
	if state.Pending == nil || o.Writer.Run.Arrived == nil {
		return f, nil
	}
	hasArrived, err := o.Writer.Run.Arrived(f.nextPart(), state.Pending.Key)
	if hasArrived && err == nil {
		f.markPending()
	}
	return f, err
}

func (f *trackedFile) add(items []*pipeline.Item) error {
	pending, identity := dueFor(f.outlet, items), f.outlet.identity
	if len(pending.ids) == 0 {
		return nil
	}
	if err := f.start(); err != nil {
		return err
	}
	if err := f.collector.Add(pending.results); err != nil {
		return err
	}
	f.digest = identify.Hash(f.digest + strings.Join(pending.resultIDs, ""))
	f.results += len(pending.results)
	return f.marks.Add([]store.Marks{{Scope: recordScope(identity), IDs: pending.ids}, {Scope: resultScope(identity), IDs: pending.resultIDs}})
}

func (f *trackedFile) finish(evenEmpty bool) (bool, error) {
	state, writer := f.outlet.state(), f.outlet.Writer.Run
	if f.collector == nil && (!evenEmpty || len(state.Parts) > 0) {
		return false, nil
	}
	if f.marksRows && writer.RequireSettled != nil {
		if err := writer.RequireSettled(f.run); err != nil {
			return false, err
		}
	}
	key := f.keyOf(fmt.Sprintf("%s %d %s", f.outlet.identity.ID, len(state.Parts), f.digest))
	state.Pending = &store.PendingPart{Key: key, Results: f.results}
	if err := f.storeMarks(key); err != nil {
		return false, err
	}
	if err := f.start(); err != nil {
		return false, err
	}
	if err := f.collector.Finish(key); err != nil {
		return false, err
	}
	f.markPending()
	return true, nil
}

func (f *trackedFile) storeMarks(key string) error {
	if err := f.progress.saveTargets(); err != nil {
		return err
	}
	return drain(f.marks, func(lists []store.Marks) error {
		for i := range lists {
			lists[i].Scope = partScope(key, lists[i].Scope)
		}
		return f.progress.commit(store.Commit{Marks: lists})
	})
}

func (f *trackedFile) nextPart() *pipeline.Run {
	return f.runOf(f.outlet, len(f.outlet.state().Parts)+1)
}

func (f *trackedFile) start() (err error) {
	if f.collector == nil {
		f.collector, err = f.outlet.Writer.Run.Start(f.nextPart())
	}
	return err
}

func (f *trackedFile) markPending() {
	f.progress.markPart(f.outlet.identity, f.deliveredID(f.outlet), f.input)
}

// restoreUnmarkedPart gives a file without marks the records that reached a later target, because those came first in
// its attempt.
func restoreUnmarkedPart(o *outlet, outlets []*outlet, items []*pipeline.Item) {
	if state := o.identity.State; state == nil || len(state.Parts) == 0 || state.Parts[0] != unmarkedPart {
		return
	}
	for _, item := range items {
		for _, later := range outlets[o.index+1:] {
			if item.IsDelivered(later.Name) {
				item.Delivered = append(item.Delivered, o.Name)
				break
			}
		}
	}
}
