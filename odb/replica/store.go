package replica

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/internal/replace"
	"signalbox.internal/odb/internal/timestep"
	"signalbox.internal/odb/replica/comparison"
	"signalbox.internal/odb/sqldb"
	"signalbox.internal/odb/transfer"
)

// Config configures a replica.
type Config struct {
	ID     string // unique to this member; a new disk needs a new ID
	Folder string // created if missing; exclusive to this replica

	// Listener and Dial connect the members, and must authenticate them.
	Listener net.Listener // closed with the replica
	Dial     func(ctx context.Context, address string) (net.Conn, error)
	Address  func(id string) string // a member's current address; nil or "" means the one that it was added with

	// Endpoint returns this member's host:port. Each member that it connects to passes the value to its
	// OnEndpoint, and so learns it without a quorum. Both may be nil, and are called concurrently.
	Endpoint   func() string
	OnEndpoint func(id, endpoint string)

	// AsItIs reports whether schema migrations are forbidden, because a fallback to the previous binary is
	// still possible. It may be nil.
	AsItIs func() bool

	// ElectionTimeout is how soon an unresponsive leader is replaced; 0 means one base interval (Pace).
	ElectionTimeout time.Duration

	Pace  time.Duration    // the base interval (one tick), the unit of timeouts and intervals; 0 means 1 s
	Clock func() time.Time // nil means time.Now
	Log   *slog.Logger     // nil means slog.Default()

	// ClockUnchecked reports whether other nodes have yet to check Clock. A leader then delays its first
	// writes for a few ticks. It may be nil.
	ClockUnchecked func() bool

	// OnRecovery edits the state during a forced recovery ([Store.Alone]), before any member can use it. It may be nil.
	// An error is logged, because nothing may prevent the recovery.
	OnRecovery recoveryFunc

	offline bool // it cannot reach other members

	// For tests: an injected write error, the newest supported format, a replacement for
	// defaultMaxCopySize, and how long a call waits for a leader.
	writeHook   func() error
	format      int
	maxCopySize int64
	leaderWait  time.Duration

	logGrowth int64 // overrides the constant snapshotAfterBytes
}

// Store is one replica of a Raft-replicated ODB. It implements [odb.Store] and is safe for
// concurrent use. A write returns once it is in a quorum's logs, and a read on any member sees all
// earlier writes. Without a quorum, both fail with Unavailable.
type Store struct {
	cfg             Config
	log             *slog.Logger
	commands        map[string]commandFunc
	clock           *clock
	clockWait       clockWait
	mux             *connMux
	server          *http.Server
	client          *http.Client
	packages        archiveDir
	transfers       transfers
	contacts        contactCache
	starts          openings    // the start counter, including this process
	damageSuspected atomic.Bool // the next instance checks the state database thoroughly
	damaged         atomic.Bool // see [Store.Damaged]

	messageSlots  chan struct{} // semaphore of size maxMessageCommands
	diskAdmission diskAdmission

	lastVerdict    atomic.Pointer[storedVerdict] // nil until the log has been opened
	comparisonSlot chan struct{}                 // semaphore of size 1
	replacements   chan chan replacementResult   // asks maintain to replace this replica
	replacing      atomic.Bool                   // a request to replace this replica is being served
	replacedAt     uint64                        // log position of the last replacement, or 0; only maintain uses it

	stop func() // cancels work
	work sync.WaitGroup

	reopenMu  sync.Mutex // serializes restarts
	nextEpoch epoch      // the later epoch that the next instance must reset to; zero if none

	mu         sync.RWMutex
	inst       *instance // nil while stopped
	stopErr    error     // why inst is nil
	lastLogged string    // the last stop reason that was logged

	peers []raft.Server // the stored membership when the current instance started
}

var _ odb.Store = (*Store)(nil)

var errClosed = errors.New("the replica is closed")

// setDefaults fills in the unset fields.
func (c *Config) setDefaults() {
	c.Pace, c.format = cmp.Or(c.Pace, time.Second), cmp.Or(c.format, newestFormat)
	c.ElectionTimeout = cmp.Or(c.ElectionTimeout, c.Pace)
	c.leaderWait, c.maxCopySize = cmp.Or(c.leaderWait, leaderWaitTicks*c.Pace), cmp.Or(c.maxCopySize, defaultMaxCopySize)
	c.logGrowth = cmp.Or(c.logGrowth, snapshotAfterBytes)
	if c.Clock == nil {
		c.Clock = time.Now
	}
	if c.Address == nil {
		c.Address = func(string) string { return "" }
	}
}

