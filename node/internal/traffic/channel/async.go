package channel

import (
	"context"
	"encoding/json"
	"net/http"

	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

// Backlog durably stores the service calls of asynchronous channels for later processing.
type Backlog interface {
	// DeferDelivery queues the call, and returns once it is durable. It ignores a call whose key the channel has
	// accepted, or rejects it if the digests differ. Its error is a [*service.Error].
	DeferDelivery(ctx context.Context, channel odb.Named[*odb.ChannelSpec], c *service.Call, key topics.DeliveryKey) (topicapi.Published, error)
	// HasDelivery reports whether DeferDelivery would ignore id.
	HasDelivery(ctx context.Context, channelID, id string) (bool, error)
}

// Validators provides the input validators of services. [*service.Registry] implements it.
type Validators interface {
	// Validator returns the validator for the input schema of the named service.
	Validator(service string) *service.Validator
}

// enqueue validates and stores the call of an asynchronous channel, and responds with 202.
func (x *exchange) enqueue(ctx context.Context) {
	if x.unacceptable(http.StatusAccepted) { // before anything is stored
		x.fail(x.notAcceptable())
		return
	}
	if len(x.call.Input) == 0 {
		x.call.Input = []byte("null")
	}
	if x.noted != nil {
		x.noted.Input = x.call.Input
	}
	if p := x.validate(ctx); p != nil {
		x.fail(p)
		return
	}
	delete(x.info.Header, "Cookie")
	delete(x.info.Header, "Proxy-Authorization")
	ctx, cancel := context.WithDeadline(ctx, x.call.Deadline)
	defer cancel()
	if x.delivery.Key != "" && !x.checkUnclaimed(ctx) {
		return
	}
	stored, err := x.m.backlog.DeferDelivery(ctx, x.e.definition, &x.call, x.deliveryKey())
	if err != nil {
		p := x.serviceProblem(ctx, err)
		x.traceError(p, service.AsError(err).Fault().Message)
		x.fail(p)
		return
	}
	if stored.Duplicate {
		x.capture = nil
	}
	x.capture.setMessageID(stored.ID)
	out, _ := json.Marshal(stored) // a string and a boolean
	if x.noted != nil {
		x.noted.Output = out
	}
	x.call.Reply.Status = http.StatusAccepted
	x.answer(ctx, out)
}

// validate checks the call's input against the service's schema, as the invoker will when it
// processes the stored call. If the service is not deployed, any input passes.
func (x *exchange) validate(ctx context.Context) *problem.Doc {
	validators, ok := x.m.services.(Validators)
	if !ok {
		return nil
	}
	var faults odb.Faults
	omitted := 0
	validators.Validator(x.call.Service).Validate(x.call.Input, func(v service.Violation) {
		if len(faults) == service.MaxViolations {
			omitted++
		} else {
			faults = append(faults, odb.Fault{Pointer: v.Pointer(), Message: v.Message})
		}
	})
	if len(faults) == 0 {
		return nil
	}
	return x.serviceProblem(ctx, service.InvalidInput(x.call.Service, faults, omitted))
}
