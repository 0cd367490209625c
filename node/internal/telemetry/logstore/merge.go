package logstore

import (
	"time"

	"signalbox.internal/node/wire/logapi"
)

// nodeResult is one node's result and the number of its lines that merge has consumed.
type nodeResult struct {
	id, name string
	searchResult
	consumed int
}

// merge returns up to limit lines ordered by time, oldest first if forward is true and newest first
// otherwise. It preserves each node's order and stops at the end of a truncated result, because that
// node's next line is unknown. more reports whether further lines may match.
func merge(results []*nodeResult, limit int, forward bool) (lines []logapi.LogLine, more bool) {
	for len(lines) < limit {
		best, at := (*nodeResult)(nil), time.Time{}
		for _, t := range results {
			if t.consumed == len(t.Lines) {
				if t.More {
					return lines, true
				}
				continue
			}
			next := t.peek(forward).At
			if isFirst := next.Before(at) == forward && !next.Equal(at); best == nil || isFirst {
				best, at = t, next
			}
		}
		if best == nil {
			return lines, false
		}
		l := best.peek(forward).LogLine
		l.Node = best.name
		lines = append(lines, l)
		best.consumed++
	}
	for _, t := range results {
		more = more || t.More || t.consumed < len(t.Lines)
	}
	return lines, more
}

// peek returns the node's next unconsumed line.
func (r *nodeResult) peek(forward bool) *entry {
	if forward {
		return &r.Lines[r.consumed]
	}
	return &r.Lines[len(r.Lines)-1-r.consumed]
}

// forwardPosition returns the sequence number after which the next forward page starts.
func (r *nodeResult) forwardPosition() uint64 {
	if r.consumed < len(r.Lines) {
		return r.Lines[r.consumed].Seq - 1
	}
	return r.Last
}

// backwardPosition returns the sequence number before which the next backward page starts.
func (r *nodeResult) backwardPosition() uint64 {
	switch left := len(r.Lines) - r.consumed; {
	case r.consumed > 0:
		return r.Lines[left].Seq
	case left > 0:
		return r.Lines[left-1].Seq + 1
	}
	return 1 // no older lines
}
