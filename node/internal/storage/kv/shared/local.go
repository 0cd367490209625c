package shared

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/storage/kv/embedded"
	"signalbox.internal/node/internal/storage/kv/remote"
)

const (
	// lagRemovalTimeout is the time allowed for removing a lagging follower from the in-sync set. A command
	// waits up to maxLag plus lagRemovalTimeout for acknowledgements, which is less than a calling node's
	// timeout.
	lagRemovalTimeout = 800 * time.Millisecond
)

var errNotPrimary = fmt.Errorf("%w: %w", remote.ErrUnavailable, remote.ErrNotPrimary)

// route runs commands that this node receives as the primary, through [Config.Route] if it
// is set, and otherwise on the local data.
func (s *Shared) route(ctx context.Context, commands [][]string) ([]any, error) {
	if s.cfg.Route != nil {
		return s.cfg.Route(ctx, commands...)
	}
	return s.Local(ctx, commands...)
}

// Local runs commands on this node's data. It returns [remote.ErrUnavailable] if this node is not the primary.
// Before it returns the replies, it waits until the in-sync followers have acknowledged all writes so far, so
// no caller sees a value that a failover would lose. If the followers do not acknowledge in time, the error is
// [remote.ErrUnknown], or ErrUnavailable if all commands are reads.
func (s *Shared) Local(ctx context.Context, commands ...[]string) ([]any, error) {
	replies, primaryCtx := s.execute(commands)
	if primaryCtx == nil {
		return nil, errNotPrimary
	}
	defer s.pending.Done()
	number := s.cfg.Data.Position().Number
	if !slices.ContainsFunc(commands, needsAcknowledgement) || s.cfg.Data.Confirmed(number) {
		return replies, nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.maxLag+lagRemovalTimeout)
	defer cancel()
	defer context.AfterFunc(primaryCtx, cancel)() //nolint:contextcheck // either context ends the wait
	if s.cfg.Data.WaitConfirmed(ctx, number) {
		return replies, nil
	}
	return nil, fmt.Errorf("%w: the in-sync replicas did not acknowledge in time", unconfirmedError(commands))
}

// unconfirmedError returns the error for commands that may have run but are not confirmed.
func unconfirmedError(commands [][]string) error {
	if slices.ContainsFunc(commands, isWrite) {
		return remote.ErrUnknown
	}
	return remote.ErrUnavailable
}

// execute runs commands on the local data and increments s.pending, which the caller must
// decrement. If this node is not the primary, it does neither and returns a nil primaryCtx.
func (s *Shared) execute(commands [][]string) (replies []any, primaryCtx context.Context) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	// A process that was frozen gets here before it notices that its lease has expired.
	if !s.isPrimary || s.heldLease != nil && time.Now().After(s.heldLease.Until()) && !s.hasFollowerPromises() {
		return nil, nil
	}
	replies = make([]any, len(commands))
	for i, c := range commands {
		replies[i] = s.executeOne(c)
	}
	s.pending.Add(1)
	return replies, s.primaryCtx
}

// executeOne runs one command, script or key listing on the local data.
func (s *Shared) executeOne(c []string) any {
	if c[0] == "EVAL" && len(c) > 3 {
		return s.cfg.Data.Eval(c[1], c[3], c[4:]...)
	}
	if c[0] == remote.CmdKeys && len(c) == 4 {
		return s.keys(c[1], c[2], c[3])
	}
	if len(c) < 2 {
		return embedded.Error("ERR " + c[0] + " requires a key")
	}
	return s.cfg.Data.Do(c...)
}

// needsAcknowledgement reports whether a command's reply must wait until the in-sync followers have
// acknowledged all writes so far. Commands on keys that start with [embedded.StatsKeyPrefix] do not wait.
func needsAcknowledgement(c []string) bool {
	key := 1
	if c[0] == "EVAL" {
		key = 3
	}
	return len(c) > key && !strings.HasPrefix(c[key], embedded.StatsKeyPrefix)
}

// isWrite reports whether a command may modify data. Every script counts as a write.
func isWrite(c []string) bool {
	effect, err := embedded.EffectOf(c[0], len(c)-2)
	return c[0] == "EVAL" || err == nil && effect != embedded.Reads
}
