package acme

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/certificates"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	changedPath = "/acme/changed"
	pageSize    = 100
)

// Handle registers the route by which peers announce a change.
func (m *Manager) Handle(mux *http.ServeMux) {
	mux.Handle("POST "+changedPath, peer.Take(func(ctx context.Context, _ struct{}) (struct{}, error) {
		return struct{}{}, m.read(ctx)
	}))
}

// announce has all nodes read the ODB, and waits for those that respond.
func (m *Manager) announce(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, odbTimeout)
	defer cancel()
	own := func(ctx context.Context) (struct{}, error) { return struct{}{}, m.read(ctx) }
	if m.cfg.Peers == nil {
		_, _ = own(ctx) // the next refresh repeats it
		return
	}
	peer.AskAll(ctx, m.cfg.Peers, changedPath, struct{}{}, own)
}

// refresh reads the ODB, unless the cluster does not use ACME.
func (m *Manager) refresh(ctx context.Context) {
	m.mu.Lock()
	isUsed := len(m.states) > 0 || len(definitions(m.snap)) > 0
	m.mu.Unlock()
	if !isUsed {
		return
	}
	if err := m.read(ctx); err != nil {
		m.cfg.Log.DebugContext(ctx, "cannot read the automatic certificates; serving the current ones", "error", err)
	}
}

// read activates the stored certificates and challenges.
func (m *Manager) read(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, odbTimeout)
	defer cancel()
	m.reading.Lock()
	defer m.reading.Unlock()
	states := map[string]*state{}
	for after := ""; ; {
		page, err := smallstate.ACMEState.Page(ctx, m.cfg.Cursors, after, pageSize)
		if err != nil {
			return err
		}
		for _, entry := range page {
			s := new(state)
			if json.Unmarshal(entry.Value, s) != nil { // the error could quote a key
				return fmt.Errorf("the stored state of certificate %s is invalid", entry.Key)
			}
			states[entry.Key], after = s, entry.Key
		}
		if len(page) < pageSize {
			break
		}
	}
	m.activate(states, true)
	if err := m.cache.write(states); err != nil {
		m.cfg.Log.WarnContext(ctx, "cannot store the automatic certificates locally; a restart without the ODB would lack them", "error", err)
	}
	return nil
}

func (m *Manager) loadCache() {
	m.reading.Lock()
	defer m.reading.Unlock()
	states, err := m.cache.read()
	if err != nil {
		m.cfg.Log.Warn("cannot read the local copy of the automatic certificates", "error", err)
	}
	if !m.isLoaded() {
		m.activate(states, false)
	}
}

// activate replaces the states. The caller holds reading.
func (m *Manager) activate(states map[string]*state, loaded bool) {
	issued := map[string]certificates.Issued{}
	for id, s := range states {
		if pair, err := s.Certificate.pair(); err == nil { // otherwise there is none yet
			issued[id] = certificates.Issued{Pair: &pair, Overdue: s.Certificate.overdue()}
		}
	}
	m.cfg.Port.SetIssued(issued)
	m.challenges.Store(newChallengeTable(states))
	m.mu.Lock()
	defer m.mu.Unlock()
	m.states, m.loaded = states, loaded
}

// entry is a definition's state while this node holds its lease.
type entry struct {
	state
	m     *Manager
	id    string
	fence odb.Lease
}

func (e *entry) record() smallstate.Record[state] {
	return smallstate.Record[state]{Cursor: smallstate.ACMEState, Key: e.id}
}

// save stores the state, and returns when the reachable nodes have activated it. The error is [errNotStored].
func (e *entry) save(ctx context.Context) error {
	if err := e.record().Save(ctx, e.m.cfg.Cursors, e.fence, e.state); err != nil {
		return notStored(err)
	}
	e.m.announce(ctx)
	return nil
}

// withEntry calls work while it holds and renews a definition's lease. The error is Conflict if another node
// holds the lease, or if snap is outdated, so that no node acts on settings that were replaced.
func (m *Manager) withEntry(ctx context.Context, snap *odb.Snapshot, id string, work func(context.Context, *entry) error) error {
	lock := m.lock(id)
	if held, err := lock.Lease.Read(ctx, m.cfg.Store); err == nil && held.Left > 0 { // cheaper than a rejected write
		return odb.Errorf(odb.Conflict, "update certificate", "", "a node is contacting the CA; try again shortly")
	}
	return m.withRenewedLock(ctx, lock, func(ctx context.Context, fence odb.Lease) error {
		revision, err := m.cfg.Store.Revision(ctx)
		if err != nil {
			return err
		}
		if revision > snap.Revision() {
			return odb.Errorf(odb.Conflict, "update certificate", "", "the configuration has just changed; try again")
		}
		e := &entry{m: m, id: id, fence: fence}
		if e.state, err = e.record().Load(ctx, m.cfg.Cursors); err != nil {
			return err
		}
		return work(ctx, e)
	})
}

func (m *Manager) lock(key string) smallstate.Lock {
	return smallstate.Lock{Lease: smallstate.ACMELease.For(key), Store: m.cfg.Store, TTL: ticksPerLease * m.cfg.Tick, Node: m.cfg.Node}
}

// withRenewedLock calls work while it holds and renews a lease. The context of work ends if the lease is lost.
func (m *Manager) withRenewedLock(ctx context.Context, lock smallstate.Lock, work func(context.Context, odb.Lease) error) error {
	return smallstate.WithLock(ctx, lock, func(fence odb.Lease) error {
		ctx, cancel := context.WithCancel(ctx)
		var renewing sync.WaitGroup
		defer renewing.Wait()
		defer cancel()
		renewing.Go(func() {
			m.renewLease(ctx, fence, lock.TTL)
			cancel()
		})
		return work(ctx, fence)
	})
}

// renewLease returns when ctx ends or the lease is lost. It outlasts other errors, because all writes are fenced.
func (m *Manager) renewLease(ctx context.Context, held odb.Lease, ttl time.Duration) {
	for backoff.Sleep(ctx, ttl/4) {
		if _, err := m.cfg.Store.RenewLease(ctx, held, ttl); odb.KindOf(err) == odb.Conflict {
			return
		}
	}
}

func (m *Manager) snapshot() *odb.Snapshot {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.snap
}

// remove deletes the state of a definition that no longer needs it. The shared account remains.
func (m *Manager) remove(ctx context.Context, id string) error {
	snap := m.snapshot()
	if !isOrphan(snap, id) {
		return nil
	}
	return m.withEntry(ctx, snap, id, func(ctx context.Context, e *entry) error {
		if err := m.retainAccount(ctx, e.Account); err != nil {
			return err
		}
		defer m.announce(ctx)
		return smallstate.ACMEState.Write(ctx, m.cfg.Cursors, e.fence, odb.CursorEntry{Key: id})
	})
}
