package ledger

import (
	"fmt"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline/store"
)

func TestResponsesAreDeletedWithTheirRun(t *testing.T) {
	r := newRig(t)
	texts := map[string]string{}
	for i := range 2*pageSize + 1 {
		texts[fmt.Sprint(i)] = "{}"
	}
	r.must(r.attempt(r.file("a/1", 1), nil, nil, store.Commit{Marks: ids(0, 1), Responses: texts, End: &store.End{}}).err)
	r.must(r.attempt(r.message("open"), nil, nil, store.Commit{Marks: ids(0, 1), Responses: map[string]string{"0": "{}"}}).err)
	// The file is submitted again, and its new run stores no response.
	r.must(r.attempt(r.file("a/1", 1), nil, nil, store.Commit{End: &store.End{}}).err)
	if got, want := r.entries(), len(texts)+3; got != want {
		t.Fatalf("got %d entries; want %d", got, want)
	}
	r.now = r.now.Add(keepBulk + keepMessage)
	r.must(r.ledger.pruneCursor(t.Context(), progressCursor("stock"), func(*header) bool { return true }))
	if got := r.entries(); got != 2 {
		t.Errorf("got %d entries; want the header and the response of the unfinished run", got)
	}
}
