package consumer

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Replay is a message that succeeded earlier, and the version of its channel that decodes it again.
type Replay struct {
	Channel  odb.Named[*odb.ChannelSpec] // need not be active
	Services Services
	Delivery *connector.Delivery // is not settled; a stream needs only its Open function
	CID      string
	Time     time.Time
}

// Replay passes each call that a channel would make for a message to run, as if all succeeded. It stops after a
// call whose input is invalid. It records nothing, and needs no source.
func (m *Manager) Replay(ctx context.Context, r Replay, run func(ctx context.Context, c *service.Call, invalid error)) error {
	cr, err := m.newReplayRunner(r)
	if err != nil {
		return err
	}
	d := cr.replayable(*r.Delivery)
	sequence := cr.newCallSequence(d)
	defer sequence.close()
	for more := true; more; more = sequence.advance() {
		size, ok := sequence.prepareCall(ctx, r.Channel.S.Service)
		if !ok {
			break
		}
		if valid, err := cr.replayCall(ctx, sequence, size, r.newCall(d), run); !valid {
			return err
		}
	}
	return nil
}

// newReplayRunner returns a runner that shares only the memory budget with those that consume.
func (m *Manager) newReplayRunner(r Replay) (*channelRunner, error) {
	isolated := &Manager{cfg: m.cfg, bodyMemory: m.bodyMemory, records: newRecordCounter()}
	isolated.cfg.Services, isolated.cfg.Tracer = r.Services, nil
	d := m.capMaxBody(r.Channel)
	rules, err := payload.RulesOf(d.S)
	if err != nil {
		return nil, err
	}
	rules.TempDir = m.cfg.TempDir
	cr := &channelRunner{m: isolated, channel: d, rules: rules, log: slog.New(slog.DiscardHandler), input: m.cfg.Connections.Input(d.S.Transport)}
	if d.S.PGP.Enabled() {
		_, err = cr.pgpKeys() // a key that the same change creates is not active yet
	}
	return cr, err
}

// replayable returns d as the channel's source would deliver it, but with a stream that stores nothing.
func (cr *channelRunner) replayable(d connector.Delivery) *connector.Delivery {
	spec := cr.channel.S
	if spec.Listens() && payload.MediaOfMessage(d.Type, spec.Body).Kind == "" { // it was derived from another body setting
		d.Type = ""
	}
	if d.Fault == nil && cr.input == nil && int64(len(d.Body)) > int64(spec.MaxBody) {
		d.Fault = service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge, "the message is %d bytes; max_body is %d", len(d.Body), spec.MaxBody)
	}
	if d.Stream != nil {
		stream := *d.Stream
		stream.Journal = func(context.Context) (connector.Journal, error) { return discardedJournal{}, nil }
		stream.Rejects = func(context.Context, io.Reader) (string, error) { return "rejected/" + stream.Name + ".csv", nil }
		stream.FailPart = func(context.Context, connector.Part, func(*connector.Delivery) []byte) error { return nil }
		d.Stream = &stream
	}
	return &d
}

// newCall returns a call without input.
func (r Replay) newCall(d *connector.Delivery) *service.Call {
	spec := r.Channel.S
	c := &service.Call{
		CID: r.CID, Service: spec.Service, Channel: spec.Transport, Deadline: time.Now().Add(spec.Timeout.Std()),
		Message: &service.Message{ID: d.ID, Source: r.Channel.Name, Attempt: 1, Time: r.Time, Meta: d.Meta},
	}
	d.Origin.Restore(c)
	return c
}

// replayCall fills the input of c and passes it to run. It reserves memory only for decoding, so that a slow
// rehearsal cannot delay messages.
func (cr *channelRunner) replayCall(ctx context.Context, sequence callSequence, size int, c *service.Call, run func(context.Context, *service.Call, error)) (valid bool, err error) {
	defer closeBlobs(c)
	var callErr *service.Error
	release, err := cr.m.reserveMemory(ctx, size)
	if err == nil {
		err = recoverParser(func() error { callErr = sequence.fillInput(ctx, c); return ctx.Err() })
	}
	release()
	switch {
	case err != nil:
		return false, err
	case callErr == nil:
		run(ctx, c, nil)
		return true, nil
	case callErr.HTTPStatus() >= http.StatusInternalServerError: // the node has failed, not the input
		return false, callErr
	}
	run(ctx, c, callErr)
	return false, nil
}

// discardedJournal is a [connector.Journal] that is always empty.
type discardedJournal struct{}

// ReadAt implements [io.ReaderAt].
func (discardedJournal) ReadAt([]byte, int64) (int, error) { return 0, io.EOF }

// WriteAt implements [io.WriterAt].
func (discardedJournal) WriteAt(p []byte, _ int64) (int, error) { return len(p), nil }

// Truncate implements [connector.Journal].
func (discardedJournal) Truncate(int64) error { return nil }

// Sync implements [connector.Journal].
func (discardedJournal) Sync() error { return nil }

// Close implements [io.Closer].
func (discardedJournal) Close() error { return nil }
