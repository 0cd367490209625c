package timeseriesapi

import (
	"bytes"
	"encoding/csv"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/library/formula"
)

// FiguresQuery asks for figures of a length of time that may lie back.
type FiguresQuery struct {
	Scope   string    // "service" (the usual), "channel", "outgoing" or "node"
	Name    string    // empty: all of them
	From    time.Time // zero: an hour before To
	To      time.Time // zero: now
	Points  int       // how many parts the time is drawn in; 0: none
	Compare string    // "before" (the time just before), "day", "week" or "year" earlier; empty: with nothing
	By      string    // what comes first: "time" (all that was spent, the usual), "count", "failed", "slowest", "name"
	Limit   int       // so many names; 0: all
}

// FiguresRange is what was counted in a length of time, on all nodes together.
type FiguresRange struct {
	Scope   string         `json:"scope"`
	From    time.Time      `json:"from" jsonschema:"the requested start, or the start of the retained data if later; see warning"`
	To      time.Time      `json:"to"`
	Items   []RangeFigures `json:"items"`
	All     RangeFigures   `json:"all" jsonschema:"totals across all names"`
	Points  []FiguresPoint `json:"points,omitempty" jsonschema:"time series across all items, in chronological order"`
	Warning string         `json:"warning,omitempty" jsonschema:"which data is missing, and why"`

	Notices []base.Notice `json:"notices,omitempty" jsonschema:"the parts of warning, with their causes"`
}

// RangeFigures are the figures of one name.
type RangeFigures struct {
	Name      string        `json:"name"`
	Count     int64         `json:"count"`
	Failed    int64         `json:"failed" jsonschema:"errors in the cluster or a remote system: status 500 or higher"`
	Refused   int64         `json:"refused" jsonschema:"client errors: status 400 to 499"`
	InFlight  int64         `json:"in_flight" jsonschema:"current value, if the period extends to the present"`
	PerSecond float64       `json:"per_second"`
	MinMS     float64       `json:"min_ms"`
	MeanMS    float64       `json:"mean_ms"`
	P50MS     float64       `json:"p50_ms"`
	P90MS     float64       `json:"p90_ms"`
	P95MS     float64       `json:"p95_ms"`
	P99MS     float64       `json:"p99_ms"`
	P999MS    float64       `json:"p999_ms"`
	MaxMS     float64       `json:"max_ms"`
	TotalMS   float64       `json:"total_ms" jsonschema:"count multiplied by mean"`
	BytesIn   int64         `json:"bytes_in"`
	BytesOut  int64         `json:"bytes_out"`
	Before    *RangeFigures `json:"before,omitempty" jsonschema:"metrics for the comparison period"`
}

// FiguresPoint is one part of a range.
type FiguresPoint struct {
	At      time.Time `json:"at" jsonschema:"start of the interval"`
	Count   int64     `json:"count"`
	Failed  int64     `json:"failed"`
	Refused int64     `json:"refused"`
	MeanMS  float64   `json:"mean_ms"`
	P50MS   float64   `json:"p50_ms"`
	P99MS   float64   `json:"p99_ms"`
}

// Recent is what happened in about the last minute. Of several nodes the times are
// of all their calls together.
type Recent struct {
	Seconds         float64 `json:"seconds" jsonschema:"length of the period covered"`
	Count           int64   `json:"count"`
	Errors          int64   `json:"errors" jsonschema:"for channels, responses with status 500 or higher; for services, all errors including rejected calls"`
	Refused         int64   `json:"refused" jsonschema:"client errors: status 400 to 499"`
	Failed          int64   `json:"failed" jsonschema:"errors in the cluster or a remote system: status 500 or higher"`
	PerSecond       float64 `json:"per_second"`
	ErrorsPerSecond float64 `json:"errors_per_second"`
	MeanMS          float64 `json:"mean_ms"`
	P50MS           float64 `json:"p50_ms"`
	P95MS           float64 `json:"p95_ms"`
	P99MS           float64 `json:"p99_ms"`
}

// Figures are live counts and times of one service or channel, since from.
type Figures struct {
	Service  string    `json:"service,omitempty"`
	Channel  string    `json:"channel,omitempty"`
	Count    int64     `json:"count"`
	Errors   int64     `json:"errors" jsonschema:"for a channel, responses with status 500 or higher; for a service, all errors including rejected calls"`
	Refused  int64     `json:"refused" jsonschema:"client errors: status 400 to 499"`
	Failed   int64     `json:"failed" jsonschema:"errors in the cluster or a remote system: status 500 or higher"`
	InFlight int64     `json:"in_flight"`
	MeanMS   float64   `json:"mean_ms"`
	P50MS    float64   `json:"p50_ms"`
	P95MS    float64   `json:"p95_ms"`
	P99MS    float64   `json:"p99_ms"`
	MaxMS    float64   `json:"max_ms"`
	From     time.Time `json:"from" jsonschema:"start of the period; the earliest if several nodes are combined"`
	To       time.Time `json:"to"`
	Recent   Recent    `json:"recent" jsonschema:"the same metrics for the last minute only"`
}

// CSV writes the names of a range with their figures as a table for spreadsheets. A name that
// a spreadsheet would take for a formula has an apostrophe before it, which shows as text.
func (r FiguresRange) CSV() []byte { return r.csv(formula.Escape) }

// RawCSV is CSV without those apostrophes.
func (r FiguresRange) RawCSV() []byte { return r.csv(func(name string) string { return name }) }

func (r FiguresRange) csv(escape func(string) string) []byte {
	var out bytes.Buffer
	w := csv.NewWriter(&out) // a Buffer takes all
	_ = w.Write([]string{
		r.Scope, "from", "to", "count", "failed", "refused", "per_second", "min_ms", "mean_ms", "p50_ms", "p90_ms", "p95_ms", "p99_ms", "p999_ms", "max_ms",
		"total_ms", "bytes_in", "bytes_out", "count_before", "failed_before", "mean_ms_before", "p95_ms_before",
	})
	for _, f := range r.Items {
		row := []string{escape(f.Name), r.From.Format(time.RFC3339), r.To.Format(time.RFC3339)}
		for _, n := range []any{
			f.Count, f.Failed, f.Refused, f.PerSecond, f.MinMS, f.MeanMS, f.P50MS, f.P90MS, f.P95MS, f.P99MS, f.P999MS, f.MaxMS, f.TotalMS, f.BytesIn, f.BytesOut,
		} {
			row = append(row, numberCell(n))
		}
		before := []string{"", "", "", ""}
		if b := f.Before; b != nil {
			before = []string{numberCell(b.Count), numberCell(b.Failed), numberCell(b.MeanMS), numberCell(b.P95MS)}
		}
		_ = w.Write(append(row, before...))
	}
	w.Flush()
	return out.Bytes()
}
