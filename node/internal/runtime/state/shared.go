package state

import (
	"context"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/odb"
)

// shared holds the items of a cache in Redis, for all nodes. They are in two hashes, of
// which the younger one takes what is stored or used. When it has half of what the cache may
// hold, the older one goes with all that was not used since, and another one begins. So the
// items go about in the order of their last use, and each step is a command on one key.
type shared struct {
	redis   Redis
	now     func() time.Time
	name    string
	spec    odb.CacheSpec
	evicted *atomic.Int64
}

// turnKey has the number of the younger hash.
func (s *shared) turnKey() string { return "cache:" + s.name + "/turn" }

func (s *shared) hashKey(n int64) string { return "cache:" + s.name + "/" + strconv.FormatInt(n, 10) }

func fieldOf(key string) string { return ":" + key }

// numberIn reads a number that Redis has as a text; none is 0.
func numberIn(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64) //nolint:errcheck // we wrote it
	return n
}

func textOf(reply any) string {
	text, _ := reply.(string)
	return text
}

// do runs commands and returns the first refusal as an error.
func (s *shared) do(ctx context.Context, commands ...kv.Command) ([]any, error) {
	replies, err := s.redis.Do(ctx, commands...)
	for _, r := range replies {
		if refusal, is := r.(kv.Error); is && err == nil {
			err = refusal
		}
	}
	return replies, err
}

func (s *shared) turn(ctx context.Context) (int64, error) {
	replies, err := s.do(ctx, kv.Command{Name: "GET", Key: s.turnKey()})
	if err != nil {
		return 0, err
	}
	return numberIn(textOf(replies[0])), nil
}

func (s *shared) get(ctx context.Context, key string) (found, error) { return s.find(ctx, key, true) }

func (s *shared) peek(ctx context.Context, key string) (found, error) { return s.find(ctx, key, false) }

func (s *shared) find(ctx context.Context, key string, markUsed bool) (found, error) {
	turn, err := s.turn(ctx)
	if err != nil {
		return found{}, err
	}
	replies, err := s.do(ctx,
		kv.Command{Name: "HGET", Key: s.hashKey(turn), Args: []any{fieldOf(key)}},
		kv.Command{Name: "HGET", Key: s.hashKey(turn - 1), Args: []any{fieldOf(key)}},
	)
	if err != nil {
		return found{}, err
	}
	text, young := replies[0].(string)
	if !young {
		text = textOf(replies[1])
	}
	until, value, _ := strings.Cut(text, " ") // a deleted item is empty
	if due := numberIn(until); value == "" || due > 0 && due <= s.now().UnixMilli() {
		return found{}, nil
	}
	if !young && markUsed {
		if err := s.put(ctx, turn, key, text, true); err != nil {
			return found{}, err
		}
	}
	return found{Found: true, Value: jsonText(value)}, nil
}

// putScript stores an item, unless ARGV[4] is 1 and one is there, and returns how many items
// and bytes there are. The field # has the bytes.
const putScript = `local old = redis.call("HGET", KEYS[1], ARGV[1])
if old and ARGV[4] == "1" then return {0, 0} end
local more = #ARGV[2] - (old and #old or -#ARGV[1])
redis.call("HSET", KEYS[1], ARGV[1], ARGV[2])
local bytes = redis.call("HINCRBY", KEYS[1], "#", more)
if ARGV[3] ~= "0" then redis.call("PEXPIRE", KEYS[1], ARGV[3]) end
return {redis.call("HLEN", KEYS[1]) - 1, bytes}`

const turnScript = `if (redis.call("GET", KEYS[1]) or "0") ~= ARGV[1] then return 0 end
return redis.call("INCR", KEYS[1])`

// put stores an item in the younger hash and, when that is full, has another one begin.
func (s *shared) put(ctx context.Context, turn int64, key, text string, onlyNew bool) error {
	reply, err := s.redis.Eval(ctx, putScript, s.hashKey(turn), fieldOf(key), text, s.spec.Expires.Std().Milliseconds(), onlyNew)
	if err != nil {
		return err
	}
	full := false
	if counts, _ := reply.([]any); len(counts) == 2 {
		items, _ := counts[0].(int64)
		bytes, _ := counts[1].(int64)
		full = items > 0 && (items >= int64(s.spec.Items)/2 || bytes >= int64(s.spec.Size)/2)
	}
	if !full {
		return nil
	}
	next, err := s.redis.Eval(ctx, turnScript, s.turnKey(), turn)
	if err != nil || next == int64(0) { // another node was faster
		return err
	}
	gone := s.hashKey(turn - 1)
	replies, err := s.do(ctx, kv.Command{Name: "HLEN", Key: gone}, kv.Command{Name: "DEL", Key: gone})
	if err != nil {
		return err
	}
	if n, _ := replies[0].(int64); n > 0 {
		s.evicted.Add(n - 1)
	}
	return nil
}

func (s *shared) set(ctx context.Context, key string, value []byte, ttl time.Duration) error {
	turn, err := s.turn(ctx)
	if err != nil {
		return err
	}
	until := int64(0)
	if ttl > 0 {
		until = s.now().Add(ttl).UnixMilli()
	}
	return s.put(ctx, turn, key, strconv.FormatInt(until, 10)+" "+string(value), false)
}

// remove leaves an empty item, so that nobody who has just read it brings it back.
func (s *shared) remove(ctx context.Context, key string) error {
	turn, err := s.turn(ctx)
	if err != nil {
		return err
	}
	return s.put(ctx, turn, key, "", false)
}

func (s *shared) clear(ctx context.Context) error {
	replies, err := s.do(ctx, kv.Command{Name: "INCRBY", Key: s.turnKey(), Args: []any{2}})
	if err != nil {
		return err
	}
	now, _ := replies[0].(int64)
	_, err = s.do(ctx, kv.Command{Name: "DEL", Key: s.hashKey(now - 2)}, kv.Command{Name: "DEL", Key: s.hashKey(now - 3)})
	return err
}
