package records_test

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/odb"
)

func sourceOf(name, content string) records.Source {
	return records.Source{
		Name: name, Content: io.NewSectionReader(strings.NewReader(content), 0, int64(len(content))),
		Stage: func(r io.Reader) (*io.SectionReader, func(), error) {
			data, err := io.ReadAll(r)
			return io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data))), func() {}, err
		},
	}
}

// each reads all records of a file.
func each(t testing.TB, s records.Source, o records.Options, yield func(entry string, r records.Record)) error {
	t.Helper()
	o.Formats = payload.RecordFormats()
	f, err := records.Open(t.Context(), s, o)
	if err != nil {
		return err
	}
	defer f.Close()
	for {
		d, err := f.Next()
		for err == nil {
			var r records.Record
			if r, err = d.Next(); err == nil {
				yield(d.Entry, r)
			}
		}
		if err != io.EOF || d.Reader == nil { //nolint:errorlint // the contract of Next
			if err == io.EOF { //nolint:errorlint // as above
				return nil
			}
			return err
		}
	}
}

// describe gives "LINE VALUE" for each record, "LINE !ERROR" for a bad one, and the final error.
func describe(t testing.TB, s records.Source, o records.Options) string {
	t.Helper()
	var all []string
	err := each(t, s, o, func(entry string, r records.Record) {
		text, _ := json.Marshal(r.Value)
		if r.Err != nil {
			text = []byte("!" + records.Reason(r.Err))
		}
		all = append(all, strings.TrimSpace(fmt.Sprintf("%s %d %s", entry, r.Line, text)))
	})
	if err != nil {
		all = append(all, "ERROR "+records.Reason(err))
	}
	return strings.Join(all, "\n")
}

func gzipped(text string) string {
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, gzip.BestSpeed)
	_, _ = io.WriteString(w, text)
	_ = w.Close()
	return b.String()
}

func zipped(pairs ...string) string {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for i := 0; i < len(pairs); i += 2 {
		entry, _ := w.Create(pairs[i])
		_, _ = io.WriteString(entry, pairs[i+1])
	}
	_ = w.Close()
	return b.String()
}

func encoded(label, text string) string {
	data, _ := charset.Encode(label, []byte(text))
	return string(data)
}

func workbook(rows string) string {
	const ns = ` xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"`
	const rel = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	const rels = `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships"><Relationship Id="r1" Type="` + rel
	return zipped("[Content_Types].xml", "<Types/>",
		"_rels/.rels", rels+`/officeDocument" Target="xl/workbook.xml"/></Relationships>`,
		"xl/_rels/workbook.xml.rels", rels+`/worksheet" Target="worksheets/s.xml"/></Relationships>`,
		"xl/workbook.xml", `<workbook`+ns+` xmlns:r="`+rel+`"><sheets><sheet name="S" sheetId="1" r:id="r1"/></sheets></workbook>`,
		"xl/worksheets/s.xml", `<worksheet`+ns+`><sheetData>`+rows+`</sheetData></worksheet>`)
}

var prices = workbook(`<row r="1"><c r="A1" t="str"><v>Prices</v></c></row>` +
	`<row r="3"><c r="B3" t="str"><v>a</v></c><c r="C3" t="str"><v>b</v></c></row>` +
	`<row r="4"><c r="B4"><v>19.899999999999999</v></c></row>` +
	`<row r="6"><c r="B6"><v>1</v></c><c r="D6"><v>2</v></c></row>`)

var (
	oldWorkbook  = "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1" + strings.Repeat("\x00", 2000)
	openDocument = zipped("mimetype", "application/vnd.oasis.opendocument.spreadsheet", "content.xml", "<a/>")
	failedLookup = workbook(`<row><c t="str"><v>a</v></c></row><row><c t="e"><v>#N/A</v></c></row><row><c><v>1</v></c></row>`)
)

func tarred(format tar.Format) string {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	_ = w.WriteHeader(&tar.Header{Name: "a.csv", Size: 8, Format: format})
	_, _ = io.WriteString(w, "a,b\n1,2\n")
	_ = w.Close()
	return b.String()
}

func fixedWidth(length int, inBytes bool) records.Options {
	return records.Options{Format: payload.Fixed, Columns: columns, RecordLength: length, BytePositions: inBytes}
}

