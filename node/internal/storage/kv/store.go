package kv

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/storage/kv/embedded"
	"signalbox.internal/node/internal/storage/kv/remote"
	"signalbox.internal/node/internal/storage/kv/shared"
	"signalbox.internal/odb"
)

var (
	// ErrAway says that Redis cannot be reached now, and that nothing was done.
	ErrAway = remote.ErrAway
	// ErrUnknown says that the answer of Redis was lost: what was asked may have been done.
	ErrUnknown = remote.ErrUnknown
)

// ErrCursor says that the after of [Store.Keys] does not come from an earlier page.
const ErrCursor = remote.ErrCursor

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
	// switching is read-locked while a command runs on the embedded data, so that none does
	// once a server is set.
	switching sync.RWMutex
	moving    chan struct{} // holds a token while keys are being moved to the server
	counts
}

// New returns a Store with the data that this node has on disk. Commands are done from its
// Run on.
func New(cfg Config) (*Store, error) {
	own, err := embedded.Open(embedded.Config{Memory: cfg.Memory, File: cfg.File, Log: cfg.Log})
	if err != nil {
		return nil, err
	}
	s := &Store{
		cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "redis"), own: own,
		changed: make(chan struct{}, 1), moving: make(chan struct{}, 1), counts: newCounts(),
	}
	s.shared = shared.New(shared.Config{Node: cfg.Node, Data: own, Leases: cfg.Leases, Nodes: cfg.Nodes, Trust: cfg.Trust, Begun: cfg.Begun, Route: s.route, Log: cfg.Log})
	return s, nil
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

// call runs f on the current way to the data. Its error wraps a context error only if ctx has
// ended, so that callers can tell their own deadline from a timeout of Redis.
func (s *Store) call(ctx context.Context, f func(way) error) error {
	for {
		current := s.server.Load()
		to, err := s.wayTo(ctx, current)
		if err == nil {
			err = f(to)
		}
		if err == nil {
			return nil
		}
		outcome := ErrAway
		if errors.Is(err, ErrUnknown) {
			outcome = ErrUnknown
		}
		switch ended := remote.Ended(ctx); {
		case !errors.Is(err, outcome):
			return err
		case ended != nil && !errors.Is(err, ended):
			return fmt.Errorf("%w: %w", err, ended)
		case ended != nil:
			return err
		case errors.Is(outcome, ErrAway) && s.server.Load() != current:
			continue // nothing was done, and the definition has changed meanwhile
		}
		return outcomeError{err.Error(), outcome}
	}
}

// outcomeError has the text of an error but wraps only ErrAway or ErrUnknown.
type outcomeError struct {
	text    string
	outcome error
}

func (e outcomeError) Error() string { return e.text }
func (e outcomeError) Unwrap() error { return e.outcome }

func (s *Store) do(ctx context.Context, commands ...[]string) (replies []any, err error) {
	err = s.call(ctx, func(to way) (err error) {
		replies, err = to.Do(ctx, commands...)
		return err
	})
	s.count(len(commands), replies, err)
	return replies, err
}

// Do runs commands in their order, in one round trip where it can, and returns a reply
// each: nil, int64, string, []any, or an [Error]. An error says what became of all: with
// [ErrAway] none was done; with [ErrUnknown] those that write may have been, each of them.
func (s *Store) Do(ctx context.Context, commands ...Command) ([]any, error) {
	if len(commands) == 0 {
		return nil, nil
	}
	all := make([][]string, len(commands))
	for i, c := range commands {
		words, err := c.words()
		if err != nil {
			return nil, err
		}
		all[i] = words
	}
	return s.do(ctx, all...)
}

// Eval runs a script of Lua on one key, KEYS[1]; args are in ARGV. Nothing else is done to
// the key meanwhile. A script must end by itself. The reply is like one of [Store.Do]; an
// [Error] is returned as err.
func (s *Store) Eval(ctx context.Context, script, key string, args ...any) (any, error) {
	words := []string{"EVAL", script, "1", key}
	for i, arg := range args {
		text, err := argument(arg)
		if err != nil {
			return nil, fmt.Errorf("argument %d of a script: %w", i+1, err)
		}
		words = append(words, text)
	}
	replies, err := s.do(ctx, words)
	if err != nil {
		return nil, err
	}
	if refusal, is := replies[0].(Error); is {
		return nil, refusal
	}
	return replies[0], nil
}

// Keys returns keys that begin with space, at most limit of them, and what to give as after
// for more; next is empty when there are none. A key that is there all the while is
// returned, by a server sometimes twice; only the embedded Redis has them in their order.
func (s *Store) Keys(ctx context.Context, space, after string, limit int) (keys []string, next string, err error) {
	if limit < 1 {
		return nil, "", fmt.Errorf("list keys of %s: the limit is %d; at least 1 is required", space, limit)
	}
	err = s.call(ctx, func(to way) (err error) {
		keys, next, err = to.Keys(ctx, space, after, limit)
		return err
	})
	s.count(1, nil, err)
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
		h := server.client.Health()
		return State{Kind: server.kind, Where: server.options.Where(), Since: h.Since, Err: h.Err}
	}
	where, h := s.shared.State()
	return State{Kind: "embedded", Where: where, Since: h.Since, Err: h.Err}
}
