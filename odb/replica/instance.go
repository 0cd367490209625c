package replica

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// instance is one run of a replica, from open to stop: the raft node, its log and the state
// database.
type instance struct {
	raft             *raft.Raft
	raftDown         context.Context // ends when raft has shut down
	markRaftDown     context.CancelFunc
	fsm              *fsm
	logStore         *logStore
	stopper          *stopper
	stream           *streamLayer // raft's connections
	transport        *raft.NetworkTransport
	snapshots        *snapshotStore
	snapshotBackoffs snapshotBackoffs
	config           *raft.Config
	leases           leaseTable
	reports          reportTimes
	heartbeats       heartbeatTracker
	leader           leaderWatch
	leaderContact    leaderContact
	leadershipAcks   leadershipAcks
	formatCheck      formatCheck
	sizes            fileSizes
	peers            peerHistory
	rpcs             chan raft.RPC // incoming RPCs for raft
	answered         chan raft.RPC // a heartbeat that has its response, and that raft has not seen
	starts           openings      // the start counter, sent in handshakes
	noVoteUntil      atomic.Uint64 // no voting before this log index is committed; 0 if it may vote
	warnedTerm       atomic.Uint64 // the last term in which a witness logged a failed leadership transfer
	proposals        sync.RWMutex  // read-locked by each pending command, locked by a leadership transfer
	inUse            sync.RWMutex  // read-locked from acquire to release

	snapshotMu sync.Mutex // held while a snapshot is taken with other settings

	epochMu sync.Mutex
	epoch   epoch
}

// logFile is the name of the log in a replica's folder.
const logFile = "log.sqlite"

// A snapshot is taken every snapshotEvery entries, and trailingLogs entries remain in the log for
// lagging members.
const (
	snapshotEvery = 4096
	trailingLogs  = 1024
)

// raftConfig returns the raft configuration for a new instance.
func (s *Store) raftConfig() *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(s.cfg.ID)
	c.HeartbeatTimeout, c.ElectionTimeout = s.cfg.ElectionTimeout, s.cfg.ElectionTimeout
	c.LeaderLeaseTimeout = s.cfg.ElectionTimeout / 2
	c.CommitTimeout = s.cfg.Pace / 2 // reads do not wait for it; see catchUp
	c.SnapshotThreshold, c.TrailingLogs = snapshotEvery, trailingLogs
	c.NoSnapshotRestoreOnStart = true // the state is already on disk
	c.NoLegacyTelemetry = true
	c.ShutdownOnRemove = false
	c.Logger = raftLogger(s.log)
	return c
}

// raftLogger returns a logger for raft that forwards raft's warnings and errors to log.
func raftLogger(log *slog.Logger) hclog.Logger {
	return hclog.New(&hclog.LoggerOptions{Name: "raft", Level: hclog.Warn, Output: raftLogWriter{log}, DisableTime: true})
}

// raftLogWriter writes the raft library's diagnostic messages to log at debug level. They help to diagnose
// network problems.
type raftLogWriter struct{ log *slog.Logger }

func (w raftLogWriter) Write(p []byte) (int, error) {
	w.log.Debug("raft", "says", strings.TrimSpace(string(p)))
	return len(p), nil
}

// openInstance opens everything that an instance needs, but does not start raft.
func (s *Store) openInstance(ctx context.Context) (inst *instance, err error) {
	stream := s.mux.newRaftLayer()
	inst = &instance{stopper: newStopper(stream.closeAll), stream: stream, config: s.raftConfig()}
	inst.raftDown, inst.markRaftDown = context.WithCancel(context.WithoutCancel(ctx))
	inst.leaderContact.earlier = time.Now() // a previous instance may have confirmed a leader
	defer func() {                          //nolint:contextcheck // shutdown must not be canceled
		if err != nil {
			err = s.classifyOpenError(inst, err)
			inst.stopper.stop(err)
			err = errors.Join(err, inst.close())
		}
	}()
	if err = checkLogCommits(s.cfg.Folder); err != nil {
		return inst, err
	}
	if err = s.recoverSpace(ctx); err != nil {
		return inst, err
	}
	snapshot, err := s.openLog(ctx, inst)
	if err == nil {
		err = s.openState(ctx, inst, snapshot)
	}
	if err != nil {
		return inst, err
	}
	s.damageSuspected.Store(false)
	storedEpoch, err := inst.logStore.Get([]byte(epochKey))
	if err != nil {
		return inst, err
	}
	inst.epoch = decodeEpoch(storedEpoch)
	inst.transport = raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		ServerAddressProvider: addressProvider{s.cfg.Address, s.cfg.ID, stream.Addr().String()}, Logger: inst.config.Logger, Stream: stream, MaxPool: 2, Timeout: 10 * time.Second,
		MaxRPCsInFlight: 1, // raft's pipeline can deadlock after a failed response, which blocks replication and shutdown
	})
	return inst, inst.stopper.stopped()
}

