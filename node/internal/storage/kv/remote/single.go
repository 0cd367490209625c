package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gomodule/redigo/redis"

	"signalbox.internal/node/internal/storage/kv/embedded"
)

const (
	// maxConns is the pool size; further calls wait for a connection.
	maxConns = 16
	// pingAfterIdle is the idle time after which a connection is pinged before use, because a command
	// sent on a dead connection would have an unknown outcome.
	pingAfterIdle = time.Second
	// idleTimeout is the idle time after which a pooled connection is closed.
	idleTimeout = time.Minute
)

// Single is a client of a non-clustered Redis: a standalone server, the current master behind
// Sentinels, or another node's embedded Redis. It is safe for concurrent use.
type Single struct {
	dial      func(ctx context.Context) (redis.Conn, error)
	pool      atomic.Pointer[redis.Pool]
	probes    [][]string // nil for another node, which gets PING
	sentinels *sentinels // nil without Sentinels
	health
}

func newSingle(dial func(ctx context.Context) (redis.Conn, error)) *Single {
	s := &Single{dial: dial, health: newHealth()}
	s.pool.Store(newPool(dial))
	return s
}

// NewServer returns a client of a standalone server, or of the master that Sentinels choose.
// It does not connect yet.
func NewServer(o Options) *Single {
	s := newSingle(func(ctx context.Context) (redis.Conn, error) { return o.dial(ctx, o.Addresses[0]) })
	if o.Master != "" {
		group := newSentinels(o)
		s = newSingle(group.dial)
		s.sentinels, group.onFailover = group, s.reconnect
	}
	// These tags hash into the four quarters of the slots, which exposes a node of a Cluster.
	for _, tag := range []string{"a", "b", "c", "d"} {
		s.probes = append(s.probes, probeCommands(probeKey(o.Prefix, tag))...)
	}
	return s
}

// probeKey returns the key for health probes. The hash tag selects its Redis Cluster slot.
func probeKey(prefix, tag string) string { return prefix + "probe:{" + tag + "}" }

// probeCommands returns the health check commands for key: writes that change nothing. PING is not
// enough, because a server responds to PING even while it rejects writes or scripts. Both a plain
// write and a script are sent, because Redis 6.2 does not apply min-replicas-to-write to scripts.
func probeCommands(key string) [][]string {
	return [][]string{{"DEL", key}, {"EVAL", `return redis.call("DEL", KEYS[1])`, "1", key}}
}

// probeError returns the error in the reply to a health probe, or nil if the probe succeeded.
func probeError(reply any) error {
	if text, ok := reply.(embedded.Error); ok {
		return cmp.Or(rejectionError(text), error(degradedError{text}))
	}
	return nil
}

func newPool(dial func(ctx context.Context) (redis.Conn, error)) *redis.Pool {
	return &redis.Pool{
		MaxIdle: maxConns, MaxActive: maxConns, Wait: true, IdleTimeout: idleTimeout, DialContext: dial,
		TestOnBorrowContext: func(ctx context.Context, c redis.Conn, used time.Time) error {
			if time.Since(used) < pingAfterIdle {
				return nil
			}
			ctx, cancel := context.WithTimeout(ctx, callTimeout/2)
			defer cancel()
			_, err := redis.DoContext(c, ctx, "PING")
			return err
		},
	}
}

// Run probes the server while it is idle or unhealthy. When ctx ends, it closes the connections.
func (s *Single) Run(ctx context.Context) error {
	var following sync.WaitGroup
	if s.sentinels != nil {
		following.Go(func() { s.sentinels.follow(ctx) })
	}
	s.watch(ctx, s.check)
	following.Wait()
	return s.pool.Load().Close()
}

// reconnect replaces the connection pool, so that later calls use new connections. Commands in
// flight finish on their old connections.
func (s *Single) reconnect() { _ = s.pool.Swap(newPool(s.dial)).Close() }

// get borrows a connection. It retries if the pool is replaced while it waits.
func (s *Single) get(ctx context.Context) (redis.Conn, error) {
	for {
		pool := s.pool.Load()
		conn, err := pool.GetContext(ctx)
		if err == nil || ctx.Err() != nil || s.pool.Load() == pool || errors.As(err, new(connectError)) {
			return conn, err
		}
	}
}

// check probes the server's health once.
func (s *Single) check(ctx context.Context) error {
	conn, err := s.get(ctx)
	if err != nil {
		return err
	}
	defer conn.Close() //nolint:errcheck // the next call detects a broken connection
	if s.probes == nil {
		_, err = redis.DoContext(conn, ctx, "PING")
		return cmp.Or(rejectionError(convertReply(err)), err) // a node that is about to serve must not block calls
	}
	replies, err := pipeline(ctx, conn, s.probes)
	for _, reply := range replies {
		if err := probeError(reply); err != nil {
			s.reconnect() // the address may lead to another server by now
			return err
		}
	}
	return err
}

// Do runs commands in one round trip. Each command consists of an uppercase name, a key and
// arguments. Each reply is nil, an int64, a string, a []any of those, or an [embedded.Error].
func (s *Single) Do(ctx context.Context, commands ...[]string) ([]any, error) {
	if err := s.unavailableError(); err != nil {
		return nil, err
	}
	call, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	conn, err := s.get(call)
	if err != nil {
		s.observe(ctx, err)
		return nil, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	defer conn.Close() //nolint:errcheck // as above
	replies, err := pipeline(call, conn, commands)
	s.observe(ctx, err)
	if err != nil {
		return nil, lostReplyError(commands, err)
	}
	ran, err := firstRejection(commands, replies)
	if err == nil {
		return replies, nil
	}
	if s.Health().Err == nil && !errors.Is(err, ErrNotPrimary) { // from then on, each failed probe reconnects
		s.reconnect()
	}
	if s.probes != nil {
		s.observe(ctx, err)
	}
	return nil, lostReplyError(ran, err)
}

// pipeline sends commands on conn in one round trip and returns one reply per command.
func pipeline(ctx context.Context, conn redis.Conn, commands [][]string) ([]any, error) {
	for _, c := range commands {
		if err := conn.Send(c[0], redis.Args{}.AddFlat(c[1:])...); err != nil {
			return nil, err
		}
	}
	reply, err := redis.DoContext(conn, ctx, "")
	if err != nil {
		return nil, err
	}
	replies, _ := convertReply(reply).([]any)
	if len(replies) != len(commands) {
		return nil, errors.New("the server returned an unexpected number of replies")
	}
	return replies, nil
}
