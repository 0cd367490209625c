package samples

import (
	"context"
	"encoding/json"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/internal/traffic/channel"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb"
)

// Version is a channel's spec with its configuration, whose security definitions affect its input.
type Version struct {
	Spec   *odb.ChannelSpec
	Config *odb.Snapshot
}

// Replay builds the calls that a version of a channel and services would make for a sample, and passes each to run,
// in order. Only file.batch gives more than one. Every replay of a sample has the same identity and
// times. The call and its blobs are valid until run returns. Replay changes no counter, log or source.
//
// invalid is set, and no further call follows, if the channel cannot decode the input. Replay does not check
// c.Input against the service's schema; the invoker does. An error means that the sample is not rehearsed,
// even if run was called; see [ReasonOf].
func (s *Source) Replay(ctx context.Context, sample Sample, v Version, services Services, run func(ctx context.Context, c *service.Call, invalid error)) error {
	if sample.Reason != "" {
		return &Error{Reason: sample.Reason}
	}
	d, spec := sample.list.channel, v.Spec
	if sample.transport() != spec.Transport {
		return &Error{Reason: rehearsalapi.ReasonSetting, Detail: "transport"}
	}
	d.S = spec
	if spec.Transport == odb.TransportHTTP {
		replayer, err := s.replayerOf(sample.list, d, v)
		if err != nil {
			return err
		}
		return replayer.Replay(ctx, sample.retained, services, run)
	}
	r := consumer.Replay{Channel: d, Services: services, Time: sample.Time}
	var err error
	if sample.processed != nil {
		r.CID = sample.processed.cid
		r.Delivery, err = s.redeliverProcessed(ctx, sample, spec)
	} else {
		r.CID = sample.retained.CID
		r.Delivery, err = redeliver(ctx, sample.retained, spec)
	}
	if err != nil {
		return err
	}
	return s.cfg.Consumers.Replay(ctx, r, run)
}

// transport returns the transport by which the sample arrived.
func (s Sample) transport() string {
	if s.processed != nil {
		return messagelog.TransportFile
	}
	return s.retained.Transport
}

// replayerOf returns the Replayer for a version of an HTTP channel.
func (s *Source) replayerOf(l *listing, d odb.Named[*odb.ChannelSpec], v Version) (*channel.Replayer, error) {
	cached, _ := l.replayers.Load(v)
	if r, ok := cached.(*channel.Replayer); ok {
		return r, nil
	}
	r, err := s.cfg.Channels.NewReplayer(v.Config, d)
	if err == nil {
		l.replayers.Store(v, r)
	}
	return r, err
}

// redeliver returns the delivery of a retained message or file.
func redeliver(ctx context.Context, s *messagelog.Sample, spec *odb.ChannelSpec) (*connector.Delivery, error) {
	if s.Transport != messagelog.TransportFile {
		origin := &connector.Origin{User: s.User, External: s.External}
		return &connector.Delivery{ID: s.MessageID, Type: s.Type, Body: s.Body, Meta: s.Metadata(), Origin: origin}, nil
	}
	var meta struct {
		File file.Info `json:"file"`
	}
	if err := json.Unmarshal(s.Meta, &meta); err != nil {
		return nil, err
	}
	d, err := file.Redelivery(ctx, spec, meta.File, s.Body)
	if err == nil {
		d.ID = s.MessageID
	}
	return d, err
}
