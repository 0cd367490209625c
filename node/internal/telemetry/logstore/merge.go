package logstore

import (
	"time"

	"signalbox.internal/node/api"
)

// told is what one node answered, and how much of it was taken.
type told struct {
	id, name string
	answer
	taken int
}

// merge takes up to limit lines by their time; those of one node stay in their order. Where
// a node has more than it told, nothing is taken beyond that.
func merge(all []*told, limit int, onward bool) (lines []api.LogLine, more bool) {
	for len(lines) < limit {
		best, at := (*told)(nil), time.Time{}
		for _, t := range all {
			if t.taken == len(t.Lines) {
				if t.More {
					return lines, true
				}
				continue
			}
			next := t.next(onward).At
			if isFirst := next.Before(at) == onward && !next.Equal(at); best == nil || isFirst {
				best, at = t, next
			}
		}
		if best == nil {
			return lines, false
		}
		l := best.next(onward).LogLine
		l.Node = best.name
		lines = append(lines, l)
		best.taken++
	}
	for _, t := range all {
		more = more || t.More || t.taken < len(t.Lines)
	}
	return lines, more
}

// next is the line that comes next from a node.
func (t *told) next(onward bool) *numbered {
	if onward {
		return &t.Lines[t.taken]
	}
	return &t.Lines[len(t.Lines)-1-t.taken]
}

// reached is the number of the last line that was dealt with, on the way onward.
func (t *told) reached() uint64 {
	if t.taken < len(t.Lines) {
		return t.Lines[t.taken].Seq - 1
	}
	return t.Last
}

// rest is the number below which there is more, on the way back.
func (t *told) rest() uint64 {
	switch left := len(t.Lines) - t.taken; {
	case t.taken > 0:
		return t.Lines[left].Seq
	case left > 0:
		return t.Lines[left-1].Seq + 1
	}
	return 1 // it has none
}
