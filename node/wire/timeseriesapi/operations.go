// Package timeseriesapi declares the admin operations for the history of metrics.
package timeseriesapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// Input is the input of [GetFigures].
type Input struct {
	Scope   string    `query:"scope" help:"service (default), channel, outgoing or node"`
	Name    string    `query:"name" help:"filter by name"`
	From    time.Time `query:"from" help:"start of the time range, inclusive ({time}); defaults to one hour before to"`
	To      time.Time `query:"to" help:"end of the time range, exclusive ({time}); defaults to now"`
	Points  int64     `query:"points" help:"maximum number of time series points; by default none are returned"`
	Compare string    `query:"compare" help:"comparison period of the same length: before (immediately preceding), day, week or year"`
	By      string    `query:"by" help:"sort order: time (total time spent, default), count, failed, slowest or name"`
	Limit   int64     `query:"limit" help:"maximum number of names; defaults to all"`
}

// GetFigures is GET /figures.
var GetFigures = wire.Op[Input, FiguresRange]{
	ID:      "figures",
	Method:  http.MethodGet,
	Path:    "/figures",
	Role:    odb.Viewer,
	Summary: "Get call counts, errors and latency for any period, aggregated across all nodes.",
}

// TableInput is the input of [FiguresTable].
type TableInput struct {
	Input
	Raw bool `query:"raw" help:"do not put an apostrophe before CSV fields that a spreadsheet would evaluate as formulas"`
}

// FiguresTable is GET /figures.csv.
var FiguresTable = wire.Op[TableInput, wire.Raw]{
	ID:      "figuresTable",
	Method:  http.MethodGet,
	Path:    "/figures.csv",
	Role:    odb.Viewer,
	Media:   "text/csv",
	Summary: "Get the statistics as CSV, with one row per name.",
}
