package shared

import (
	"context"
	"errors"
	"slices"
	"time"

	"signalbox.internal/node/internal/storage/kv/remote"
	"signalbox.internal/odb/backoff"
)

const (
	// successorWait is how long calls wait for a new primary, measured from the first call that found no
	// primary. Once that time has passed, further calls fail immediately.
	successorWait = 5 * time.Second
	// successorRetry is the pause between the attempts of a call that waits for a new primary.
	successorRetry = 25 * time.Millisecond
	// primaryChangeDetectionTime is how long the other nodes need to notice a change of primary: twice the
	// interval at which they read the lease.
	primaryChangeDetectionTime = time.Second
)

// Do runs commands on the primary. Replies and errors are the same as in [remote.Single.Do]. While another
// node is taking over as the primary, Do waits and retries the commands that did not run. A call that
// accesses only statistics keys fails instead of waiting.
func (s *Shared) Do(ctx context.Context, commands ...[]string) ([]any, error) {
	for {
		client := s.client.Load()
		replies, err := s.doOnce(ctx, client, commands)
		if err == nil && s.vacantSince.Load() != nil {
			s.vacantSince.Store(nil)
		}
		if !errors.Is(err, remote.ErrUnavailable) || !slices.ContainsFunc(commands, needsAcknowledgement) || !s.expectsSuccessor(client, err) {
			return replies, err
		}
		now := time.Now()
		s.vacantSince.CompareAndSwap(nil, &now)
		if !s.mayWaitForSuccessor() || !backoff.Sleep(ctx, successorRetry) {
			return replies, err
		}
	}
}

// expectsSuccessor reports whether a call through the given client failed with err because the role of
// the primary is passing to another node. An unreachable primary, an ODB outage and a blocked election
// do not count.
func (s *Shared) expectsSuccessor(client *primaryClient, err error) bool {
	if client != nil && client == s.client.Load() && !errors.Is(err, remote.ErrNotPrimary) {
		return false
	}
	return s.elector.Seen().Err == nil && s.awaitedNodes() == ""
}

// mayWaitForSuccessor reports whether calls are still allowed to wait for the next primary.
func (s *Shared) mayWaitForSuccessor() bool {
	since := s.vacantSince.Load()
	return since == nil || time.Since(*since) < successorWait
}

// awaitDisconnects waits until the other nodes have noticed that this node is no longer the primary. It then
// waits up to handoverTimeout for them to close their connections. If this node closed a connection itself, a
// write in flight on it would have an unknown outcome.
func (s *Shared) awaitDisconnects(ctx context.Context) {
	backoff.Sleep(ctx, primaryChangeDetectionTime) // an idle node has no connection, but may still open one
	ctx, cancel := context.WithTimeout(ctx, handoverTimeout)
	defer cancel()
	for !s.inbound.isEmpty() {
		if !backoff.Sleep(ctx, successorRetry) {
			return
		}
	}
}