// Open opens the replica in a folder. A new replica waits until it is added to a Raft group
// ([Store.Add]) or bootstraps one ([Store.Begin]). If the replica has peers, calls on the Store block
// until it has tried to contact them.
func Open(ctx context.Context, cfg Config) (*Store, error) {
	const op = "open replica"
	var faults odb.Faults
	if cfg.ID == "" || cfg.Folder == "" || cfg.Listener == nil || cfg.Dial == nil {
		faults.Add("", "an ID, a directory, a listener and a dialer are required")
	}
	if err := faults.Err(op, cfg.Folder); err != nil {
		return nil, err
	}
	if err := replace.Pending(cfg.Folder); err != nil {
		return nil, err
	}
	if err := atomicfile.MkdirPrivate(cfg.Folder); err != nil {
		return nil, odb.Errorf(odb.Unavailable, op, cfg.Folder, "%w", err)
	}
	cfg.setDefaults()
	s := &Store{
		cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "replica"), commands: allCommands(),
		clock: &clock{local: timestep.Clock{Source: cfg.Clock}}, mux: newConnMux(cfg.Listener, cfg.Dial), messageSlots: make(chan struct{}, maxMessageCommands),
		comparisonSlot: make(chan struct{}, 1), replacements: make(chan chan replacementResult),
	}
	s.packages = archiveDir{folder: cfg.Folder}
	s.transfers.incoming = transfer.NewFolder(s.packages.dir(), odb.MaxArchive)
	s.client = &http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
			return s.mux.requests.connect(ctx, address)
		},
		IdleConnTimeout: time.Minute, MaxIdleConnsPerHost: 16, // each concurrent request beyond them costs a TLS handshake
	}}
	if err := s.start(ctx); err != nil {
		return nil, errors.Join(odb.Errorf(odb.Unavailable, op, cfg.Folder, "%w", err), s.mux.close())
	}
	comparison.Provide(ctx, comparer{s})
	return s, nil
}

// start opens the first [instance] and starts the background work. If the replica's files are damaged, start
// succeeds without an instance and the replica recovers in the background. It fails instead if the replica is
// opened offline or is known to be the only member.
func (s *Store) start(ctx context.Context) error {
	inst, err := s.openInstance(ctx)
	if d, is := errors.AsType[*damagedError](err); is && !d.soleMember && !s.cfg.offline {
		s.stopErr = d
		s.startBackground(ctx, func(work context.Context) { s.retryAfterStop(work, d) })
		return nil
	}
	if err != nil {
		return err
	}
	s.peers, err = inst.storedServers()
	isAlone := !slices.ContainsFunc(s.peers, func(x raft.Server) bool { return string(x.ID) != s.cfg.ID })
	if err == nil && isAlone {
		err = s.startRaft(ctx, inst)
	}
	if err != nil {
		return errors.Join(err, inst.close()) //nolint:contextcheck // shutdown must not be canceled
	}
	if isAlone {
		s.inst = inst
		s.startBackground(ctx, func(context.Context) {})
		s.campaignIfSoleVoter(ctx, inst)
		return nil
	}
	s.stopErr = errRestarting
	s.startBackground(ctx, func(work context.Context) { // the others may need this one to be reachable first
		if err := s.activate(work, inst); err != nil {
			s.log.DebugContext(work, "replica has not joined the Raft group yet", "error", err)
		}
	})
	return nil
}

// startBackground starts the HTTP server for other members, and a goroutine that calls initial and
// then runs periodic maintenance until the replica is closed.
func (s *Store) startBackground(ctx context.Context, initial func(context.Context)) {
	s.startPeerServer()
	work, stop := context.WithCancel(context.WithoutCancel(ctx))
	s.stop = stop
	s.work.Go(func() {
		initial(work)
		s.maintain(work)
	})
}

// Close stops the replica. The other members continue if they have a quorum.
func (s *Store) Close() error {
	s.stop()
	err := errors.Join(s.server.Close(), s.stopInstance(errClosed))
	s.work.Wait()
	err = errors.Join(err, s.stopInstance(errClosed)) // an instance may have started meanwhile
	s.client.CloseIdleConnections()
	return errors.Join(err, s.mux.close())
}

// stopInstance stops the current instance, if there is one. Later calls of acquire return cause.
func (s *Store) stopInstance(cause error) error {
	s.lastKnownMembers() // caches the membership
	s.mu.Lock()
	inst := s.inst
	s.inst, s.stopErr = nil, cause
	s.mu.Unlock()
	if inst == nil {
		return nil
	}
	return inst.close()
}

