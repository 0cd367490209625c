package integration_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/payload/xlsx/xlsxtest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/serviceapi"
)

const (
	germanInvoices  = "no;due;amount\nR1;15/03/2027;12,50\nR2;02/03/2027;1.249,00\n"
	englishInvoices = "no,due,amount\nR3,03/04/2027,7\nR4,03/15/2027,8\nR5,03/03/2027,3.125\nR6,03/03/2027,12.50\n"
	germanRows      = "R1|2027-03-15|12.500\nR2|2027-03-02|1249.000"
)

// invoices returns the proposed model for a new table of invoices.
func (b *builder) invoices(t *testing.T, name string) model.Model {
	t.Helper()
	b.sql(t, "CREATE TABLE "+name+" (no text PRIMARY KEY, due date, amount numeric(12,3))")
	return b.proposed(t, name, germanInvoices, func(*model.Target) {})
}

func zipOf(t *testing.T, files ...string) string {
	t.Helper()
	var out bytes.Buffer
	archive := zip.NewWriter(&out)
	for i, content := range files {
		w, err := archive.Create(fmt.Sprintf("%d.csv", i+1))
		kittest.Check(t, err)
		_, err = w.Write([]byte(content))
		kittest.Check(t, err)
	}
	kittest.Check(t, archive.Close())
	return out.String()
}

