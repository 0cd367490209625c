package state

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// keeper holds the items of a cache.
type keeper interface {
	get(ctx context.Context, key string) (found, error)
	peek(ctx context.Context, key string) (found, error) // like get, but the item does not count as used
	set(ctx context.Context, key string, value []byte, ttl time.Duration) error
	remove(ctx context.Context, key string) error
	clear(ctx context.Context) error
}

// cache is one by its definition.
type cache struct {
	name string
	spec odb.CacheSpec
	keeper
	making
	hits, misses, evicted atomic.Int64
}

// caches are those that are defined.
type caches struct {
	redis Redis
	now   func() time.Time
	news  *news
	mu    *sync.Mutex // serialises apply
	all   *atomic.Pointer[map[string]*cache]
}

func newCaches(redis Redis, now func() time.Time, n *news) caches {
	c := caches{redis: redis, now: now, news: n, mu: new(sync.Mutex), all: new(atomic.Pointer[map[string]*cache])}
	c.all.Store(&map[string]*cache{})
	n.forget = c.forget
	return c
}

// apply makes the caches those of the configuration. One whose definition has changed
// begins anew.
func (s *caches) apply(snap *odb.Snapshot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	before, now := *s.all.Load(), map[string]*cache{}
	for _, def := range odb.Each[*odb.CacheSpec](snap) {
		spec := *def.S
		spec.Description = ""
		if old := before[def.Name]; old != nil && old.spec == spec {
			now[def.Name] = old
			continue
		}
		c := &cache{name: def.Name, spec: spec}
		c.keeper = newLocal(spec, &c.evicted)
		if spec.Keep == "shared" {
			c.keeper = &shared{redis: s.redis, now: s.now, name: def.Name, spec: spec, evicted: &c.evicted}
		}
		now[def.Name] = c
	}
	s.all.Store(&now)
}

func (s *caches) cache(name string) (*cache, error) {
	all := *s.all.Load()
	if c := all[name]; c != nil {
		return c, nil
	}
	return nil, notDefined(codeNoCache, "cache", name, slices.Sorted(maps.Keys(all)))
}

// notDefined says that there is no definition of a name, and what there is.
func notDefined(code, kind, name string, known []string) error {
	hint := "none are defined"
	if len(known) > 0 {
		hint = "available: " + strings.Join(known[:min(10, len(known))], ", ")
	}
	return fault(http.StatusInternalServerError, code, "%s %q not found; %s", kind, name, hint)
}

// look returns an item and counts whether it was there.
func (c *cache) look(ctx context.Context, key string) (found, error) {
	if err := checkKey(key); err != nil {
		return found{}, err
	}
	item, err := c.get(ctx, key)
	if item.Found {
		c.hits.Add(1)
	} else {
		c.misses.Add(1)
	}
	return item, redisFault("read from cache "+c.name, key, err)
}

type cacheSetting struct {
	Cache   string   `json:"cache"`
	Key     string   `json:"key"`
	Value   jsonText `json:"value"`
	Expires string   `json:"expires"` // after so long, at most the cache's own time; empty: after that
	Token   int64    `json:"token"`   // of who makes the value; 0: it is a change, of which the other nodes hear
}

// keep stores an item and reports whether it did: one that is too large is not kept.
func (c *cache) keep(ctx context.Context, in cacheSetting) (bool, error) {
	if err := checkKey(in.Key); err != nil {
		return false, err
	}
	text, err := stored(in.Key, in.Value)
	if err != nil {
		return false, err
	}
	ttl, err := lifetime(in.Expires)
	if err != nil {
		return false, err
	}
	if own := c.spec.Expires.Std(); ttl == 0 || own > 0 && own < ttl {
		ttl = own
	}
	if len(text) > int(c.spec.ItemSize) {
		return false, nil
	}
	return true, redisFault("store in cache "+c.name, in.Key, c.set(ctx, in.Key, text, ttl))
}

// change stores or removes an item and has the other nodes forget theirs.
func (s *caches) change(ctx context.Context, in cacheSetting) (bool, error) {
	c, err := s.cache(in.Cache)
	if err != nil {
		return false, err
	}
	c.outdate(in.Key)
	kept, err := c.keep(ctx, in)
	if err == nil && !kept { // the one before it is wrong now
		err = redisFault("store in cache "+c.name, in.Key, c.remove(ctx, in.Key))
	}
	s.news.tell(in.Cache, in.Key)
	return kept, err
}

func (s *caches) drop(ctx context.Context, name, key string) error {
	c, err := s.cache(name)
	if err == nil {
		err = checkKey(key)
	}
	if err != nil {
		return err
	}
	c.outdate(key)
	err = c.remove(ctx, key)
	c.outdate(key) // whoever began in between may have found what was there
	s.news.tell(name, key)
	return redisFault("delete from cache "+name, key, err)
}

func (s *caches) empty(ctx context.Context, name string) error {
	c, err := s.cache(name)
	if err != nil {
		return err
	}
	c.outdate("")
	err = c.clear(ctx)
	s.news.tell(name, "")
	return redisFault("clear cache", name, err)
}

// forget does what another node tells: an item of a cache, all of it, or all caches.
func (s *caches) forget(ctx context.Context, name, key string) {
	for _, c := range *s.all.Load() {
		if name != "" && c.name != name {
			continue
		}
		c.outdate(key)
		if c.spec.Keep == "shared" { // who changed it has done that
			continue
		}
		if key == "" {
			_ = c.clear(ctx) // in memory nothing fails
			continue
		}
		_ = c.remove(ctx, key)
	}
}

func (s *caches) cacheOps() map[string]service.Operation {
	type args struct {
		Cache string `json:"cache"`
		Key   string `json:"key"`
	}
	type making struct {
		found
		Token int64 `json:"token,omitempty"`
	}
	return map[string]service.Operation{
		"cache.get": op("cache.get", func(ctx context.Context, _ *service.Call, in args) (found, error) {
			c, err := s.cache(in.Cache)
			if err != nil {
				return found{}, err
			}
			return c.look(ctx, in.Key)
		}),
		"cache.set": op("cache.set", func(ctx context.Context, _ *service.Call, in cacheSetting) (bool, error) { return s.change(ctx, in) }),
		"cache.delete": op("cache.delete", func(ctx context.Context, _ *service.Call, in args) (any, error) {
			return nil, s.drop(ctx, in.Cache, in.Key)
		}),
		"cache.clear": op("cache.clear", func(ctx context.Context, _ *service.Call, in args) (any, error) {
			return nil, s.empty(ctx, in.Cache)
		}),
		// The item, or the token of who has to make it: see making.
		"cache.begin": op("cache.begin", func(ctx context.Context, call *service.Call, in args) (making, error) {
			c, err := s.cache(in.Cache)
			if err != nil {
				return making{}, err
			}
			item, token, err := c.begin(ctx, call, in.Key)
			return making{found: item, Token: token}, err
		}),
		// Without a value: it could not be made.
		"cache.made": op("cache.made", func(ctx context.Context, _ *service.Call, in cacheSetting) (bool, error) {
			c, err := s.cache(in.Cache)
			if err != nil {
				return false, err
			}
			return c.made(ctx, in)
		}),
	}
}
