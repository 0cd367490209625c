package clusterview

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/node/internal/telemetry/timeseries"
	"signalbox.internal/node/wire/timeseriesapi"
	"signalbox.internal/odb/message"
)

var (
	lastMinuteMissing = message.Template{Code: "statistics_last_minute", Text: "the last minute is missing for {nodes}: no response"}
	statisticsLost    = message.Template{
		Code: "statistics_lost",
		Text: "statistics for {count} calls from {from} to {to} were lost because Redis was unavailable for too long",
	}
)

// times is a length of time, as nodes ask each other for it.
type times struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}

// unwritten is what a node counted and Redis may not have.
type unwritten struct {
	Minutes []timeseries.Minute `json:"minutes"`
	Lost    timeseries.Lost     `json:"lost"`
}

func (c *Cluster) ownUnwritten(_ context.Context, t times) (out unwritten, err error) {
	out.Minutes, out.Lost = c.cfg.Figures.Unwritten(t.From, t.To)
	return out, nil
}

// Figures are what all nodes counted in a length of time.
func (c *Cluster) Figures(ctx context.Context, q timeseriesapi.FiguresQuery) (timeseriesapi.FiguresRange, error) {
	t := times{q.From, q.To}
	told, coverage := gatherOf(ctx, c.cfg.Nodes, "/unwritten", t, func(ctx context.Context) unwritten {
		own, _ := c.ownUnwritten(ctx, t)
		return own
	})
	scope := stats.Scope(q.Scope)
	ask := timeseries.Query{Key: stats.Key{Scope: scope, Name: q.Name}, From: q.From, To: q.To, Points: q.Points, Compare: q.Compare}
	var notes message.List
	if len(coverage.Missing) > 0 {
		notes.Add(lastMinuteMissing.New("nodes", strings.Join(coverage.Missing, ", ")))
	}
	for _, one := range told {
		ask.Unwritten = append(ask.Unwritten, one.Minutes...)
		if lost := one.Lost; lost.Calls > 0 && lost.From.Before(q.To) && lost.To.After(q.From) {
			notes.Add(statisticsLost.New("count", fmt.Sprint(lost.Calls), "from", lost.From.UTC().Format(time.RFC3339), "to", lost.To.UTC().Format(time.RFC3339)))
		}
	}
	return shown(c.cfg.Figures.Range(ctx, ask), q, notes), ctx.Err()
}

// shown is a range as the API shows it.
func shown(r timeseries.Range, q timeseriesapi.FiguresQuery, notes message.List) timeseriesapi.FiguresRange {
	notes = append(notes, r.Notes...)
	scope := stats.Scope(q.Scope)
	out := timeseriesapi.FiguresRange{
		Scope: q.Scope, From: r.From.UTC(), To: r.To.UTC(), Warning: notes.Join("; "), Notices: notes,
		Items: []timeseriesapi.RangeFigures{}, All: rangeFigures("", scope, r.Sums.Total(scope), r),
	}
	for name, counts := range r.Sums.Of(scope) {
		out.Items = append(out.Items, rangeFigures(name, scope, *counts, r))
	}
	if e := r.Comparison; e != nil {
		before := map[string]*timeseriesapi.RangeFigures{}
		for name, counts := range e.Sums.Of(scope) {
			f := rangeFigures(name, scope, *counts, *e)
			before[name] = &f
		}
		for i := range out.Items {
			out.Items[i].Before = before[out.Items[i].Name]
		}
		all := rangeFigures("", scope, e.Sums.Total(scope), *e)
		out.All.Before = &all
	}
	slices.SortFunc(out.Items, func(a, b timeseriesapi.RangeFigures) int {
		return cmp.Or(firstBy(q.By, a, b), strings.Compare(a.Name, b.Name))
	})
	if q.Limit > 0 {
		out.Items = out.Items[:min(q.Limit, len(out.Items))]
	}
	for _, p := range r.Points {
		at := p.Quantiles(0.5, 0.99)
		out.Points = append(out.Points, timeseriesapi.FiguresPoint{
			At: p.At.UTC(), Count: p.Count, Failed: p.Failed(scope), Refused: p.Refused, MeanMS: milliseconds(p.Mean()), P50MS: milliseconds(at[0]), P99MS: milliseconds(at[1]),
		})
	}
	return out
}

// firstBy orders figures: what is largest comes first, names by the alphabet.
func firstBy(by string, a, b timeseriesapi.RangeFigures) int {
	switch by {
	case "count":
		return cmp.Compare(b.Count, a.Count)
	case "failed":
		return cmp.Compare(b.Failed, a.Failed)
	case "slowest":
		return cmp.Compare(b.P95MS, a.P95MS)
	case "name":
		return 0
	default:
		return cmp.Compare(b.TotalMS, a.TotalMS)
	}
}

func rangeFigures(name string, scope stats.Scope, c stats.Counts, of timeseries.Range) timeseriesapi.RangeFigures {
	at := c.Quantiles(0.5, 0.9, 0.95, 0.99, 0.999)
	return timeseriesapi.RangeFigures{
		Name: name, Count: c.Count, Failed: c.Failed(scope), Refused: c.Refused, InFlight: c.InFlight,
		PerSecond: float64(c.Count) / max(1, of.To.Sub(of.From).Seconds()),
		MinMS:     milliseconds(time.Duration(c.MinNS)), MeanMS: milliseconds(c.Mean()), MaxMS: milliseconds(time.Duration(c.MaxNS)),
		P50MS: milliseconds(at[0]), P90MS: milliseconds(at[1]), P95MS: milliseconds(at[2]), P99MS: milliseconds(at[3]), P999MS: milliseconds(at[4]),
		TotalMS: milliseconds(time.Duration(c.SumNS)), BytesIn: c.BytesIn, BytesOut: c.BytesOut,
	}
}
