package history

import (
	"context"
	"fmt"
	"time"

	"signalbox.internal/node/internal/telemetry/stats"
)

// Query asks for figures of a length of time.
type Query struct {
	Of       stats.Key // a scope, and one of its names or none: all
	From, To time.Time
	Points   int    // at most so many parts of it; 0: none
	Compare  string // also of "before", "day", "week" or "year" earlier
	// Unwritten is what the nodes told of the minutes that Redis may not have.
	Unwritten []Minute
}

// Range is what was counted, on all nodes together.
type Range struct {
	From, To time.Time
	Sums     stats.Sums
	Points   []Point
	Earlier  *Range   // what Compare asked for
	Notes    []string // what is not as it was asked, and why
}

// Point is one part of a range, of all names together.
type Point struct {
	At time.Time
	stats.Counts
}

// Range answers a query. While Redis is away, it answers what is not written yet and says so.
func (a *Archive) Range(ctx context.Context, q Query) Range {
	s := span{q.From.Truncate(time.Minute).Unix(), q.To.Unix()}
	if !q.To.Equal(time.Unix(s.to, 0)) {
		s.to++
	}
	x, err := a.knownIndex(ctx)
	out := Range{}
	if err == nil {
		out, err = a.read(ctx, x, q, s, q.Points)
	}
	if err != nil {
		out = unwritten(q, s)
		out.Notes = append(out.Notes, fmt.Sprintf("only data in the nodes' memory is shown because Redis does not respond: %v", err))
		return out
	}
	if q.Compare != "" {
		earlierOne, err := a.read(ctx, x, q, earlier(span{out.From.Unix(), out.To.Unix()}, q.Compare, a.zone()), 0)
		if err != nil {
			out.Notes = append(out.Notes, fmt.Sprintf("the comparison period cannot be read: %v", err))
			return out
		}
		for _, note := range earlierOne.Notes {
			out.Notes = append(out.Notes, "comparison period: "+note)
		}
		out.Earlier = &earlierOne
	}
	return out
}

// read reads one length of time.
func (a *Archive) read(ctx context.Context, x *index, q Query, s span, points int) (Range, error) {
	p := x.pick(months, s)
	out := Range{Sums: stats.Sums{}}
	if p.from < s.from || p.to > s.to {
		out.Notes = append(out.Notes, "data this old is stored only in whole "+wholeOf(p, s)+", so the range is wider than requested")
	}
	if first := x.begin(); first > p.from && first < p.to { // what is not added up yet is newer
		p.from = first
		out.Notes = append(out.Notes, "no earlier statistics are available")
	}
	out.From, out.To = time.Unix(p.from, 0), time.Unix(p.to, 0)
	whole := &loading{a: a, q: q, begins: []int64{p.from}}
	if err := whole.load(ctx, p); err != nil {
		return out, err
	}
	out.Sums = whole.sums[0]
	if points == 0 {
		return out, nil
	}
	st := x.stepOf(p.span, points)
	drawn := &loading{a: a, q: q, begins: st.beginnings(p.span, a.zone()), totals: q.Of.Name == ""}
	shorter := x.pick(st.of, p.span)
	shorter.span = p.span
	if err := drawn.load(ctx, shorter); err != nil {
		return out, err
	}
	for i, at := range drawn.begins {
		out.Points = append(out.Points, Point{time.Unix(at, 0), drawn.sums[i].Total(q.Of.Scope)})
	}
	return out, nil
}

// wholeOf names the parts that reach over the edges of what was asked.
func wholeOf(p picked, asked span) string {
	most := hours
	for _, part := range p.parts {
		if part.within(asked) != part.span {
			most = max(most, part.level)
		}
	}
	return map[level]string{hours: "hours", days: "days", months: "months"}[most]
}

// unwritten answers from what the nodes have in memory alone.
func unwritten(q Query, s span) Range {
	out := Range{From: q.To, To: q.To, Sums: stats.Sums{}}
	for _, m := range q.Unwritten {
		if _, all, err := unseal(m.Data); err == nil && s.has(m.At) && out.Sums.AddPacked(all, q.Of) == nil && m.At < out.From.Unix() {
			out.From = time.Unix(m.At, 0)
		}
	}
	return out
}
