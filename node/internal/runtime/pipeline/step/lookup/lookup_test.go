package lookup

import (
	"strings"
	"testing"
	"unsafe"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

func TestABatchQueriesEachKeyOnce(t *testing.T) {
	var keys []string
	host := func(op string, args []byte) ([]byte, error) {
		if op == "sql.dialect" {
			return []byte(`{"dialect":"sqlite"}`), nil
		}
		keys = append(keys, value.AsString(value.Get(new(value.Parser).ParseValid(string(args)), "params", "keys")))
		return []byte(`{"rows":[{"signalbox_position":0,"name":"Ada","unused":1},
			{"signalbox_position":1,"name":"Bo"},{"signalbox_position":1,"name":"Cy"}]}`), nil
	}
	run := &pipeline.Run{Call: pipeline.NewCall(pipeline.Environment{Host: host})}
	transform, err := New("$c", Options{
		Table:  &Table{TableName: pipeline.TableName{Connection: "db", Driver: "sqlite", Table: "crm"}},
		Fields: []string{"name"}, OnMissing: Skip,
		Params: func(_ *pipeline.Run, record any, _ *pipeline.Meta, _ any) (*value.Object, error) {
			if value.Get(record, "id") == "bad" {
				return nil, reject.Reason{Text: "no key"}.New()
			}
			return value.AsObject(record), nil
		},
	}).Start(run, nil)
	if err != nil {
		t.Fatal(err)
	}
	ids := []string{"a", "bad", "b", "a", "c", "d", ""}
	const found = `{"id":"a","$c":{"name":"Ada"}}`
	want := []string{found, "no key", `the lookup "c" in crm has several matches for id = "b"`, found, "null", "null", "null"}
	for range 2 {
		for _, id := range ids {
			if err := transform.Announce(value.Of("id", id), nil); err != nil {
				t.Fatal(err)
			}
		}
		for i, id := range ids {
			result, err := transform.Apply(value.Of("id", id), nil)
			got := value.JSON(result)
			if err != nil {
				got = run.Sentence(err)
			}
			if got != want[i] {
				t.Errorf("record %d: got %s, want %s", i, got, want[i])
			}
		}
	}
	if got := strings.Join(keys, " "); got != `["a","b","c","d"]` {
		t.Errorf("the queries had the keys %s", got)
	}
}

func TestACacheRetainsNoPartOfItsInput(t *testing.T) {
	text := strings.Repeat("x", 1000)[:4]
	findOne := func(*value.Object) ([]any, error) { return []any{value.Of("name", text)}, nil }
	c := newCache(&pipeline.Run{Call: pipeline.NewCall(pipeline.Environment{})}, findOne, nil)
	if _, err := c.find(value.Of("id", text)); err != nil || len(c.singles) != 1 {
		t.Fatalf("got %v and %d entries", err, len(c.singles))
	}
	for id, rows := range c.singles {
		for _, retained := range []string{value.AsString(id), value.AsString(value.Get(rows[0], "name"))} {
			if retained != text || unsafe.StringData(retained) == unsafe.StringData(text) {
				t.Errorf("%q is not a copy of %q", retained, text)
			}
		}
	}
}
