package rejoin

import (
	"testing"
	"time"

	"signalbox.internal/odb"
)

func TestCompareOnces(t *testing.T) {
	t.Parallel()
	const done, lost, forkedAt = odb.OnceDone, odb.OnceLost, 10
	record := func(holder string, state odb.OnceState, at int64) odb.Once {
		return odb.Once{Holder: holder, State: state, Begun: time.Unix(at, 0), Left: time.Hour}
	}
	write := record("a", done, 11)
	write.Key = "signalbox/write/1"
	for name, c := range map[string]struct {
		old, current odb.Once
		store, twice bool
	}{
		"done there":           {record("a", done, 11), odb.Once{}, true, false},
		"unknown there":        {record("a", lost, 11), odb.Once{}, true, false},
		"expired here":         {record("a", done, 11), odb.Once{State: done, Begun: time.Unix(12, 0)}, true, false},
		"released here":        {record("a", lost, 9), odb.Once{}, false, false},
		"settled there":        {record("b", done, 9), record("a", lost, 9), true, false},
		"settled here":         {record("a", lost, 9), record("b", done, 9), false, false},
		"retried there":        {record("b", done, 11), record("a", lost, 9), true, false},
		"retried here":         {record("a", done, 9), record("b", lost, 11), false, false},
		"already merged":       {record("a", done, 11), record("a", done, 20), false, false},
		"both":                 {record("a", done, 11), record("b", done, 12), false, true},
		"both, unknown here":   {record("a", done, 11), record("b", lost, 12), true, true},
		"both, running here":   {record("a", done, 11), record("b", odb.OnceBegun, 12), false, true},
		"both, a device write": {write, record("b", lost, 12), false, true},
	} {
		if store, twice := compareOnces(c.old, c.current, time.Unix(forkedAt, 0)); store != c.store || twice != c.twice {
			t.Errorf("%s: got store %v and twice %v, want %v and %v", name, store, twice, c.store, c.twice)
		}
	}
}
