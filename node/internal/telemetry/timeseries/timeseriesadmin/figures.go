// Package timeseriesadmin handles the admin operations for the history of metrics.
package timeseriesadmin

import (
	"context"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/timeseriesapi"
)

// Handlers has what the operations need.
type Handlers struct {
	// Figures returns the statistics of a period, aggregated across all nodes.
	Figures func(ctx context.Context, q timeseriesapi.FiguresQuery) (timeseriesapi.FiguresRange, error)
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(timeseriesapi.GetFigures, h.figures),
		endpoint.Handle(timeseriesapi.FiguresTable, h.table),
	}
}

func (h Handlers) figures(c *endpoint.Call, in timeseriesapi.Input) (timeseriesapi.FiguresRange, error) {
	q, err := queryOf(in, c.Env.Now())
	if err != nil {
		return timeseriesapi.FiguresRange{}, err
	}
	out, err := h.Figures(c.Context(), q)
	if out.Items == nil {
		out.Items = []timeseriesapi.RangeFigures{}
	}
	return out, err
}

func (h Handlers) table(c *endpoint.Call, in timeseriesapi.TableInput) (wire.Raw, error) {
	const contentType = "text/csv; charset=utf-8"
	out, err := h.figures(c, in.Input)
	if err != nil {
		return wire.Raw{}, err
	}
	if in.Raw {
		return wire.Raw{ContentType: contentType, Body: out.RawCSV()}, nil
	}
	return wire.Raw{ContentType: contentType, Body: out.CSV()}, nil
}
