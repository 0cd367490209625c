// Package throttle decides when a request may be sent through an outgoing connection that has
// rate_limit or wait_throttled, or sends mail. It sends no requests itself.
package throttle

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/odb"
)

const (
	redisTimeout = time.Second
	redisPause   = 5 * time.Second // how long Redis is bypassed after a failure
)

// Redis holds the state that nodes share; *kv.Store implements it.
type Redis interface {
	Eval(ctx context.Context, script, key string, args ...any) (any, error)
}

// Config configures a [Manager].
type Config struct {
	Redis   Redis                            // nil: always unavailable
	Members func() (names []string, ok bool) // all nodes of the cluster; nil: only this one
	// Uses returns the connections that a service's code names, and whether it can use no others. It can be nil.
	Uses func(snap *odb.Snapshot, service string) (names []string, complete bool)
	Log  *slog.Logger
}

// Manager holds the limiters of a node. It is safe for concurrent use.
type Manager struct {
	cfg         Config
	active      atomic.Pointer[table]
	tickets     sync.Map // *Ticket by root call
	redisFailed atomic.Pointer[time.Time]
	syncWanted  chan struct{} // wakes [Manager.Run]
}

// table is the state for one revision of the configuration.
type table struct {
	snap     *odb.Snapshot
	limiters map[string]*limiter // by connection name
	hasRates bool

	mu     sync.Mutex
	usages map[consumer]*usage
}

// limiter belongs to one version of one connection.
type limiter struct {
	name     string
	limit    odb.OutgoingRateLimit
	hold     hold
	rate     *rate         // nil without a rate limit
	turn     chan struct{} // held by the next message to be admitted
	refunded chan struct{} // wakes that message
	isMail   bool          // its hold needs no setting, and so applies only to background work
}

// New returns a manager without limiters.
func New(cfg Config) *Manager {
	m := &Manager{cfg: cfg, syncWanted: make(chan struct{}, 1)}
	m.active.Store(&table{})
	return m
}

// Apply activates the limits in snap. Any change to a connection ends its hold.
func (m *Manager) Apply(snap *odb.Snapshot) {
	next := &table{snap: snap, limiters: map[string]*limiter{}, usages: map[consumer]*usage{}}
	for _, d := range odb.Each[*odb.OutgoingSpec](snap) {
		isMail := d.S.Type == "smtp"
		holds := d.S.WaitThrottled || isMail
		if !d.S.Enabled || !holds && d.S.RateLimit.Requests == 0 {
			continue
		}
		l, key := m.limiter(d.Name), fmt.Sprintf("throttle:hold:%s:%d", d.ID, d.Version)
		if isMail {
			key += ":" + accountDigest(snap, d.S)
		}
		if l == nil || l.hold.key != key || l.hold.enabled != holds || l.limit != d.S.RateLimit { // variables can change these
			l = &limiter{
				name: d.Name, limit: d.S.RateLimit, hold: hold{m: m, key: key, enabled: holds}, rate: newRate(m, d.ID, d.S.RateLimit),
				turn: make(chan struct{}, 1), refunded: make(chan struct{}, 1), isMail: isMail,
			}
		}
		next.limiters[d.Name], next.hasRates = l, next.hasRates || l.rate != nil
	}
	m.active.Store(next)
}

// accountDigest changes with the variables and the security definition of a connection, which its version does not.
func accountDigest(snap *odb.Snapshot, spec *odb.OutgoingSpec) string {
	security, _ := snap.Get("security", spec.Security)
	resolved, _ := json.Marshal(spec) // a decoded spec always encodes
	sum := sha256.Sum256(slices.Concat(resolved, security.Spec))
	return hex.EncodeToString(sum[:8])
}

func (m *Manager) limiter(name string) *limiter { return m.active.Load().limiters[name] }

// HeldFor returns how much longer a connection is throttled, as far as this node knows. It performs no I/O.
func (m *Manager) HeldFor(name string) time.Duration {
	if l := m.limiter(name); l != nil {
		return l.hold.remaining()
	}
	return 0
}

// eval runs a script that returns an integer. ok is false if Redis is unavailable.
func (m *Manager) eval(ctx context.Context, script, key string, args ...any) (n int64, ok bool) {
	if failed := m.redisFailed.Load(); m.cfg.Redis == nil || failed != nil && time.Since(*failed) < redisPause {
		return 0, false
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), redisTimeout)
	defer cancel()
	reply, err := m.cfg.Redis.Eval(ctx, script, key, args...)
	if n, ok = reply.(int64); ok {
		m.redisFailed.Store(nil)
	} else if m.redisFailed.Swap(new(time.Now())) == nil {
		m.cfg.Log.WarnContext(ctx, "cannot share outgoing limits through Redis; this node uses its share of each rate limit", "error", err)
	}
	return n, ok
}

// nodes counts all members, because one that seems down may only be partitioned.
func (m *Manager) nodes() int {
	if m.cfg.Members == nil {
		return 1
	}
	names, _ := m.cfg.Members()
	return max(len(names), 1)
}
