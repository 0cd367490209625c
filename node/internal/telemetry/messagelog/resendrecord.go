package messagelog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/readings"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

const (
	// recordKeyPrefix starts the identity of a rejected record.
	recordKeyPrefix = "record:"
	// recordTimeout limits the resend of a rejected record, and thus its lock if the node fails.
	recordTimeout = 5 * time.Minute
)

type claimKey struct{ root *service.Call }

// ResentRecord returns the claim on the rejected record that is the input of a call, or nil.
func ResentRecord(ctx context.Context, c *service.Call) *deadletter.Claim {
	claim, _ := ctx.Value(claimKey{c}).(*deadletter.Claim)
	return claim
}

// LetterID returns the message ID of a dead letter.
func LetterID(d deadletter.Letter) string { return formatID(firstIDAt(d.At), d.Key) }

// ParseLetterID is the inverse of [LetterID].
func ParseLetterID(id string) (at time.Time, key string, ok bool) {
	key, ok = deadLetterKey(id)
	return time.UnixMicro(cursorOfID(id).id / idsPerMicrosecond), key, ok
}

// LetterContent returns the content of a dead letter, as its channel's rules permit.
func (l *Log) LetterContent(ctx context.Context, key string) (api.MessageContent, error) {
	return l.deadLetterContent(ctx, key)
}

// redeliver is [Sources.Redeliver] for any dead letter. A rejected record is the service's input, so it needs
// no running channel.
func (l *Log) redeliver(ctx context.Context, claim *deadletter.Claim, d *connector.Delivery) (Deliver, time.Duration, error) {
	s := l.cfg.Sender
	if claim.Record == nil {
		if claim.FormerChannel != "" && readings.Buffered(claim.Transport) { // the name identifies the device
			renamed := *d
			renamed.Body = readings.WithFormerName(d.Body, claim.FormerChannel)
			d = &renamed
		}
		return s.Sources().Redeliver(ctx, claim.ChannelID, d)
	}
	name := claim.Service
	if _, exists := s.Services.Get(name); !exists { // it may have been renamed
		if channel, ok := odb.Find[*odb.ChannelSpec](s.Snapshot(), "channel", claim.Channel); ok {
			name = channel.Service
		} else if job, ok := odb.Find[*odb.JobSpec](s.Snapshot(), "job", claim.Source); ok {
			name = job.Service
		} else {
			return nil, 0, errors.New("its integration was deleted; restore the integration, or discard the record")
		}
	}
	return func(ctx context.Context, c *service.Call, run func(context.Context, error) ([]byte, error)) error {
		if c.Service == "" {
			c.Service = name
		}
		c.Input, c.Job, c.Deadline = d.Body, nil, time.Now().Add(recordTimeout)
		c.Message = &service.Message{ID: recordKeyPrefix + claim.Key, Source: claim.Channel, Attempt: 1, Time: d.Time}
		_, _ = run(context.WithValue(ctx, claimKey{c}, claim), nil) // run reports the result
		return nil
	}, recordTimeout, nil
}

// overwriteWarnings reports that a business key of a rejected record has been written since. It searches all
// nodes, so only the dry run of selected records does that.
func (l *Log) overwriteWarnings(ctx context.Context, d deadletter.Letter, req actionRequest) []string {
	if d.Record == nil || req.Bulk {
		return nil
	}
	if len(d.Keys) == 0 {
		return l.laterInputWarnings(ctx, api.MessageQuery{Service: d.Service, From: d.At}, "later input was processed, and this record has no business key to compare")
	}
	const maxSearches = 20
	for _, k := range d.Keys[:min(len(d.Keys), maxSearches)] {
		q := api.MessageQuery{Service: d.Service, Key: k.Name + "=" + k.Value, From: d.At, Outcome: []string{outcomes[outcomeDone]}}
		later, err := l.messages(ctx, listQuery{MessageQuery: q, OmitLetters: true})
		if err != nil {
			return []string{"cannot check whether a newer record was written: " + err.Error()}
		}
		for _, other := range later.Items {
			if other.Records != RecordsSkipped {
				return []string{fmt.Sprintf("another record with %s was written after this one was rejected; a resend can overwrite newer values", q.Key)}
			}
		}
	}
	return nil
}

// laterFileWarnings is [Log.overwriteWarnings] for a failed file of a channel whose order matters.
func (l *Log) laterFileWarnings(ctx context.Context, m api.Message, req actionRequest) []string {
	if m.Transport != "file" || m.State != api.MessageFailed || !req.DryRun || req.Bulk {
		return nil
	}
	if channel, ok := odb.Find[*odb.ChannelSpec](l.cfg.Sender.Snapshot(), "channel", m.Channel); !ok || !channel.File.OldestFirst {
		return nil
	}
	return l.laterInputWarnings(ctx, api.MessageQuery{Channel: m.Channel, From: m.At}, "a later file was processed")
}

// laterInputWarnings returns a warning with the given reason if q selects a successful message.
func (l *Log) laterInputWarnings(ctx context.Context, q api.MessageQuery, reason string) []string {
	q.Outcome = []string{outcomes[outcomeDone]}
	later, err := l.messages(ctx, listQuery{MessageQuery: q, OmitLetters: true})
	if err != nil {
		return []string{"cannot check whether a newer record was written: " + err.Error()}
	}
	if !slices.ContainsFunc(later.Items, func(m api.Message) bool { return m.Resent == "" }) {
		return nil
	}
	return []string{reason + "; a resend can overwrite newer values"}
}

// mappingWarnings reports that other code will read a rejected record than that which rejected it.
func (l *Log) mappingWarnings(d deadletter.Letter, req actionRequest) []string {
	if d.Record == nil || req.Version == versionOriginal {
		return nil
	}
	if current, ok := odb.Find[*odb.ServiceSpec](l.cfg.Sender.Snapshot(), "service", d.Service); ok && current.Hash == d.Version {
		return nil
	}
	return []string{"the integration has changed since this record was rejected; check that its values match the current decimal mark, date format and time zone"}
}
