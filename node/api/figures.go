package api

import "time"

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
