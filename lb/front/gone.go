package front

import (
	"context"
	"time"
)

// minWaitBeforeClose separates a client that gives up from one that closes its sending side with the request.
// The end of the latter's stream has arrived before the server starts to watch.
const minWaitBeforeClose = 50 * time.Millisecond

// clientGoneKey is the context key of the function behind [ClientGone].
type clientGoneKey struct{}

// ClientGone reports whether the client has stopped waiting for a request that continues because of
// [Server.FinishUnsafe]. ctx must derive from the request's context. With HTTP/1, a disconnect in about the
// first half second of a request is not detected.
func ClientGone(ctx context.Context) bool {
	isGone, _ := ctx.Value(clientGoneKey{}).(func() bool)
	return isGone != nil && isGone()
}

func (rc *requestContext) isClientGone() bool {
	rc.c.mu.Lock()
	defer rc.c.mu.Unlock()
	return rc.clientGone
}
