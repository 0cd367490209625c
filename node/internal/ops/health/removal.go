package health

import (
	"context"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

const (
	removalTimeout = 5 * time.Second
	// removedEvery is how often the removed nodes' gaps are read if no channel receives readings.
	removedEvery = time.Minute
)

var removedBuffers = smallstate.Record[[]removedBuffer]{Cursor: smallstate.RemovedBuffers, Key: "all"}

// removedBuffer is a backlog of readings that has left the cluster with its node, or a gap that
// the node had reported. One without a channel only shows that the removal was recorded.
type removedBuffer struct {
	NodeID  string    `json:"node_id"`
	Channel string    `json:"channel"`
	At      time.Time `json:"at"`
	Text    string    `json:"text"`

	Gap *readings.Gap `json:"gap,omitempty"` // if the node had reported it; earlier releases omit it

	// Earlier releases omit these too.
	Node string    `json:"node,omitempty"` // the name of the node that had reported Gap
	From time.Time `json:"from,omitzero"`  // the start of a lost backlog
}

func (b removedBuffer) expired(now time.Time) bool { return now.Sub(b.At).Abs() > readings.ReportGaps }

// readingChannels returns the channels that can have gaps, with or without a buffer.
func readingChannels(snap *odb.Snapshot) (all []odb.Named[*odb.ChannelSpec]) {
	for _, c := range odb.Each[*odb.ChannelSpec](snap) {
		if readings.Buffered(c.S.Transport) || readings.FromBroker(c.S.Transport) {
			all = append(all, c)
		}
	}
	return all
}

// RecordBuffers must precede the removal of a node. It stores the node's backlogs of readings, which are
// reported as gaps once it is no longer a member. It describes them even if it cannot store them.
func (m *Monitor) RecordBuffers(ctx context.Context, leases odb.Leases, node string) (lost []string, err error) {
	snap := m.cfg.Snapshot()
	v, known := m.cfg.Nodes.View(node)
	if snap == nil || !known || v.Local {
		return nil, nil
	}
	if len(readingChannels(snap)) == 0 && len(gapsOf(v, m.lastReport(v.ID).report)) == 0 {
		return nil, nil
	}
	buffers := m.buffersOf(ctx, snap, v)
	for _, b := range buffers {
		lost = append(lost, "channel "+b.Channel+": "+b.Text)
	}
	buffers = append(buffers, removedBuffer{NodeID: v.ID, At: m.cfg.Now()})
	if err := m.storeRemovedBuffers(ctx, leases, v.ID, buffers); err != nil {
		return lost, fmt.Errorf("store the node's backlog of readings: %w", err)
	}
	return lost, nil
}

func (m *Monitor) buffersOf(ctx context.Context, snap *odb.Snapshot, v member.View) (all []removedBuffer) {
	asking, cancel := context.WithTimeout(ctx, removalTimeout)
	defer cancel()
	var r report
	err := m.cfg.Nodes.Ask(asking, v, reportPath, reportRequest{}, &r)
	now := m.cfg.Now()
	if err != nil {
		last := m.lastReport(v.ID)
		v.Removed = now
		cause := "node " + v.Name + " was removed while it was unreachable, so any readings in its buffer are lost"
		reading, cancel := context.WithTimeout(ctx, removalTimeout)
		defer cancel()
		past, _ := readEdits(reading, m.cfg.Store, snap, nil) //nolint:errcheck // without them, each edited channel can have run there
		return append(gapsOf(v, last.report), possibleLosses(snap, past, v.Member, last, readings.Gap{Cause: cause})...)
	}
	all = gapsOf(v, r)
	for _, c := range readingChannels(snap) {
		if count, oldest := r.backlogOf(c); count > 0 {
			gap := readings.Gap{From: oldest, To: now, Cause: fmt.Sprintf("node %s was removed with %s in its buffer", v.Name, plural(count, "reading"))}
			all = append(all, removedBuffer{NodeID: v.ID, Channel: c.Name, At: now, Text: gap.String(), From: gap.From})
		}
	}
	return all
}

func (m *Monitor) lastReport(nodeID string) datedReport {
	if last := m.latest(); last != nil {
		return last.reports[nodeID]
	}
	return datedReport{}
}

func gapsOf(v member.View, r report) (all []removedBuffer) {
	for _, c := range r.Channels {
		for _, gap := range c.Gaps {
			text := readings.NodeGap{Gap: gap, Node: v.Name}.String()
			all = append(all, removedBuffer{NodeID: v.ID, Channel: c.Channel, At: gap.Reported, Text: text, Gap: &gap, Node: v.Name})
		}
	}
	return all
}

// unrecorded reports whether a member has left without RecordBuffers, as in a restore, a rescue or the
// replacement of a host.
func unrecorded(m odb.Member, recorded []removedBuffer) bool {
	return !m.Removed.IsZero() && !slices.ContainsFunc(recorded, func(b removedBuffer) bool { return b.NodeID == m.ID })
}

// unrecordedBuffers returns the possible losses of the [unrecorded] members.
func unrecordedBuffers(snap *odb.Snapshot, past edits, members []odb.Member, recorded []removedBuffer, restored odb.Mark) (all []removedBuffer) {
	for _, m := range members {
		if !unrecorded(m, recorded) {
			continue
		}
		cause := "node " + m.Name + " was replaced or removed, so any readings in its buffer are lost"
		if slices.ContainsFunc(members, func(n odb.Member) bool { return n.By == "restore" && n.Joined.Sub(m.Removed).Abs() < time.Minute }) {
			cause = "the cluster was restored from a backup, so any readings in the buffer of node " + m.Name + " are lost"
		}
		var from time.Time
		if backup, err := time.Parse(time.RFC3339, restored.Value); err == nil && restored.At.Sub(m.Removed).Abs() < time.Minute {
			from, cause = backup, cause+", including older ones"
		}
		all = append(all, possibleLosses(snap, past, m, datedReport{}, readings.Gap{From: from, Cause: cause})...)
	}
	return all
}

// absentGaps returns the gaps of the nodes that are removed or do not respond.
func (e *evaluation) absentGaps() []removedBuffer {
	all := slices.DeleteFunc(slices.Clone(e.ledger.removed), func(b removedBuffer) bool {
		return slices.ContainsFunc(e.nodes, func(n nodeReport) bool { return n.ID == b.NodeID }) // the removal has failed
	})
	for _, n := range e.nodes {
		if !n.reported && n.previous != nil {
			all = append(all, gapsOf(n.View, *n.previous)...)
		}
	}
	return slices.DeleteFunc(all, func(b removedBuffer) bool { return b.Channel == "" || b.expired(e.now) })
}

func (m *Monitor) storeRemovedBuffers(ctx context.Context, leases odb.Leases, nodeID string, buffers []removedBuffer) error {
	ctx, cancel := context.WithTimeout(ctx, removalTimeout)
	defer cancel()
	lock := smallstate.Lock{Lease: smallstate.RemovedBuffersLease, Store: leases, TTL: removalTimeout, Retry: smallstate.RetryEvery(50 * time.Millisecond)}
	return removedBuffers.Update(ctx, m.cfg.Credentials, lock, func(all []removedBuffer) []removedBuffer {
		all = slices.DeleteFunc(all, func(b removedBuffer) bool { return b.NodeID == nodeID || b.expired(m.cfg.Now()) })
		return append(all, buffers...)
	})
}

// readRemovedBuffers retains the previous result while the ODB is unreadable.
func (l *ledger) readRemovedBuffers(ctx context.Context, cfg *Config, snap *odb.Snapshot, readable bool) {
	if !readable || len(readingChannels(snap)) == 0 && time.Since(l.removedAt) < removedEvery {
		return
	}
	members, errMembers := cfg.Store.ListMembers(ctx) // first, because a removal follows its record
	all, err := removedBuffers.Load(ctx, cfg.Credentials)
	if err != nil || errMembers != nil {
		return
	}
	recent := func(m odb.Member) bool {
		return unrecorded(m, all) && cfg.Now().Sub(m.Removed).Abs() <= readings.ReportGaps
	}
	if !slices.ContainsFunc(members, recent) {
		l.removed, l.removedAt, l.edits = all, time.Now(), nil
		return
	}
	l.edits, err = readEdits(ctx, cfg.Store, snap, l.edits)
	if err != nil {
		return // the next evaluation reads the rest
	}
	restored, _ := smallstate.RestoredBackup.Read(ctx, cfg.Store) //nolint:errcheck // without it, a gap starts earlier
	l.removed, l.removedAt = slices.Concat(all, unrecordedBuffers(snap, l.edits, members, all, restored)), time.Now()
}
