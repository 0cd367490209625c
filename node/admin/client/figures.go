package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"signalbox.internal/node/api"
)

// FiguresQuery is an alias for [api.FiguresQuery].
type FiguresQuery = api.FiguresQuery

// FiguresRange is an alias for [api.FiguresRange].
type FiguresRange = api.FiguresRange

// RangeFigures is an alias for [api.RangeFigures].
type RangeFigures = api.RangeFigures

// FiguresPoint is an alias for [api.FiguresPoint].
type FiguresPoint = api.FiguresPoint

// Figures returns what was counted in a length of time, on all nodes together.
func (c *Client) Figures(ctx context.Context, q FiguresQuery) (FiguresRange, error) {
	var out FiguresRange
	err := c.get(ctx, path("figures"), figuresValues(q), &out)
	return out, err
}

// FiguresTable returns the same as CSV.
func (c *Client) FiguresTable(ctx context.Context, q FiguresQuery) ([]byte, error) {
	_, raw, err := c.raw(ctx, request{method: http.MethodGet, path: path("figures.csv"), query: figuresValues(q)})
	return raw, err
}

func figuresValues(q FiguresQuery) url.Values {
	query := url.Values{}
	for name, text := range map[string]string{"scope": q.Scope, "name": q.Name, "compare": q.Compare, "by": q.By} {
		if text != "" {
			query.Set(name, text)
		}
	}
	for name, at := range map[string]time.Time{"from": q.From, "to": q.To} {
		if !at.IsZero() {
			query.Set(name, at.Format(time.RFC3339Nano))
		}
	}
	for name, n := range map[string]int{"points": q.Points, "limit": q.Limit} {
		if n != 0 {
			query.Set(name, strconv.Itoa(n))
		}
	}
	return query
}

// RawFiguresTable is FiguresTable without the apostrophe before names that look like formulas.
func (c *Client) RawFiguresTable(ctx context.Context, q FiguresQuery) ([]byte, error) {
	query := figuresValues(q)
	query.Set("raw", "true")
	_, raw, err := c.raw(ctx, request{method: http.MethodGet, path: path("figures.csv"), query: query})
	return raw, err
}
