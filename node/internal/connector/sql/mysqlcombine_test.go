package sql

import (
	"slices"
	"strings"
	"testing"
)

func TestRowsPerStatement(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 10_000)
	for _, tc := range []struct {
		name       string
		row        []any
		rows, want int
	}{
		{"a power of two", []any{int64(1), nil}, 100, 64},
		{"the limit of parameters", make([]any, 6), 1000, 256},
		{"more columns than that limit", make([]any, 3000), 10, 1},
		{"the packet's size", []any{long, []byte(long)}, 1000, 32},
		{"a row that exceeds the packet", []any{strings.Repeat(long, 200)}, 10, 1},
	} {
		if got := rowsPerStatement(slices.Repeat(tc.row, tc.rows), len(tc.row), 1<<20, 20); got != tc.want {
			t.Errorf("%s: %d rows, want %d", tc.name, got, tc.want)
		}
	}
}
