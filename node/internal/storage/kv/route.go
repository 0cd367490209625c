package kv

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"signalbox.internal/node/internal/storage/kv/remote"
)

// Nodes apply a new server's definition at different times. The primary of the embedded Redis
// decides for all of them: until it has moved every key, they send it their commands, and it
// moves each key before it forwards a command on it.

// listTimeout limits a key listing that the primary forwards to the external server. It equals the timeout of
// the node that requested the listing.
const listTimeout = 2 * time.Second

// backendFor returns the backend for this node's commands: the external server once all keys have been migrated
// to it, and until then the embedded Redis. external is nil if no server is configured.
func (s *Store) backendFor(ctx context.Context, external *server) (backend, error) {
	if external == nil {
		return s.shared, nil
	}
	if external.migrated.Load() {
		return external, nil
	}
	replies, err := s.shared.Do(ctx, []string{remote.CmdMoved})
	switch {
	case err != nil && s.localEmpty():
		return external, nil // a server that is already in use must not depend on a primary
	case err != nil:
		return nil, outcomeError{"the keys of the embedded Redis cannot be moved to the server now: " + err.Error(), ErrUnavailable}
	case replies[0] == int64(0):
		return s.shared, nil
	}
	external.migrated.Store(true)
	return external, nil
}

// localEmpty reports whether this node's replica of the embedded Redis has no keys.
func (s *Store) localEmpty() bool { return len(s.local.Keys("", "", 1)) == 0 }

// route handles commands from all nodes while this node is the primary of the embedded
// Redis. It runs them locally, or forwards them if an external server is configured.
func (s *Store) route(ctx context.Context, commands ...[]string) ([]any, error) {
	first := commands[0]
	s.switchMu.RLock()
	to := s.server.Load()
	if to == nil && first[0] != remote.CmdMoved {
		defer s.switchMu.RUnlock()
		return s.shared.Local(ctx, commands...)
	}
	s.switchMu.RUnlock()
	switch {
	case first[0] == remote.CmdMoved && to != nil && s.localEmpty():
		return []any{int64(1)}, nil
	case first[0] == remote.CmdMoved:
		return []any{int64(0)}, nil
	case first[0] == remote.CmdKeys && len(first) == 4:
		return s.forwardKeys(ctx, to, first[1], first[2], first[3])
	}
	return s.forward(ctx, to, commands)
}

// forward moves the keys that commands refer to from the embedded Redis to the external server,
// then runs the commands on that server.
func (s *Store) forward(ctx context.Context, external *server, commands [][]string) ([]any, error) {
	keys := make([]string, len(commands))
	for i, c := range commands {
		if len(c) <= keyIndex(c) {
			return resultsForUnsent(len(commands), Error("ERR "+c[0]+" requires a key"))
		}
		keys[i] = c[keyIndex(c)]
	}
	slices.Sort(keys)
	if err := s.moveKeys(ctx, external, slices.Compact(keys)...); err != nil {
		return resultsForUnsent(len(commands), err)
	}
	return external.Do(ctx, commands...)
}

// forwardKeys lists the keys that are still in the embedded Redis, then the keys on the external
// server. Keys move only towards the server, so the listing misses no key.
func (s *Store) forwardKeys(ctx context.Context, external *server, prefix, after, limit string) ([]any, error) {
	size, err := strconv.Atoi(limit)
	if err != nil || size < 1 {
		return resultsForUnsent(1, Error(fmt.Sprintf("ERR the limit is %q; at least 1 is required", limit)))
	}
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	var keys []string
	var next string
	if !remote.IsCursor(after) {
		keys = s.local.Keys(prefix, after, size)
	}
	if len(keys) == size {
		next = keys[size-1]
	} else if err = s.moveKeys(ctx, external, keys...); err == nil {
		keys, next, err = external.Keys(ctx, prefix, after, size)
	}
	if err != nil {
		return resultsForUnsent(1, err)
	}
	page := make([]any, len(keys))
	for i, key := range keys {
		page[i] = key
	}
	return []any{[]any{next, page}}, nil
}

// resultsForUnsent builds the return values for a call whose commands were not sent because of err. If err is a
// Redis [Error], it becomes the reply to each command. Any other error is returned as [ErrUnavailable].
func resultsForUnsent(commandCount int, err error) ([]any, error) {
	if replyErr, ok := errors.AsType[Error](err); ok && !errors.Is(err, ErrUnavailable) && !errors.Is(err, ErrUnknown) {
		return slices.Repeat([]any{replyErr}, commandCount), nil
	}
	return nil, outcomeError{err.Error(), ErrUnavailable}
}
