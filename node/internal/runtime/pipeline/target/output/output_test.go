package output

import (
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

func newRun(tb testing.TB) *pipeline.Run {
	blobs := service.NewBlobs(service.NewSpool(tb.TempDir(), 1<<30))
	tb.Cleanup(blobs.Close)
	return &pipeline.Run{Call: pipeline.NewCall(pipeline.Environment{Context: tb.Context(), Blobs: blobs}), Meta: &pipeline.Meta{}}
}

func parse(tb testing.TB, text string) any {
	tb.Helper()
	v, err := value.Parse([]byte(text))
	if err != nil {
		tb.Fatal(err)
	}
	return v
}

// written checks a result, and returns the bytes of its file.
func written(run *pipeline.Run, options Options, result any) (content string, err error) {
	w := New(options, func(*pipeline.Run) (Deliver, error) {
		return func(file service.Blob, _ string, _ any) error {
			r, err := run.Blobs.Open(file)
			if err != nil {
				return err
			}
			data, err := io.ReadAll(r)
			content = string(data)
			return err
		}, nil
	})
	if err := w.Check(run, result); err != nil {
		return "", err
	}
	send, err := w.Request.Start(run)
	if err == nil {
		_, err = send(result, "key", "")
	}
	return content, err
}

func fileOf(content any) any { return value.Of("name", "a", "content", content) }

func TestFormats(t *testing.T) {
	const declaration = `<?xml version="1.0" encoding="UTF-8"?>` + "\n"
	const header = `{"MSH":{"1":"|","2":"^~\\&","10":"7"}}`
	for _, c := range []struct {
		options       Options
		content, want string
	}{
		{Options{Format: "csv"}, `[{"a":1e21,"b":"x,y"},{"c":[1],"a":null,"b":true}]`, "a,b,c\n1000000000000000000000,\"x,y\",\n,true,[1]\n"},
		{Options{Format: "csv", Header: new(false)}, `[{"a":"","b":null},{"a":"\ud800","b":" x"}]`, "\"\",\n\ufffd,\" x\"\n"},
		{Options{Format: "csv", Columns: []Column{{Name: "b"}, {Name: "a"}}}, `[]`, "b,a\n"},
		{Options{Format: "csv", For: Spreadsheet, Delimiter: ";"}, `{"=a":"-1,5","b":"-x"}`, "\ufeff'=a;b\r\n-1,5;'-x\r\n"},
		{Options{Format: "csv", Charset: "latin1"}, `{"a":"ä"}`, "a\n\xe4\n"},
		{Options{Format: "json"}, `[]`, "[]\n"},
		{Options{Format: "json"}, `[{"b":1,"2":2},3]`, `[{"2":2,"b":1},3]` + "\n"},
		{Options{Format: "json"}, `{"a":1}`, `{"a":1}` + "\n"},
		{Options{Format: "xml"}, `{"a":{"@b":1}}`, declaration + "<a b=\"1\"/>\n"},
		{Options{Format: "xml"}, `[{"a":1,"b":"<"},{"x:a":{"@xmlns:x":"u"}}]`, declaration + "<records>\n<record><a>1</a><b>&lt;</b></record>\n<x:a xmlns:x=\"u\"/>\n</records>\n"},
		{Options{Format: "hl7", HL7Completion: HL7Completion{SetIDs: []string{"OBX"}}}, `{"segments":[` + header + `,{"OBX":{"1":"9"}},{"OBX":{}}]}`, "MSH|^~\\&||||||||7\rOBX|1\rOBX|2\r"},
	} {
		if got, err := written(newRun(t), c.options, fileOf(parse(t, c.content))); err != nil || got != c.want {
			t.Errorf("%s of %s: got %q, %v; want %q", c.options.Format, c.content, got, err, c.want)
		}
	}
}

func TestRejectedRows(t *testing.T) {
	for _, c := range []struct {
		options       Options
		content, want string
	}{
		{Options{Format: "csv"}, `{"a":"-5","b":"+49 (30) 1","c":" -1+A1"}`, `c: " -1+A1" would run as a formula`},
		{Options{Format: "csv"}, `{"@SUM(1)":1}`, `@SUM(1): "@SUM(1)" would run as a formula`},
		{Options{Format: "jsonl", Charset: "ascii"}, `{"a":"xäö"}`, "(U+00E4) at byte 0 cannot be encoded in us-ascii"},
		{Options{Format: "xml"}, `{"a b":1,"c":2}`, `"a b" is not a valid XML name`},
		{Options{Format: "xlsx"}, `{"a":"` + strings.Repeat("😀", maxCellLength/2+1) + `"}`, "a has more than 32767 characters"},
	} {
		_, err := written(newRun(t), c.options, fileOf(parse(t, c.content)))
		if e := reject.As(err); e == nil || !strings.Contains(e.Sentence(false), c.want) {
			t.Errorf("%s: got %v, want a rejection with %q", c.options.Format, err, c.want)
		}
	}
}

func TestLargeGroupHasTheBytesOfItsRows(t *testing.T) {
	run := newRun(t)
	var rows []any
	for i := range 3 * partSize / 100 {
		rows = append(rows, value.Of("n", i, "text", strings.Repeat("ä", 50)))
	}
	blob, err := run.Blobs.Write("", "", func(w io.Writer) error { return WriteRows(w, rows) })
	if err != nil {
		t.Fatal(err)
	}
	parts := 0
	mapping := InParts(func(_ *pipeline.Run, record any, _ *pipeline.Meta) ([]any, error) {
		parts++
		return []any{fileOf(value.Get(record, "$rows"))}, nil
	}, nil)
	results, err := mapping(run, value.Of("$rows", value.OfBlob(blob)), run.Meta)
	if err != nil || len(results) != 1 || parts != 4 {
		t.Fatalf("got %d results from %d parts, %v; want 1 from 4", len(results), parts, err)
	}
	options := Options{Format: "csv", Charset: "utf-16"}
	got, err := written(run, options, results[0])
	if want, _ := written(run, options, fileOf(rows)); err != nil || got != want {
		t.Errorf("got %d bytes, %v; want the same %d as for a list", len(got), err, len(want))
	}
	if marks := strings.Count(got, "\xfe\xff"); marks != 1 {
		t.Errorf("got %d byte order marks, want 1", marks)
	}
}

func randomXML(random *rand.Rand, depth int) any {
	names := []string{"a", "b-1", "_c.d", "Fault", "faultcode", "xml", "@a", "@b", "#text", "@xmlns", "#children", "1", "ä", "x:y"}
	scalars := []any{nil, value.Null, "", " ", "x", "<&>\"'\r\n\t", "ä😀", true, value.Number("1e-7"), value.Number("0"), "\x01", "\uffff", "{u}a"}
	switch kind := random.IntN(4); {
	case depth == 0 || kind == 0:
		return scalars[random.IntN(len(scalars))]
	case kind == 1:
		list := make([]any, random.IntN(3))
		for i := range list {
			list[i] = randomXML(random, depth-1)
		}
		return list
	}
	var object value.Builder
	for range random.IntN(4) {
		object.Set(names[random.IntN(len(names))], randomXML(random, depth-1))
	}
	return object.Object()
}

func TestPlainXMLEqualsThatOfTheLibrary(t *testing.T) {
	random, compared := rand.New(rand.NewPCG(1, 2)), 0
	for range 50_000 {
		name, content := elementOf(randomXML(random, 3))
		if !isPlainRow(name, content) {
			continue
		}
		compared++
		want, err := pipeline.FormatXML(value.Of(name, content), false)
		if got := string(appendPlain(nil, name, content)); err != nil || got != want {
			t.Fatalf("%s: got %q; want %q, %v", value.JSON(content), got, want, err)
		}
	}
	if compared < 5000 {
		t.Errorf("only %d rows were plain", compared)
	}
}

func BenchmarkRow(b *testing.B) {
	rows := make([]any, pipeline.BatchSize)
	row := parse(b, `{"id":"12345","name":"Müller GmbH","city":"Berlin","amount":-12.5,"date":"2026-01-31","total":"-25.00"}`)
	for i := range rows {
		rows[i] = row
	}
	for _, format := range []string{"csv", "jsonl", "xml"} {
		b.Run(format, func(b *testing.B) {
			run := newRun(b)
			for b.Loop() {
				if _, err := written(run, Options{Format: format}, fileOf(rows)); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(rows)), "ns/row")
		})
	}
}
