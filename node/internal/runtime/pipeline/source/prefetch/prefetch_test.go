package prefetch

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/source/notation"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// read returns the records of some lists, and the size of each batch.
func read(t *testing.T, notations []notation.Column, lists ...[]any) (records []any, sizes []int, _ error) {
	t.Helper()
	blobs := service.NewBlobs(nil)
	defer blobs.Close()
	batches, err := Read(&pipeline.Run{Call: pipeline.NewCall(pipeline.Environment{Blobs: blobs})}, func(yield func([]any, error) bool) {
		for i := 0; i < len(lists) && yield(lists[i], nil); {
			i++
		}
	}, notations)
	if err != nil {
		return nil, nil, err
	}
	for batch, err := range batches {
		if err != nil {
			t.Fatal(err)
		}
		records, sizes = append(records, batch.Records...), append(sizes, len(batch.Records))
	}
	return records, sizes, nil
}

func TestRecordsReturnUnchanged(t *testing.T) {
	const kinds = `[{"b":"ü\ud800","7":[null,true,false,{},[]],"a":{"b":12345678901234567890}},{"a":""},{"a":1.5},"x"]`
	list := append(value.AsList(new(value.Parser).ParseValid(kinds)), value.Of("absent", nil, "long", strings.Repeat("x", 300)))
	many := slices.Repeat(list, 500)
	records, sizes, err := read(t, nil, list, nil, many, list)
	if err != nil || fmt.Sprint(sizes) != "[5 1000 1000 500 5]" {
		t.Fatalf("got batches of %v, %v", sizes, err)
	}
	if value.JSON(records) != value.JSON(slices.Concat(list, many, list)) {
		t.Errorf("got %s at the end; want %s", value.JSON(records[len(records)-len(list):]), value.JSON(list))
	}
}

func TestBatchesAndRecordsAreLimitedInBytes(t *testing.T) {
	large := value.Of("a", strings.Repeat("x", pipeline.BatchBytes/2))
	if _, sizes, err := read(t, nil, slices.Repeat([]any{large}, 5)); err != nil || fmt.Sprint(sizes) != "[2 2 1]" {
		t.Errorf("got batches of %v, %v", sizes, err)
	}
	_, _, err := read(t, nil, []any{large}, []any{large, value.Of("a", strings.Repeat("x", maxRecordMiB<<20))})
	if !reject.IsKind(err, reject.Unrecoverable) || !strings.HasPrefix(err.Error(), "record 3 is larger than the limit of 32 MiB") {
		t.Errorf("got %v", err)
	}
}

func TestAnotherNotationFailsBeforeTheFirstBatch(t *testing.T) {
	_, _, err := read(t, []notation.Column{{Path: []string{"a"}, Read: "point"}}, []any{value.Of("a", "1.250")}, []any{value.Of("a", "1,5")})
	const want = `the input has another notation, so this attempt wrote nothing: the column "a" should have a decimal point, but has "1,5" in record 2, ` +
		`so "1.250" in record 1 could be misread; correct the values, or change source.decimal or source.date_format`
	if e := reject.As(err); e == nil || e.Sentence(false) != want {
		t.Errorf("got %v", err)
	}
}
