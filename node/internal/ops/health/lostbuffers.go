package health

import (
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/readings"
	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/odb"
)

// backlogOf returns the number of a channel's waiting readings and the time of the oldest.
func (r report) backlogOf(channel string) (count int64, oldest time.Time) {
	for _, o := range r.Channels {
		if b := o.Backlog; o.Channel == channel && b != nil && b.Messages > 0 {
			return b.Messages, b.Measured.Add(-time.Duration(b.OldestSeconds * float64(time.Second)))
		}
	}
	return 0, time.Time{}
}

// possibleLosses returns a gap for each channel of which a removed node that could not be asked may have held
// readings. last is zero if no report of the node is known. known has the cause and, after a restore, the start.
func possibleLosses(snap *odb.Snapshot, m odb.Member, last datedReport, known readings.Gap) (all []removedBuffer) {
	for _, c := range bufferedChannels(snap) {
		count, oldest := last.backlogOf(c.Name)
		gap := readings.Gap{From: oldest, To: m.Removed, Cause: known.Cause}
		switch {
		case count > 0:
		case !mayHavePolled(snap, c, m, instant.Latest(m.Joined, last.at)):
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
		all = append(all, removedBuffer{NodeID: m.ID, Channel: c.Name, At: m.Removed, Text: gap.String()})
	}
	return all
}

// mayHavePolled reports whether a channel can have run on a node between since and its removal.
func mayHavePolled(snap *odb.Snapshot, c odb.Named[*odb.ChannelSpec], m odb.Member, since time.Time) bool {
	edited := func(d odb.Definition) bool { return d.Version > 1 && d.Updated.After(since) }
	switch {
	case c.Version == 1 && c.Updated.After(m.Removed):
		return false
	case edited(c.Definition):
		return true
	case c.S.Nodes != "all" && c.S.Nodes != "one":
		return c.S.Nodes == m.Name
	}
	for _, conn := range odb.Each[*odb.OutgoingSpec](snap) {
		if node := connector.NodeOf(conn.S); conn.Name == c.S.Connection && node != "" {
			return node == m.Name || edited(conn.Definition)
		}
	}
	return true
}
