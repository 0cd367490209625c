package readings

import (
	"encoding/json"
	"testing"
)

func TestConvert(t *testing.T) {
	t.Parallel()
	v := Values{"tenth": {Scale: 0.1}, "kelvin": {Scale: 0.01, Offset: -273.15}, "huge": {Scale: 1e300}, "plain": {Scale: 1}}
	for _, c := range []struct {
		name string
		raw  any
		want string
	}{
		{"tenth", 217.0, "21.7"},
		{"tenth", float32(21.3), "2.13"},
		{"tenth", []any{3, nil, []int16{-7}, "5", true}, `[0.3,null,[-0.7],"5",true]`},
		{"kelvin", json.RawMessage("29485"), "21.7"},
		{"plain", uint64(1<<64 - 1), "18446744073709551615"},
		{"other", 3, "3"},
	} {
		got, err := v.Convert(c.name, c.raw)
		if text, _ := json.Marshal(got); err != nil || string(text) != c.want {
			t.Errorf("%s of %v: got %s, %v; want %s", c.name, c.raw, text, err, c.want)
		}
	}
	if got, err := v.Convert("huge", []float64{1e300}); err == nil {
		t.Errorf("got %v, want an overflow", got)
	}
}

func TestDeadband(t *testing.T) {
	t.Parallel()
	v := Values{"t": {Scale: 1, Deadband: 0.3}}
	for _, c := range []struct {
		name string
		a, b any
		want bool
	}{
		{"t", 0.1, 0.4, false}, // 0.30000000000000004 in binary arithmetic
		{"t", 0.41, 0.1, true},
		{"t", nil, 0, true},
		{"t", "a", "b", true},
		{"t", []float64{1, 2}, []float64{1.2, 2.3}, false},
		{"t", []float64{1, 2}, []float64{1, 2.4}, true},
		{"t", []float64{1, 2}, []float64{1}, true},
		{"other", 1, 1.001, true},
	} {
		if got := v.Changed(c.name, c.a, c.b); got != c.want {
			t.Errorf("%s from %v to %v: got %t", c.name, c.a, c.b, got)
		}
	}
}
