package embedded

import (
	"slices"
	"strings"
)

// zeroIsNothing are the commands that answer 0 when they changed nothing.
var zeroIsNothing = map[string]bool{
	"DEL": true, "UNLINK": true, "EXPIRE": true, "EXPIREAT": true, "PEXPIRE": true, "PEXPIREAT": true, "PERSIST": true,
	"SETNX": true, "HSETNX": true, "HDEL": true, "LPUSHX": true, "RPUSHX": true, "LREM": true, "SADD": true, "SREM": true,
	"ZREM": true, "ZREMRANGEBYLEX": true, "ZREMRANGEBYRANK": true, "ZREMRANGEBYSCORE": true,
}

// changed reports whether a command that writes may have changed something, by its reply.
func changed(command []string, reply any) bool {
	switch r := reply.(type) {
	case Error:
		return false
	case nil:
		return command[0] == "GETSET" || command[0] == "SET" && slices.ContainsFunc(command[3:], func(o string) bool { return strings.EqualFold(o, "GET") })
	case int64:
		return r != 0 || !zeroIsNothing[command[0]]
	}
	return true
}

// emit tells all who keep a copy what was written at a time. The caller holds the lock of
// the key's shard.
func (d *Data) emit(s *shard, at int64, fresh bool, commands ...[]string) {
	d.order.Lock()
	defer d.order.Unlock()
	d.last.Store(d.term.Load())
	d.written.Add(1)
	s.publish(record{Position: d.Position(), at: at, fresh: fresh, commands: commands})
}

// mark passes the current position to t, after all records up to it.
func (d *Data) mark(t *tail, relied bool) {
	d.order.Lock()
	defer d.order.Unlock()
	t.add(appendFrame(nil, record{Position: d.Position(), at: d.now(), fresh: relied}))
}

// publish passes a record to the file and the followers. The caller holds the shard's lock.
func (s *shard) publish(r record) {
	if len(s.tails) == 0 {
		return
	}
	s.frame = appendFrame(s.frame[:0], r)
	for _, t := range s.tails {
		t.add(s.frame)
	}
	if cap(s.frame) > mostKept {
		s.frame = nil
	}
}

// join has t get all keys of the shard as they are, and from now on each change.
func (s *shard) join(t *tail, at int64, position Position) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.byKey.Ascend(func(e *entry) bool {
		if e.due == 0 || e.due > at {
			t.add(appendFrame(nil, record{Position: position, at: at, fresh: true, commands: whole(s.db, e)}))
		}
		return true
	})
	s.tails = append(s.tails, t)
}

// leave ends what join began.
func (s *shard) leave(t *tail) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tails = slices.DeleteFunc(slices.Clone(s.tails), func(o *tail) bool { return o == t })
}

func (d *Data) leave(t *tail) {
	for _, s := range d.set() {
		s.leave(t)
	}
}

// apply does what a record says.
func (s *shard) apply(r record) {
	s.mu.Lock()
	defer s.mu.Unlock()
	key := r.commands[0][1]
	if e, found := s.byKey.Get(&entry{key: key}); r.fresh && found {
		s.remove(e)
	}
	for _, command := range r.commands {
		e, _ := s.byKey.Get(&entry{key: key})
		s.prepare(e, r.at)
		s.dispatch(command...)
		s.follow(e, r.at, key, command)
	}
	s.publish(r)
}
