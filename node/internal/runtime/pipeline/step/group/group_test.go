package group

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

func field(name string) pipeline.Func[any] {
	return func(_ *pipeline.Run, record any, _ *pipeline.Meta) (any, error) { return value.Get(record, name), nil }
}

// groupsOf groups items by their field k, and returns the batches.
func groupsOf(t *testing.T, step pipeline.Group, items []*pipeline.Item) (batches [][]*pipeline.Item) {
	t.Helper()
	blobs := service.NewBlobs(service.NewSpool(t.TempDir(), 1<<30))
	t.Cleanup(blobs.Close)
	step.By = func(_ *pipeline.Run, record any, _ *pipeline.Meta) ([]any, error) {
		return []any{value.Get(record, "k")}, nil
	}
	run := &pipeline.Run{Call: pipeline.NewCall(pipeline.Environment{Blobs: blobs})}
	g := New(run, &step, "steps.0", func(*pipeline.Item) *pipeline.Meta { return &pipeline.Meta{} })
	for batch := range slices.Chunk(items, pipeline.BatchSize) {
		if err := g.Add(batch); err != nil {
			t.Fatal(err)
		}
	}
	for batch, err := range g.Batches() {
		if err != nil {
			t.Fatal(err)
		}
		batches = append(batches, batch)
	}
	return batches
}

func itemsOf(records ...string) (items []*pipeline.Item) {
	for i, text := range records {
		record := new(value.Parser).ParseValid(text)
		items = append(items, &pipeline.Item{ID: fmt.Sprint("id", i), Line: i + 1, Source: record, Record: record})
	}
	return items
}

// Runs of earlier releases resume only while members have these sizes.
func TestStoredSizeOfMembers(t *testing.T) {
	source := value.Of("a", "é\n")
	problem := &store.Problem{Stage: "steps.0", Line: 7, Reason: "no", Code: "refused", Params: map[string]string{"reason": "no"}}
	for want, item := range map[string]*pipeline.Item{
		`["x",7,2,{"a":"é\n"},null,null]`:                                       {Record: source},
		`["x",7,2,{"a":"é\n"},{"a":"é\n"},null,0]`:                              {Record: source.Merge(nil), Claims: []int{0}},
		`["x",7,2,{"a":"é\n"},null,{"stage":"steps.0","line":7,"reason":"no"}]`: {Record: source, Problem: problem},
	} {
		item.ID, item.Line, item.Source = "x", 7, source
		var members memberStore
		if group, err := members.add([]byte("key"), item, 2); err != nil || int(group.bytes) != len(want) {
			t.Errorf("got %d bytes and %v for %s, want the %d of %s", group.bytes, err, members.pending, len(want), want)
		}
	}
}

func TestGroupHasRowsTotalsAndHeader(t *testing.T) {
	step := pipeline.Group{
		Rows: true, Header: []pipeline.HeaderField{{Name: "h", Path: []string{"h"}}},
		Totals: []pipeline.Total{{Field: "$sum", Op: "sum", Value: field("n")}, {Field: "$max", Op: "max", Value: field("n")}, {Field: "$count", Op: "count"}},
	}
	items := itemsOf(`{"k":1,"n":"9.5"}`, `{"k":2}`, `{"k":1,"n":"10","h":"x"}`, `{"k":2}`)
	items[3].Problem = &store.Problem{Stage: "steps.0", Line: 4, Reason: "no", Code: "refused"}
	groups := groupsOf(t, step, items)[0]
	want := `{"k":1,"n":"9.5","$rows":[{"k":1,"n":"9.5"},{"k":1,"n":"10","h":"x"}],"$sum":"19.5","$max":"10","$count":2,"h":"x"}`
	if got := value.JSON(groups[0].Record); got != want || groups[0].Problem != nil {
		t.Errorf("got %s with the problem %v, want %s", got, groups[0].Problem, want)
	}
	if problem := groups[1].Problem; problem == nil || problem.Code != "refused" || problem.Line != 4 {
		t.Errorf("got the problem %v, want that of line 4 with its code", problem)
	}
	slices.Reverse(items)
	if again := groupsOf(t, step, items)[0]; again[1].ID != groups[0].ID || groups[0].ID == groups[1].ID {
		t.Errorf("got the IDs %s and %s, and %s for the first with its members reversed", groups[0].ID, groups[1].ID, again[1].ID)
	}
}

func TestLargeGroupIsStreamed(t *testing.T) {
	const row = `{"k":1}`
	items := itemsOf(append(slices.Repeat([]string{row}, maxGroupRecords+1), `{"k":2}`)...)
	batches := groupsOf(t, pipeline.Group{Rows: true, Streamed: true}, items)
	if len(batches) != 1 || len(batches[0]) != 2 {
		t.Fatalf("got %d batches, want one with both groups", len(batches))
	}
	large := batches[0][0]
	blob, _ := value.AsBlob(value.Get(large.Record, "$rows"))
	if size := len(strings.Repeat(row+"\n", large.Count)); int(blob.Size) != size || large.Count != maxGroupRecords+1 {
		t.Errorf("got %d members in %d bytes", large.Count, blob.Size)
	}
	if large.Source != nil || len(large.Members) != maxRetained {
		t.Errorf("got %d retained members, want %d and no source", len(large.Members), maxRetained)
	}
}

func TestScatteredMembersAreReadInGroupOrder(t *testing.T) {
	const groupCount, count = 70, 4200
	padding := strings.Repeat("x", 3*aheadBytes/count)
	records := make([]string, count)
	for i := range records {
		records[i] = fmt.Sprintf(`{"k":%d,"n":%d,"p":%q}`, i%groupCount, i, padding[:i*7919%len(padding)])
	}
	groups := slices.Concat(groupsOf(t, pipeline.Group{Rows: true}, itemsOf(records...))...)
	if len(groups) != groupCount {
		t.Fatalf("got %d groups, want %d", len(groups), groupCount)
	}
	for i, want := range records {
		if got := value.JSON(groups[i%groupCount].Members[i/groupCount]); got != want {
			t.Fatalf("got the member %.40s, want %.40s", got, want)
		}
	}
}
