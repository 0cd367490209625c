package failures

import (
	"context"
	"errors"
	"slices"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// ReplayFile passes a processed file to the service of its channel. It is not logged as a message, because no source
// could resend it after a failure.
func (f *Manager) ReplayFile(ctx context.Context, channelID string, d *connector.Delivery, replay resumable.Replay) error {
	c := &service.Call{CID: trace.NewCID(), Channel: messagelog.TransportFile}
	c.Exchange = f.cfg.Sender.Tracer.Begin(c.CID, time.Now()) // it is never ended
	d.ID += "/" + c.CID                                       // a run of its own
	deliver, err := f.cfg.Sender.Sources().Redeliver(ctx, channelID, d)
	if err != nil {
		return err
	}
	ctx = resumable.With(ctx, c, &resumable.Run{Repeat: true, Resend: &resumable.Resend{SkipOutdated: true, Replay: &replay}})
	var failure error
	err = deliver(ctx, c, func(ctx context.Context, inputErr error) (reply []byte, _ error) {
		if failure = inputErr; failure == nil {
			reply, failure = f.cfg.Sender.Invoker.Invoke(ctx, c)
		}
		return reply, failure
	})
	if failure != nil {
		return errors.New(service.AsError(failure).Fault().Message)
	}
	return err
}

// ReplayMessage resends the successful message of a service with a correlation ID.
func (f *Manager) ReplayMessage(ctx context.Context, serviceName, cid, account string, replay resumable.Replay) error {
	found, err := f.log.ListLogged(ctx, messageapi.MessageQuery{CID: cid, Service: serviceName, Outcome: []string{messageapi.OutcomeDone}})
	if err != nil {
		return err
	}
	found.Items = slices.DeleteFunc(found.Items, func(m messageapi.Message) bool { return m.CID != cid })
	switch {
	case len(found.Items) == 0:
		return errors.New("the message log does not have it")
	case len(found.Items) > 1:
		return errors.New("several messages have its correlation ID")
	}
	req := actionRequest{ID: found.Items[0].ID, Key: odb.NewID(), Version: versionCurrent, By: account, SkipOutdated: true, Replay: &replay}
	if out := f.resendOne(ctx, req); out.Outcome != messageapi.OutcomeDone {
		return errors.New(out.Error)
	}
	return nil
}