// openLog opens and checks the log and the snapshot store. It returns the newest snapshot's
// metadata, or the zero value if there is no snapshot.
func (s *Store) openLog(ctx context.Context, inst *instance) (newest raft.SnapshotMeta, err error) {
	if err = checkLogExists(s.cfg.Folder); err != nil {
		return newest, err
	}
	if inst.logStore, err = openLogStore(filepath.Join(s.cfg.Folder, logFile), inst.stopper); err != nil {
		return newest, err
	}
	inst.logStore.writeHook, inst.peers.logStore = s.cfg.writeHook, inst.logStore
	if err = errors.Join(s.incrementStartCount(inst.logStore), s.resetForNewEpoch(ctx, inst.logStore)); err != nil {
		return newest, err
	}
	fileStore, err := raft.NewFileSnapshotStoreWithLogger(s.cfg.Folder, 1, inst.config.Logger)
	if err != nil {
		return newest, err
	}
	all, err := fileStore.List()
	if len(all) > 0 {
		newest = *all[0]
	}
	if err == nil {
		err = inst.logStore.check(newest.Index)
	}
	if err != nil {
		return newest, err
	}
	inst.snapshots = &snapshotStore{FileSnapshotStore: fileStore, fsm: &fsm{
		folder: s.cfg.Folder, logStore: inst.logStore, stopper: inst.stopper, clock: s.clock.now, commands: s.commands, maxFormat: s.cfg.format,
		noMigrate: s.cfg.AsItIs, maxCopySize: s.cfg.maxCopySize, log: s.log, verdict: &s.lastVerdict,
	}}
	return newest, inst.snapshots.fsm.loadVerdict()
}

// addressProvider gives raft a member's current address.
type addressProvider struct {
	address           func(id string) string
	ownID, ownAddress string
}

func (p addressProvider) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	if address := p.address(string(id)); address != "" {
		return raft.ServerAddress(address), nil
	}
	if string(id) == p.ownID { // raft asks for every request, and would log its fallback to this value
		return raft.ServerAddress(p.ownAddress), nil
	}
	return "", errors.New("unknown address")
}

// restoreIfBehind restores the snapshot if the state is older. A power failure can lose the state's
// latest writes, and the log may no longer have them.
func (inst *instance) restoreIfBehind(snapshot raft.SnapshotMeta) error {
	if snapshot.Index <= inst.fsm.applied {
		return nil
	}
	if snapshot.Size == 0 {
		return fmt.Errorf("%w: the state ends at entry %d, and the log starts after %d", errMissingOrCorrupt, inst.fsm.applied, snapshot.Index)
	}
	_, r, err := inst.snapshots.FileSnapshotStore.Open(snapshot.ID)
	if _, isPathError := errors.AsType[*fs.PathError](err); err != nil && (!isPathError || errors.Is(err, fs.ErrNotExist)) {
		err = fmt.Errorf("%w: snapshot %s: %w", errMissingOrCorrupt, snapshot.ID, err) // such as a wrong checksum
	}
	if err != nil {
		return err
	}
	return errors.Join(inst.fsm.Restore(r), r.Close(), inst.stopper.stopped())
}

// incrementStartCount increments and stores the count of the replica's starts, once per process. Peers
// use the count to detect a disk that was restored from an old image.
func (s *Store) incrementStartCount(ls *logStore) error {
	if s.starts.Count > 0 {
		return nil
	}
	data, err := ls.Get([]byte(startCountKey))
	if err == nil && len(data) > 0 {
		err = decode(data, &s.starts)
	}
	if err != nil {
		return fmt.Errorf("read the replica's start count: %w", err)
	}
	s.starts = s.starts.next(0)
	return ls.Set([]byte(startCountKey), encode(s.starts))
}

// startRaft starts raft, unless a peer reports that this disk was restored from an old image. It
// recovers from raft's panic on a corrupt log.
func (s *Store) startRaft(ctx context.Context, inst *instance) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("read the log: %v", p)
		}
	}()
	if err = inst.finishRecovery(s.cfg.OnRecovery); err != nil {
		return err
	}
	if err = inst.suspendVoting(); err == nil {
		err = s.probePeers(ctx, inst)
	}
	if err != nil {
		return err
	}
	inst.raft, err = raft.NewRaft(inst.config, inst.fsm, raftLog{inst.logStore}, inst.logStore, deferredSnapshots{inst.snapshots}, inst.newObservingTransport())
	if err == nil {
		inst.heartbeats.observe(inst.raft)
		inst.leader.observe(inst.raft, inst.peers.recordLeaderProgress)
		inst.peers.raft.Store(inst.raft)
	}
	return errors.Join(err, inst.stopper.stopped())
}

// raftLog exposes only the log methods of a logStore to raft.
type raftLog struct{ raft.LogStore }

// IsMonotonic implements [raft.MonotonicLogStore]: raft empties the log when it installs a
// snapshot, so a gap always means damage.
func (raftLog) IsMonotonic() bool { return true }

// close stops the instance and waits until it is no longer in use.
func (inst *instance) close() error {
	var errs []error
	inst.stopper.stop(errClosed) // keeps raft from panicking on the closed stores
	if inst.raft != nil {
		errs = append(errs, inst.raft.Shutdown().Error())
	}
	inst.markRaftDown()
	if inst.transport != nil {
		errs = append(errs, inst.transport.Close())
	}
	inst.inUse.Lock() // users return promptly now that everything has stopped
	defer inst.inUse.Unlock()
	if inst.fsm != nil {
		inst.snapshots.dropCopy(0)
		errs = append(errs, inst.fsm.close())
	}
	if inst.logStore != nil {
		errs = append(errs, inst.logStore.close())
	}
	return errors.Join(errs...)
}