func TestFileInAnotherNotation(t *testing.T) {
	t.Parallel()
	b := newBuilder(t, "postgres")

	t.Run("table", func(t *testing.T) {
		m := b.invoices(t, "invoices")
		b.save(t, m, "")
		b.expect(t, m, germanInvoices, "", germanRows)
		b.expect(t, m, englishInvoices, `"due" should have the format dd/MM/yyyy, but has "03/15/2027" in line 3, so "03/04/2027" in line 2 could be misread; the column "amount" should have a decimal comma`, germanRows)

		late := "no;due;amount\n" + strings.Repeat("L;15/03/2027;3.125\n", 2500)
		b.expect(t, m, late+"A;15/03/2027;0.5\nB;15/03/2027;12.50\n", `"0.5" in line 2502 and "12.50" in line 2503`, germanRows)
		b.expect(t, m, zipOf(t, "no;due;amount\nZ;15/03/2027;1,5\n", englishInvoices), "2.csv has another notation", germanRows)
		b.expect(t, m, "no;due;amount\nR7;03/04/2027;1.000\nR8;03/04/2027;12.50\n", `"1.000" in line 2 could be misread`, germanRows)

		_, text := admin(t, b.Node, "integration-editor/preview", integrationapi.PreviewRequest{Model: m, Sample: &integrationapi.Sample{Content: []byte(englishInvoices)}})
		if !strings.Contains(text, "has another notation") {
			t.Errorf("the preview does not fail like a run: %.500s", text)
		}
	})

	t.Run("code of an earlier release", func(t *testing.T) {
		m := b.invoices(t, "released")
		b.save(t, m, "")
		files := generate.Generate(m).Files
		earlier := kittest.Must(os.ReadFile("testdata/uncheckednotation.ts"))(t) // it lists no columns to check
		files["src/integration.ts"] = generate.Stamp("//", string(earlier))
		source := api.Package{Name: m.Name, Files: map[string]api.File{}}
		for name, text := range files {
			source.Files[name] = api.File{Text: text}
		}
		_, err := b.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{source}}))
		kittest.Check(t, err)
		b.expect(t, m, englishInvoices, "has another notation", "")
		b.expect(t, m, germanInvoices, "", germanRows)
	})

	t.Run("text and other notations", func(t *testing.T) {
		const header = "id;version;price;weight\n"
		m := b.proposed(t, "parts", header+"A;1.10;2,5;1,5\n", func(target *model.Target) { target.SQL.Create = true })
		m.Targets[0].Fields[3].Value.Read = "point"
		m.Source.SkipLast = 2
		b.save(t, m, "")
		b.expect(t, m, header+"A;1.10;2;0.5\nB;2.5;3;1.5\nSum;;5.0;\nMean;;2.5;\n", "", "A|1.10|2|0.5\nB|2.5|3|1.5")
	})

	t.Run("edited text", func(t *testing.T) {
		m := b.invoices(t, "edited")
		replace := func(field, old, replacement string) *model.Value {
			return &model.Value{Op: "replace", Args: []model.Value{{From: field}, {Constant: old}, {Constant: replacement}}}
		}
		m.Targets[0].Fields[1].Value = replace("due", "-", "/")
		m.Targets[0].Fields[2].Value = replace("amount", ".", ",")
		b.save(t, m, "")
		b.expect(t, m, "no;due;amount\nA;03-04-2027;1\nB;03-15-2027;2\nC;03-16-2027;3\n", `"due" should have the format`, "")
		b.expect(t, m, "no;due;amount\nA;15-03-2027;0.5\nB;03-04-2027;1.5\n", "", "A|2027-03-15|0.500\nB|2027-04-03|1.500")
	})

	t.Run("parts of a text", func(t *testing.T) {
		m := b.invoices(t, "pieces")
		m.Targets[0].Fields[1].Value = &model.Value{Op: "substring", Args: []model.Value{{From: "due"}, {Constant: "-10"}}}
		m.Targets[0].Fields[2].Value = &model.Value{Op: "split", Args: []model.Value{{From: "amount"}, {Constant: "/"}, {Constant: "2"}}}
		b.save(t, m, "")
		b.expect(t, m, "no;due;amount\nA;Sa 03/04/2027;1/1\nB;Mo 03/15/2027;1/2\nC;Tu 03/16/2027;1/3\n", `"due" should have the format`, "")
		b.expect(t, m, "no;due;amount\nA;15/03/2027;1,5/3.125\nB;15/03/2027;1,5/0.5\nC;15/03/2027;1,5/1.5\n", `"amount" should have a decimal comma`, "")
		b.expect(t, m, "no;due;amount\nA;Mo 15/03/2027;0.5/1,5\nB;Sa 03/04/2027;1.5/3.125\n", "", "A|2027-03-15|1.500\nB|2027-04-03|3125.000")
	})

	for format, files := range map[string][2]string{
		"xml": {
			`<all><row><no>A</no><amount unit="kg">1,5</amount></row><row><no>B</no><amount unit="kg">2</amount></row></all>`,
			`<all><row><no>C</no><amount unit="kg">3.125</amount></row><row><no>D</no><amount>0.5</amount></row><row><no>E</no><amount unit="kg">1.5</amount></row></all>`,
		},
		"xlsx": {
			string(xlsxtest.Workbook([][]string{{"no", "amount"}, {"A", "1,5"}, {"B", "2"}})),
			string(xlsxtest.Workbook([][]string{{"no", "amount"}, {"C", "3.125"}, {"D", "0.5"}, {"E", "1.5"}})),
		},
	} {
		t.Run(format, func(t *testing.T) {
			m := b.proposed(t, "in_"+format, files[0], func(target *model.Target) { target.SQL.Create = true })
			b.save(t, m, "")
			if run := b.deliver(t, m, files[0]); run.Error != "" {
				t.Fatal(run.Error)
			}
			b.expect(t, m, files[1], "should have a decimal comma", b.sql(t, "SELECT * FROM "+m.Name+" ORDER BY 1"))
		})
	}

	t.Run("parsed message", func(t *testing.T) {
		m := b.invoices(t, "posted")
		m.Source.Format, m.Source.Records, m.Source.Channel = "json", "rows[]", map[string]any{"path": "/posted"}
		b.save(t, m, "")
		const body = `{"rows":[{"no":"A","due":"03/15/2027","amount":1.5},{"no":"B","due":"03/16/2027","amount":"3.125"}]}`
		got, err := nodetest.TryDo(t.Context(), http.MethodPost, b.Traffic+"/posted", body, "Content-Type", "application/json")
		if err != nil || got.Status != http.StatusUnprocessableEntity || !strings.Contains(fmt.Sprint(got), "the input has another notation") {
			t.Errorf("got %+v, %v; want the notation's error", got, err)
		}
	})

	t.Run("sample with two notations", func(t *testing.T) {
		const sample = "station;lat;lon;fee;deposit\nA;52.52;13.405;12,50;1,00\nB;48.137;11.575;3,99;2,00\n"
		m := b.newModel(t, "stations", model.Source{})
		m.Targets[0].SQL.Create = true
		analyze := func(want string) {
			t.Helper()
			var out integrationapi.Analysis
			b.call(t, "integration-editor/analyze", integrationapi.AnalyzeRequest{Model: m, Sample: integrationapi.Sample{Content: []byte(sample)}, Detect: true}, &out)
			var got []string
			for _, question := range out.Questions {
				got = append(got, question.At+" "+question.Code)
			}
			m = out.Model
			if strings.Join(got, ", ") != want {
				t.Errorf("got the questions %q; want %s", got, want)
			}
		}
		analyze("source.fields.1.read column_notation, source.fields.2.read ambiguous_column")
		m.Source.Fields[2].Read = "point"
		analyze("source.fields.1.read column_notation")
		m.Steps = []model.Step{{Filter: &model.Condition{Field: "lon", Is: "less", Value: "12"}}}
		m = b.describe(t, m)
		b.save(t, m, "")
		b.expect(t, m, sample, "", "B|48.137|11.575|3.99|2.00")
	})
}
