package state

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Redis is what holds values; *kv.Store is one.
type Redis interface {
	Do(ctx context.Context, commands ...kv.Command) ([]any, error)
	Keys(ctx context.Context, space, after string, limit int) (keys []string, next string, err error)
	Eval(ctx context.Context, script, key string, args ...any) (any, error)
}

// Store is the part of the ODB that holds what must outlive any kill.
type Store interface {
	odb.Leases
	odb.Onces
}

// Config is what a State needs.
type Config struct {
	Node  string // name of this node, for those who wait for a lock
	Redis Redis
	Store Store
	Nodes *peer.Nodes // are told what caches have to forget; nil: there are no others
	// Hold is how long a lock or work stays a holder's that is not heard of; 0: 15 s.
	Hold time.Duration
	Now  func() time.Time // the cluster's clock; nil means time.Now
	Log  *slog.Logger     // nil means slog.Default()
}

// State has what services share. Any number of goroutines may use it.
type State struct {
	values
	caches
	dictionaries
	variables
	locks
	onces
}

// New returns a State without caches and dictionaries: see Apply.
func New(cfg Config) *State {
	log := cmp.Or(cfg.Log, slog.Default()).With("component", "state")
	ttl := cmp.Or(cfg.Hold, usualHold)
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	return &State{
		values: values{redis: cfg.Redis, now: cfg.Now},
		caches: newCaches(cfg.Redis, cfg.Now, newNews(cfg.Nodes, log)),
		locks:  locks{store: cfg.Store, node: cfg.Node, ttl: ttl, log: log},
		onces:  onces{store: cfg.Store, node: cfg.Node, ttl: ttl, log: log},
	}
}

const usualHold = 15 * time.Second

// Apply makes caches, dictionaries and variables what the configuration says.
func (s *State) Apply(_ context.Context, snap *odb.Snapshot) []odb.Problem {
	s.caches.apply(snap)
	s.dictionaries.apply(snap)
	s.variables.apply(snap)
	return nil
}

// Run tells the other nodes what their caches have to forget, until ctx ends.
func (s *State) Run(ctx context.Context) error { return s.news.run(ctx) }

// Describe implements prometheus.Collector.
func (s *State) Describe(to chan<- *prometheus.Desc) { describeCaches(to) }

// Collect implements prometheus.Collector.
func (s *State) Collect(to chan<- prometheus.Metric) { s.collect(to) }

// Effects declares what the operations on shared state do.
var Effects = effect.Declarations{
	"kv":                   effect.Writes | effect.InCluster,
	"cache":                effect.Writes | effect.InCluster,
	"lock":                 effect.Writes | effect.InCluster,
	"once":                 effect.Writes | effect.InCluster,
	"kv.get":               effect.Reads | effect.InCluster | effect.Rehearsable,
	"kv.keys":              effect.Reads | effect.InCluster | effect.Rehearsable,
	"kv.ttl":               effect.Reads | effect.InCluster | effect.Rehearsable,
	"kv.range":             effect.Reads | effect.InCluster | effect.Rehearsable,
	"kv.length":            effect.Reads | effect.InCluster | effect.Rehearsable,
	"kv.field":             effect.Reads | effect.InCluster | effect.Rehearsable,
	"kv.fields":            effect.Reads | effect.InCluster | effect.Rehearsable,
	"cache.get":            effect.Reads | effect.InCluster | effect.Rehearsable,
	"cache.set":            effect.Transient | effect.InCluster,
	"cache.begin":          effect.Transient | effect.InCluster,
	"cache.made":           effect.Transient | effect.InCluster,
	"dictionary.translate": effect.Computes | effect.InCluster,
	"variable.get":         effect.Computes | effect.InCluster,
}

// Operations are those that services have.
func (s *State) Operations() map[string]service.Operation {
	all := map[string]service.Operation{}
	for _, group := range []map[string]service.Operation{
		s.valueOps(), s.listOps(), s.hashOps(), s.cacheOps(), s.dictionaryOps(), s.variableOps(), s.lockOps(), s.onceOps(),
	} {
		maps.Copy(all, group)
	}
	return all
}

// op makes an operation of a function of its arguments.
func op[In, Out any](name string, f func(ctx context.Context, c *service.Call, in In) (Out, error)) service.Operation {
	return func(ctx context.Context, c *service.Call, args jsonText) (any, error) {
		var in In
		if err := service.DecodeArgs(name, args, &in); err != nil {
			return nil, err
		}
		out, err := f(ctx, c, in)
		if strings.HasPrefix(name, "kv.") || strings.HasPrefix(name, "cache.") {
			outcomes.Of(c).Observe(name, args, out)
		}
		return out, err
	}
}