type example struct {
	name, content string
	options       records.Options
	want          string // each line is a prefix of the actual one
}

var (
	columns = []odb.Column{{Name: "a", From: 1, To: 3}, {Name: "b", From: 5, To: 8}}
	skip2   = library.CSVOptions{Skip: 2}
)

var examples = map[string]example{
	"csv":               {"a.csv", "\ufeffa;b\r\n1;\"x\r\ny\"\r\n\r\n2;z\x1a", records.Options{}, "2 {\"a\":\"1\",\"b\":\"x\\ny\"}\n5 {\"a\":\"2\",\"b\":\"z\"}"},
	"csv title":         {"a.csv", "Prices\n\na;b\n1;2\n", records.Options{CSV: skip2}, `4 {"a":"1","b":"2"}`},
	"csv only header":   {"a.csv", "a;b\n", records.Options{}, ""},
	"csv short row":     {"a.csv", "a,b\n1\n2,3\n", records.Options{}, "2 !line 2 has 1 field\n3 {"},
	"csv stray quote":   {"a.csv", "a,b\n1,\"x\n2,y\n3,\"z\"\n4,\"w\n5,v", records.Options{}, "2 !line 4, column\n3 {\n4 {\n5 !line 5, column 3: unterminated\n6 {"},
	"csv wrong charset": {"a.csv", "a,b\n1,K\xf6ln\n2,x\n", records.Options{}, "2 !the text is not valid\n3 {"},
	"csv charset":       {"a.csv", "a,b\n1,K\xf6ln\n", records.Options{Charset: "windows-1252"}, `2 {"a":"1","b":"Köln"}`},
	"csv undefined":     {"a.csv", "a,b\n1,\x81\n", records.Options{Charset: "windows-1252"}, `2 !the text is not valid`},
	"csv utf-16":        {"a.csv", encoded("utf-16le", "\ufeffa\tb\n😀\t\ufffd\n"), records.Options{Charset: "windows-1252"}, "2 {\"a\":\"😀\",\"b\":\"\ufffd\"}"},
	"jsonl":             {"a.jsonl", "{\"a\":1}\r\n\r\n{bad\r[2]", records.Options{}, "1 {\"a\":1}\n3 !the line is not one JSON value\n4 [2]"},
	"json":              {"a.json", "[\r\n {\"a\":\n1.50},\n 9007199254740993\n]\n", records.Options{}, "2 {\"a\":1.50}\n4 9007199254740993"},
	"json path":         {"a.json", `{"x":{"items":[0]},"data":{"n":1,"items":[1],"z":[]},"y":2}`, records.Options{Path: "data/items"}, "1 1"},
	"json no key":       {"a.json", `{"x":[0]}`, records.Options{Path: "items"}, `ERROR the object that ends on line 1 has no key "items"`},
	"json object":       {"a.json", `{"items":[0]}`, records.Options{}, "ERROR line 1: expected a JSON array; set file.record"},
	"json truncated":    {"a.json", "[1,\n{\"a\"", records.Options{}, "1 1\nERROR line 2: the JSON document is truncated"},
	"json unclosed":     {"a.json", "[{}", records.Options{}, "1 {}\nERROR line 1: the JSON document is truncated"},
	"json invalid":      {"a.json", "[1,\n\n{a}]", records.Options{}, "1 1\nERROR line 3: invalid JSON"},
	"json twice":        {"a.json", "[1]\n[2]", records.Options{}, "1 1\nERROR line 1: unexpected data"},
	"xml":               {"a.xml", "<?xml version='1.0'?>\n<l v='1'>\n<i n='1'><a>x</a></i>\n<i/></l>", records.Options{}, "3 {\"@n\":\"1\",\"a\":\"x\"}\n4 \"\""},
	"xml namespaces": {
		"a.xml", `<e xmlns:p="urn:x"><h><i>0</i></h><l><p:i><p:a>x</p:a></p:i></l></e>`,
		records.Options{Path: "l/i", XML: library.XMLOptions{Namespaces: map[string]string{"q": "urn:x"}, Arrays: []string{"q:a", "q:i"}}},
		`1 {"q:a":["x"]}`,
	},
	"xml declared":    {"a.xml", "<?xml version='1.0' encoding='ISO-8859-1'?><l><i>\xf6</i></l>", records.Options{Charset: "koi8-r"}, `1 "ö"`},
	"xml bad records": {"a.xml", "<l>\n<i>A & B</i>\n<i><a></i>\n<i>ok</i></l>", records.Options{}, "2 !invalid character entity\n3 !element \"a\"\n4 \"ok\""},
	"xml mixed":       {"a.xml", "<l><head/><i/></l>", records.Options{}, "1 \"\"\nERROR line 1: the root element contains both <head> and <i>"},
	"xml misspelled":  {"a.xml", "<l><i/><i/></l>", records.Options{Path: "item"}, "ERROR the document has no element item, but <i> repeats"},
	"xml no records":  {"a.xml", "<l><head/></l>", records.Options{Path: "item"}, ""},
	"xml error page":  {"a.xml", "<error>Unavailable</error>", records.Options{}, "ERROR the root element contains text"},
	"xml truncated":   {"a.xml", "<l><i/>\n", records.Options{}, "1 \"\"\nERROR line 2: the XML document is truncated"},
	"xml entities":    {"a.xml", `<!DOCTYPE l [<!ENTITY a "b">]><l><i>&a;</i></l>`, records.Options{}, "ERROR line 1: a DOCTYPE with declarations"},
	"fixed":           {"a.txt", "T\n\nKö  1234 rest\nx\n", records.Options{Format: payload.Fixed, Columns: columns, CSV: skip2}, "3 {\"a\":\"Kö\",\"b\":\"1234\"}\n4 {\"a\":\"x\",\"b\":\"\"}"},
	"lines":           {"a.log", " a \r\n\nb", records.Options{Format: payload.Lines}, "1 \" a \"\n3 \"b\""},
	"xlsx":            {"a.xlsx", prices, records.Options{CSV: skip2, DecimalComma: true}, "4 {\"a\":\"19,9\",\"b\":\"\"}\n6 !cell D6 has a value"},
	"xlsx in zip":     {"a.zip", zipped("p.xlsx", prices), records.Options{CSV: skip2}, "p.xlsx 4 {\"a\":\"19.9\"\np.xlsx 6 !"},
	"xlsx as csv":     {"a.xlsx", prices, records.Options{Format: payload.CSV}, "ERROR the file is a workbook"},
	"xlsx named csv":  {"a.csv", prices, records.Options{}, "ERROR the file is an Office document"},
	"gzip":            {"a.CSV.gz", gzipped("a\n1\n"), records.Options{}, `2 {"a":"1"}`},
	"gzip truncated":  {"a.jsonl.gz", gzipped("1\n22")[:16], records.Options{}, "ERROR the gzip file is damaged or incomplete"},
	"zip":             {"a.zip", zipped("a.csv", "a\n1", "__MACOSX/._a.csv", "x", "e.csv", "", "d/b.json", "[2]"), records.Options{}, "a.csv 2 {\nd/b.json 1 2"},
	"zip with a note": {"a.zip", zipped("a.csv", "a\n1", "README", "x"), records.Options{}, `ERROR the zip archive contains "README"`},
	"unknown format":  {"a.dat", "x", records.Options{}, "ERROR the format cannot be determined"},

	"xml other case":    {"a.xml", "<l><Item/></l>", records.Options{Path: "item"}, "ERROR the document has no element item, but it has Item;"},
	"xml mixed case":    {"a.xml", "<l><item/>\n<Item/></l>", records.Options{Path: "item"}, "1 \"\"\nERROR line 2: the document has both item and Item"},
	"xml mixed first":   {"a.xml", "<l><Item/>\n<item/></l>", records.Options{Path: "item"}, "ERROR line 2: the document has both item and Item"},
	"json second list":  {"a.json", `{"d":{"i":[1]},"x":{"d":1},"d":null}`, records.Options{Path: "d/i"}, "1 1\nERROR line 1: the key \"d\" is repeated"},
	"json null":         {"a.json", `{"i":null}`, records.Options{Path: "i"}, "ERROR line 1: expected a JSON array"},
	"xml path case":     {"a.xml", "<e><Items><item/></Items></e>", records.Options{Path: "items/item"}, "ERROR the document has no element items/item, but it has Items/item;"},
	"xml alternating":   {"a.xml", "<l><row><a/></row><n/><row><a/></row><n/></l>", records.Options{Path: "item"}, "ERROR the document has no element item, but <row> repeats"},
	"xml cousins":       {"a.xml", "<l><from><id/></from><to><id/></to><items/></l>", records.Options{Path: "item"}, ""},
	"xml login page":    {"a.xml", "<!DOCTYPE html><html><body><form/></body></html>", records.Options{Path: "item"}, "ERROR the file is an HTML page"},
	"xml loose HTML":    {"a.xml", "<HTML><head><meta charset=utf-8></head></HTML>", records.Options{Path: "item"}, "ERROR the file is an HTML page"},
	"xml only a body":   {"a.xml", "<html><body>Sign in</body></html>", records.Options{}, "ERROR the file is an HTML page"},
	"xml rows of HTML":  {"a.xml", "<html><table><tr>x</tr></table></html>", records.Options{Path: "tr"}, `1 "x"`},
	"xml declared late": {"a.xml", "\r\n<!-- x -->\n<?xml version='1.0' encoding='UTF-8'?><l><i>Köln</i></l>", records.Options{Charset: "windows-1252"}, `3 "Köln"`},

	"zip with a text":   {"a.zip", zipped("a.csv", "a\n1", "info.txt", "Prices\nAsk"), records.Options{Format: payload.CSV}, `ERROR the zip archive contains "info.txt", which the channel cannot read; set file.entries`},
	"zip with a readme": {"a.zip", zipped("a.dat", "a\n1", "ReadMe.txt", "x\ny"), records.Options{Format: payload.CSV}, `ERROR the zip archive contains "ReadMe.txt"`},
	"zip of texts":      {"a.zip", zipped("a.txt", "a\n1", "b.001", "a\n2"), records.Options{Format: payload.CSV}, "a.txt 2 {\nb.001 2 {"},
	"zip in zip":        {"a.zip", zipped("b.dat", zipped("c.csv", "a\n1")), records.Options{Format: payload.Lines}, "ERROR the content is a ZIP archive"},
	"xls":               {"a.xls", oldWorkbook, records.Options{}, "ERROR the file is an Excel 97-2003 workbook"},
	"xls as lines":      {"a", oldWorkbook, records.Options{Format: payload.Lines}, "ERROR the file is an old or password-protected Office file"},
	"HTML named xls":    {"a.xls", "<table><tr/></table>", records.Options{}, "ERROR the file is HTML"},
	"ods":               {"a.ods", openDocument, records.Options{}, "ERROR the file is an OpenDocument file"},
	"ods as csv":        {"a.ods", openDocument, records.Options{Format: payload.CSV}, "ERROR the file is an OpenDocument file"},
	"bzip2":             {"a.csv.bz2", "BZh91AY&SY\xc1\xff", records.Options{Format: payload.CSV}, "ERROR the content is a bzip2-compressed file"},
	"like bzip2":        {"a.csv", "BZh9\n1", records.Options{}, `2 {"BZh9":"1"}`},
	"xz":                {"a.csv.xz", "\xfd7zXZ\x00\x00", records.Options{}, "ERROR the content is an xz-compressed file"},
	"tar.gz":            {"a.tar.gz", gzipped(tarred(tar.FormatGNU)), records.Options{Format: payload.CSV}, "ERROR the content is a tar archive"},
	"tar":               {"a.tar", tarred(tar.FormatUSTAR), records.Options{}, "ERROR the content is a tar archive"},

	"error cell":          {"a.xlsx", failedLookup, records.Options{}, `2 {"a":"#N/A"}` + "\n3 {"},
	"rejected error cell": {"a.xlsx", failedLookup, records.Options{RejectErrors: true}, `2 !cell A2 has the error "#N/A"` + "\n3 {"},

	"no line ends":       {"a", "A1  0012B2  0340", fixedWidth(0, false), "ERROR the file has no line ends between records"},
	"one final line end": {"a", "\nA1  0012B2  0340\r\n\x1a", fixedWidth(0, false), "ERROR the file has no line ends between records"},
	"one record":         {"a", "A1  0012   ", fixedWidth(0, false), `1 {"a":"A1","b":"0012"}`},
	"one longer line":    {"a", "A1  0012 rest\n", fixedWidth(0, false), `1 {"a":"A1","b":"0012"}`},
	"longer lines":       {"a", "A1  0012 ignored\nB2  0340 ignored", fixedWidth(0, false), "1 {\n2 {"},
	"NEL":                {"a", "A1  0012\u0085B2  0340\u0085", fixedWidth(0, false), "1 {\n" + `2 {"a":"B2","b":"0340"}`},
	"NEL in a line":      {"a", "A\u0085B 0012\nB2  0340\n", fixedWidth(0, false), "1 {\n" + `2 {"a":"B2"`},
	"lines with NEL":     {"a", "a\u0085b", records.Options{Format: payload.Lines}, "1 \"a\"\n2 \"b\""},
	"record length":      {"a", "Kö  0012B2  0340\r\n\x1a", fixedWidth(8, false), `1 {"a":"Kö","b":"0012"}` + "\n" + `2 {"a":"B2","b":"0340"}`},
	"truncated record":   {"a", "A1  0012B2  03", fixedWidth(8, false), "1 {\nERROR record 2 ends after 6 of 8 positions"},
	"undecodable record": {"a", "K\xf6  0012B2  0340", fixedWidth(8, false), "ERROR record 1: the text is not valid"},
	"bytes":              {"a", "Kö 1234\no\u0308 1234", fixedWidth(0, true), `1 {"a":"Kö","b":"1234"}` + "\n2 {\"a\":\"o\u0308\",\"b\":\"1234\"}"},
	"inside a character": {"a", "Köö 123\n", fixedWidth(0, true), `1 !the column "b" starts or ends inside a character`},
	"blank":              {"a.xml", "\ufeff\r\n", records.Options{}, ""},
}

