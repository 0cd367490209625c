package raftgroup

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/hostfs"
)

const (
	// removedFile, in the data directory, holds the ID of a removed member. It does not affect a new key.
	removedFile = "removed"
	// removalRetry is how soon a peer that is unknown or did not respond is asked again.
	removalRetry = 3 * time.Second
	// removalRecheck is how soon any other peer is asked again, unless it restarts or reconnects.
	removalRecheck = 5 * time.Minute
)

// RecordedRemoval returns [member.ErrRemoved] if an earlier run learned of this member's removal.
func (g *Group) RecordedRemoval() error { return recordedRemoval(g.cfg.Dir, g.cfg.ID) }

func recordedRemoval(dir, self string) error {
	if id, err := hostfs.ReadFile(filepath.Join(dir, removedFile)); err == nil && string(id) == self {
		return member.ErrRemoved
	}
	return nil
}

// RecordRemoval returns err, and records it durably if it is [member.ErrRemoved] and the ODB is
// replicated. Replaced hosts could otherwise form a quorum from their outdated replicas.
func (g *Group) RecordRemoval(err error) error {
	if !errors.Is(err, member.ErrRemoved) || g.currentReplica() == nil || g.RecordedRemoval() != nil {
		return err
	}
	if werr := cluster.WritePrivate(filepath.Join(g.cfg.Dir, removedFile), []byte(g.cfg.ID)); werr != nil {
		return errors.Join(err, fmt.Errorf("record the removal: %w; empty the data directory", werr))
	}
	return err
}

// watchRemoval runs [Group.CheckRemoval] until it fails or ctx is done.
func (g *Group) watchRemoval(ctx context.Context) error {
	for backoff.Sleep(ctx, syncInterval) {
		if err := g.CheckRemoval(ctx); err != nil && !g.removal.starting.Load() {
			return err
		}
	}
	return nil
}

// removalChecks schedules the queries of [Group.CheckRemoval].
type removalChecks struct {
	mu   sync.Mutex // held during a check
	next map[member.Contact]time.Time
	err  error // the removal, once it is known

	notices  chan removalReply // received and not yet checked
	starting atomic.Bool       // [Group.CheckRemovalAtStart] reports the removal
}

// CheckRemoval asks the peers that were not asked recently whether this member was removed, and if
// so records and returns [member.ErrRemoved]. It waits a few seconds for unreachable peers.
func (g *Group) CheckRemoval(ctx context.Context) error {
	c := &g.removal
	c.mu.Lock()
	defer c.mu.Unlock()
	o := g.currentReplica()
	if o == nil || c.err != nil {
		return c.err
	}
	maps.DeleteFunc(c.next, func(_ member.Contact, at time.Time) bool { return time.Now().After(at) })
	for range 2 { // gossip may find more peers during the first round
		due := slices.DeleteFunc(g.contacts(), func(p member.Contact) bool { return !c.next[p].IsZero() })
		for i, reply := range g.queryRemovals(ctx, due) {
			c.next[due[i]] = time.Now().Add(removalRetry)
			if reply.confirms(due[i]) {
				c.next[due[i]] = time.Now().Add(removalRecheck)
			}
			if reply.Removal != nil && g.acceptsRemoval(ctx, o, reply, reply.from == due[i].ID && !due[i].Unlisted) {
				return g.obeyRemoval(ctx, reply)
			}
		}
	}
	for range len(c.notices) {
		if notice := <-c.notices; g.acceptsRemoval(ctx, o, notice, false) {
			return g.obeyRemoval(ctx, notice)
		}
	}
	return nil
}

// obeyRemoval records an accepted report. The caller holds the lock of the checks.
func (g *Group) obeyRemoval(ctx context.Context, reply removalReply) error {
	g.log.ErrorContext(ctx, "a peer reports that this member was removed from the cluster", "peer", reply.from)
	g.removal.err = g.RecordRemoval(member.ErrRemoved)
	return g.removal.err
}

// CheckRemovalAtStart is [Group.CheckRemoval] for a node that has done no work yet. A node that does not
// confirm the membership may have been rescued, so it then also waits for a notice from an unknown address.
func (g *Group) CheckRemovalAtStart(ctx context.Context) error {
	g.removal.starting.Store(true)
	deadline := time.Now().Add(g.noticeInterval() * 3 / 2)
	for {
		err := g.CheckRemoval(ctx)
		if err != nil || time.Now().After(deadline) || g.allNodesConfirm() || !backoff.Sleep(ctx, 100*time.Millisecond) {
			g.removal.starting.Store(err != nil)
			return err
		}
	}
}

func (g *Group) allNodesConfirm() bool {
	g.removal.mu.Lock()
	defer g.removal.mu.Unlock()
	return g.currentReplica() == nil || !slices.ContainsFunc(g.contacts(), func(p member.Contact) bool {
		isNode, _ := g.cfg.IsMember(p.ID)
		return isNode && time.Until(g.removal.next[p]) <= removalRetry
	})
}

// contacts returns the other nodes and witnesses.
func (g *Group) contacts() []member.Contact {
	var all []member.Contact
	for _, v := range g.cfg.Nodes.Views() {
		if v.Removed.IsZero() {
			all = append(all, member.Contact{ID: v.ID, Control: v.Control, Heard: v.Gossips, Instance: v.Instance})
		}
	}
	if witnesses, err := g.Witnesses(); err == nil {
		for _, w := range witnesses {
			all = append(all, member.Contact{ID: w.ID, Control: w.At})
		}
	}
	if g.cfg.Unlisted != nil {
		all = append(all, g.cfg.Unlisted()...)
	}
	return slices.DeleteFunc(all, func(p member.Contact) bool { return p.ID == g.cfg.ID || p.Control == "" })
}

// acceptsRemoval decides whether a peer's report of this member's removal is authoritative. direct
// means that a listed member responded at its own address.
func (g *Group) acceptsRemoval(ctx context.Context, o *openReplica, reply removalReply, direct bool) bool {
	own, err := o.awaitHistory(ctx)
	if err != nil || !reply.Removal.evicts(g.cfg.ID, reply.from, g.cfg.Witness, own) {
		g.log.DebugContext(ctx, "ignoring a report of this member's removal", "peer", reply.from, "history", *reply.Removal, "own", own, "error", err)
		return false
	}
	if listed, known := g.cfg.IsMember(reply.from); direct || known && !listed {
		return listed || !known
	}
	// A stolen host can issue certificates, and a cloned one can be rescued. The report therefore cannot
	// overrule all the members from which it could descend.
	shared := reply.Removal.sharesMember(own)
	listed := slices.DeleteFunc(g.contacts(), func(p member.Contact) bool { return p.Unlisted || shared && !reply.Removal.hasMember(p.ID) })
	for i, other := range g.queryRemovals(ctx, listed) {
		if !other.confirms(listed[i]) {
			return ctx.Err() == nil
		}
	}
	return false
}
