package kv

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"time"
)

// place makes a key that is not there, from commands: the number of words of each, its name,
// its arguments without the key.
const place = `if redis.call("EXISTS", KEYS[1]) == 1 then return 0 end
local i = 1
while i <= #ARGV do
	local n = tonumber(ARGV[i])
	redis.call(ARGV[i+1], KEYS[1], unpack(ARGV, i+2, i+n))
	i = i + n + 1
end
return 1`

const (
	// moveEvery is how often the holder looks for keys that are still in the embedded Redis.
	moveEvery = time.Second
	// batchKeys and batchBytes limit what is moved in one round trip.
	batchKeys, batchBytes = 100, 1 << 20
)

// move empties the embedded Redis into a server while this node is its holder, until ctx ends.
func (s *Store) move(ctx context.Context, to *server) {
	tick := time.NewTicker(moveEvery)
	defer tick.Stop()
	for {
		if found, err := s.moveAll(ctx, to); found > 0 && err == nil {
			s.log.InfoContext(ctx, "moved the keys of the embedded Redis to the server", "keys", found)
		}
		_, _ = s.wayTo(ctx, to) // so that later calls do not depend on the holder
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// moveAll makes one pass over the keys. A key that the server rejects does not stop it.
func (s *Store) moveAll(ctx context.Context, to *server) (found int, rejected error) {
	for after := ""; s.shared.Holds(); {
		keys := s.own.Keys("", after, batchKeys)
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
		to.unmoved.Store(nil)
	} else {
		to.unmoved.Store(&rejected)
	}
	return found, rejected
}

// moveKeys moves those of the keys that the embedded Redis has. A key that the server has
// already stays as it is there. The error is an [Error] if the server rejected a key.
func (s *Store) moveKeys(ctx context.Context, to *server, keys ...string) (rejected error) {
	keys = slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return s.own.Do("EXISTS", key) == int64(0) })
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
			if script := placing(keys[0], s.own.Whole(keys[0])); script != nil {
				scripts = append(scripts, script)
				for _, word := range script {
					size += len(word)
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

// placing returns the script that creates a key from its commands; nil if there are none.
func placing(key string, commands [][]string) []string {
	if len(commands) == 0 {
		return nil
	}
	words := []string{"EVAL", place, "1", key}
	for _, command := range commands {
		words = append(append(words, strconv.Itoa(len(command)-1), command[0]), command[2:]...)
	}
	return words
}

// transfer runs scripts of placing on the server, then deletes their keys from the embedded Redis.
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
		if refusal, is := reply.(Error); is {
			rejected = refusal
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
