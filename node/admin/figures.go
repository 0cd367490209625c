package admin

import (
	"cmp"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// maxPoints is how many parts a range is drawn in at most.
const maxPoints = 1000

func (a *API) figureRoutes() []route {
	query := []param{
		{"scope", "string", "service (default), channel, outgoing or node", false},
		{"name", "string", "filter by name", false},
		{"from", "string", "start of the time range, inclusive (" + timeHelp + "); defaults to one hour before to", false},
		{"to", "string", "end of the time range, exclusive (" + timeHelp + "); defaults to now", false},
		{"points", "integer", "maximum number of time series points; by default none are returned", false},
		{"compare", "string", "comparison period of the same length: before (immediately preceding), day, week or year", false},
		{"by", "string", "sort order: time (total time spent, default), count, failed, slowest or name", false},
		{"limit", "integer", "maximum number of names; defaults to all", false},
	}
	return []route{
		{
			method: http.MethodGet, path: "/figures", role: odb.Viewer, id: "figures", answer: api.FiguresRange{}, handle: a.figures, query: query,
			summary: "Get call counts, errors and latency for any period, aggregated across all nodes.",
		},
		{
			method: http.MethodGet, path: "/figures.csv", role: odb.Viewer, id: "figuresTable", media: "text/csv", handle: a.figuresTable, query: append(query, rawParam()),
			summary: "Get the statistics as CSV, with one row per name.",
		},
	}
}

// figuresTable answers the same as CSV.
func (a *API) figuresTable(c *endpoint.Call) (any, error) {
	q, err := figuresQuery(c, a.cfg.Now())
	if err != nil {
		return nil, err
	}
	unescaped, err := c.QueryBool("raw")
	if err != nil {
		return nil, err
	}
	out, err := a.cfg.Figures(c.Context(), q)
	if unescaped {
		return wire.Raw{ContentType: "text/csv; charset=utf-8", Body: out.RawCSV()}, err
	}
	return wire.Raw{ContentType: "text/csv; charset=utf-8", Body: out.CSV()}, err
}

// figures answers what was counted in a length of time.
func (a *API) figures(c *endpoint.Call) (any, error) {
	q, err := figuresQuery(c, a.cfg.Now())
	if err != nil {
		return nil, err
	}
	out, err := a.cfg.Figures(c.Context(), q)
	if out.Items == nil {
		out.Items = []api.RangeFigures{}
	}
	return orError(out, err)
}

// figuresQuery reads what is asked; all that may be absent is filled in.
func figuresQuery(c *endpoint.Call, now time.Time) (q api.FiguresQuery, err error) {
	q.Name = c.URL.Query().Get("name")
	for _, choice := range []struct {
		name string
		to   *string
		of   []string // the first is the usual one
	}{
		{"scope", &q.Scope, []string{"service", "channel", "outgoing", "node"}},
		{"compare", &q.Compare, []string{"", "before", "day", "week", "year"}},
		{"by", &q.By, []string{"time", "count", "failed", "slowest", "name"}},
	} {
		text := c.URL.Query().Get(choice.name)
		if text != "" && !slices.Contains(choice.of, text) {
			return q, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid query parameter %s %.50q; expected one of %s", choice.name, text, strings.TrimPrefix(strings.Join(choice.of, ", "), ", "))
		}
		*choice.to = cmp.Or(text, choice.of[0])
	}
	for _, number := range []struct {
		name string
		to   *int
		most int64
	}{{"points", &q.Points, maxPoints}, {"limit", &q.Limit, math.MaxInt32}} {
		n, err := c.QueryInt(number.name)
		if err != nil {
			return q, err
		}
		if n > number.most {
			return q, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "%s %d exceeds the maximum of %d", number.name, n, number.most)
		}
		*number.to = int(n)
	}
	return q, figuresTime(c, &q, now)
}

// figuresTime reads from when to when is asked.
func figuresTime(c *endpoint.Call, q *api.FiguresQuery, now time.Time) (err error) {
	if q.From, err = c.QueryTime("from"); err != nil {
		return err
	}
	if q.To, err = c.QueryTime("to"); err != nil {
		return err
	}
	if q.To.IsZero() || q.To.After(now) {
		q.To = now
	}
	if q.From.IsZero() {
		q.From = q.To.Add(-time.Hour)
	}
	if !q.From.Before(q.To) {
		return endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "from (%s) must be before %s", q.From.Format(time.RFC3339), q.To.Format(time.RFC3339))
	}
	return nil
}
