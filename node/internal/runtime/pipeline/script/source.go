package script

import (
	"iter"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

type (
	read        = func(run *pipeline.Run, input any) (pipeline.Batches, error)
	checkSource = func(run *pipeline.Run, records []any) (*reject.Error, error)
)

func (l *linker) importSource(description *value.Object) pipeline.Source {
	return pipeline.Source{
		Read: l.link(description.Get("call"), func(f callback) read {
			return func(run *pipeline.Run, input any) (pipeline.Batches, error) {
				iterator, err := asObject(l.invoke(run, f, l.exportRun(run), input))
				if err != nil {
					return nil, err
				}
				return l.importBatches(run, iterator), nil
			}
		}),
		Check: l.link(description.Get("check"), func(f callback) checkSource {
			return func(run *pipeline.Run, records []any) (*reject.Error, error) {
				return l.importRejection(l.invoke(run, f, records))
			}
		}),
		Query: l.decode[*pipeline.Statement](description.Get("query")),
	}
}

func (b *Bridge) importBatches(run *pipeline.Run, iterator *value.Object) pipeline.Batches {
	return func(yield func(*pipeline.Batch, error) bool) {
		for {
			description, err := asObject(b.invoke(run, callbackOf(iterator.Get("next"))))
			if err == nil && description == nil {
				return
			}
			var batch *pipeline.Batch
			if err == nil {
				batch, err = b.importBatch(description)
			}
			if err != nil {
				yield(nil, err)
				return
			}
			if !yield(batch, nil) {
				_, _ = b.invoke(run, callbackOf(iterator.Get("close"))) //nolint:errcheck // the run already has its outcome
				return
			}
		}
	}
}

func (b *Bridge) importBatch(description *value.Object) (_ *pipeline.Batch, err error) {
	l := b.during()
	batch := l.decode[pipeline.Batch](description.Get("rest"))
	if batch.Records, err = asList(description.Get("records"), l.err); err != nil {
		return nil, err
	}
	if batch.IDs != nil && len(batch.IDs) < len(batch.Records) {
		return nil, misuse("a batch has fewer ids than records")
	}
	if batch.Lines != nil && len(batch.Lines) < len(batch.Records) {
		batch.Lines = nil
	}
	batch.Changed, err = b.importRejection(description.Get("changed"), nil)
	return &batch, err
}

func (l *linker) exportSource(source pipeline.Source) any {
	check := l.export(source.Check, "v", l.inCurrentRun(func(run *pipeline.Run, args arguments) (any, error) {
		changed, err := source.Check(run, args.list(0))
		return l.exportRejection(changed), err
	}))
	members := object("check", check, "query", unlessZero(source.Query))
	return l.exportWith(source.Read, "rv", members, l.inRunAt(0, func(run *pipeline.Run, args arguments) (any, error) {
		batches, err := source.Read(run, args.at(1))
		if err != nil {
			return nil, err
		}
		return l.during().exportBatches(batches), nil
	}))
}

func (l *linker) exportBatches(batches pipeline.Batches) any {
	pull, stop := iter.Pull2(batches)
	l.job.cleanups = append(l.job.cleanups, stop)
	next := l.export(nil, "", func(arguments) (any, error) {
		batch, err, ok := pull()
		if !ok || err != nil {
			return nil, err
		}
		rest := *batch
		rest.Records = nil
		return value.AsObject(value.From(rest)).Merge(object("records", batch.Records, "changed", l.exportRejection(batch.Changed))), nil
	})
	return special{"batches", object("next", next, "close", l.export(nil, "", func(arguments) (any, error) {
		stop()
		return nil, nil
	}))}
}
