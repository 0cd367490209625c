package consumer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

// resendFunc calls the service for a resent message. If inputErr is not nil, the message is unreadable,
// and the function returns inputErr without calling the service.
type resendFunc = func(ctx context.Context, inputErr error) ([]byte, error)

// Redeliver prepares the resend of a dead letter with the current settings of its channel. It needs no open
// source, so it works on any node. The returned function, deliver, sets the call's input and metadata from d
// and then runs its [resendFunc] argument once, within the channel's timeout. If deliver returns an error,
// nothing was run.
func (m *Manager) Redeliver(_ context.Context, channelID string, d *connector.Delivery) (deliver func(context.Context, *service.Call, resendFunc) error, err error) {
	cr := m.runnerByID(channelID)
	if cr == nil {
		return nil, errors.New("its channel is disabled or deleted; enable or restore the channel, or discard the message")
	}
	spec := cr.channel.S
	if d.Fault != nil && d.Fault.HTTPStatus() == http.StatusRequestEntityTooLarge {
		if len(d.Body) == 0 {
			return nil, errors.New("it was too large to be stored; only its sender can resend it")
		}
		if int64(len(d.Body)) <= int64(spec.MaxBody) {
			d.Fault = nil
		}
	}
	return func(ctx context.Context, c *service.Call, run resendFunc) error {
		ctx, cancel := context.WithTimeout(ctx, spec.Timeout.Std())
		defer cancel()
		size, _ := singleCall{cr, d}.prepareCall(ctx, spec.Service)
		release, err := m.reserveMemory(ctx, size)
		if err != nil {
			return fmt.Errorf("%s has no memory for the message now; try again later", m.cfg.Node)
		}
		defer release()
		m.calls.Add(1)
		defer m.calls.Add(-1)
		c.Service = cmp.Or(c.Service, spec.Service)
		c.Deadline, _ = ctx.Deadline()
		c.Message = &service.Message{ID: d.ID, Source: cr.channel.Name, Attempt: 1, Time: m.cfg.Now(), Meta: d.Meta}
		if d.Origin != nil {
			c.HTTP, c.User, c.External = d.Origin.HTTP, d.Origin.User, d.Origin.External
			c.Identity.Agent = d.Origin.Agent
		}
		defer closeBlobs(c)
		var invalid error
		if callErr := cr.newCallSequence(d).fillInput(ctx, c); callErr != nil {
			invalid = callErr
		}
		_, _ = run(ctx, invalid) // run reports the result
		return nil
	}, nil
}

func (m *Manager) runnerByID(id string) *channelRunner {
	for _, cr := range m.activeRunners() {
		if cr.channel.ID == id {
			return cr
		}
	}
	return nil
}
