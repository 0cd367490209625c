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
	// ErrUnavailable means that Redis is unreachable and the call had no effect.
	ErrUnavailable = remote.ErrUnavailable
	// ErrUnknown means that the response was lost, so the call may have been applied.
	ErrUnknown = remote.ErrUnknown
)

// ErrCursor means that the after argument of [Store.Keys] does not come from an earlier page.
const ErrCursor = remote.ErrCursor

// Config configures a Store.
type Config struct {
	Node, Cluster string // the names of this node and its cluster
	// Memory is the memory limit of the embedded Redis in bytes; 0 means unlimited.
	Memory int64
	// File is where the embedded Redis is persisted; empty disables persistence.
	File string
	// Leases stores the primary's lease and the set of in-sync followers in the ODB. It may be nil if the
	// cluster never has a second node.
	Leases interface {
		odb.Leases
		odb.Marks
	}
	Nodes        *peer.Nodes
	Trust        cluster.PeerConfig
	MembersKnown <-chan struct{} // closed once the cluster's members are known
	Secrets      Secrets
	Log          *slog.Logger // nil means slog.Default()
	// Now is the cluster's clock, by which the embedded Redis expires keys; nil means time.Now.
	Now func() time.Time
	// ClockUnchecked is [embedded.Config.ClockUnchecked].
	ClockUnchecked func() bool
	// RetainsTTL is [embedded.Config.RetainsTTL].
	RetainsTTL func() bool
}

// Secrets decrypts the secrets of definitions.
type Secrets interface {
	// Open decrypts s, the secret that the JSON pointer locates in the definition with the given kind and name.
	Open(kind, name, pointer string, s odb.Secret) (string, error)
}

// backend executes commands: the embedded Redis or an external server.
type backend interface {
	// Do runs commands in order and returns one reply for each; see [Store.Do].
	Do(ctx context.Context, commands ...[]string) ([]any, error)
	// Keys returns one page of the keys that start with prefix; see [Store.Keys].
	Keys(ctx context.Context, prefix, after string, limit int) (keys []string, next string, err error)
}

// Store gives access to the cluster's Redis, embedded or external. It is safe for concurrent use.
type Store struct {
	cfg     Config
	log     *slog.Logger
	local   *embedded.Data
	shared  *shared.Shared
	server  atomic.Pointer[server] // the external server; nil if none is configured
	changed chan struct{}          // signals that server has changed
	// switchMu is read-locked while a command runs on the embedded data, so that no command runs there
	// once a server is set.
	switchMu sync.RWMutex
	moving   chan struct{} // semaphore, held while keys are being moved to the server
	commandCounters
}

// New returns a Store with this node's persisted data. It serves commands once [Store.Run] has
// started.
func New(cfg Config) (*Store, error) {
	local, err := embedded.Open(embedded.Config{Memory: cfg.Memory, File: cfg.File, Now: cfg.Now, ClockUnchecked: cfg.ClockUnchecked, RetainsTTL: cfg.RetainsTTL, Log: cfg.Log})
	if err != nil {
		return nil, err
	}
	s := &Store{
		cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "redis"), local: local,
		changed: make(chan struct{}, 1), moving: make(chan struct{}, 1), commandCounters: newCommandCounters(),
	}
	s.shared = shared.New(shared.Config{Node: cfg.Node, Data: local, Leases: cfg.Leases, Nodes: cfg.Nodes, Trust: cfg.Trust, MembersKnown: cfg.MembersKnown, Route: s.route, Log: cfg.Log})
	return s, nil
}

// Run persists and replicates the embedded Redis, and maintains the connections to an external
// server, until ctx ends.
func (s *Store) Run(ctx context.Context) error {
	persistCtx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	var g errgroup.Group
	g.Go(func() error { return s.local.Run(persistCtx) })
	g.Go(func() error { return s.runServers(ctx) })
	err := s.shared.Run(ctx)
	cancel() // only now have all writes stopped
	return errors.Join(err, g.Wait())
}

// Leave prepares for shutdown by handing the primary role of the embedded Redis over to another
// node, if there is one; see [shared.Shared.Leave].
func (s *Store) Leave(ctx context.Context) { s.shared.Leave(ctx) }

// Service returns the handler for other nodes' connections to the control port.
func (s *Store) Service() peer.Service { return s.shared.Service() }

