package integrationadmin

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/redelivery"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
)

// redeliveryWait is how long a decision waits for the inputs, which continue afterwards.
const redeliveryWait = 20 * time.Second

func (h Handlers) decideInputs(c *endpoint.Call, name string, q *redelivery.Question, action string) (out integrationapi.DecidedKeys, err error) {
	switch {
	case action == integrationapi.KeysAccept:
		out.Outcome, err = integrationapi.InputsDismissed, h.Redelivery.Dismiss(c.Context(), q)
	case q.Inputs.Manual != "":
		err = endpoint.Reject(http.StatusConflict, api.CodeConflict, "integration %s cannot deliver this input again; have its sender deliver the current data, and dismiss the item", name)
	case q.Inputs.Source == integrationapi.SourceJob:
		out.Outcome = integrationapi.RunRunning
		_, err = h.runIntegration(c, wire.Name{Name: name})
		return out, err
	default:
		out, err = h.redeliver(c, q)
	}
	if err == nil {
		c.Audit("affected inputs decided", "integration", name, "action", action, "inputs", out.Inputs)
	}
	return out, err
}

// continueRedelivery delivers the affected inputs again after their removal was confirmed.
func (h Handlers) continueRedelivery(c *endpoint.Call, name string) (out integrationapi.ConfirmedRemoval, err error) {
	q, err := h.Redelivery.QuestionOf(c.Context(), name)
	if err != nil {
		return out, err
	}
	if q == nil || q.Inputs.Manual != "" {
		return out, endpoint.Reject(http.StatusConflict, api.CodeConflict, "integration %s has no affected input that it can deliver again; decline the removal, and have the sender deliver the input", name)
	}
	decided, err := h.redeliver(c, q)
	return integrationapi.ConfirmedRemoval{Outcome: decided.Outcome}, err
}

func (h Handlers) redeliver(c *endpoint.Call, q *redelivery.Question) (integrationapi.DecidedKeys, error) {
	ctx, account := context.WithoutCancel(c.Context()), c.Caller.Account
	inputs, finished := 0, make(chan error, 1)
	go func() {
		var err error
		inputs, err = h.Redelivery.Deliver(ctx, q, account)
		finished <- err
	}()
	select {
	case err := <-finished:
		return integrationapi.DecidedKeys{Outcome: integrationapi.RunDone, Inputs: inputs}, err
	case <-time.After(redeliveryWait):
	case <-c.Context().Done():
	}
	return integrationapi.DecidedKeys{Outcome: integrationapi.RunRunning}, nil
}
