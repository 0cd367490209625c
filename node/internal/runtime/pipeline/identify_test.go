package pipeline

import (
	"slices"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline/identify"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

func TestOnlyAWholeListIsIdentifiedByItsOriginalDigits(t *testing.T) {
	const input = `[ {"b": 6.30, "a": 1}, {"b": 7} ]`
	records := value.AsList(new(value.Parser).ParseValid(input))
	for count, first := range map[int]string{1: `{"a":1,"b":6.3}`, 2: `{"a":1,"b":6.30}`} {
		counter := identify.NewCounter(nil)
		want := []string{counter.JSON("", first), counter.JSON("", `{"b":7}`)}[:count]
		got, err := NewCall(Environment{RawInput: []byte(input)}).Identify("", records[:count])
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%d records: got %v, %v; want %v", count, got, err, want)
		}
	}
}
