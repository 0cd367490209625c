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
func (s *Store) runKeyMover(ctx context.Context, external *server) {
	tick := time.NewTicker(keyMigrationInterval)
	defer tick.Stop()
	for {
		if keyCount, err := s.moveAll(ctx, external); keyCount > 0 && err == nil {
			s.log.InfoContext(ctx, "moved the keys of the embedded Redis to the server", "keys", keyCount)
		}
		_, _ = s.backendFor(ctx, external) // so that later calls do not depend on the primary
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// moveAll makes one pass over the embedded Redis and moves its keys to an external server. If the server
// rejects a key, the pass continues and returns the rejection at the end. keyCount is the number of keys
// processed, including rejected ones.
func (s *Store) moveAll(ctx context.Context, external *server) (keyCount int, moveErr error) {
	for after := ""; s.shared.IsPrimary(); {
		keys := s.local.Keys("", after, batchKeys)
		if len(keys) == 0 {
			break
		}
		switch err := s.moveKeys(ctx, external, keys...); {
		case errors.As(err, new(Error)):
			moveErr = err
		case err != nil:
			return keyCount, err
		}
		keyCount, after = keyCount+len(keys), keys[len(keys)-1]
	}
	if moveErr == nil {
		external.moveErr.Store(nil)
	} else {
		external.moveErr.Store(&moveErr)
	}
	return keyCount, moveErr
}

// moveKeys moves the given keys from the embedded Redis to an external server, skipping keys that
// do not exist. A key that already exists on the server retains the server's value. The error is an
// [Error] if the server rejected a key.
func (s *Store) moveKeys(ctx context.Context, external *server, keys ...string) (moveErr error) {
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
		switch err := s.transfer(ctx, external, scripts); {
		case errors.As(err, new(Error)):
			moveErr = err
		case err != nil:
			return err
		}
	}
	return moveErr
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

// transfer runs scripts from [createIfAbsentCommand] on an external server. It then deletes their keys from the
// embedded Redis, except for the keys that the server rejected.
func (s *Store) transfer(ctx context.Context, external *server, scripts [][]string) (moveErr error) {
	if len(scripts) == 0 {
		return nil
	}
	replies, err := external.Do(ctx, scripts...)
	if err != nil {
		return err
	}
	var deletes [][]string
	existing := 0
	for i, reply := range replies {
		if replyErr, ok := reply.(Error); ok {
			moveErr = replyErr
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
	return cmp.Or(err, moveErr)
}