func TestExamples(t *testing.T) {
	for name, c := range examples {
		t.Run(name, func(t *testing.T) {
			got := describe(t, sourceOf(c.name, c.content), c.options)
			lines, want := strings.Split(got, "\n"), strings.Split(c.want, "\n")
			for i := range want {
				if len(lines) != len(want) || !strings.HasPrefix(lines[i], want[i]) || c.want == "" && got != "" {
					t.Fatalf("got\n%s\nwant\n%s", got, c.want)
				}
			}
		})
	}
}

type failing struct{ io.ReaderAt }

var errDisk = errors.New("disk failure")

func (f failing) ReadAt(p []byte, offset int64) (int, error) {
	if offset > 0 {
		return 0, errDisk
	}
	return f.ReaderAt.ReadAt(p, offset)
}

// A read error must be neither the end of the file nor a bad record.
func TestReadErrorIsNoContentError(t *testing.T) {
	for name, content := range map[string]string{
		"a.csv": strings.Repeat("a,b\n", 99999), "a.jsonl": strings.Repeat("[123]\n", 99999),
		"a.json": "[" + strings.Repeat("123,", 99999) + "1]", "a.xml": "<l>" + strings.Repeat("<i>1</i>", 9999) + "</l>",
	} {
		s := sourceOf(name, content)
		s.Content = io.NewSectionReader(failing{s.Content}, 0, s.Content.Size())
		err := each(t, s, records.Options{}, func(_ string, r records.Record) {
			if r.Err != nil {
				t.Errorf("%s: bad record %+v", name, r)
			}
		})
		if _, ok := errors.AsType[*records.ReadError](err); !ok || !errors.Is(err, errDisk) {
			t.Errorf("%s: got %v, want a read error", name, err)
		}
	}
}

func FuzzRecords(f *testing.F) {
	for _, c := range examples {
		f.Add(c.name, c.content, c.options.Format, c.options.Path)
	}
	f.Fuzz(func(t *testing.T, name, content, format, path string) {
		s := sourceOf(name, content)
		s.MaxSize = 1 << 20
		o := records.Options{Format: format, Path: path, Columns: columns, MaxRecord: 1000, RecordLength: len(path) / 2, BytePositions: len(path)%2 == 1}
		if len(content)%2 == 1 {
			o.Outline = &records.Outline{Limit: 1000}
		}
		_ = each(t, s, o, func(_ string, r records.Record) {
			if _, err := json.Marshal(r.Value); err != nil || r.Line < 1 || (r.Value == nil) != (r.Err != nil) {
				t.Fatalf("record %+v: %v", r, err)
			}
		})
	})
}
