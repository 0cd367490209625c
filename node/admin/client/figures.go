package client

import (
	"context"
	"net/url"
	"time"

	"signalbox.internal/node/wire/timeseriesapi"
)

// Figures returns what was counted in a length of time, on all nodes together.
func (c *Client) Figures(ctx context.Context, q timeseriesapi.FiguresQuery) (timeseriesapi.FiguresRange, error) {
	req, err := requestFor(timeseriesapi.GetFigures, figuresInput(q))
	if err != nil {
		return timeseriesapi.FiguresRange{}, err
	}
	retainOffsets(req.query, q)
	var out timeseriesapi.FiguresRange
	err = c.call(ctx, req, &out)
	return out, err
}

// FiguresTable returns the same as CSV.
func (c *Client) FiguresTable(ctx context.Context, q timeseriesapi.FiguresQuery) ([]byte, error) {
	return c.figuresTable(ctx, q, false)
}

// RawFiguresTable is FiguresTable without the apostrophe before names that look like formulas.
func (c *Client) RawFiguresTable(ctx context.Context, q timeseriesapi.FiguresQuery) ([]byte, error) {
	return c.figuresTable(ctx, q, true)
}

func (c *Client) figuresTable(ctx context.Context, q timeseriesapi.FiguresQuery, raw bool) ([]byte, error) {
	req, err := requestFor(timeseriesapi.FiguresTable, timeseriesapi.TableInput{Input: figuresInput(q), Raw: raw})
	if err != nil {
		return nil, err
	}
	retainOffsets(req.query, q)
	_, table, err := c.raw(ctx, req)
	return table, err
}

func figuresInput(q timeseriesapi.FiguresQuery) timeseriesapi.Input {
	return timeseriesapi.Input{
		Scope:   q.Scope,
		Name:    q.Name,
		From:    q.From,
		To:      q.To,
		Points:  int64(q.Points),
		Compare: q.Compare,
		By:      q.By,
		Limit:   int64(q.Limit),
	}
}

// retainOffsets sends the period in its own time zone instead of UTC, because the response repeats it.
func retainOffsets(query url.Values, q timeseriesapi.FiguresQuery) {
	for name, at := range map[string]time.Time{"from": q.From, "to": q.To} {
		if !at.IsZero() {
			query.Set(name, at.Format(time.RFC3339Nano))
		}
	}
}
