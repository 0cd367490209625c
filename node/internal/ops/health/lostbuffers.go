package health

import (
	"cmp"
	"slices"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/odb"
)

func hasBuffer(c *odb.ChannelSpec) bool { return readings.HasBuffer(c.Transport, c.Readings.Buffer) }

// backlogOf returns the number of readings in a channel's buffer and the time of the oldest. An MQTT channel
// uses a buffer that was turned off until it is empty.
func (r report) backlogOf(c odb.Named[*odb.ChannelSpec]) (count int64, oldest time.Time) {
	for _, o := range r.Channels {
		inBuffer := o.Channel == c.Name && (hasBuffer(c.S) || o.Buffered)
		if b := o.Backlog; inBuffer && b != nil && b.Messages > 0 {
			return b.Messages, b.Measured.Add(-time.Duration(b.OldestSeconds * float64(time.Second)))
		}
	}
	return 0, time.Time{}
}

// possibleLosses returns a gap for each channel of which a removed node that could not be asked may have held
// readings. last is zero if no report of the node is known. known has the cause and, after a restore, the start.
func possibleLosses(snap *odb.Snapshot, past edits, m odb.Member, last datedReport, known readings.Gap) (all []removedBuffer) {
	for _, c := range readingChannels(snap) {
		count, oldest := last.backlogOf(c)
		gap := readings.Gap{From: oldest, To: m.Removed, Cause: known.Cause}
		switch {
		case count > 0:
		case !mayHavePolled(snap, past, c, m, instant.Latest(m.Joined, last.at)):
			continue
		case !known.From.IsZero():
			gap.From = known.From
		case last.at.IsZero(): // the backlog can be of any age
			gap.From, gap.Cause = m.Joined, known.Cause+"; the gap starts at an unknown time in this period, after the last reading that was delivered"
			if c.Version == 1 {
				gap.From = instant.Latest(m.Joined, c.Updated)
			}
		default:
			gap.From = last.at
		}
		gap.From = instant.Earliest(gap.From, gap.To)
		all = append(all, removedBuffer{NodeID: m.ID, Channel: c.Name, At: m.Removed, Text: gap.String(), From: gap.From})
	}
	return all
}

// mayHavePolled reports whether a channel can have filled a buffer on a node between since and its removal.
func mayHavePolled(snap *odb.Snapshot, past edits, c odb.Named[*odb.ChannelSpec], m odb.Member, since time.Time) bool {
	usableThere := func(connection string) bool {
		for _, conn := range odb.Each[*odb.OutgoingSpec](snap) {
			if conn.Name == connection {
				specs, complete := specsBetween(past, conn, since, m.Removed)
				return !complete || slices.ContainsFunc(specs, func(s *odb.OutgoingSpec) bool { return cmp.Or(connector.NodeOf(s), m.Name) == m.Name })
			}
		}
		return true
	}
	specs, complete := specsBetween(past, c, since, m.Removed)
	return !complete && hasBuffer(c.S) || slices.ContainsFunc(specs, func(s *odb.ChannelSpec) bool {
		if s.Nodes != "all" && s.Nodes != "one" {
			return hasBuffer(s) && s.Nodes == m.Name
		}
		return hasBuffer(s) && usableThere(s.Connection)
	})
}
