package consumer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"time"

	"signalbox.internal/odb"
)

const (
	grace      = 2 * time.Second  // how long a source has to react to a canceled context
	closeLimit = 10 * time.Second // for Close, and for returning the messages that have not run
	storeLimit = 10 * time.Second // for a request to the ODB
	probeEvery = 15 * time.Second
	probeLimit = 10 * time.Second
)

// limits bound the calls into one source. The settings of its connection can shorten them.
type limits struct {
	receive, settle, probe, probeEvery time.Duration
}

// limitsOf derives the limits of a channel; from is nil if it has no connection.
func limitsOf(channel *odb.ChannelSpec, from *odb.OutgoingSpec) limits {
	if from == nil {
		from = &odb.OutgoingSpec{}
	}
	timeout := cmp.Or(from.Timeout.Std(), from.QueryTimeout.Std(), time.Minute)
	return limits{
		receive:    from.ConnectTimeout.Std() + timeout,
		settle:     max(channel.Timeout.Std(), storeLimit),
		probe:      min(timeout, probeLimit),
		probeEvery: min(cmp.Or(from.PingEvery.Std(), probeEvery), probeEvery),
	}
}

// guard turns a panic into an error, so that no library can stop the node.
func guard(log *slog.Logger, call func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			log.Error("recovered from a panic in a source", "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
			err = fmt.Errorf("internal error (panic: %v); the node's log has the stack trace", p)
		}
	}()
	return call()
}

// within runs a guarded call with a time limit. If the call ignores its context, within returns
// without it, and its goroutine remains until the source is closed.
func within[T any](ctx context.Context, log *slog.Logger, limit time.Duration, call func(context.Context) (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var value, none T
	var err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		err = guard(log, func() (err error) {
			value, err = call(ctx)
			return err
		})
	}()
	select {
	case <-done:
	case <-ctx.Done():
		sleepOr(context.WithoutCancel(ctx), grace, done)
	}
	if !closed(done) || errors.Is(err, context.DeadlineExceeded) && ctx.Err() != nil {
		return none, fmt.Errorf("no response within %s", limit)
	}
	return value, err
}

// do is within for a call without a result.
func do(ctx context.Context, log *slog.Logger, limit time.Duration, call func(context.Context) error) error {
	_, err := within(ctx, log, limit, func(ctx context.Context) (struct{}, error) { return struct{}{}, call(ctx) })
	return err
}
