package integration_test

import (
	"net/http"
	"testing"

	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/todoapi"
)

func TestNoChangeStrandsAQueue(t *testing.T) {
	t.Parallel()
	s, ctx := newSite(t), t.Context()
	lab := s.newQueueReceiver("lab", "")
	address := s.route("adt", "", "lab")
	setQueue := func(queued bool) int64 {
		return kittest.Must(s.edit(func(in *integrationapi.SaveRequest) { in.Model.Targets[0].Queue = &queued }))(t).Revision
	}
	without, with := setQueue(false), setQueue(true)
	s.feed(address, 1, 5)
	s.queueIs("lab", "blocked 5 0 0")

	const rejection = "channel adt.queue.lab: this change would orphan 5 waiting messages; wait until"
	for _, dryRun := range []bool{true, false} {
		_, err := s.API.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: without, DryRun: dryRun}))
		kittest.WantProblem(t, err, http.StatusConflict, rejection)
	}
	_, err := s.API.Call(ctx, serviceapi.RollbackServiceOp, wire.WithNameAndBody("adt.run", serviceapi.RollbackService{}))
	kittest.WantProblem(t, err, http.StatusConflict, rejection)
	_, err = s.API.Call(ctx, promotionapi.Revert, wire.WithBody(promotionapi.RevertRequest{Revision: with}))
	kittest.WantText(t, kittest.JSON(t, err), rejection)

	lab.listen(s)
	s.receives("lab", lab, "1 2 3 4 5")
	s.queueIs("lab", "active 0 5 0")
	kittest.Must(s.API.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: without})))(t)
}

func TestUnknownOutcomeShowsItsStoppedQueue(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	lab := s.newQueueReceiver("lab", "")
	lab.reply = func(string) string { return "" }
	lab.listen(s)
	s.feed(s.route("adt", "", "lab, hl7: {on_no_ack: wait}"), 1, 4)
	s.becomes("the first item", "[outcome queue_stopped 3]", func() (any, error) {
		list, err := s.API.Call(t.Context(), todoapi.ListTodo, wire.None{})
		if len(list.Items) == 0 {
			return nil, err
		}
		return []any{list.Items[0].Kind, list.Items[0].Reason, list.Items[0].Waiting}, err
	})
}
