package kv

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"time"
)

// createIfAbsentScript is a Lua script that creates a key unless it exists. ARGV holds the commands
// to run, each encoded as its length, its name and its arguments without the key.
const createIfAbsentScript = `if redis.call("EXISTS", KEYS[1]) == 1 then return 0 end
local i = 1
while i <= #ARGV do
	local n = tonumber(ARGV[i])
	redis.call(ARGV[i+1], KEYS[1], unpack(ARGV, i+2, i+n))
	i = i + n + 1
end
return 1`

const (
	// keyMigrationInterval is how often the primary node checks for keys that have not been migrated from the
	// embedded Redis to the external server.
	keyMigrationInterval = time.Second
	// batchKeys and batchBytes limit what is moved in one round trip.
	batchKeys, batchBytes = 100, 1 << 20
)

// runKeyMover periodically moves all keys from the embedded Redis to an external server, until ctx
// ends. It moves keys only while this node is the primary of the embedded Redis.
func (s *Store) runKeyMover(ctx context.Context, to *server) {
	tick := time.NewTicker(keyMigrationInterval)
	defer tick.Stop()
	for {
		if found, err := s.moveAll(ctx, to); found > 0 && err == nil {
			s.log.InfoContext(ctx, "moved the keys of the embedded Redis to the server", "keys", found)
		}
		_, _ = s.backendFor(ctx, to) // so that later calls do not depend on the holder
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// moveAll makes one pass over the embedded Redis and moves its keys to an external server. If the
// server rejects a key, the pass continues and returns the rejection at the end.
func (s *Store) moveAll(ctx context.Context, to *server) (found int, rejected error) {
	for after := ""; s.shared.IsPrimary(); {
		keys := s.local.Keys("", after, batchKeys)
		if len(keys) == 0 {
			break
		}
		switch err := s.moveKeys(ctx, to, keys...); {
		case errors.As(err, new(Error)):
			rejected = err
		case err != nil:
			return found, err
		}
		found, after = found+len(keys), keys[len(keys)-1]
	}
	if rejected == nil {
		to.moveErr.Store(nil)
	} else {
		to.moveErr.Store(&rejected)
	}
	return found, rejected
}

// moveKeys moves the given keys from the embedded Redis to an external server, skipping keys that
// do not exist. A key that already exists on the server retains the server's value. The error is an
// [Error] if the server rejected a key.
func (s *Store) moveKeys(ctx context.Context, to *server, keys ...string) (rejected error) {
	keys = slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return s.local.Do("EXISTS", key) == int64(0) })
	if len(keys) == 0 {
		return nil
	}
	// One move at a time: a late second copy would restore a key that was deleted on the server.
	select {
	case s.moving <- struct{}{}:
		defer func() { <-s.moving }()
	case <-ctx.Done():
		return ctx.Err()
	}
	for len(keys) > 0 {
		var scripts [][]string
		for size := 0; len(keys) > 0 && size < batchBytes; keys = keys[1:] {
			if script := createIfAbsentCommand(keys[0], s.local.Dump(keys[0])); script != nil {
				scripts = append(scripts, script)
				for _, arg := range script {
					size += len(arg)
				}
			}
		}
		switch err := s.transfer(ctx, to, scripts); {
		case errors.As(err, new(Error)):
			rejected = err
		case err != nil:
			return err
		}
	}
	return rejected
}

// createIfAbsentCommand returns the EVAL command that runs commands only if key does not exist. It
// returns nil if commands is empty.
func createIfAbsentCommand(key string, commands [][]string) []string {
	if len(commands) == 0 {
		return nil
	}
	argv := []string{"EVAL", createIfAbsentScript, "1", key}
	for _, command := range commands {
		argv = append(append(argv, strconv.Itoa(len(command)-1), command[0]), command[2:]...)
	}
	return argv
}

// transfer runs scripts from [createIfAbsentCommand] on an external server, then deletes the keys
// that the server did not reject from the embedded Redis.
func (s *Store) transfer(ctx context.Context, to *server, scripts [][]string) (rejected error) {
	if len(scripts) == 0 {
		return nil
	}
	replies, err := to.Do(ctx, scripts...)
	if err != nil {
		return err
	}
	var deletes [][]string
	existing := 0
	for i, reply := range replies {
		if replyErr, ok := reply.(Error); ok {
			rejected = replyErr
			continue
		}
		if reply == int64(0) {
			existing++
		}
		deletes = append(deletes, []string{"DEL", scripts[i][keyIndex(scripts[i])]})
	}
	if existing > 0 {
		s.log.WarnContext(ctx, "the Redis server already has keys of the embedded Redis; the server's values are retained", "keys", existing)
	}
	if len(deletes) > 0 {
		_, err = s.shared.Local(ctx, deletes...)
	}
	return cmp.Or(err, rejected)
}
