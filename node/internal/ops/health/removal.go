package health

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/internal/connector/readings"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	removedBuffersName = "removed-buffers" // of the cursor, and of the lease that orders its writers
	removalTimeout     = 5 * time.Second
)

// removedBuffer is a backlog of readings that has left the cluster with its node.
type removedBuffer struct {
	NodeID  string    `json:"node_id"`
	Channel string    `json:"channel"`
	At      time.Time `json:"at"`
	Text    string    `json:"text"`
}

func (b removedBuffer) expired(now time.Time) bool { return now.Sub(b.At).Abs() > readings.ReportGaps }

func bufferedChannels(snap *odb.Snapshot) (all []odb.Named[*odb.ChannelSpec]) {
	for _, c := range odb.Each[*odb.ChannelSpec](snap) {
		if readings.Buffered(c.S.Transport) {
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
	if snap == nil || !known || v.Local || len(bufferedChannels(snap)) == 0 {
		return nil, nil
	}
	buffers := m.buffersOf(ctx, snap, v)
	for _, b := range buffers {
		lost = append(lost, "channel "+b.Channel+": "+b.Text)
	}
	if err := m.storeRemovedBuffers(ctx, leases, v.ID, buffers); err != nil {
		return lost, fmt.Errorf("store the node's backlog of readings: %w", err)
	}
	return lost, nil
}

func (m *Monitor) buffersOf(ctx context.Context, snap *odb.Snapshot, v member.View) (all []removedBuffer) {
	ctx, cancel := context.WithTimeout(ctx, removalTimeout)
	defer cancel()
	var r report
	err := m.cfg.Nodes.Ask(ctx, v, reportPath, reportRequest{}, &r)
	now := m.cfg.Now()
	for _, c := range bufferedChannels(snap) {
		b := removedBuffer{NodeID: v.ID, Channel: c.Name, At: now}
		i := slices.IndexFunc(r.Channels, func(o consumer.Observation) bool {
			return o.Channel == c.Name && o.Backlog != nil && o.Backlog.Messages > 0
		})
		switch {
		case i >= 0:
			backlog := r.Channels[i].Backlog
			b.Text = readings.Gap{
				From: backlog.Measured.Add(-time.Duration(backlog.OldestSeconds * float64(time.Second))), To: now,
				Cause: fmt.Sprintf("node %s was removed with %s in its buffer", v.Name, plural(backlog.Messages, "reading")),
			}.String()
		case err != nil && c.S.Readings.Buffer == "disk": // whichever node polls it now
			b.Text = fmt.Sprintf("%s: node %s was removed while it was unreachable, so any readings in its buffer are lost", now.UTC().Format(time.RFC3339), v.Name)
		default:
			continue
		}
		all = append(all, b)
	}
	return all
}

func (m *Monitor) storeRemovedBuffers(ctx context.Context, leases odb.Leases, nodeID string, buffers []removedBuffer) error {
	ctx, cancel := context.WithTimeout(ctx, removalTimeout)
	defer cancel()
	holder := odb.NewID()
	fence, err := leases.TakeLease(ctx, removedBuffersName, holder, removalTimeout)
	for odb.KindOf(err) == odb.Conflict && backoff.Sleep(ctx, 50*time.Millisecond) {
		fence, err = leases.TakeLease(ctx, removedBuffersName, holder, removalTimeout)
	}
	if err != nil {
		return err
	}
	defer leases.ReleaseLease(ctx, fence) //nolint:errcheck // otherwise it expires
	all, err := loadRemovedBuffers(ctx, m.cfg.Credentials)
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(b removedBuffer) bool { return b.NodeID == nodeID || b.expired(m.cfg.Now()) })
	value, err := json.Marshal(append(all, buffers...))
	if err != nil {
		return err
	}
	return m.cfg.Credentials.WriteCursor(ctx, removedBuffersName, fence, []odb.CursorEntry{{Key: "all", Value: value}})
}

func loadRemovedBuffers(ctx context.Context, cursors odb.Cursors) (all []removedBuffer, err error) {
	entries, err := cursors.ReadCursor(ctx, removedBuffersName, "", 1)
	if err == nil && len(entries) > 0 {
		err = json.Unmarshal(entries[0].Value, &all)
	}
	return all, err
}

// readRemovedBuffers retains the previous result while the ODB is unreadable.
func (l *ledger) readRemovedBuffers(ctx context.Context, cfg *Config, snap *odb.Snapshot, readable bool) {
	if len(bufferedChannels(snap)) == 0 {
		l.removed = nil
	} else if readable {
		if all, err := loadRemovedBuffers(ctx, cfg.Credentials); err == nil {
			l.removed = all
		}
	}
}
