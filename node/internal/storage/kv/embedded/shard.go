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

// shard holds a subset of the keys. Its lock serializes the commands on them.
type shard struct {
	mu      sync.Mutex
	redis   *miniredis.Miniredis
	db      *miniredis.RedisDB
	peer    *server.Peer // the miniredis client connection on which commands run
	out     bytes.Buffer // the replies written to peer
	byKey   *btree.BTreeG[*entry]
	expiry  expiryHeap
	deleted int          // keys deleted from redis, which retains metadata for each
	used    atomic.Int64 // estimated bytes
	count   atomic.Int64 // keys

	subscribers []*frameBuffer // of the log file and the followers
	frame       []byte         // encoding buffer, reused between records

	scriptKey   string     // the key of the running script; empty if none is running
	effects     [][]string // the write commands that the running script has executed
	oom         error      // the error for a script whose first write needs memory; nil below the limit
	noDeletes   bool       // oom also applies to writes that need no memory
	oomRejected bool       // the script was rejected with oom
}

func newShard() (*shard, error) {
	s := &shard{byKey: btree.NewG(16, func(a, b *entry) bool { return a.key < b.key })}
	return s, s.reset()
}

// reset replaces the shard's miniredis with an empty one.
func (s *shard) reset() error {
	s.redis, s.deleted = miniredis.NewMiniRedis(), 0
	conn, err := s.redis.Dial() // starts its server without a socket
	if err != nil {
		return fmt.Errorf("open embedded Redis: %w", err)
	}
	s.db = s.redis.DB(0)
	s.out.Reset()
	s.peer = server.NewPeer(bufio.NewWriter(&s.out))
	s.redis.Server().SetPreHook(s.checkScriptCommand)
	return conn.Close()
}

// checkScriptCommand is the miniredis pre-hook. It restricts a script to TIME and to the supported
// commands on the script's own key, and records the script's writes. It returns true if it has
// rejected the command.
func (s *shard) checkScriptCommand(c *server.Peer, name string, args ...string) bool {
	if s.scriptKey == "" || c == s.peer || name == "TIME" {
		return false
	}
	effect, err := EffectOf(name, len(args)-1)
	switch {
	case err != nil:
	case len(args) == 0 || args[0] != s.scriptKey:
		err = Error("ERR a script can access only its own key")
	case (effect == Grows || effect == Writes && s.noDeletes) && s.oom != nil && len(s.effects) == 0: // as in Redis, a script that has written runs to its end
		err, s.oomRejected = s.oom, true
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

// find returns the entry of a key, or nil if the key does not exist. A key that has expired by nowMS
// (Unix ms) is deleted and counts as missing.
func (s *shard) find(key string, nowMS int64) *entry {
	e, found := s.byKey.Get(&entry{key: key})
	if !found {
		return nil
	}
	if e.expiresAt != 0 && e.expiresAt <= nowMS {
		s.remove(e)
		return nil
	}
	return e
}

// remove deletes a key's value and its metadata.
func (s *shard) remove(e *entry) {
	s.db.Del(e.key)
	s.removeEntry(e)
}

// removeEntry deletes a key's metadata, but not its value in miniredis.
func (s *shard) removeEntry(e *entry) {
	s.expiry.setExpiry(e, 0)
	s.byKey.Delete(e)
	s.used.Add(-e.size)
	s.count.Add(-1)
	s.deleted++
}

// clockOffset shifts the miniredis clock by half a millisecond. Expiry times are whole milliseconds, so the
// remaining TTL is never exactly zero, which miniredis would treat as no expiry.
const clockOffset = time.Millisecond / 2

// run executes a command at the time nowMS (Unix ms). newKey reports whether the command's key did not
// exist before.
func (s *shard) run(nowMS int64, effect Effect, command ...string) (reply any, newKey bool) {
	e := s.find(command[1], nowMS)
	s.setClock(e, nowMS)
	if s.overflows(s.peer, command[0], command[1:]) {
		return errOverflow, false
	}
	reply = s.dispatch(command...)
	if effect != Reads {
		s.updateEntry(e, nowMS, command[1], command)
	}
	return reply, e == nil
}

// eval runs a Lua script on a key. newKey reports whether the key did not exist before, and effects
// are the write commands that the script ran.
func (s *shard) eval(nowMS int64, script, key string, args []string) (reply any, newKey bool, effects [][]string) {
	s.scriptKey, s.effects = key, nil
	e := s.find(key, nowMS)
	s.setClock(e, nowMS)
	reply = s.dispatch(append([]string{"EVAL", script, "1", key}, args...)...)
	effects, s.scriptKey, s.effects = s.effects, "", nil
	if len(effects) > 0 {
		s.updateEntry(e, nowMS, key, slices.Concat(effects...))
	}
	return reply, e == nil, effects
}

// setClock sets the miniredis clock to nowMS (Unix ms). If e is not nil and has an expiry time, it also sets
// the TTL of e's key to the time remaining at nowMS.
func (s *shard) setClock(e *entry, nowMS int64) {
	if e != nil && e.expiresAt != 0 {
		s.db.SetTTL(e.key, time.Duration(max(1, e.expiresAt-nowMS))*time.Millisecond)
	}
	s.redis.SetTime(time.UnixMilli(nowMS).Add(clockOffset))
}

// maxReusedBuffer is the capacity above which a buffer is released instead of reused.
const maxReusedBuffer = 64 << 10

// dispatch passes a command to miniredis and returns the decoded reply. It does not update the
// key's metadata.
func (s *shard) dispatch(command ...string) any {
	s.out.Reset()
	s.redis.Server().Dispatch(s.peer, command)
	s.peer.Flush()
	reply, _ := parseReply(s.out.Bytes())
	if s.out.Cap() > maxReusedBuffer {
		s.out = bytes.Buffer{}
	}
	return reply
}

// updateEntry updates a key's metadata after a write command. e is the key's entry before the command,
// or nil if the key did not exist.
func (s *shard) updateEntry(e *entry, nowMS int64, key string, command []string) {
	ttl := s.db.TTL(key)
	if !s.db.Exists(key) {
		if ttl != 0 { // miniredis retains an already expired TTL and would apply it to the next value
			_ = s.db.Set(key, "")
			s.db.Del(key)
		}
		if e != nil {
			s.removeEntry(e)
		}
		return
	}
	if e == nil {
		e = &entry{key: strings.Clone(key), heapIndex: -1}
		s.byKey.ReplaceOrInsert(e)
		s.count.Add(1)
	}
	expiresAt := int64(0)
	if ttl > 0 {
		expiresAt = nowMS + int64((ttl+time.Millisecond-1)/time.Millisecond)
	}
	s.expiry.setExpiry(e, expiresAt)
	s.updateSize(e, command)
}

var _ heap.Interface = (*expiryHeap)(nil)