// withBackend runs f on the current backend. The returned error wraps a context error only if ctx
// has ended, so that callers can distinguish their own deadline from a Redis timeout.
func (s *Store) withBackend(ctx context.Context, f func(backend) error) error {
	for {
		current := s.server.Load()
		if current != nil && current.paused {
			return f(current)
		}
		to, err := s.backendFor(ctx, current)
		if err == nil {
			err = f(to)
		}
		if err == nil {
			return nil
		}
		outcome := ErrUnavailable
		if errors.Is(err, ErrUnknown) {
			outcome = ErrUnknown
		}
		switch ctxErr := remote.ContextErr(ctx); {
		case !errors.Is(err, outcome):
			return err
		case ctxErr != nil && !errors.Is(err, ctxErr):
			return fmt.Errorf("%w: %w", err, ctxErr)
		case ctxErr != nil:
			return err
		case errors.Is(outcome, ErrUnavailable) && s.server.Load() != current:
			continue // the call had no effect, and the definition has changed meanwhile
		}
		return outcomeError{err.Error(), outcome}
	}
}

// outcomeError has the text of another error but does not wrap that error. It wraps either [ErrUnavailable]
// (the call had no effect) or [ErrUnknown] (the call may have been applied).
type outcomeError struct {
	text    string
	outcome error
}

func (e outcomeError) Error() string { return e.text }
func (e outcomeError) Unwrap() error { return e.outcome }

// do runs encoded commands on the current backend and updates the command metrics.
func (s *Store) do(ctx context.Context, commands ...[]string) (replies []any, err error) {
	err = s.withBackend(ctx, func(to backend) (err error) {
		replies, err = to.Do(ctx, commands...)
		return err
	})
	s.count(len(commands), replies, err)
	return replies, err
}

// Do runs commands in order, in one round trip if possible, and returns one reply for each: nil,
// int64, string, []any or an [Error]. The error applies to the whole call: after [ErrUnavailable] no
// command was applied, and after [ErrUnknown] any of the writes may have been.
func (s *Store) Do(ctx context.Context, commands ...Command) ([]any, error) {
	if len(commands) == 0 {
		return nil, nil
	}
	all := make([][]string, len(commands))
	for i, c := range commands {
		argv, err := c.argv()
		if err != nil {
			return nil, err
		}
		all[i] = argv
	}
	return s.do(ctx, all...)
}

// Eval runs a Lua script atomically on one key, passed as KEYS[1], with args as ARGV. The script cannot be
// interrupted, so it must terminate. The reply has the same types as in [Store.Do], except that an [Error] is
// returned as the error.
func (s *Store) Eval(ctx context.Context, script, key string, args ...any) (any, error) {
	argv := []string{"EVAL", script, "1", key}
	for i, arg := range args {
		text, err := formatArg(arg)
		if err != nil {
			return nil, fmt.Errorf("argument %d of a script: %w", i+1, err)
		}
		argv = append(argv, text)
	}
	replies, err := s.do(ctx, argv)
	if err != nil {
		return nil, err
	}
	if replyErr, ok := replies[0].(Error); ok {
		return nil, replyErr
	}
	return replies[0], nil
}

// Keys returns up to limit keys that start with prefix, and the cursor to pass as after for the
// next page; next is empty after the last page. A key that exists throughout the listing is
// returned at least once. An external server may repeat keys, and only the embedded Redis lists
// them in order.
func (s *Store) Keys(ctx context.Context, prefix, after string, limit int) (keys []string, next string, err error) {
	if limit < 1 {
		return nil, "", fmt.Errorf("list keys of %s: the limit is %d; at least 1 is required", prefix, limit)
	}
	err = s.withBackend(ctx, func(to backend) (err error) {
		keys, next, err = to.Keys(ctx, prefix, after, limit)
		return err
	})
	s.count(1, nil, err)
	return keys, next, err
}

// State is the status of Redis as seen from this node.
type State struct {
	Kind     string    // embedded, or the type of the definition: server, sentinel or cluster
	Location string    // the server's address, or the primary's name
	Since    time.Time // time of the last status change
	Err      error     // why Redis is unavailable; nil if it responds
}

// State returns the current status of Redis.
func (s *Store) State() State {
	if server := s.server.Load(); server != nil {
		h := server.client.Health()
		return State{Kind: server.kind, Location: server.options.Location(), Since: h.Since, Err: h.Err}
	}
	where, h := s.shared.State()
	return State{Kind: "embedded", Location: where, Since: h.Since, Err: h.Err}
}
