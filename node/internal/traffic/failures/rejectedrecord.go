package failures

import (
	"cmp"
	"context"
	"errors"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var mappingChanged = message.Template{
	Code: "resend_mapping_changed",
	Text: "the integration has changed since this record was rejected; check that its values match the current decimal mark, date format and time zone",
}

// recordTimeout limits the resend of a rejected record. A mail server may take ten minutes to confirm a mail.
const recordTimeout = 15 * time.Minute

// rejectedRecord is the [holder] of a record that an integration has rejected. It is stored like a dead letter.
type rejectedRecord struct{ deadLetter }

func (h rejectedRecord) resend(ctx context.Context, req actionRequest) resendResponse {
	return h.resendWith(ctx, req, h)
}

func (h rejectedRecord) warnings(ctx context.Context, req actionRequest, out *messageapi.Resent) message.List {
	warnings := h.f.mappingWarnings(h.claim.Letter, req)
	if req.DryRun {
		read := cmp.Or(h.claim.Record.Read, h.claim.At)
		warnings = append(warnings, h.f.laterInputWarnings(ctx, messagelog.MessageOfLetter(h.claim.Letter), read, req, out)...)
	}
	return warnings
}

// redeliver needs no running channel, because the record is the service's input.
func (h rejectedRecord) redeliver(_ context.Context, d *connector.Delivery) (Deliver, error) {
	s, claim := h.f.cfg.Sender, h.claim
	name := claim.Service
	if _, exists := s.Services.Get(name); !exists { // it may have been renamed
		if channel, ok := odb.Find[*odb.ChannelSpec](s.Snapshot(), "channel", claim.Channel); ok {
			name = channel.Service
		} else if job, ok := odb.Find[*odb.JobSpec](s.Snapshot(), "job", claim.Source); ok {
			name = job.Service
		} else {
			return nil, errors.New("its integration was deleted; restore the integration, or discard the record")
		}
	}
	return func(ctx context.Context, c *service.Call, run func(context.Context, error) ([]byte, error)) error {
		if c.Service == "" {
			c.Service = name
		}
		c.Input, c.Job, c.Deadline = d.Body, nil, time.Now().Add(recordTimeout)
		c.Message = &service.Message{ID: messagelog.RecordKeyPrefix + claim.Key, Source: claim.Channel, Attempt: 1, Time: d.Time}
		_, _ = run(deadletter.WithResentRecord(ctx, c, claim), nil) // run reports the result
		return nil
	}, nil
}

// mappingWarnings reports that other code will read a rejected record than that which rejected it.
func (f *Manager) mappingWarnings(d deadletter.Letter, req actionRequest) message.List {
	if req.Version == versionOriginal {
		return nil
	}
	if current, ok := odb.Find[*odb.ServiceSpec](f.cfg.Sender.Snapshot(), "service", d.Service); ok && current.Hash == d.Version {
		return nil
	}
	return message.List{*mappingChanged.New()}
}
