package embedded

import (
	"slices"
	"strings"
)

// zeroMeansUnchanged is the set of commands whose reply is 0 if they changed nothing.
var zeroMeansUnchanged = map[string]bool{
	"DEL": true, "UNLINK": true, "EXPIRE": true, "EXPIREAT": true, "PEXPIRE": true, "PEXPIREAT": true, "PERSIST": true,
	"SETNX": true, "HSETNX": true, "HDEL": true, "LPUSHX": true, "RPUSHX": true, "LREM": true, "SADD": true, "SREM": true,
	"ZREM": true, "ZREMRANGEBYLEX": true, "ZREMRANGEBYRANK": true, "ZREMRANGEBYSCORE": true,
}

// mayHaveChanged reports whether a write command may have changed its key, judging by its reply.
func mayHaveChanged(command []string, reply any) bool {
	switch r := reply.(type) {
	case Error:
		return false
	case nil:
		return command[0] == "GETSET" || command[0] == "SET" && slices.ContainsFunc(command[3:], func(o string) bool { return strings.EqualFold(o, "GET") })
	case int64:
		return r != 0 || !zeroMeansUnchanged[command[0]]
	}
	return true
}

// appendWrite assigns the next sequence number to a write and passes its record to the log file and the
// followers. newKey means that the key did not exist before. The caller holds the lock of the key's
// shard.
func (d *Data) appendWrite(s *shard, nowMS int64, newKey bool, commands ...[]string) {
	defer d.trackWrite(commands, true)
	d.orderMu.Lock()
	defer d.orderMu.Unlock()
	d.lastTerm.Store(d.term.Load())
	d.lastSeq.Add(1)
	s.publish(record{Position: d.Position(), timeMS: nowMS, newKey: newKey, commands: commands})
}

// appendHeartbeat appends a heartbeat to b: a record with the current position and no commands. All writes up
// to that position precede it in b. If requestPromise is set, the record asks the follower not to take over;
// see [Data.RequestPromises].
func (d *Data) appendHeartbeat(b *frameBuffer, requestPromise bool) {
	d.orderMu.Lock()
	defer d.orderMu.Unlock()
	b.add(appendFrame(nil, record{Position: d.Position(), timeMS: d.now(), newKey: requestPromise}))
}

// publish passes a record to the file and the followers. The caller holds the shard's lock.
func (s *shard) publish(r record) {
	if len(s.subscribers) == 0 {
		return
	}
	s.frame = appendFrame(s.frame[:0], r)
	for _, b := range s.subscribers {
		b.add(s.frame)
	}
	if cap(s.frame) > maxReusedBuffer {
		s.frame = nil
	}
}

// subscribe adds a snapshot of the shard to b, and registers b to receive every later write.
func (s *shard) subscribe(b *frameBuffer, now func() int64, position Position) {
	s.mu.Lock()
	defer s.mu.Unlock()
	nowMS := now() // under the lock, because expiry times move with the clock
	s.byKey.Ascend(func(e *entry) bool {
		if e.expiresAt == 0 || e.expiresAt > nowMS {
			b.add(appendFrame(nil, record{Position: position, timeMS: nowMS, newKey: true, commands: dumpKey(s.db, e)}))
		}
		return true
	})
	s.subscribers = append(s.subscribers, b)
}

// unsubscribe stops adding the shard's writes to b.
func (s *shard) unsubscribe(b *frameBuffer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.subscribers = slices.DeleteFunc(slices.Clone(s.subscribers), func(o *frameBuffer) bool { return o == b })
}

// unsubscribe stops adding the writes of all current shards to b.
func (d *Data) unsubscribe(b *frameBuffer) {
	for _, s := range d.currentShards() {
		s.unsubscribe(b)
	}
}

// apply replays a record and publishes it to the shard's subscribers.
func (s *shard) apply(r record) {
	s.mu.Lock()
	defer s.mu.Unlock()
	key := r.commands[0][1]
	if e, found := s.byKey.Get(&entry{key: key}); r.newKey && found {
		s.remove(e)
	}
	for _, command := range r.commands {
		e, _ := s.byKey.Get(&entry{key: key})
		s.setClock(e, r.timeMS)
		s.dispatch(command...)
		s.updateEntry(e, r.timeMS, key, command)
	}
	s.publish(r)
}
