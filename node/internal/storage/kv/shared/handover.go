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
	// successorWait is how long calls wait for the next primary. It counts from the first
	// call that found none, so calls fail immediately if the election takes longer.
	successorWait = 5 * time.Second
	// successorRetry is the pause before such a call is retried.
	successorRetry = 25 * time.Millisecond
	// noticeDelay is how long the other nodes need to notice a change of primary: twice the interval at
	// which they read the lease.
	noticeDelay = time.Second
)

// Do runs commands on the primary. Replies and errors are the same as in
// [remote.Single.Do]. While the role passes to another node, it waits and retries commands that did
// not run. Statistics do not wait.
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
		if !s.awaitsSuccessor() || !backoff.Sleep(ctx, successorRetry) {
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

// awaitsSuccessor reports whether calls are still allowed to wait for the next primary.
func (s *Shared) awaitsSuccessor() bool {
	since := s.vacantSince.Load()
	return since == nil || time.Since(*since) < successorWait
}

// awaitDisconnects waits until the other nodes have noticed that this node is no longer the primary,
// and up to handoverTimeout longer for them to close their connections. Closing a
// connection from this side would leave the outcome of a write that is on its way unknown.
func (s *Shared) awaitDisconnects(ctx context.Context) {
	backoff.Sleep(ctx, noticeDelay) // an idle node has no connection, but may still open one
	ctx, cancel := context.WithTimeout(ctx, handoverTimeout)
	defer cancel()
	for !s.inbound.isEmpty() {
		if !backoff.Sleep(ctx, successorRetry) {
			return
		}
	}
}
