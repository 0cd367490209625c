package front

import (
	"context"
	"time"
)

// minWaitBeforeClose separates a client that gives up from one that closes its sending side with the request.
// The end of the latter's stream has arrived before the server starts to watch.
const minWaitBeforeClose = 50 * time.Millisecond

// clientKey is the context key of a request's [client].
type clientKey struct{}

// client reports on the sender of a request that continues because of [Server.FinishUnsafe].
type client interface {
	isGone() bool
	afterGone(f func()) (stop func() bool)
}

// ClientGone reports whether the client has stopped waiting for a request that continues because of
// [Server.FinishUnsafe]. ctx must derive from the request's context. With HTTP/1, a disconnect in about the
// first half second of a request is not detected.
func ClientGone(ctx context.Context) bool {
	c, ok := ctx.Value(clientKey{}).(client)
	return ok && c.isGone()
}

// AfterClientGone calls f in its own goroutine once [ClientGone] is true. stop reports whether it has prevented that.
// A request can have one such function at a time.
func AfterClientGone(ctx context.Context, f func()) (stop func() bool) {
	if c, ok := ctx.Value(clientKey{}).(client); ok {
		return c.afterGone(f)
	}
	return func() bool { return true }
}

// streamClient is the client of an HTTP/2 request.
type streamClient struct{ context.Context }

func (c streamClient) isGone() bool { return c.Err() != nil }

func (c streamClient) afterGone(f func()) (stop func() bool) { return context.AfterFunc(c.Context, f) }

func (rc *requestContext) isGone() bool {
	rc.c.mu.Lock()
	defer rc.c.mu.Unlock()
	return rc.clientGone
}

func (rc *requestContext) afterGone(f func()) (stop func() bool) {
	rc.c.mu.Lock()
	defer rc.c.mu.Unlock()
	rc.onGone = f
	if rc.clientGone {
		rc.noteGone()
	}
	return rc.stopAfterGone
}

func (rc *requestContext) stopAfterGone() bool {
	rc.c.mu.Lock()
	defer rc.c.mu.Unlock()
	rc.onGone = nil
	return !rc.clientGone
}

// noteGone requires conn.mu.
func (rc *requestContext) noteGone() {
	rc.clientGone = true
	if rc.onGone != nil {
		go rc.onGone()
	}
}
