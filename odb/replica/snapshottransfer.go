package replica

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/replica/comparison"
)

// deferredSnapshots is the snapshot store that raft uses. Its Open defers reading the snapshot and
// never fails, because raft opens a snapshot before every attempt to reach a lagging member, and
// panics on some errors.
type deferredSnapshots struct{ *snapshotStore }

// Open returns a [deferredSnapshot].
func (s deferredSnapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta := &raft.SnapshotMeta{ID: id}
	if all, err := s.List(); err == nil && len(all) > 0 && all[0].ID == id {
		meta = all[0]
	}
	return meta, &deferredSnapshot{store: s.FileSnapshotStore, meta: meta}, nil
}

// deferredSnapshot opens a stored snapshot on the first read.
type deferredSnapshot struct {
	store *raft.FileSnapshotStore
	meta  *raft.SnapshotMeta // shared with raft
	file  io.ReadCloser
}

// Read implements [io.Reader].
func (d *deferredSnapshot) Read(p []byte) (n int, err error) {
	if d.file == nil {
		if _, d.file, err = d.store.Open(d.meta.ID); err != nil {
			return 0, fmt.Errorf("open snapshot %s: %w", d.meta.ID, err)
		}
	}
	return d.file.Read(p)
}

// Close implements [io.Closer].
func (d *deferredSnapshot) Close() error {
	if d.file == nil {
		return nil
	}
	return d.file.Close()
}

// InstallSnapshot implements [raft.Transport]. It prepares a snapshot only after the member has
// responded to a heartbeat, and backs off when transfers to that member fail.
func (t *observingTransport) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, req *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	inst := t.inst
	var beat raft.AppendEntriesResponse
	heartbeat := &raft.AppendEntriesRequest{RPCHeader: req.RPCHeader, Term: req.Term, Leader: req.Leader} //nolint:staticcheck // as in raft's own heartbeats
	if err := t.AppendEntries(id, target, heartbeat, &beat); err != nil {
		inst.snapshotBackoffs.reset(id)
		inst.awaitMember(id, req.Term)
		return err
	}
	if beat.Term > req.Term {
		resp.Term = beat.Term // raft steps down
		return nil
	}
	if inst.isOutvoted(inst.config.LocalID) {
		return comparison.ErrOutvoted
	}
	if !inst.snapshotBackoffs.mayRetry(id) {
		return errBackingOff
	}
	err := t.sendSnapshot(id, target, req, resp, data)
	if err == nil && resp.Success {
		inst.snapshotBackoffs.reset(id)
		inst.snapshots.dropCopy(0)
		return nil
	}
	wait := inst.snapshotBackoffs.recordFailure(id, inst.config.CommitTimeout*2) // one tick
	if inst.stopper.stopped() == nil {
		inst.fsm.log.WarnContext(context.Background(), "cannot send a snapshot of the ODB to a member", "member", id, "retry_in", wait, "error", err)
	}
	return err
}

var errBackingOff = errors.New("the previous snapshot transfer failed; waiting before the next one")

// sendSnapshot sends the newest snapshot, which may be newer than the one that raft opened.
func (t *observingTransport) sendSnapshot(id raft.ServerID, target raft.ServerAddress, req *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	opened, ok := data.(*deferredSnapshot)
	if !ok {
		return fmt.Errorf("raft passed a snapshot of type %T", data)
	}
	meta, content, err := t.inst.snapshots.openNewest()
	if err != nil {
		if isCorrupt(err) {
			t.inst.stopper.stop(err)
		}
		return err
	}
	defer content.Close() //nolint:errcheck // it was only read
	*opened.meta = *meta  // raft continues the member's log after this index
	req.SnapshotVersion, req.Size = meta.Version, meta.Size
	req.LastLogIndex, req.LastLogTerm = meta.Index, meta.Term
	req.Configuration, req.ConfigurationIndex = raft.EncodeConfiguration(meta.Configuration), meta.ConfigurationIndex
	return t.NetworkTransport.InstallSnapshot(id, target, req, resp, content)
}

// Timing of snapshot transfers, in ticks ([Config.Pace], 1 s by default).
const (
	// maxBackoffTicks is the longest wait before a failed transfer to a member is retried.
	maxBackoffTicks = 300
	// copyRetentionTicks is how long a copy of the state database is retained for the next transfer.
	copyRetentionTicks = 2 * maxBackoffTicks
)

// snapshotBackoffs delays snapshot transfers to members that respond but fail to install a
// snapshot.
type snapshotBackoffs struct {
	mu   sync.Mutex
	byID map[raft.ServerID]retryState
}

// retryState is the backoff of the snapshot transfers to one member.
type retryState struct {
	wait  time.Duration
	until time.Time
}

// mayRetry reports whether a member's backoff has elapsed.
func (b *snapshotBackoffs) mayRetry(id raft.ServerID) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return !time.Now().Before(b.byID[id].until)
}

// recordFailure extends a member's backoff after a failed snapshot transfer and returns the new delay. The
// first delay is one tick, and each further failure doubles it, up to maxBackoffTicks.
func (b *snapshotBackoffs) recordFailure(id raft.ServerID, tick time.Duration) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.byID == nil {
		b.byID = map[raft.ServerID]retryState{}
	}
	wait := backoff.Policy{First: tick, Max: maxBackoffTicks * tick}.Next(b.byID[id].wait)
	b.byID[id] = retryState{wait, time.Now().Add(wait)}
	return wait
}

// reset clears a member's backoff.
func (b *snapshotBackoffs) reset(id raft.ServerID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.byID, id)
}
