// Package loop runs an integration: it reads the records of an input in batches, passes them through the steps, and
// delivers them to the targets. Its progress lets a later attempt skip what they have received.
package loop

import (
	"errors"
	"net/http"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/identify"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/source/position"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// The codes of the errors with which a rejection fails a call.
const (
	CodeInvalidRecord    = service.CodeInvalidRecord
	CodeHeldBack         = "held_back"
	CodeReceiverRejected = "receiver_rejected"
)

// Run makes one attempt to process an input. It returns the counts as a value or, if the store asks for a preview, the
// data of each stage.
func Run(env pipeline.Environment, in *pipeline.Integration, input any) (any, error) {
	remembers := in.ChangedAt() >= 0
	overwrites := remembers || in.AnyTarget((*pipeline.Target).MayOverwrite)
	start := store.Start{Name: in.Name, KeyPaths: in.KeyPaths, Overwrites: overwrites, Remembers: remembers, Effects: effectsOf(in)}
	start.MayBeEvents = !remembers && in.AnyTarget(func(t *pipeline.Target) bool { return t.MayOverwrite() && !t.HasKey() })
	start.Targets = targetsFor(in)
	if p := in.Position; p != nil {
		start.Position = &store.PositionField{Path: p.Field, Type: p.Type}
		start.Compared = position.Compared(p)
	}
	begun, err := env.Store.Begin(start)
	if err != nil {
		return nil, err
	}
	replies := in.AnyTarget(isReply)
	if replies {
		input = requestOf(input)
	}
	run := newRun(env, in, input, &begun)
	defer run.Release()
	result, err := execute(run, in, input, &begun)
	if e := reject.As(err); e != nil {
		failure := failureOfCall(run, e)
		if replies {
			failure.Public = e.PublicText()
		}
		return nil, failure
	}
	if replies && err != nil {
		return nil, asServerError(err)
	}
	return result, err
}

func execute(run *pipeline.Run, in *pipeline.Integration, input any, begun *store.Begun) (any, error) {
	if err := position.Start(run, in.Position, begun.Position); err != nil {
		return nil, err
	}
	switch {
	case begun.Rehearsal != nil:
		counts, err := rehearse(run, in, input, begun.Rehearsal)
		return countsValue(counts), err
	case begun.Preview == nil:
		return newAttempt(run, in, begun).serve(input)
	case begun.Preview.Records != nil:
		return previewOf(run, in, only(&pipeline.Batch{Records: begun.Preview.Records}))
	}
	batches, err := in.Source.Read(run, input)
	if err != nil {
		return nil, err
	}
	return previewOf(run, in, batches)
}

var countsShape = value.NewShape("read", "written", "skipped", "rejected", "removed", "repeated")

func countsValue(c store.Counts) any {
	values := []any{value.Int(c.Read), value.Int(c.Written), value.Int(c.Skipped), value.Int(c.Rejected), nil, nil}
	if c.Removed > 0 {
		values[4] = value.Int(c.Removed)
	}
	if c.Repeated > 0 {
		values[5] = value.Int(c.Repeated)
	}
	return countsShape.New(values)
}

func failureOfCall(run *pipeline.Run, e *reject.Error) *service.Error {
	failure := &service.Error{Code: CodeInvalidRecord, Status: http.StatusUnprocessableEntity, Message: run.Sentence(e), Rejection: rejectionIn(run, e)}
	switch e.Kind {
	case reject.HeldBack:
		failure.Code = CodeHeldBack
	case reject.ShapeChanged:
		failure.Details = map[string]any{"missing": e.Fields}
	default:
	}
	return failure
}

// rejectionIn returns the code and the parameters of the error that has ended a run, or nil if it is no rejection.
func rejectionIn(run *pipeline.Run, err error) *base.Rejection {
	if failure := pipeline.Failure(err); failure != nil {
		return failure.Rejection
	}
	e := reject.As(err)
	if e == nil {
		return nil
	}
	if cited, ok := errors.AsType[citedRecord](e.Cause); ok {
		return cited.Rejection
	}
	return run.RejectionOfRun(e)
}

func newRun(env pipeline.Environment, in *pipeline.Integration, input any, begun *store.Begun) *pipeline.Run {
	run := &pipeline.Run{
		Call: pipeline.NewCall(env), Preview: begun.Preview != nil, Rehearsal: begun.Rehearsal != nil, Remembers: begun.Remembers,
		AllowEmpty: in.OnEmpty == pipeline.Skip || in.OnEmpty == pipeline.Write, OverwritesNewer: begun.Outdated == store.OutdatedCount,
	}
	run.Confidential, run.Durable = begun.Confidential, begun.Durable
	for i := range in.Targets {
		m := in.Targets[i].Mirroring()
		run.Mirrors = run.Mirrors || m != nil
		if m != nil && m.Steps == 0 {
			run.MirrorKeys = append(run.MirrorKeys, m.Keys)
		}
	}
	if begun.Resend != nil {
		run.Meta, run.Resend = pipeline.MetaOf(begun.Resend.State.Meta), shortID(begun.Run)
		run.Approved = begun.Resend.Approved
		return run
	}
	run.Meta = metaOf(&env, input, begun)
	if begun.Preview != nil {
		run.Meta = pipeline.MetaOf(run.Meta.Fields.Merge(begun.Preview.Meta))
		run.SampleFiles = begun.Preview.Files
	}
	return run
}

func shortID(run string) string { return identify.Hash(run)[:12] }

// metaOf returns the metadata that all records of a call share.
func metaOf(env *pipeline.Environment, input any, begun *store.Begun) *pipeline.Meta {
	meta := &pipeline.Meta{Fields: value.Of("run", shortID(begun.Run), "time", begun.Time)}
	message := value.From(env.Message)
	if file := value.Get(message, "file"); !value.IsMissing(file) {
		meta = meta.InFile(value.AsString(value.Get(file, "name")))
	}
	set := func(name string, candidates ...any) {
		var found any
		for _, candidate := range candidates {
			found = value.Or(found, candidate)
		}
		if found != nil {
			meta.Fields = meta.Fields.With(name, found)
		}
	}
	set("topic", value.Get(message, "mqtt", "topic"), value.Get(message, "kafka", "topic"), value.Get(message, "amqp", "routing_key"), value.Get(message, "topic", "name"))
	set("key", value.Get(message, "kafka", "key"), value.Get(message, "topic", "key"))
	if imap := value.Get(message, "imap"); !value.IsMissing(imap) {
		date := value.Get(input, "date")
		if !value.IsTruthy(date) {
			date = value.Get(imap, "received")
		}
		set("sender", value.Get(input, "from", "address"))
		set("subject", value.Get(input, "subject"))
		set("date", date)
	}
	set("params", env.HTTP.Get("params"))
	set("query", env.HTTP.Get("query"))
	return meta
}
