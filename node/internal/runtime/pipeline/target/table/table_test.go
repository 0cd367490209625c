package table

import (
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

func TestRejectionsFollowTheCodesOfTheDatabase(t *testing.T) {
	const sentence = "db: doppelter Schlüsselwert {x}"
	for _, c := range []struct {
		driver, code string
		details      map[string]any
		want         string
	}{
		{"postgres", service.CodeSQL, map[string]any{"constraint": "unique", "sqlstate": "23505"}, "duplicate_key"},
		{"mysql", service.CodeSQL, map[string]any{"constraint": "foreign_key", "number": 1452}, "reference_missing"},
		{"postgres", service.CodeSQL, map[string]any{"sqlstate": "22001"}, "value_rejected"},
		{"mysql", service.CodeSQL, map[string]any{"sqlstate": "HY000", "number": 1366}, "value_rejected"},
		{"sqlite", service.CodeSQL, map[string]any{"number": 19 | 7<<8}, "value_rejected"},
		{"sqlite", service.CodeArguments, map[string]any{}, "value_rejected"},
		{"postgres", service.CodeSQL, map[string]any{"sqlstate": "42P01"}, ""},
		{"sqlite", service.CodeSQL, map[string]any{"number": 1366}, ""},
		{"postgres", service.CodeOutgoing, map[string]any{"sqlstate": "23505"}, ""},
	} {
		c.details["row"] = 0
		got := rejection(c.driver, &service.Error{Code: c.code, Message: sentence + " (row at index 0)", Details: c.details})
		if (got == nil) != (c.want == "") || got != nil && (got.Code != c.want || got.Sentence(false) != sentence) {
			t.Errorf("%s %s %v: got %+v, want %q", c.driver, c.code, c.details, got, c.want)
		}
	}
}

func TestRowsWithOneKeyStayInOrder(t *testing.T) {
	rows := value.AsList(new(value.Parser).ParseValid(`[{"id":1,"a":1},{"id":2},{"id":3,"a":3},{"id":2,"a":2},{"id":4}]`))
	groups, isReordered := groupByEmpty(rows, []Column{{Name: "a", Optional: true}}, []string{"id"})
	const want = `[[{"id":1,"a":1},{"id":3,"a":3}],[{"id":2}],[{"id":2,"a":2}],[{"id":4}]]`
	if got := value.JSON(groups); got != want || !isReordered {
		t.Errorf("got %s, reordered: %v", got, isReordered)
	}
}

// database is a SQLite catalog whose table has the column amount.
type database struct {
	columnType string
	queries    int
}

func (d *database) prepare(w pipeline.Writer, env pipeline.Environment) error {
	env.Host = func(op string, args []byte) ([]byte, error) {
		if op == "sql.dialect" {
			return []byte(`{"dialect":"sqlite"}`), nil
		}
		d.queries++
		if !strings.Contains(string(args), "pragma_table_") {
			return []byte(`{"rows":[]}`), nil
		}
		return []byte(`{"rows":[{"name":"amount","type":"` + d.columnType + `"}]}`), nil
	}
	run := &pipeline.Run{Call: pipeline.NewCall(env)}
	run.Durable = true
	return w.Table.Prepare(run)
}

func TestOnlyMessagesOfOneTargetShareItsCheck(t *testing.T) {
	options := Options{
		TableName: pipeline.TableName{Connection: "db", Driver: "sqlite", Table: "orders"},
		Mode:      Insert, Columns: []Column{{Name: "amount", Assumed: "text"}},
	}
	w, db := New(options), &database{columnType: "text"}
	if err := db.prepare(w, pipeline.Environment{}); err != nil || db.queries == 0 {
		t.Fatalf("the first message: %v after %d queries", err, db.queries)
	}
	altered := &database{columnType: "real"}
	if err := altered.prepare(w, pipeline.Environment{}); err != nil || altered.queries != 0 {
		t.Errorf("the next message: %v after %d queries", err, altered.queries)
	}
	if err := altered.prepare(New(options), pipeline.Environment{}); !reject.Is(err) {
		t.Errorf("an equal target of another cluster: got %v, want a rejection", err)
	}
	if err := altered.prepare(w, pipeline.Environment{IsFile: true}); !reject.Is(err) {
		t.Errorf("a file: got %v, want a rejection", err)
	}
	if err := altered.prepare(w, pipeline.Environment{}); !reject.Is(err) {
		t.Errorf("a message after the rejection: got %v, want a rejection", err)
	}
}
