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
	"signalbox.internal/odb/backoff"
)

const (
	cancelGrace  = 2 * time.Second  // how long a source has to react to a canceled context
	closeTimeout = 10 * time.Second // for closing a source, and for returning unprocessed messages to it
	storeTimeout = 10 * time.Second // for a request to the ODB
	probeEvery   = 15 * time.Second
	probeTimeout = 10 * time.Second
)

// timeouts bound the calls into one source. The settings of its connection can shorten them.
type timeouts struct {
	receive, settle, probe, probeEvery time.Duration
}

// timeoutsOf derives the timeouts for a channel's source; conn is nil if the channel has no connection.
func timeoutsOf(channel *odb.ChannelSpec, conn *odb.OutgoingSpec) timeouts {
	if conn == nil {
		conn = &odb.OutgoingSpec{}
	}
	timeout := cmp.Or(conn.Timeout.Std(), conn.QueryTimeout.Std(), time.Minute)
	return timeouts{
		receive:    conn.ConnectTimeout.Std() + timeout,
		settle:     max(channel.Timeout.Std(), storeTimeout),
		probe:      min(timeout, probeTimeout),
		probeEvery: min(cmp.Or(conn.PingEvery.Std(), probeEvery), probeEvery),
	}
}

// recoverPanic turns a panic into an error, so that no library can stop the node.
func recoverPanic(log *slog.Logger, call func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			log.Error("recovered from a panic in a source", "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
			err = fmt.Errorf("internal error (panic: %v); the node's log has the stack trace", p)
		}
	}()
	return call()
}

// callWithTimeout runs call with a time limit and recovers from its panics. If call has not returned
// [cancelGrace] after the limit, callWithTimeout returns an error and leaves call running in the background.
func callWithTimeout[T any](ctx context.Context, log *slog.Logger, limit time.Duration, call func(context.Context) (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var value, none T
	var err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		err = recoverPanic(log, func() (err error) {
			value, err = call(ctx)
			return err
		})
	}()
	select {
	case <-done:
	case <-ctx.Done():
		backoff.SleepOr(context.WithoutCancel(ctx), cancelGrace, done)
	}
	if !closed(done) || errors.Is(err, context.DeadlineExceeded) && ctx.Err() != nil {
		return none, fmt.Errorf("no response within %s", limit)
	}
	return value, err
}

// runWithTimeout is callWithTimeout for a call without a result.
func runWithTimeout(ctx context.Context, log *slog.Logger, limit time.Duration, call func(context.Context) error) error {
	_, err := callWithTimeout(ctx, log, limit, func(ctx context.Context) (struct{}, error) { return struct{}{}, call(ctx) })
	return err
}
