package embedded

import (
	"cmp"
	"context"
	"hash/maphash"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// shards is into how many parts the keys go, each with a lock of its own.
const shards = 16

// Config says what a Data may take.
type Config struct {
	// Memory is how many bytes the data may take, about; 0: as many as there are.
	Memory int64
	// File is where the data are kept on disk; empty: nowhere.
	File string
	// Now tells the time; nil: time.Now.
	Now func() time.Time
	Log *slog.Logger // nil means slog.Default()
}

// Data holds keys with their values. Any number of goroutines may use it.
type Data struct {
	cfg      Config
	seed     maphash.Seed
	parts    atomic.Pointer[[shards]*shard]
	file     *file         // nil: they are nowhere else
	replaced chan struct{} // holds one when a copy of another node took the place of what was here

	term, last, written atomic.Int64 // of the lease; of the last write; how many there were
	most                atomic.Int64 // bytes that there may be: here, and where copies are; 0: not bounded
	full                atomic.Int64 // commands that were refused for want of memory
	heard               atomic.Int64 // what time it was at the node whose copy this is, in ms since 1970; 0: it is none

	// order makes numbering a write and publishing it one step, so that a position never
	// precedes one of its records in a file or on a connection.
	order sync.Mutex

	relies       atomic.Bool // those who follow must go on to
	copies       sync.Mutex
	copying      []*follower
	news         chan struct{}    // is closed when a follower has more, or there are others
	required     []string         // the nodes that must acknowledge a write
	acknowledged map[string]int64 // by node, the last write that it acknowledged in this term
}

// Open returns the data that are in the file, or none. A file of a version that is not known
// is an error, and stays as it is.
func Open(cfg Config) (*Data, error) {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Log = cmp.Or(cfg.Log, slog.Default()).With("component", "redis")
	d := &Data{cfg: cfg, seed: maphash.MakeSeed(), replaced: make(chan struct{}, 1), news: make(chan struct{}), acknowledged: map[string]int64{}}
	parts, err := newShards()
	if err != nil {
		return nil, err
	}
	d.parts.Store(parts)
	d.most.Store(cfg.Memory)
	if cfg.File == "" {
		return d, nil
	}
	d.file = &file{path: cfg.File, log: cfg.Log, tail: newTail(d.mostWaiting()), kept: make(chan struct{}, 1)}
	d.file.parts.Store(parts)
	if err := d.file.load(d); err != nil {
		return nil, err
	}
	d.sweepNow(context.Background())
	for _, s := range parts {
		s.tails = append(s.tails, d.file.tail)
	}
	return d, nil
}

func newShards() (*[shards]*shard, error) {
	var parts [shards]*shard
	for i := range parts {
		var err error
		if parts[i], err = newShard(); err != nil {
			return nil, err
		}
	}
	return &parts, nil
}

func (d *Data) set() *[shards]*shard { return d.parts.Load() }

// in returns the shard of a key.
func (d *Data) in(parts *[shards]*shard, key string) *shard {
	return parts[maphash.String(d.seed, key)%shards]
}

func (d *Data) now() int64 { return d.cfg.Now().UnixMilli() }

// termKey is never set. Deleting it is the record that starts a term.
const termKey = "signalbox:term"

// Lead makes these data the primary under the term of a lease. A new term starts with a record,
// so that the position of each replica shows whether it has reached that term.
func (d *Data) Lead(term int64) {
	d.copies.Lock()
	clear(d.acknowledged)
	d.copies.Unlock()
	d.heard.Store(0)
	last := d.last.Load()
	d.term.Store(max(term, last)) // the terms of a restored ODB can be lower
	if term > last {
		s := d.in(d.set(), termKey)
		s.mu.Lock()
		defer s.mu.Unlock()
		d.emit(s, d.now(), false, []string{"DEL", termKey})
	}
}

// Position tells how new the data are.
func (d *Data) Position() Position { return Position{Term: d.last.Load(), Number: d.written.Load()} }

func (d *Data) setPosition(p Position) {
	d.last.Store(p.Term)
	d.written.Store(max(p.Number, d.written.Load()))
}

// apply does what a record says.
func (d *Data) apply(r record) {
	if len(r.commands) > 0 {
		d.in(d.set(), r.commands[0][1]).apply(r)
	}
	d.setPosition(r.Position)
}

// Do does a command: its name in capitals, its key, its further arguments. It returns nil,
// an int64, a string, a []any of those, or an [Error].
func (d *Data) Do(command ...string) any {
	effect, err := EffectOf(command[0], len(command)-2)
	if err == nil {
		if err = d.roomFor(effect, command); err != nil {
			d.full.Add(1)
		}
	}
	if err != nil {
		return err
	}
	s := d.in(d.set(), command[1])
	s.mu.Lock()
	defer s.mu.Unlock()
	at := d.now()
	reply, fresh := s.run(at, effect, command...)
	if effect != Reads && changed(command, reply) {
		d.emit(s, at, fresh, command)
	}
	return reply
}

// Eval runs a script of Lua on one key, which it finds in KEYS[1]; what else it gets is in
// ARGV. Nothing else is done to the key meanwhile. A script must end by itself.
func (d *Data) Eval(script, key string, args ...string) any {
	s := d.in(d.set(), key)
	s.mu.Lock()
	defer s.mu.Unlock()
	at := d.now()
	s.full, s.refused = d.roomFor(Grows, args), false
	reply, fresh, effects := s.eval(at, script, key, args)
	if _, failed := reply.(Error); failed && s.refused {
		d.full.Add(1)
		reply = s.full
	}
	if len(effects) > 0 {
		d.emit(s, at, fresh, effects...)
	}
	return reply
}

// roomFor refuses what would take more memory than there is.
func (d *Data) roomFor(effect Effect, command []string) error {
	most := d.most.Load()
	if effect != Grows || most == 0 {
		return nil
	}
	need := d.Size().Bytes
	for _, arg := range command {
		need += int64(len(arg))
	}
	if need <= most {
		return nil
	}
	return Error("OOM the embedded Redis is full: its limit is " + sizeText(most) + ", set by the smallest node; set keys to expire, delete some, or use a Redis server")
}

// Keys returns at most limit keys that begin with prefix and come after another one, in
// their order.
func (d *Data) Keys(prefix, after string, limit int) []string {
	at := d.now()
	var all []string
	for _, s := range d.set() {
		all = append(all, s.keys(at, prefix, after, limit)...)
	}
	slices.Sort(all)
	return all[:min(limit, len(all))]
}

func (s *shard) keys(at int64, prefix, after string, limit int) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var all []string
	s.byKey.AscendGreaterOrEqual(&entry{key: max(prefix, after)}, func(e *entry) bool {
		if len(all) == limit || !strings.HasPrefix(e.key, prefix) {
			return false
		}
		if e.key > after && (e.due == 0 || e.due > at) {
			all = append(all, e.key)
		}
		return true
	})
	return all
}

// Run keeps the data in order and on disk, until ctx ends.
func (d *Data) Run(ctx context.Context) error {
	var g errgroup.Group
	g.Go(func() error { return d.sweep(ctx) })
	if d.file != nil {
		g.Go(func() error { d.file.run(ctx, d); return nil })
	}
	return g.Wait()
}
