package consumer

import (
	"bytes"
	"context"
	"encoding/json"
	"io"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb"
)

// Samples retains successful inputs for rehearsals; [*messagelog.Log] implements it.
type Samples interface {
	// SampleBuffer returns the buffer of the channel with an ID, or nil if it retains no samples.
	SampleBuffer(channelID string) *messagelog.SampleBuffer
}

// retainSample retains a message if it has succeeded, and must precede settling it. An asynchronous HTTP channel has
// retained the request, because its backlog has only the decoded input.
func (p *processor) retainSample(ctx context.Context, verdict connector.Verdict) {
	spec, d := p.channel.S, p.delivery.Delivery
	if verdict != connector.Done || spec.Messages.Samples == 0 || p.m.cfg.Samples == nil || spec.Transport == odb.TransportHTTP {
		return
	}
	buffer := p.m.cfg.Samples.SampleBuffer(p.channel.ID)
	if buffer == nil {
		return
	}
	s := &messagelog.Sample{CID: p.cid, Time: p.message.Time, Transport: spec.Transport, Type: d.Type, MessageID: d.ID}
	if d.Origin != nil {
		s.User, s.External = d.Origin.User, d.Origin.External
	}
	var err error
	switch {
	case sizeOf(d) > buffer.MaxBody():
		s.Reason = rehearsalapi.ReasonTooLarge
	case p.isFile() && spec.Body == payload.None: // the source has not read it
		s.Reason = rehearsalapi.ReasonUnreadable
	default:
		if s.Body, err = copyContent(ctx, d); err == nil {
			s.Meta, err = json.Marshal(d.Meta)
		}
	}
	if err != nil {
		s.Reason = rehearsalapi.ReasonUnreadable
	}
	buffer.Add(s)
}

// copyContent returns a copy of a delivery's content. A body can be part of a source's larger buffer.
func copyContent(ctx context.Context, d *connector.Delivery) ([]byte, error) {
	if d.Stream == nil {
		return bytes.Clone(d.Body), nil
	}
	body := make([]byte, d.Stream.Size)
	content, err := d.Stream.Open(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { _ = content.Close() }() // only read
	_, err = io.ReadFull(io.NewSectionReader(content, 0, int64(len(body))), body)
	return body, err
}
