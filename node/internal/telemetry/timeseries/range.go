package timeseries

import (
	"context"
	"time"

	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/odb/message"
)

var (
	onlyMemory        = message.Template{Code: "statistics_only_memory", Text: "only data in the nodes' memory is shown because Redis does not respond"}
	noComparison      = message.Template{Code: "statistics_no_comparison", Text: "the comparison period cannot be read"}
	comparisonDiffers = message.Template{Code: "statistics_comparison", Text: "comparison period: {details}"}
	rangeWidened      = message.Template{Code: "statistics_widened", Text: "data this old is stored only in whole {subject}, so the range is wider than requested"}
	noEarlierData     = message.Template{Code: "statistics_start", Text: "no earlier statistics are available"}
)

// Query selects statistics for a time range.
type Query struct {
	Key      stats.Key // a scope and one name; an empty name selects all
	From, To time.Time
	Points   int    // maximum number of chart points; 0 for no chart
	Compare  string // optional comparison period: "before" (the preceding one), "day", "week" or "year"
	// Unwritten holds the statistics that the nodes have not written to Redis yet; see [Archive.Unwritten].
	Unwritten []Minute
}

// Range is the result of a query, summed over all nodes.
type Range struct {
	From, To   time.Time
	Sums       stats.Sums
	Points     []Point
	Comparison *Range       // the comparison period, if requested
	Notes      message.List // warnings for the user, such as missing data or a widened range
}

// Point is one chart point, summed over the selected names.
type Point struct {
	At time.Time
	stats.Counts
}

// Range returns the statistics that q selects. If Redis is unavailable, the result covers only q.Unwritten and
// has a note that says so.
func (a *Archive) Range(ctx context.Context, q Query) Range {
	s := span{q.From.Truncate(time.Minute).Unix(), q.To.Unix()}
	if !q.To.Equal(time.Unix(s.to, 0)) {
		s.to++
	}
	x, err := a.loadIndex(ctx)
	out := Range{}
	if err == nil {
		out, err = a.read(ctx, x, q, s, q.Points)
	}
	if err != nil {
		out = rangeFromUnwritten(q, s)
		out.Notes.Add(onlyMemory.New().Extended(": %v", err))
		return out
	}
	if q.Compare != "" {
		previous, err := a.read(ctx, x, q, comparisonSpan(span{out.From.Unix(), out.To.Unix()}, q.Compare, a.zone()), 0)
		if err != nil {
			out.Notes.Add(noComparison.New().Extended(": %v", err))
			return out
		}
		for _, note := range previous.Notes {
			out.Notes.Add(comparisonDiffers.New("details", note.Text))
		}
		out.Comparison = &previous
	}
	return out
}

// read returns the statistics for one span, with a chart of at most maxPoints points; 0 means no chart.
func (a *Archive) read(ctx context.Context, idx *index, q Query, s span, maxPoints int) (Range, error) {
	p := idx.plan(months, s)
	out := Range{Sums: stats.Sums{}}
	if p.from < s.from || p.to > s.to {
		out.Notes.Add(rangeWidened.New("subject", coarsestLevelOutside(p, s)))
	}
	if first := idx.oldest(); first > p.from && first < p.to { // minutes that are not aggregated yet are newer
		p.from = first
		out.Notes.Add(noEarlierData.New())
	}
	out.From, out.To = time.Unix(p.from, 0), time.Unix(p.to, 0)
	whole := &loader{a: a, q: q, bucketStarts: []int64{p.from}}
	if err := whole.load(ctx, p); err != nil {
		return out, err
	}
	out.Sums = whole.sums[0]
	if maxPoints == 0 {
		return out, nil
	}
	st := idx.chooseStep(p.span, maxPoints)
	chart := &loader{a: a, q: q, bucketStarts: st.bucketStarts(p.span, a.zone()), totalsOnly: q.Key.Name == ""}
	finer := idx.plan(st.level, p.span)
	finer.span = p.span
	if err := chart.load(ctx, finer); err != nil {
		return out, err
	}
	for i, at := range chart.bucketStarts {
		out.Points = append(out.Points, Point{time.Unix(at, 0), chart.sums[i].Total(q.Key.Scope)})
	}
	return out, nil
}

// coarsestLevelOutside returns the coarsest level ("hours", "days" or "months") among the rollups in p that
// extend beyond the requested span.
func coarsestLevelOutside(p readPlan, requested span) string {
	maxLevel := hours
	for _, ru := range p.rollups {
		if ru.intersect(requested) != ru.span {
			maxLevel = max(maxLevel, ru.level)
		}
	}
	return map[level]string{hours: "hours", days: "days", months: "months"}[maxLevel]
}

// rangeFromUnwritten builds a result from only the per-minute statistics that the nodes have not written to
// Redis yet.
func rangeFromUnwritten(q Query, s span) Range {
	out := Range{From: q.To, To: q.To, Sums: stats.Sums{}}
	for _, m := range q.Unwritten {
		if _, all, err := splitMinute(m.Data); err == nil && s.contains(m.At) && out.Sums.AddPacked(all, q.Key) == nil && m.At < out.From.Unix() {
			out.From = time.Unix(m.At, 0)
		}
	}
	return out
}
