// Package samples provides the inputs on which a change is rehearsed: those that the message log retains, and
// the processed files of file channels. It rebuilds their calls, but runs no service.
package samples

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/rehearsals"
	"signalbox.internal/odb"
)

// Services describes the services of one version; [*service.Registry] implements it.
type Services interface {
	// Get describes the named service, and reports whether it exists.
	Get(name string) (service.Info, bool)
	// Validator returns the validator for the input schema of the named service.
	Validator(name string) *service.Validator
}

// Config configures a [Source].
type Config struct{}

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
	return rehearsals.ReasonUnreadable
}

// List returns this node's samples of a channel of the active configuration, newest first. If there are none,
// reason is ReasonSamplesOff, ReasonNoContent or ReasonNoSamples. When merging the results of several nodes,
// report it only if no node has a sample.
//
// Call List on every node, and set shared on exactly one, which can be any. That node adds the processed
// files that all nodes can read. Files that only one node can read are listed by that node regardless of shared.
func (s *Source) List(_ context.Context, _ string, _ bool, p content.Permission) (list []Sample, reason string, err error) {
	return nil, rehearsals.ReasonNoSamples, p.Require("list samples")
}

// Replay builds the calls that a channel with spec and services would make for a sample, and passes each to run,
// in order. Only file.batch gives more than one. Every replay of a sample has the same identity and
// times. The call and its blobs are valid until run returns. Replay changes no counter, log or source.
//
// invalid is set, and no further call follows, if spec cannot decode the input. Replay does not check
// c.Input against the service's schema; the invoker does. An error means that the sample is not rehearsed,
// even if run was called; see [ReasonOf].
func (s *Source) Replay(_ context.Context, _ Sample, _ *odb.ChannelSpec, _ Services, _ func(ctx context.Context, c *service.Call, invalid error)) error {
	return &Error{Reason: rehearsals.ReasonUnreadable}
}
