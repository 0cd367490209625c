package integration_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/integration/propose"
	"signalbox.internal/node/internal/payload/xlsx/xlsxtest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/integrationapi"
)

// proposed returns a model with the settings that the editor proposes for a sample.
func (b *builder) proposed(t *testing.T, name, sample string, change func(*model.Target)) model.Model {
	t.Helper()
	m := b.newModel(t, name, model.Source{})
	change(&m.Targets[0])
	var out integrationapi.Analysis
	b.call(t, "integration-editor/analyze", integrationapi.AnalyzeRequest{Model: m, Sample: integrationapi.Sample{Content: []byte(sample)}, Detect: true}, &out)
	return b.describe(t, out.Model)
}

// expect delivers a file, and checks the run's error and then the table.
func (b *builder) expect(t *testing.T, m model.Model, content, failure, rows string) {
	t.Helper()
	if run := b.deliver(t, m, content); !strings.Contains(run.Error, failure) || (run.Error == "") != (failure == "") {
		t.Errorf("%s: got the error %q; want %q", content, run.Error, failure)
	}
	if got := b.sql(t, "SELECT * FROM "+m.Name+" ORDER BY 1"); got != rows {
		t.Errorf("%s: got the rows %q; want %q", content, got, rows)
	}
}

func TestFileThatDiffersFromTheSample(t *testing.T) {
	t.Parallel()
	b := newBuilder(t, "sqlite")
	newTable := func(target *model.Target) { target.SQL.Create = true }

	t.Run("renamed field", func(t *testing.T) {
		const sample = `[{"id":"1","email":"a@example.com","address":{"city":"Bonn"}}]`
		b.sql(t, "CREATE TABLE customers (id text PRIMARY KEY, email text, city text)")
		m := b.proposed(t, "customers", sample, func(*model.Target) {})
		base := b.save(t, m, "")
		b.expect(t, m, sample, "", "1|a@example.com|Bonn")
		b.expect(t, m, `[{"id":"1","eMail":"b@example.com","address":"Ulm"}]`, "email, address.city", "1|a@example.com|Bonn")
		m.Source.Fields[1].Optional = true
		base = b.save(t, m, base)
		b.expect(t, m, `[{"id":"1","address":{"city":""}}]`, "", "1|a@example.com|Bonn") // by default, only a null erases
		m.Targets[0].SQL.OnEmpty = "erase"
		b.save(t, m, base)
		b.expect(t, m, `[{"id":"1","address":{"city":""}}]`, "", "1|a@example.com|")
	})

	t.Run("error document and repeated element", func(t *testing.T) {
		const one, two = "<orders><order><id>1</id></order></orders>", "<orders><order><id>2</id></order><order><id>3</id></order></orders>"
		m := b.proposed(t, "orders", one, newTable)
		base := b.save(t, m, "")
		b.expect(t, m, one, "", "1")
		b.expect(t, m, "<orders><error>export failed</error></orders>", "orders.order.id", "1")
		b.expect(t, m, "<orders><order/></orders>", "no value", "1")
		b.expect(t, m, two, "repeated", "1")
		kittest.Check(t, propose.Repeat(&m, "orders.order"))
		b.save(t, m, base)
		b.expect(t, m, two, "", "1\n2\n3")
	})

	t.Run("identifiers", func(t *testing.T) {
		const header, row = "zip;phone;version;reading\n", "01067|+49351123|1.10|81.5"
		m := b.proposed(t, "places", header+"53111;4922812345;1.5;81\n", newTable)
		base := b.save(t, m, "")
		b.expect(t, m, header+"01067;+49351123;1.10;81.5\n", "", row)
		b.expect(t, m, header+"1;1;1;007\n", "would be changed", row)
		// The column stays numeric after the field's type is changed.
		m.Targets[0].Fields[3].Type, m.Targets[0].Fields[3].Guessed = "text", false
		b.save(t, m, base)
		b.expect(t, m, header+"1;1;1;1.10\n", "would be changed", row)
	})

	t.Run("workbook", func(t *testing.T) {
		sheet := func(price string) [][]string { return [][]string{{"price"}, {price}} }
		book := func(sheets ...[][]string) string { return string(xlsxtest.Workbook(sheets...)) }
		number := sheet("<c><v>1.25</v></c>")
		m := b.proposed(t, "prices", book(number, nil), newTable)
		b.save(t, m, "")
		b.expect(t, m, book(nil, sheet("<c><v>1.125</v></c>")), "", "1.125")
		b.expect(t, m, book(sheet("1,250")), "set the decimal mark", "1.125")
		b.expect(t, m, book(sheet("1.250")), "ambiguous", "1.125")
		b.expect(t, m, book(number, number), `2 sheets with data ("1", "2"); choose one with source.sheet`, "1.125")
		if got := b.proposed(t, "sheets", book(nil, number, number), newTable).Source.Sheet; got != "2" {
			t.Errorf("got the sheet %q; want the first with data", got)
		}
	})

	t.Run("invoice", func(t *testing.T) {
		for i, header := range []string{` no="R1"`, ""} {
			sample := "<invoice" + header + "><line><sku>A</sku></line><line><sku>B</sku></line></invoice>"
			m := b.proposed(t, fmt.Sprint("invoice", i), sample, func(target *model.Target) {
				target.SQL, target.HTTP, target.Example = nil, &model.HTTP{Method: "POST"}, `{"no":"","lines":[{"sku":""}]}`
			})
			if got := b.preview(t, m, sample).Data.Targets[0].Records; len(got) != 1 || strings.Count(string(got[0]), "sku") != 2 {
				t.Errorf("%s: got %s; want one request with both lines", sample, got)
			}
		}
	})
}
