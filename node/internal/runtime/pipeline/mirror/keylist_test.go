package mirror

import (
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// The lister counts a repeated key once, as MySQL does. That must not look like a key without a row.
func TestFirstUnmatchedKey(t *testing.T) {
	blobs := service.NewBlobs(service.NewSpool(t.TempDir(), 1<<20))
	t.Cleanup(blobs.Close)
	keys := newInputKeys(blobs, &pipeline.RemovalStatements{KeysOf: func(rows []any) []any { return rows }})
	line := 0
	for _, batch := range [][]int{{1, 1, 2}, {3, 4, -5, 6, -7}, {-8, 9}} {
		for _, id := range batch {
			line++
			keys.written.add([]any{value.Of("id", id)}, line)
		}
		if err := keys.endBatch(); err != nil {
			t.Fatal(err)
		}
	}
	present := map[int]bool{}
	first, err := keys.written.drain(func(keys []any) (int, error) {
		found := map[int]bool{}
		for _, key := range keys {
			if id := value.AsInt(value.Get(key, "id")); id > 0 {
				found[id], present[id] = true, true
			}
		}
		return len(found), nil
	})
	if err != nil || first == nil || first.Line != 6 || len(present) != 6 {
		t.Errorf("got %v, %v and the rows %v, want line 6 and 6 rows", first, err, present)
	}
}

// The digests of these texts are stored.
func TestFolded(t *testing.T) {
	for key, want := range map[string]string{"AB": `{"id":"ab"}`, "Émİ": `{"id":"emi"}`, "ΟΔΌΣ": `{"id":"οδος"}`} {
		if got := Folded(value.Of("ID", key)); got != want {
			t.Errorf("got %s for %s, want %s", got, key, want)
		}
	}
}
