package readings

import (
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/instant"
)

// NodeGap is a gap with the node that reports it.
type NodeGap struct {
	Gap
	Node string

	successor  string // the node whose takeover has ended it
	overlapped bool   // another node has started to poll during it
}

// String names the nodes, and says if the period can include delivered readings.
func (g NodeGap) String() string {
	text := g.Gap.String() + ", on node " + g.Node
	if g.successor != "" {
		text += ", until node " + g.successor + " took over"
	}
	// A suspended node that retains its lease has measured the period.
	endsLate := !g.Alive.IsZero() && g.successor == "" && g.Cause != causeSuspended
	if !g.Possible && (g.EarlyStart || endsLate || g.overlapped) {
		text += " (readings may have been delivered for part of this period)"
	}
	return text
}

// MergeTakeovers combines the gaps that the nodes report for one channel. A node that has failed does not know
// when another took over, so its gap ends with that of the takeover, and replaces it.
func MergeTakeovers(all []NodeGap) []NodeGap {
	takeovers := slices.DeleteFunc(slices.Clone(all), func(g NodeGap) bool { return g.Cause != causeTakeover || g.Possible })
	slices.SortFunc(takeovers, func(a, b NodeGap) int { return a.To.Compare(b.To) })
	var merged, replaced []NodeGap
	for _, g := range all {
		switch i := slices.IndexFunc(takeovers, g.endsWith); {
		case i < 0:
			g.overlapped = slices.ContainsFunc(takeovers, g.outlasts)
		case slices.Contains([]string{causeCrash, causeLease, causeSuspended}, g.Cause):
			g.From, g.To, g.successor = instant.Earliest(g.From, takeovers[i].From), takeovers[i].To, takeovers[i].Node
			replaced = append(replaced, takeovers[i])
		default: // it was open when the node crashed
			g.To = instant.Earliest(g.To, takeovers[i].To)
		}
		merged = append(merged, g)
	}
	return slices.DeleteFunc(merged, func(g NodeGap) bool {
		return slices.ContainsFunc(replaced, func(r NodeGap) bool { return r.Node == g.Node && r.Gap == g.Gap })
	})
}

// endsWith reports whether a takeover has followed the failure that g reports.
func (g NodeGap) endsWith(takeover NodeGap) bool {
	if g.Alive.IsZero() || g.Possible || takeover.Node == g.Node {
		return false
	}
	return takeover.To.After(g.Alive) && !takeover.From.After(g.latestFailure())
}

func (g NodeGap) latestFailure() time.Time { return instant.Earliest(g.To, g.Alive.Add(maxUnrecorded)) }

// outlasts reports whether another node has taken over well before the end of g.
func (g NodeGap) outlasts(takeover NodeGap) bool {
	return takeover.Node != g.Node && takeover.To.After(g.From) && g.To.Sub(takeover.To) > minInterruption
}