// acquire returns the current instance, whose files stay open until the caller releases it.
func (s *Store) acquire() (*instance, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.inst == nil {
		return nil, s.stopErr
	}
	if err := s.inst.stopper.stopped(); err != nil {
		return nil, err
	}
	s.inst.inUse.RLock()
	return s.inst, nil
}

// isClosed reports whether Close was called. errClosed alone does not prove that, because a call
// also receives errClosed during an internal restart and must then retry.
func (s *Store) isClosed() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.inst == nil && errors.Is(s.stopErr, errClosed)
}

// release ends a use of the instance that [Store.acquire] started.
func (inst *instance) release() { inst.inUse.RUnlock() }

// leaderWaitTicks is how long a call waits for a leader, in ticks ([Config.Pace], 1 s by default). Time that a
// leader spends on the call does not count.
const leaderWaitTicks = 5

// withRetry calls try until it succeeds, fails permanently or has waited too long for a leader. An
// attempt is canceled when the leader changes.
func (s *Store) withRetry(ctx context.Context, try func(ctx context.Context, inst *instance) error) error {
	start := time.Now()
	var waited time.Duration
	retry := backoff.Policy{First: time.Millisecond, Max: s.cfg.Pace / 8}
	for wait := retry.First; ; wait = retry.Next(wait) {
		inst, err := s.acquire()
		if err == nil {
			attempt, cancel := context.WithCancel(ctx)
			stop := context.AfterFunc(inst.leader.context(), cancel) //nolint:contextcheck // independent of the caller's context
			err = try(attempt, inst)
			stop()
			cancel()
			inst.release()
		}
		// A rejection by the database is final. Unavailable is retried, unless the ODB has moved.
		_, moved := errors.AsType[*odb.Moved](err)
		if _, typed := errors.AsType[*odb.Error](err); err == nil || moved || typed && odb.KindOf(err) != odb.Unavailable {
			return err
		}
		permanent := errors.Is(err, errClosed) && s.isClosed() || errors.Is(err, errNewerFormat)
		if permanent || waited > s.cfg.leaderWait {
			return &odb.Away{Since: start, Err: err}
		}
		if !backoff.Sleep(ctx, wait) {
			return &odb.Away{Since: start, Err: errors.Join(ctx.Err(), err)}
		}
		waited += wait
	}
}

// linearizableRead runs do on the local replica once it has applied every write committed before the
// call. opName and key identify the read and its item in errors.
func linearizableRead[R any](ctx context.Context, s *Store, opName, key string, do func(db *sqldb.DB) (R, error)) (R, error) {
	var result R
	if err := ctx.Err(); err != nil {
		return result, odb.Errorf(odb.Unavailable, opName, key, "%w", err)
	}
	err := s.withRetry(ctx, func(waiting context.Context, inst *instance) error {
		p, err := s.readIndex(waiting, inst)
		if err == nil {
			err = inst.fsm.catchUp(waiting, p)
		}
		if err != nil {
			return err
		}
		inst.fsm.dbMu.RLock()
		defer inst.fsm.dbMu.RUnlock()
		if result, err = do(inst.fsm.db.DB); err == nil {
			return nil
		}
		if isCorrupt(err) && !s.Damaged() {
			inst.stopper.stop(err)
			return inst.stopper.stopped()
		}
		if _, typed := errors.AsType[*odb.Error](err); typed {
			return err
		}
		return odb.Errorf(odb.KindOf(err), opName, key, "%w", err)
	})
	if notApplied, ok := err.(*odb.Away); ok { //nolint:errorlint // withRetry returns it unwrapped
		return result, odb.Errorf(odb.Unavailable, opName, key, "%w", notApplied)
	}
	return result, err
}

// awaitWrites returns once the local replica has applied every write committed before the call.
func (s *Store) awaitWrites(ctx context.Context, opName string) error {
	_, err := linearizableRead(ctx, s, opName, "", func(*sqldb.DB) (done, error) { return done{}, nil })
	return err
}

// Info returns general information about the ODB, such as its kind and location. It needs a quorum.
func (s *Store) Info(ctx context.Context) (odb.StoreInfo, error) {
	info, err := linearizableRead(ctx, s, "read ODB version", "", func(db *sqldb.DB) (odb.StoreInfo, error) { return db.Info(ctx) })
	info.Kind, info.Where = "replicated", s.cfg.Folder
	return info, err
}
