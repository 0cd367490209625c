package embedded

import (
	"cmp"
	"context"
	"fmt"
	"hash/maphash"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// shardCount is the number of shards, each of which has its own lock.
const shardCount = 16

// Config configures a Data.
type Config struct {
	// Memory is the approximate memory limit in bytes; 0 means unlimited.
	Memory int64
	// File is the path of the log on disk; empty disables persistence.
	File string
	// Now returns the current time; nil means time.Now.
	Now func() time.Time
	Log *slog.Logger // nil means slog.Default()
	// ClockUnchecked reports whether other nodes have yet to check Now. Expired keys are then not swept,
	// for at most clockCheckWait after Open. It may be nil.
	ClockUnchecked func() bool
	// RetainsTTL reports whether keys would retain their remaining time if Now jumped. It must be false
	// if another node may be the primary. It may be nil.
	RetainsTTL func() bool
}

// Data is an in-memory Redis database. It is safe for concurrent use.
type Data struct {
	cfg     Config
	opened  time.Time
	seed    maphash.Seed
	shards  atomic.Pointer[[shardCount]*shard]
	file    *logFile      // nil without persistence
	syncNow chan struct{} // requests a sync without waiting for syncInterval

	term, lastTerm, lastSeq atomic.Int64 // the lease's term; the last write's term; its sequence number
	memoryLimit             atomic.Int64 // the smallest memory limit of this node and its followers; 0 means unlimited
	rejected                atomic.Int64 // commands rejected at the memory limit
	primaryTime             atomic.Int64 // the primary's clock at its last heartbeat, in Unix ms; 0 unless this is a replica

	clockBase atomic.Pointer[time.Time] // the time of expiry minus the uptime; nil unless TTLs are retained

	// orderMu makes numbering a write and publishing it one step, so that a position never
	// precedes one of its records in a file or on a connection.
	orderMu sync.Mutex

	wantsPromises    atomic.Bool // heartbeats ask the followers to promise not to take over
	followersMu      sync.Mutex
	followers        []*follower
	followersChanged chan struct{}    // closed and replaced on each acknowledgement or change of followers
	required         []string         // the nodes that must acknowledge a write
	acknowledged     map[string]int64 // by node, the last write that it acknowledged in this term
}

// Open loads the data from [Config.File], or starts empty if there is no file. A file in an
// unknown format version is an error and is not modified.
func Open(cfg Config) (*Data, error) {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Log = cmp.Or(cfg.Log, slog.Default()).With("component", "redis")
	d := &Data{cfg: cfg, opened: time.Now(), seed: maphash.MakeSeed(), syncNow: make(chan struct{}, 1), followersChanged: make(chan struct{}), acknowledged: map[string]int64{}}
	shards, err := newShards()
	if err != nil {
		return nil, err
	}
	d.shards.Store(shards)
	d.memoryLimit.Store(cfg.Memory)
	if cfg.File == "" {
		return d, nil
	}
	d.file = &logFile{path: cfg.File, log: cfg.Log, reserve: newReserve(cfg.File), buffer: newFrameBuffer(d.bufferLimit()), attempted: make(chan struct{}, 1)}
	d.file.shards.Store(shards)
	if err := d.file.load(d); err != nil {
		return nil, err
	}
	if err := d.file.loadSpilled(d); err != nil {
		_ = d.file.close()
		return nil, fmt.Errorf("read the reserve of the Redis data: %w; move the file away to start without it", err)
	}
	d.sweepNow(context.Background())
	for _, s := range shards {
		s.subscribers = append(s.subscribers, d.file.buffer)
	}
	return d, nil
}

func newShards() (*[shardCount]*shard, error) {
	var shards [shardCount]*shard
	for i := range shards {
		var err error
		if shards[i], err = newShard(); err != nil {
			return nil, err
		}
	}
	return &shards, nil
}

func (d *Data) currentShards() *[shardCount]*shard { return d.shards.Load() }

// shardFor returns the shard of a key.
func (d *Data) shardFor(shards *[shardCount]*shard, key string) *shard {
	return shards[maphash.String(d.seed, key)%shardCount]
}

// now returns the current time in Unix milliseconds.
func (d *Data) now() int64 { return d.Now().UnixMilli() }

// termKey is a key that never has a value. A DEL of this key is logged to mark the start of a new
// primary's term.
const termKey = "signalbox:term"

// BecomePrimary makes this database the primary for the given lease term. If the term is new, it logs a write
// that changes nothing (see [termKey]). A follower's [Position] then shows whether it has replicated from this
// term's primary.
func (d *Data) BecomePrimary(term int64) {
	d.followersMu.Lock()
	clear(d.acknowledged)
	d.followersMu.Unlock()
	d.primaryTime.Store(0)
	last := d.lastTerm.Load()
	d.term.Store(max(term, last)) // the terms of a restored ODB can be lower
	if term > last {
		s := d.shardFor(d.currentShards(), termKey)
		s.mu.Lock()
		defer s.mu.Unlock()
		d.appendWrite(s, d.now(), false, []string{"DEL", termKey})
	}
}

// Position returns the position of the last write.
func (d *Data) Position() Position {
	return Position{Term: d.lastTerm.Load(), Number: d.lastSeq.Load()}
}

// setPosition records p as the position of the last write. The sequence number never decreases.
func (d *Data) setPosition(p Position) {
	d.lastTerm.Store(p.Term)
	d.lastSeq.Store(max(p.Number, d.lastSeq.Load()))
}

// apply replays a record.
func (d *Data) apply(r record) {
	if len(r.commands) > 0 {
		d.shardFor(d.currentShards(), r.commands[0][1]).apply(r)
	}
	d.setPosition(r.Position)
}

// Do runs a command, given as its uppercase name, its key and its arguments. It returns nil, an
// int64, a string, a []any of those, or an [Error].
func (d *Data) Do(command ...string) any {
	effect, err := EffectOf(command[0], len(command)-2)
	if err != nil {
		return err
	}
	if effect != Reads {
		size := loggedSize(command)
		if err := d.admitWrite(effect, command, size); err != nil {
			d.rejected.Add(1)
			return err
		}
		defer d.endWrite(size)
	}
	s := d.shardFor(d.currentShards(), command[1])
	s.mu.Lock()
	defer s.mu.Unlock()
	nowMS := d.now()
	reply, newKey := s.run(nowMS, effect, command...)
	if effect != Reads && mayHaveChanged(command, reply) {
		d.appendWrite(s, nowMS, newKey, command)
	}
	return reply
}

// Eval runs a Lua script atomically on one key, passed as KEYS[1], with args as ARGV. The script
// must terminate on its own.
func (d *Data) Eval(script, key string, args ...string) any {
	size := loggedSize(args, []string{script, key, key}) // an estimate of its writes
	oom := d.admitWrite(Grows, args, size)
	admitted := oom == nil || d.admitWrite(Writes, args, size) == nil
	if admitted {
		defer d.endWrite(size)
	}
	s := d.shardFor(d.currentShards(), key)
	s.mu.Lock()
	defer s.mu.Unlock()
	nowMS := d.now()
	s.oom, s.noDeletes, s.oomRejected = oom, !admitted, false
	reply, newKey, effects := s.eval(nowMS, script, key, args)
	if _, failed := reply.(Error); failed && s.oomRejected {
		d.rejected.Add(1)
		reply = s.oom
	}
	if len(effects) > 0 {
		d.appendWrite(s, nowMS, newKey, effects...)
	}
	return reply
}

// admitWrite returns an OOM error unless there is memory for a command and disk space for size bytes
// of log. The space stays claimed until [Data.endWrite].
func (d *Data) admitWrite(effect Effect, command []string, size int64) error {
	err := d.checkMemoryLimit(effect, command)
	if err == nil && d.file != nil && !d.file.reserve.claim(effect, size) {
		return ErrDiskFull
	}
	return err
}

func (d *Data) endWrite(size int64) {
	if d.file != nil {
		d.file.reserve.unclaim(size)
	}
}

// checkMemoryLimit returns an OOM error if the command would exceed the memory limit.
func (d *Data) checkMemoryLimit(effect Effect, command []string) error {
	limit := d.memoryLimit.Load()
	if effect != Grows || limit == 0 {
		return nil
	}
	need := d.Size().Bytes
	for _, arg := range command {
		need += int64(len(arg))
	}
	if need <= limit {
		return nil
	}
	return Error("OOM the embedded Redis is full: its limit is " + sizeText(limit) + ", set by the smallest node; set keys to expire, delete some, or use a Redis server")
}

// Keys returns, in order, up to limit keys that start with prefix and are greater than after.
func (d *Data) Keys(prefix, after string, limit int) []string {
	nowMS := d.now()
	var all []string
	for _, s := range d.currentShards() {
		all = append(all, s.keys(nowMS, prefix, after, limit)...)
	}
	slices.Sort(all)
	return all[:min(limit, len(all))]
}

// keys is like [Data.Keys] for one shard. It omits the keys that have expired by nowMS (Unix ms).
func (s *shard) keys(nowMS int64, prefix, after string, limit int) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var all []string
	s.byKey.AscendGreaterOrEqual(&entry{key: max(prefix, after)}, func(e *entry) bool {
		if len(all) == limit || !strings.HasPrefix(e.key, prefix) {
			return false
		}
		if e.key > after && (e.expiresAt == 0 || e.expiresAt > nowMS) {
			all = append(all, e.key)
		}
		return true
	})
	return all
}

// Run removes expired keys and persists writes until ctx ends. It fails if confirmed writes cannot be saved then.
func (d *Data) Run(ctx context.Context) error {
	var g errgroup.Group
	g.Go(func() error { return d.sweep(ctx) })
	if d.file != nil {
		g.Go(func() error { return d.file.run(ctx, d) })
	}
	return g.Wait()
}
