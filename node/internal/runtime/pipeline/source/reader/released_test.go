package reader

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"signalbox.internal/node/internal/payload/xlsx/xlsxtest"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/identify"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

type sample struct {
	name     string
	settings Settings
	content  string
}

// repeat joins the results of a format for the numbers from 0, which is its only argument.
func repeat(count int, format string) string {
	var text strings.Builder
	for i := range count {
		fmt.Fprintf(&text, format, i)
	}
	return text.String()
}

func zipped(t *testing.T, namesAndContents ...string) string {
	t.Helper()
	var data bytes.Buffer
	archive := zip.NewWriter(&data)
	for i := 0; i < len(namesAndContents); i += 2 {
		entry, err := archive.Create(namesAndContents[i])
		if err == nil {
			_, err = io.WriteString(entry, namesAndContents[i+1])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return data.String()
}

func samples(t *testing.T) []sample {
	t.Helper()
	csv, jsonl, orders := Settings{Format: "csv"}, Settings{Format: "jsonl"}, Settings{Format: "xml", Records: []string{"orders", "order"}}
	long := strings.Repeat("x", 200)
	deep := strings.Repeat(`{"b": 0, "a": [`, 9) + `{"y": 1.0, "2": "}", "1": 1}` + strings.Repeat("]}", 9)
	workbook := string(xlsxtest.Workbook([][]string{{"b", "2", "a"}, {"x", `<c><v>1.50</v></c>`, "ü"}, {"x", `<c t="e"><v>#N/A</v></c>`}}))
	const message = "MSH|^~\\&|A|B|C|D|20270101||ADT^A01|%d|P|2.5\rPID|1||7~8||M\\T\\ller^Jo\r"
	return []sample{
		{"rows.csv", csv, "b,a\n" + repeat(2500, "%d,x\n")},
		{"wide.csv", csv, "b,10,\"a\"\"\",2,$blob\n" + repeat(2500, "%d,\"\\ \"\"ü\t\x01\x7f\u2028\n\",,"+long+",x\n")},
		{"equal.csv", csv, "a;b\n1;2\n1;2\n1;2;3\n\xff;2\na;b\n1;2"},
		{"totals.csv", Settings{Format: "csv", SkipLast: 1, Footer: "End"}, "name,sum\na,1\nb,2\nTotal,3\nEnd,\n"},
		{"bare.csv", Settings{Format: "csv", NoHeader: true}, repeat(1500, "%d,a,b,c,d,e,f,g,h,i,"+long+"\n")},
		{"empty.csv", csv, "a,b\n"},
		{"two.zip", csv, zipped(t, "x/1.csv", "a,b\n1,2\n", "2.csv", "b,a\n2,1\n3,4")},
		{"styled.jsonl", jsonl, repeat(2500, `{ "b": %d.50, "a": "\u00fc\/ \ud800", "3": [1E3, -0, 12345678901234567890, {}], "c": "`+long+`" }`+"\n")},
		{"odd.jsonl", jsonl, "7.0\n \"a\" \n[1, 2]\n{\"a\":1,\"a\":1}\n{\"a\":1,\"a\":2}\n{\"a\":\nnull\n" + deep + "\n"},
		{"list.json", Settings{Format: "json", Records: []string{"items"}}, `{"items": [` + repeat(1500, "\n  {\"n\": %d.0, \"t\": \""+long+"\"},") + "{}]}"},
		{"whole.json", Settings{Format: "json"}, " {\"b\": 1.10,\n\"a\": [true]}\n"},
		{"orders.xml", orders, `<orders xmlns:p="urn:p">` + repeat(2500, "\n<order id='%d' p:k=\"a\tb\"><b>M&#252; &amp; \"x\"\r\n</b><p:l><n/></p:l><a> "+long+"</a><p:l>1</p:l></order>") + "</orders>"},
		{"odd.xml", orders, "<orders><order>a</order><order/>\n<order>a<b/>c<![CDATA[<]]><!-- x --></order>\n<order><a>&x;</a></order><order><a></order>\n<order>" +
			strings.Repeat("<b/><a>", 20) + strings.Repeat("</a>", 20) + "</order></orders>"},
		{"cut.xml", orders, "<orders>" + repeat(1200, "<order><a>%d</a></order>\n") + "<order><a>"},
		{"whole.xml", Settings{Format: "xml"}, `<r b="1"><a>1</a><a>2</a></r>`},
		{"book.xlsx", Settings{Format: "xlsx"}, workbook},
		{"bare.xlsx", Settings{Format: "xlsx", NoHeader: true}, workbook},
		{"fixed.txt", Settings{Format: "fixed", Columns: "b:1-4,a:5-6"}, repeat(1200, "%4dü\"\n")},
		{"lines.txt", Settings{Format: "lines"}, "a\n\n\"b\"\na"},
		{"text.txt", Settings{Format: "text"}, "a <b>\n\u2028"},
		{"batch.hl7", Settings{Format: "hl7"}, repeat(1200, message)},
		{"exact.hl7", Settings{Format: "hl7", ExactHL7: true}, repeat(2, message)},
	}
}

func newRun(t testing.TB) *pipeline.Run {
	t.Helper()
	blobs := service.NewBlobs(nil)
	t.Cleanup(blobs.Close)
	return &pipeline.Run{Call: pipeline.NewCall(pipeline.Environment{Context: t.Context(), Blobs: blobs})}
}

func (s sample) open(t testing.TB) *Input {
	t.Helper()
	run := newRun(t)
	blob, err := run.Blobs.Attach(strings.NewReader(s.content), int64(len(s.content)), "", s.name, nil)
	if err != nil {
		t.Fatal(err)
	}
	input, err := Open(run, blob, s.settings)
	if err != nil {
		t.Fatal(err)
	}
	return input
}

func describe(name string, b *Batch) string {
	short := func(v any) string { return identify.Hash(fmt.Sprint(v))[:12] }
	return fmt.Sprintf("%s: %d records %s, IDs %s, lines %s, entry %q, end %q, cut %t, skipped %d, totals %v, errors %v\n", name,
		len(b.Records), short(value.JSON(b.Records)), short(b.IDs), short(b.Lines), b.Entry, b.End, b.MayBeCut, b.Skipped, b.Totals, b.Errors)
}

// The expected batches were recorded with an earlier release, whose stored progress depends on them. Never update them.
func TestBatchesAreThoseOfEarlierReleases(t *testing.T) {
	released, err := os.ReadFile("testdata/released.txt")
	if err != nil {
		t.Fatal(err)
	}
	var got strings.Builder
	for _, s := range samples(t) {
		for batch, err := range s.open(t).Batches(t.Context()) {
			if err != nil {
				fmt.Fprintf(&got, "%s: %v\n", s.name, err)
				break
			}
			got.WriteString(describe(s.name, batch))
		}
	}
	if got.String() != string(released) {
		t.Errorf("got:\n%s\nwant:\n%s", &got, released)
	}
}

func TestALargeRecordFailsTheInput(t *testing.T) {
	large := strings.Repeat("x", maxRecord)
	const limit = "the record is larger than the limit of 4194304 bytes"
	for _, c := range []struct {
		format, content, want string
	}{
		{"csv", "a,b\n1," + large + "\n", "line 2: " + limit + "; split it, or check source.format"},
		{"jsonl", `"` + large + `"`, "line 1: " + limit + "; split it, or check source.format"},
		{"xml", "<r><a>" + large + "</a></r>", "line 1: " + limit + "; set source.records to the repeated element"},
		{"csv", "a,b\n1," + strings.Repeat("\x01", maxRecord/2) + "\n", "line 2: " + errExpanded.Error()},
	} {
		var got error
		for _, got = range (sample{"", Settings{Format: c.format, Records: []string{"r", "a"}}, c.content}).open(t).Batches(t.Context()) {
			if got != nil {
				break
			}
		}
		if e := pipeline.Failure(got, service.CodeInvalid); e == nil || e.Message != "cannot read the input: "+c.want {
			t.Errorf("%s: got %v; want %s", c.format, got, c.want)
		}
	}
}
