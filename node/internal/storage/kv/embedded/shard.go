package embedded

import (
	"bufio"
	"bytes"
	"container/heap"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/alicebob/miniredis/v2"
	"github.com/alicebob/miniredis/v2/server"
	"github.com/google/btree"
)

// shard holds a part of the keys. Its lock orders what is done to them.
type shard struct {
	mu     sync.Mutex
	redis  *miniredis.Miniredis
	db     *miniredis.RedisDB
	peer   *server.Peer
	out    bytes.Buffer // what peer was answered
	byKey  *btree.BTreeG[*entry]
	expiry expiring
	gone   int          // keys that went since redis was made: it keeps a trace of each
	used   atomic.Int64 // bytes, about
	count  atomic.Int64 // keys

	tails []*tail // who keeps a copy
	frame []byte  // the last record, for its memory

	script  string // the key on which a script works; empty: none does
	effects [][]string
	full    error // why the script may not start with a command that needs memory; nil: it may
	refused bool  // it tried to
}

func newShard() (*shard, error) {
	s := &shard{byKey: btree.NewG(16, func(a, b *entry) bool { return a.key < b.key })}
	return s, s.renew()
}

// renew takes a new, empty miniredis.
func (s *shard) renew() error {
	s.redis, s.gone = miniredis.NewMiniRedis(), 0
	conn, err := s.redis.Dial() // makes its server, without a socket
	if err != nil {
		return fmt.Errorf("open embedded Redis: %w", err)
	}
	s.db = s.redis.DB(0)
	s.out.Reset()
	s.peer = server.NewPeer(bufio.NewWriter(&s.out))
	s.redis.Server().SetPreHook(s.guard)
	return conn.Close()
}

// guard sees each command before it is done. A script may use what others may, on its own
// key, and the time.
func (s *shard) guard(c *server.Peer, name string, args ...string) bool {
	if s.script == "" || c == s.peer || name == "TIME" {
		return false
	}
	effect, err := EffectOf(name, len(args)-1)
	switch {
	case err != nil:
	case len(args) == 0 || args[0] != s.script:
		err = Error("ERR a script can access only its own key")
	case effect == Grows && s.full != nil && len(s.effects) == 0: // as in Redis, a script that has written runs to its end
		err, s.refused = s.full, true
	case s.overflows(c, name, args):
		err = errOverflow
	case effect != Reads:
		s.effects = append(s.effects, append([]string{name}, args...))
	}
	if err != nil {
		c.WriteError(err.Error())
	}
	return err != nil
}

// find returns what is known of a key that has not expired at a time; nil: there is none.
func (s *shard) find(key string, at int64) *entry {
	e, found := s.byKey.Get(&entry{key: key})
	if !found {
		return nil
	}
	if e.due != 0 && e.due <= at {
		s.remove(e)
		return nil
	}
	return e
}

func (s *shard) remove(e *entry) {
	s.db.Del(e.key)
	s.forget(e)
}

func (s *shard) forget(e *entry) {
	s.expiry.expire(e, 0)
	s.byKey.Delete(e)
	s.used.Add(-e.size)
	s.count.Add(-1)
	s.gone++
}

// between puts the time of miniredis between two milliseconds, so that it never takes one
// at which a key expires for one at which it never does.
const between = time.Millisecond / 2

// run does a command, which has a key, at a time in ms since 1970. It tells whether the key
// was not there before.
func (s *shard) run(at int64, effect Effect, command ...string) (reply any, fresh bool) {
	e := s.find(command[1], at)
	s.prepare(e, at)
	if s.overflows(s.peer, command[0], command[1:]) {
		return errOverflow, false
	}
	reply = s.dispatch(command...)
	if effect != Reads {
		s.follow(e, at, command[1], command)
	}
	return reply, e == nil
}

// eval runs a script on a key, and returns the commands that wrote, too.
func (s *shard) eval(at int64, script, key string, args []string) (reply any, fresh bool, effects [][]string) {
	s.script, s.effects = key, nil
	e := s.find(key, at)
	s.prepare(e, at)
	reply = s.dispatch(append([]string{"EVAL", script, "1", key}, args...)...)
	effects, s.script, s.effects = s.effects, "", nil
	if len(effects) > 0 {
		s.follow(e, at, key, slices.Concat(effects...))
	}
	return reply, e == nil, effects
}

// prepare has miniredis see a key as it is at a time.
func (s *shard) prepare(e *entry, at int64) {
	if e != nil && e.due != 0 {
		s.db.SetTTL(e.key, time.Duration(max(1, e.due-at))*time.Millisecond)
	}
	s.redis.SetTime(time.UnixMilli(at).Add(between))
}

// mostKept is how long an answer may be whose memory is kept for the next one.
const mostKept = 64 << 10

func (s *shard) dispatch(command ...string) any {
	s.out.Reset()
	s.redis.Server().Dispatch(s.peer, command)
	s.peer.Flush()
	reply, _ := parse(s.out.Bytes())
	if s.out.Cap() > mostKept {
		s.out = bytes.Buffer{}
	}
	return reply
}

// follow notes what a command that writes has made of its key.
func (s *shard) follow(e *entry, at int64, key string, command []string) {
	ttl := s.db.TTL(key)
	if !s.db.Exists(key) {
		if ttl != 0 { // miniredis keeps that of a key that came too late, for the next one
			_ = s.db.Set(key, "")
			s.db.Del(key)
		}
		if e != nil {
			s.forget(e)
		}
		return
	}
	if e == nil {
		e = &entry{key: strings.Clone(key), place: -1}
		s.byKey.ReplaceOrInsert(e)
		s.count.Add(1)
	}
	due := int64(0)
	if ttl > 0 {
		due = at + int64((ttl+time.Millisecond-1)/time.Millisecond)
	}
	s.expiry.expire(e, due)
	s.weigh(e, command)
}

var _ heap.Interface = (*expiring)(nil)
