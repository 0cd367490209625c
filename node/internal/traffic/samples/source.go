// Package samples provides the inputs on which a change is rehearsed: those that the message log retains, and
// the processed files of file channels. It rebuilds their calls, but runs no service.
package samples

import (
	"context"
	"errors"
	"sync"
	"time"

	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/internal/traffic/channel"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb"
)

// Services describes the services of one version; [*service.Registry] implements it.
type Services interface {
	// Get describes the named service, and reports whether it exists.
	Get(name string) (service.Info, bool)
	// Validator returns the validator for the input schema of the named service.
	Validator(name string) *service.Validator
}

// Config configures a [Source]. All fields are required.
type Config struct {
	Node      string // name of this node
	NodeUp    func(name string) bool
	Snapshot  func() *odb.Snapshot
	Messages  *messagelog.Log
	Channels  *channel.Manager
	Consumers *consumer.Manager
	// Files returns the file system of an outgoing connection, and a function that releases it.
	Files func(connection string) (system file.System, release func(), err error)
}

// Source provides this node's samples. It is safe for concurrent use.
type Source struct {
	cfg Config
}

// New returns a Source.
func New(cfg Config) *Source { return &Source{cfg: cfg} }

// Sample is one successful input of a channel. It is valid only on the node that listed it.
type Sample struct {
	ID     string    // a correlation ID or a file name; not necessarily unique
	Time   time.Time // when it arrived
	Reason string    // why it cannot be rehearsed, as a rehearsals.Reason code; empty if it can

	list      *listing
	retained  *messagelog.Sample // nil for a processed file
	processed *processedFile
}

// HiddenHeaders returns the names of the headers that a replay has without their values.
func (s Sample) HiddenHeaders() []string {
	if s.retained == nil {
		return nil
	}
	return s.retained.HiddenHeaders()
}

// HasXMLResponse reports whether a channel with spec responds to the sample in XML.
func (s Sample) HasXMLResponse(spec *odb.ChannelSpec) bool {
	return s.retained != nil && s.retained.Request != nil && channel.RespondsInXML(spec, s.retained.Request.Header)
}

// listing is what the samples of one call of [Source.List] share.
type listing struct {
	channel   odb.Named[*odb.ChannelSpec]
	replayers sync.Map // [Version] to *channel.Replayer, because loading a WSDL is slow
}

// Error is the reason why a sample cannot be replayed.
type Error struct {
	Reason string // a rehearsals.Reason code
	Detail string // can be empty
}

// Error implements error.
func (e *Error) Error() string { return "cannot replay the sample (" + e.Reason + "): " + e.Detail }

// ReasonOf returns the rehearsals.Reason code for an error of [Source.List] or [Source.Replay].
func ReasonOf(err error) string {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Reason
	}
	return rehearsalapi.ReasonUnreadable
}

// List returns this node's samples of a channel of the active configuration, newest first. If there are none,
// reason is ReasonSamplesOff, ReasonNoContent or ReasonNoSamples. When merging the results of several nodes,
// report it only if no node has a sample.
//
// Call List on every node, and set shared on exactly one, which can be any. That node adds the processed
// files that all nodes can read. Files that only one node can read are listed by that node regardless of shared.
func (s *Source) List(ctx context.Context, name string, shared bool, p content.Permission) (list []Sample, reason string, err error) {
	if err := p.Require("list samples"); err != nil {
		return nil, "", err
	}
	d, found := s.findChannel(name)
	switch {
	case !found:
		return nil, rehearsalapi.ReasonNoSamples, nil
	case s.cfg.Messages.ContentRule(name).Hidden:
		return nil, rehearsalapi.ReasonNoContent, nil
	case messagelog.HasProcessedFiles(d.S):
		list, err = s.listProcessed(ctx, &listing{channel: d}, shared)
	case d.S.Messages.Samples == 0:
		return nil, rehearsalapi.ReasonSamplesOff, nil
	default:
		list, err = s.listRetained(ctx, &listing{channel: d}, p)
	}
	if err == nil && len(list) == 0 {
		reason = rehearsalapi.ReasonNoSamples
	}
	return list, reason, err
}

func (s *Source) findChannel(name string) (d odb.Named[*odb.ChannelSpec], found bool) {
	for _, d := range odb.Each[*odb.ChannelSpec](s.cfg.Snapshot()) {
		if d.Name == name {
			return d, true
		}
	}
	return d, false
}

func (s *Source) listRetained(ctx context.Context, l *listing, p content.Permission) (list []Sample, err error) {
	retained, err := s.cfg.Messages.Samples(ctx, l.channel.ID, p)
	for _, r := range retained {
		list = append(list, Sample{ID: r.CID, Time: r.Time, Reason: r.Reason, list: l, retained: r})
	}
	return list, err
}
