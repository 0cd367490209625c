package loop

import (
	"net/http"
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

var severalRecords = reject.Reason{
	Code: "reply_several",
	Text: "the request has several records or groups, but gets only one reply; send one at a time, or combine them in a group step",
}

func isReply(t *pipeline.Target) bool { return t.Replies }

// effectsOf returns what a run can change.
func effectsOf(in *pipeline.Integration) store.Effects {
	delivers := in.AnyTarget(func(t *pipeline.Target) bool { return !t.Replies })
	switch {
	case delivers || len(in.Targets) == 0 || in.Edited || in.ChangedAt() >= 0:
		return store.Delivers
	case slices.ContainsFunc(in.Steps, func(step pipeline.Step) bool { return step.Query != nil }):
		return store.Queries
	}
	return store.OnlyReads
}

// requestOf returns the input of an integration with replies. A request without a body is one empty record.
func requestOf(input any) any { return value.Or(input, value.Of()) }

// rejectFurther rejects every record or group after the first, before any target receives one.
func (m *mapper) rejectFurther(items []*pipeline.Item) {
	for _, item := range items {
		if m.completed++; m.completed > 1 && item.Problem == nil {
			item.Problem = m.run.Describe(severalRecords.New(), sourceStage, item.Line)
		}
	}
}

// prepareReply passes the result of a valid item to a reply. It leaves no mark, because every attempt needs its reply.
func (d *delivery) prepareReply(items []*pipeline.Item, o *outlet) error {
	for _, result := range dueFor(o, items).results {
		send, err := o.Writer.Request.Start(d.run)
		if err != nil {
			return err
		}
		if _, err := send(result, "", ""); err != nil {
			return err
		}
	}
	return nil
}

// respond sends the reply of a run that has succeeded. Without one, its record was skipped.
func respond(run *pipeline.Run) {
	if run.Respond == nil {
		return
	}
	reply := service.Reply{Status: http.StatusNoContent, Raw: []byte{}}
	if run.Reply != nil {
		reply = *run.Reply
	}
	reply.Expected = true
	run.Respond(reply)
}

// asServerError prevents a caller from taking a partner's failure for a verdict on its request, such as "not found".
func asServerError(err error) error {
	e := pipeline.Failure(err)
	if e == nil || e.HTTPStatus() >= http.StatusInternalServerError || e.Code == service.CodeInvalid || e.Code == service.CodeCanceled {
		return err
	}
	failure := *e
	failure.Status = http.StatusBadGateway
	return &failure
}
