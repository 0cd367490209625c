package lastgood

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	// keepEvery is the least time between two writes of the last good configuration.
	keepEvery = time.Second
	// accessEvery is how often accounts and tokens are read for the time without the ODB.
	accessEvery = 10 * time.Second
	// accessTimeout is how long a change of accounts may wait for them to be read again.
	accessTimeout = 2 * time.Second
)

// AccessSource lists accounts and tokens.
type AccessSource interface {
	ListAccounts(ctx context.Context) ([]odb.Account, error)
	ListTokens(ctx context.Context) ([]odb.Token, error)
}

// CacheConfig says what to keep and where.
type CacheConfig struct {
	Node     string // its name
	Accounts AccessSource
	File     *File
	Code     interface {
		// Keep keeps the archives of the hashes on disk.
		Keep(ctx context.Context, hashes map[string]bool) error
		// PutBack gives the ODB the code that it lacks and the node has, and returns what nobody has.
		PutBack(ctx context.Context, snap *odb.Snapshot, by string) (lost []odb.Package, err error)
	}
	Key func() string // names the key that seals the file now
	Log *slog.Logger
}

// Cache keeps what the node needs while its ODB is away: in memory who may
// administer it, on disk that, the configuration in force and the code. It works
// beside the changes: only a revocation waits for a write.
type Cache struct {
	cfg  CacheConfig
	log  *slog.Logger
	wake chan struct{}

	reading sync.Mutex // one reading of accounts and tokens at a time
	writing sync.Mutex // one write of the file at a time

	mu     sync.Mutex
	snap   *odb.Snapshot // to be kept; nil before the first
	access *Access       // nil before the first
	dirty  bool
	key    string // the ring's key that sealed the file
	faulty bool   // the last write went wrong, and the log says so

	lost    []odb.Package // code that the ODB lacks and could not be given
	lostErr error         // why, unless nobody has it
}

// NewCache returns a cache, which works while it runs.
func NewCache(cfg CacheConfig) *Cache {
	return &Cache{cfg: cfg, log: cfg.Log.With("component", "keeper"), wake: make(chan struct{}, 1)}
}

// Start takes what the file has, at the start of the node.
func (c *Cache) Start(s State) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.access, c.key = s.Access, c.cfg.Key()
}

// InForce takes the next configuration to keep.
func (c *Cache) InForce(snap *odb.Snapshot) {
	c.mu.Lock()
	c.snap, c.dirty = snap, true
	c.mu.Unlock()
	c.hint()
}

func (c *Cache) hint() {
	select {
	case c.wake <- struct{}{}:
	default: // a hint waits already
	}
}

// Access returns accounts and tokens as they were last read; nil before that.
func (c *Cache) Access() *Access {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.access
}

// AccessChanged reads accounts and tokens again: what was revoked through this
// node is not taken any more, whatever happens to the ODB next.
func (c *Cache) AccessChanged(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), accessTimeout)
	defer cancel()
	c.ReadAccess(ctx)
}

// ReadAccess reads accounts and tokens; what cannot be read now stays as it was.
func (c *Cache) ReadAccess(ctx context.Context) { c.ReadAccessFrom(ctx, c.cfg.Accounts) }

// ReadAccessFrom is [Cache.ReadAccess] with another source. A revocation is on disk when it returns.
func (c *Cache) ReadAccessFrom(ctx context.Context, source AccessSource) {
	c.reading.Lock()
	defer c.reading.Unlock()
	read := time.Now()
	accounts, err := source.ListAccounts(ctx)
	if err != nil {
		return // the link tells of it
	}
	tokens, err := source.ListTokens(ctx)
	if err != nil {
		return
	}
	next := NewAccess(accounts, tokens, read)
	c.mu.Lock()
	previous := c.access
	if !next.Same(c.access) {
		c.dirty = true
		c.hint()
	}
	c.access = next
	c.mu.Unlock()
	if previous != nil && !next.includes(previous) {
		c.saveAccess(ctx, next)
	}
}

// saveAccess replaces the accounts and tokens in the file. An unreadable file grants no access.
func (c *Cache) saveAccess(ctx context.Context, access *Access) {
	c.writing.Lock()
	defer c.writing.Unlock()
	state, err := c.cfg.File.Read()
	if err != nil {
		return
	}
	state.Access = access
	if err := c.cfg.File.Write(state); err != nil {
		c.log.WarnContext(ctx, "cannot save a revocation in the last good configuration", "error", err)
	}
}

// Run keeps things until ctx ends, then once more when something is left.
func (c *Cache) Run(ctx context.Context) error {
	tick := time.NewTicker(accessEvery)
	defer tick.Stop()
	c.ReadAccess(ctx)
	for {
		c.keep(ctx)
		backoff.Sleep(ctx, keepEvery)
		select {
		case <-ctx.Done():
			last, cancel := context.WithTimeout(context.WithoutCancel(ctx), accessTimeout)
			defer cancel()
			if c.Access() == nil { // the stop has canceled the first read
				c.ReadAccess(last)
			}
			c.keep(last)
			return nil
		case <-c.wake:
		case <-tick.C:
			c.ReadAccess(ctx)
		}
	}
}

// keep writes what has changed since the last time: the code first, so that the
// file names none that is not there.
func (c *Cache) keep(ctx context.Context) {
	c.mu.Lock()
	snap, access, key := c.snap, c.access, c.cfg.Key()
	due := snap != nil && access != nil && (c.dirty || c.key != key)
	if due {
		c.dirty = false
	}
	c.mu.Unlock()
	if !due {
		return
	}
	start := time.Now()
	codeErr := errors.Join(c.PutBack(ctx, snap), c.cfg.Code.Keep(ctx, packagesOf(snap)))
	c.writing.Lock()
	fileErr := c.cfg.File.Write(State{
		Revision: snap.Revision(), Definitions: slices.Collect(snap.All()), Migrated: !snap.IsUnmigrated(),
		Pause: snap.Pause(), Controls: snap.ChannelControls(), Access: c.Access(), Saved: start,
	})
	c.writing.Unlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	if fileErr == nil {
		c.key = key
	}
	if odb.KindOf(codeErr) == odb.Unavailable {
		c.dirty, codeErr = true, nil // the link tells of it
	}
	if err := errors.Join(codeErr, fileErr); err != nil {
		c.dirty = true // tried again with the next tick
		if !c.faulty {
			c.log.ErrorContext(ctx, "cannot save last good configuration; a start without the ODB would use an older one", "error", err)
		}
		c.faulty = true
		return
	}
	c.faulty = false
	c.log.DebugContext(ctx, "last good configuration saved", "revision", snap.Revision(), "took_ms", time.Since(start).Milliseconds())
}

// PutBack gives the ODB the code that it lacks and that a node has: a backup, a
// new node and a roll-back take it from there.
func (c *Cache) PutBack(ctx context.Context, snap *odb.Snapshot) error {
	lost, err := c.cfg.Code.PutBack(ctx, snap, "node "+c.cfg.Node)
	if odb.KindOf(err) == odb.Unavailable {
		return err // nothing is known
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lost, c.lostErr = lost, err
	return err
}

// Lacking returns the code that the ODB lacks and could not be given.
func (c *Cache) Lacking() ([]odb.Package, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.lost, c.lostErr
}

// packagesOf returns the hashes of the code that a configuration runs.
func packagesOf(snap *odb.Snapshot) map[string]bool {
	used := map[string]bool{}
	for _, p := range odb.UsedPackages(snap) {
		used[p.Hash] = true
	}
	return used
}
