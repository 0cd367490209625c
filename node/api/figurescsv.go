package api

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"strconv"
	"time"

	"signalbox.internal/node/library/formula"
)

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

func numberCell(n any) string {
	if f, ok := n.(float64); ok {
		return strconv.FormatFloat(f, 'f', -1, 64)
	}
	return fmt.Sprint(n)
}
