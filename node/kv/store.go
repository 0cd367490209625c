package kv

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/cluster"
	"signalbox.internal/node/kv/embedded"
	"signalbox.internal/node/kv/remote"
	"signalbox.internal/node/kv/shared"
	"signalbox.internal/node/peer"
	"signalbox.internal/odb"
)

var (
	// ErrAway says that Redis cannot be reached now, and that nothing was done.
	ErrAway = remote.ErrAway
	// ErrUnknown says that the answer of Redis was lost: what was asked may have been done.
	ErrUnknown = remote.ErrUnknown
)

// Config is what a Store needs.
type Config struct {
	Node, Cluster string // their names
	// Memory is how many bytes the data of the embedded Redis may take; 0: not bounded.
	Memory int64
	// File is where the node keeps them on disk; empty: nowhere.
	File string
	// Leases may be nil for a node that stays alone.
	Leases interface {
		odb.Leases
		odb.Marks
	}
	Nodes   *peer.Nodes
	Trust   cluster.PeerConfig
	Begun   <-chan struct{} // is closed when it is known who the other nodes are
	Secrets Secrets
	Log     *slog.Logger // nil means slog.Default()
}

// Secrets opens secrets of definitions.
type Secrets interface {
	Open(kind, name, pointer string, s odb.Secret) (string, error)
}

// way is how commands get to where the data are.
type way interface {
	Do(ctx context.Context, commands ...[]string) ([]any, error)
	Keys(ctx context.Context, prefix, after string, limit int) (keys []string, next string, err error)
}

// Store is the Redis of the cluster. Any number of goroutines may use it.
type Store struct {
	cfg     Config
	log     *slog.Logger
	own     *embedded.Data
	shared  *shared.Shared
	server  atomic.Pointer[server] // that of the definition; nil: there is none
	changed chan struct{}          // holds one when server is another one
	counts
}

// New returns a Store with the data that this node has on disk. Commands are done from its
// Run on.
func New(cfg Config) (*Store, error) {
	own, err := embedded.Open(embedded.Config{Memory: cfg.Memory, File: cfg.File, Log: cfg.Log})
	if err != nil {
		return nil, err
	}
	return &Store{
		cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "redis"), own: own, changed: make(chan struct{}, 1), counts: newCounts(),
		shared: shared.New(shared.Config{Node: cfg.Node, Data: own, Leases: cfg.Leases, Nodes: cfg.Nodes, Trust: cfg.Trust, Begun: cfg.Begun, Log: cfg.Log}),
	}, nil
}

// Run keeps the data, or the way to them, until ctx ends.
func (s *Store) Run(ctx context.Context) error {
	keeping, end := context.WithCancel(context.WithoutCancel(ctx))
	defer end()
	var g errgroup.Group
	g.Go(func() error { return s.own.Run(keeping) })
	g.Go(func() error { return s.runServers(ctx) })
	err := s.shared.Run(ctx)
	end() // now that nobody writes any more
	return errors.Join(err, g.Wait())
}

// Leave gives what this node has to another one, if there is one; see [shared.Shared.Leave].
func (s *Store) Leave(ctx context.Context) { s.shared.Leave(ctx) }

// Service answers the other nodes at the control port.
func (s *Store) Service() peer.Service { return s.shared.Service() }

// way returns how commands get to the data now, and what their keys begin with there.
func (s *Store) way() (to way, prefix string) {
	if server := s.server.Load(); server != nil {
		return server.way, server.prefix
	}
	return s.shared, ""
}

// Do runs commands in their order, in one round trip where it can, and returns a reply
// each: nil, int64, string, []any, or an [Error]. An error says what became of all: with
// [ErrAway] none was done; with [ErrUnknown] those that write may have been, each of them.
func (s *Store) Do(ctx context.Context, commands ...Command) ([]any, error) {
	if len(commands) == 0 {
		return nil, nil
	}
	to, prefix := s.way()
	all := make([][]string, len(commands))
	for i, c := range commands {
		words, err := c.words(prefix)
		if err != nil {
			return nil, err
		}
		all[i] = words
	}
	replies, err := to.Do(ctx, all...)
	s.count(len(all), replies, err)
	return replies, err
}

// Eval runs a script of Lua on one key, KEYS[1]; args are in ARGV. Nothing else is done to
// the key meanwhile. A script must end by itself. The reply is like one of [Store.Do]; an
// [Error] is returned as err.
func (s *Store) Eval(ctx context.Context, script, key string, args ...any) (any, error) {
	to, prefix := s.way()
	words := []string{"EVAL", script, "1", prefix + key}
	for i, arg := range args {
		text, err := argument(arg)
		if err != nil {
			return nil, fmt.Errorf("argument %d of a script: %w", i+1, err)
		}
		words = append(words, text)
	}
	replies, err := to.Do(ctx, words)
	s.count(1, replies, err)
	if err != nil {
		return nil, err
	}
	if refusal, is := replies[0].(Error); is {
		return nil, refusal
	}
	return replies[0], nil
}

// Keys returns keys that begin with space, about limit of them, and what to give as after
// for more; next is empty when there are none. A key that is there all the while is
// returned, by a server sometimes twice; only the embedded Redis has them in their order.
func (s *Store) Keys(ctx context.Context, space, after string, limit int) (keys []string, next string, err error) {
	if limit < 1 {
		return nil, "", fmt.Errorf("list keys of %s: the limit is %d; at least 1 is needed", space, limit)
	}
	to, prefix := s.way()
	keys, next, err = to.Keys(ctx, prefix+space, after, limit)
	s.count(1, nil, err)
	for i, key := range keys {
		keys[i] = key[len(prefix):]
	}
	return keys, next, err
}

// State is how Redis is for this node.
type State struct {
	Kind  string    // embedded, or the type of the definition: server, sentinel or cluster
	Where string    // the address, or the node that has the data
	Since time.Time // when it became so
	Err   error     // why it is away; nil: it answers
}

// State tells how Redis is.
func (s *Store) State() State {
	if server := s.server.Load(); server != nil {
		h := server.health()
		return State{Kind: server.kind, Where: server.where, Since: h.Since, Err: h.Err}
	}
	where, h := s.shared.State()
	return State{Kind: "embedded", Where: where, Since: h.Since, Err: h.Err}
}
