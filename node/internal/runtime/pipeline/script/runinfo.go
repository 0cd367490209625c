package script

import (
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/hl7map"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// retained is what the script retains until its outermost request ends, so that it is sent only once.
type retained struct {
	record      *value.Object
	meta        *value.Object
	hasSegments bool // those of the job
	runs        map[*pipeline.Run]value.Number
}

func (b *Bridge) exportRecord(record any) any {
	o, isObject := record.(*value.Object)
	switch {
	case !isObject:
		return record
	case o == b.job.retained.record:
		return special{"sameRecord", false}
	}
	b.job.retained.record = o
	return special{"record", o}
}

// exportItem exports the current element of a list, after its record.
func (b *Bridge) exportItem(item any) any {
	j := b.job
	if o, isObject := item.(*value.Object); isObject && o == j.retained.record {
		return b.exportRecord(item)
	}
	segments, index, isSegment := hl7map.PositionOf(item)
	if !isSegment {
		return item
	}
	payload := object("element", item, "index", value.Int(index))
	if !j.retained.hasSegments || !value.Same(segments, j.segments) {
		j.segments, j.retained.hasSegments = segments, true
		payload = payload.With("segments", segments)
	}
	return special{"segment", payload}
}

func (b *Bridge) exportMeta(meta *pipeline.Meta) any {
	switch {
	case meta.Line == 0 || meta.Fields == nil:
		return meta.Object()
	case meta.Fields == b.job.retained.meta:
		return special{"line", value.Int(meta.Line)}
	}
	b.job.retained.meta = meta.Fields
	return special{"meta", meta.Object()}
}

func exportCtx(run *pipeline.Run) any { return special{"ctx", run.Isolated} }

// exportRun returns the RunInfo of a run.
func (b *Bridge) exportRun(run *pipeline.Run) any {
	retained := &b.job.retained
	if id, ok := retained.runs[run]; ok {
		return special{"sameRun", id}
	}
	if retained.runs == nil {
		retained.runs = map[*pipeline.Run]value.Number{}
	}
	l, id := b.during(), b.handles.add(temporary, run)
	retained.runs[run] = id
	omit := l.export(nil, "v", func(args arguments) (any, error) {
		run.Omissions = append(run.Omissions, rejectedByCode.New("reason", value.String(args.at(0))))
		return nil, nil
	})
	doubt := l.export(nil, "v", func(args arguments) (any, error) {
		run.NoteDoubt(value.String(args.at(0)))
		return nil, nil
	})
	return special{"run", object(
		"id", id, "isolated", run.Isolated, "meta", run.Meta.Object(), "preview", run.Preview, "rehearsal", unlessZero(run.Rehearsal),
		"remembers", unlessZero(run.Remembers), "allowEmpty", run.AllowEmpty, "resend", unlessZero(run.Resend),
		"overwritesNewer", run.OverwritesNewer, "part", unlessZero(run.Part), "target", unlessZero(run.Target),
		"consumes", unlessZero(run.Consumes), "mirrors", run.Mirrors, "markingConnections", unlessNil(run.MarkingConnections),
		"mirrorKeys", listOf(run.MirrorKeys, func(keys *pipeline.Func[[]any]) any { return l.exportFunc(*keys) }),
		"omissions", listOf(run.Omissions, func(e **reject.Error) any { return run.Sentence(*e) }), "omit", omit,
		"doubts", value.Strings(run.Doubts), "doubt", doubt, "transaction", exportTransactions(run),
	)}
}

func exportTransactions(run *pipeline.Run) any {
	if run.Transactions == nil {
		return nil
	}
	var byConnection value.Builder
	for connection, tx := range run.Transactions {
		byConnection.Set(connection, exportExecutor(tx))
	}
	return byConnection.Object()
}

// importRun returns the run for a RunInfo: one that the script has received, its changed copy, or that of a test.
func (b *Bridge) importRun(description *value.Object) (*pipeline.Run, error) {
	base, err := b.handles.get[*pipeline.Run](description.Get("id"))
	if err != nil {
		base, err = b.runOfCtx(description.Get("ctx"))
	}
	changed := value.AsObject(description.Get("copy"))
	if err != nil || changed == nil {
		return base, err
	}
	isSet := func(name string) bool { return value.IsTruthy(changed.Get(name)) }
	run := *base
	run.Meta = pipeline.MetaOf(value.AsObject(changed.Get("meta")))
	run.Preview, run.Rehearsal, run.Remembers = isSet("preview"), isSet("rehearsal"), isSet("remembers")
	run.AllowEmpty, run.OverwritesNewer = isSet("allowEmpty"), isSet("overwritesNewer")
	run.Mirrors, run.Consumes = isSet("mirrors"), isSet("consumes")
	run.Resend, run.Target = value.AsString(changed.Get("resend")), value.AsString(changed.Get("target"))
	run.Part, run.MarkingConnections = value.AsInt(changed.Get("part")), texts(changed.Get("markingConnections"))
	run.Transactions = nil
	inside := &run
	for connection, tx := range value.AsObject(description.Get("transaction")).All() {
		inside = inside.WithTransaction(connection, b.importExecutor(base, connection, tx))
	}
	return inside, nil
}

func exportExecutor(db pipeline.Executor) any {
	connection, transaction := db.Target()
	return special{"executor", object("connection", connection, "transaction", unlessZero(transaction))}
}

// importExecutor returns an executor that the script has received, or one that calls the script's own.
func (b *Bridge) importExecutor(run *pipeline.Run, connection string, description any) pipeline.Executor {
	own := value.Get(description, "operate")
	if own == nil {
		return run.SQL(value.AsString(value.Get(description, "connection")), value.AsString(value.Get(description, "transaction")))
	}
	env := pipeline.Environment{Context: run.Context, Blobs: run.Blobs, Memory: run.Memory, Host: b.hostOf(callbackOf(own))}
	return pipeline.NewCall(env).SQL(connection, "")
}
