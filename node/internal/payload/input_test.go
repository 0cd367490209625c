package payload_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/library/shape"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

const orderSchema = `{"type":"object","additionalProperties":false,"required":["no","quantity"],"properties":{
	"no":{"type":"string","minLength":1},"quantity":{"type":"integer"},"day":{"type":"string","format":"date"},"at":{"type":"string","format":"date-time"},
	"price":{"type":"string","format":"decimal","pattern":"^-?(0|[1-9][0-9]*)(\\.[0-9]+)?$"}}}`

var (
	orders = json.RawMessage(`{"type":"array","items":` + orderSchema + `}`)
	german = odb.CSVRules{Decimal: "comma", DateFormat: "dd.MM.yyyy"}
)

func rulesWith(t testing.TB, csv odb.CSVRules) *payload.Rules {
	t.Helper()
	r, err := payload.RulesOf(&odb.ChannelSpec{Service: "orders", Body: payload.Auto, MaxBody: 1 << 20, CSV: csv})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// outcome returns the input, the validation errors or the error of a body.
func outcome(input []byte, err error) string {
	if e, ok := errors.AsType[*service.Error](err); ok {
		return e.Details.(odb.Faults).Error()
	}
	if err != nil {
		return err.Error()
	}
	return string(input)
}

// The validator accepts 1.250 as a decimal, so only the conversion can reject it.
func TestAmbiguousDecimals(t *testing.T) {
	t.Parallel()
	const advice = `"1.250" is ambiguous: the mark can be a thousands separator or a decimal mark; set csv.decimal`
	for name, price := range map[string]string{
		"decimal":  `{"type":"string","format":"decimal","pattern":"^-?[0-9]+(\\.[0-9]+)?$"}`,
		"number":   `{"type":"number"}`,
		"pydantic": `{"anyOf":[{"type":"number"},{"type":"string","format":"decimal"}]}`,
	} {
		schema := json.RawMessage(`{"type":"array","items":{"type":"object","properties":{"price":` + price + `}}}`)
		for _, c := range []struct{ body, mark, want string }{
			{"no;price\nA;1.250\n", "", advice},
			{"no;price\nA;1.250\n", "comma", "1250"},
			{"no;price\nA;12.50\n", "", "12.50"},
			{"no,price\nA,1.250\n", "", "1.250"},
		} {
			input, err := rulesWith(t, odb.CSVRules{Decimal: c.mark}).Input([]byte(c.body), payload.Media{Kind: payload.CSV}, schema, nil)
			if got := outcome(input, err); !strings.Contains(got, c.want) || (err != nil) != (c.want == advice) {
				t.Errorf("%s, %q: got %s, want %s", name, c.body, got, c.want)
			}
		}
		record := ordered.Of("price", "1.250")
		if _, found := rulesWith(t, odb.CSVRules{}).Record(record, schema, ';'); len(found) != 1 {
			t.Errorf("%s: a record of a batch has the violations %v, want one", name, found)
		}
	}
}

func TestTypedTables(t *testing.T) {
	t.Parallel()
	const typed = "no;quantity;price;day;at\r\nA1;007;12,50;23.11.2026;2026-03-04 10:00:00+01:00\r\n"
	const setDecimal = "; set csv.decimal on the channel to comma or point"
	for name, tc := range map[string]struct {
		rules      odb.CSVRules
		body, want string
	}{
		"with settings": {german, typed, `[{"no":"A1","quantity":7,"price":"12.50","day":"2026-11-23","at":"2026-03-04T10:00:00+01:00"}]`},
		"without settings": {odb.CSVRules{}, typed, `/0/day: line 2, field day: "23.11.2026" is not a date such as 2026-11-23; for other formats, set csv.date_format on the channel, for example to dd.MM.yyyy or MM/dd/yyyy; ` +
			`/0/price: line 2, field price: "12,50" has a decimal comma; expected a number such as 1249.50` + setDecimal},
		"ambiguous":       {odb.CSVRules{}, "no;quantity\nA1;12.000\nA2;12.0\n", `/0/quantity: line 2, field quantity: "12.000" is ambiguous: the mark can be a thousands separator or a decimal mark` + setDecimal},
		"comma delimiter": {odb.CSVRules{}, "no,quantity\nA1,12.000\n", `[{"no":"A1","quantity":12}]`},
		"wrong mark":      {german, "no;quantity;price\nA1;1;12.50\n", `/0/price: line 2, field price: "12.50" is not a number such as 1.249,50; the channel has csv.decimal=comma`},
		"empty optionals": {german, "no;quantity;price;day\nA1;12.000;;\n", `[{"no":"A1","quantity":12000}]`},
		"lines":           {odb.CSVRules{Skip: 2}, "Stock\n\nno;quantity\n\"A\n1\";1\n\n;2\n", `/1/no: line 7, field no: must have at least 1 character, but has 0`},
		"header": {odb.CSVRules{}, "\nNO,quantity\nA,1\nB,x\nC,3\n", `/0: line 2 (header): missing required field "no"; ` +
			`column names must match in case and spaces, but the header has "NO" instead of "no"; /0: line 2 (header): unknown field "NO"; ` +
			`/1/quantity: line 4, field quantity: "x" is not an integer such as 1249`},
		"title": {odb.CSVRules{}, "Stock list;;\nno;quantity;day\nA;1;\n", "csv.header: column 3 has a value on line 2, but no name; if line 1 is a title or comment, " +
			"set the number of lines to skip above the header; see the channel setting csv.skip"},
		"workbook": {odb.CSVRules{}, "PK\x03\x04\x14\x00xl/workbook.xml", "csv.syntax: this is an Excel workbook (.xlsx), not text; set body=xlsx on the channel, or save it as CSV"},
		"gzip":     {odb.CSVRules{Charset: "iso-8859-1"}, "\x1f\x8b\x08\x00", "csv.syntax: this is a gzip file, not text; extract the file first, or set file.batch on a file channel, which then extracts it"},
	} {
		m := payload.MediaOf("application/vnd.ms-excel", payload.CSV)
		if got := outcome(rulesWith(t, tc.rules).Input([]byte(tc.body), m, orders, nil)); got != tc.want {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, tc.want)
		}
	}
}

func TestNotationAppliesToFormsAndParameters(t *testing.T) {
	t.Parallel()
	r, schema := rulesWith(t, german), json.RawMessage(orderSchema)
	params := payload.Params{QueryNames: []string{"day"}, Query: map[string][]string{"day": {"1.2.2026"}}}
	merge := func(o *ordered.Object) { params.Merge(o, r.Shape(schema)) }
	got := outcome(r.Input([]byte("no=A&quantity=1.200"), payload.Media{Kind: payload.Form}, schema, merge))
	if want := `{"no":"A","quantity":1200,"day":"2026-02-01"}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestManyBadRows(t *testing.T) {
	for name, tc := range map[string]struct {
		body          string
		listed        int
		last, message string
	}{
		"notation":   {"no;quantity;price\n" + strings.Repeat("A;1;19,90\n", 60_000), 100, "line 101, field price: ", " 59900 more are omitted"},
		"header":     {"no;quantity;x\n" + strings.Repeat("A;1;2\n", 60_000), 1, "line 1 (header): ", "does not match the schema"},
		"wrong mark": {"no;quantity\n" + strings.Repeat("A;1\n", 1500) + "B;1,5\n", 1, "line 1502, field quantity: ", "does not match the schema"},
		"limit":      {"no;quantity\n" + strings.Repeat(";1\n", 3000), 100, "line 101, field no: ", " 2900 more are omitted"},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := rulesWith(t, odb.CSVRules{}).Input([]byte(tc.body), payload.Media{Kind: payload.CSV}, orders, nil)
		runtime.ReadMemStats(&after)
		e := service.AsError(err)
		faults, _ := e.Details.(odb.Faults)
		if len(faults) != tc.listed || !strings.HasPrefix(faults[tc.listed-1].Message, tc.last) || !strings.HasSuffix(e.Message, tc.message) {
			t.Errorf("%s: %s: %.500s", name, e.Message, faults.Error())
		}
		if size := after.TotalAlloc - before.TotalAlloc; size > 80<<20 {
			t.Errorf("%s: allocated %d MiB", name, size>>20)
		}
	}
}

func TestDefaultCharset(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ kind, body, want string }{
		"declared":          {payload.XML, `<?xml version="1.0" encoding="UTF-8"?><a>Köln</a>`, `{"a":"Köln"}`},
		"declared other":    {payload.XML, "<?xml version='1.0' encoding='windows-1250'?><a>\xa3</a>", `{"a":"Ł"}`},
		"wrongly declared":  {payload.XML, "<?xml version='1.0' encoding='UTF-8'?><a>K\xf6ln</a>", `{"a":"Köln"}`},
		"not declared":      {payload.XML, "<?xml version='1.0'?><a>K\xf6ln</a>", `{"a":"Köln"}`},
		"byte order mark":   {payload.CSV, "\ufeffa\nKöln", `[{"a":"Köln"}]`},
		"CSV without mark":  {payload.CSV, "a\nK\xf6ln", `[{"a":"Köln"}]`},
		"JSON without mark": {payload.JSON, "\"K\xf6ln\"", `"Köln"`},
		"text without mark": {payload.Text, "K\xf6ln", `"Köln"`},
	} {
		for _, label := range []string{"ANSI", "Windows1252", "win-1252", "latin-1", "ISO 8859 15"} {
			m := payload.Media{Kind: tc.kind, DefaultCharset: label}
			if got := outcome(rulesWith(t, odb.CSVRules{}).Input([]byte(tc.body), m, nil, nil)); got != tc.want {
				t.Errorf("%s, %s: got %s, want %s", name, label, got, tc.want)
			}
		}
	}
}

func TestRecord(t *testing.T) {
	t.Parallel()
	r := rulesWith(t, german)
	record, found := r.Record(ordered.Of("no", "A", "quantity", "1.200", "price", json.Number("1.250")), orders, ';')
	if got := outcome(r.Encode(record)); got != `{"no":"A","quantity":1200,"price":1.250}` || found != nil {
		t.Errorf("got %s, %v", got, found)
	}
	_, found = r.Record(ordered.Of("no", "", "quantity", "x", "price", "1.25"), orders, ';')
	want := `[{[0 no] must have at least 1 character, but has 0 false} {[0 quantity] "x" is not an integer such as 1249 false} ` +
		`{[0 price] "1.25" is not a number such as 1.249,50; the channel has csv.decimal=comma false}]`
	if got := fmt.Sprint(found); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// The definition and the parser each have the grammar of date formats.
func TestDateFormatsOfDefinitions(t *testing.T) {
	t.Parallel()
	for pattern, valid := range map[string]bool{
		"dd.MM.yyyy": true, "M/D/YY": true, "yyyyMMdd": true, "MMM d, yyyy": true, "d. M. yyyy.": true,
		"%d.%m.%Y": false, "dd.MM": false, "yyyy-dd-MM": false, "dd.MM.yyyy HH:mm": false, "02.01.2006": false,
	} {
		_, err := shape.ParseDateFormat(pattern)
		spec := &odb.ChannelSpec{CSV: odb.CSVRules{DateFormat: pattern}}
		if rejected := strings.Contains(spec.Validate().Error(), "/csv/date_format"); rejected == valid || (err == nil) != valid {
			t.Errorf("%s: rejected by the definition: %v; by the parser: %v", pattern, rejected, err)
		}
	}
}

func BenchmarkRecord(b *testing.B) {
	r := rulesWith(b, german)
	like := ordered.Like([]string{"no", "quantity", "price", "day"})
	b.ReportAllocs()
	for b.Loop() {
		if _, found := r.Record(like([]any{"A-100042", "12", "1.249,50", "23.11.2026"}), orders, ';'); found != nil {
			b.Fatal(found)
		}
	}
}

// BenchmarkBody covers what a channel does with the body of each request.
func BenchmarkBody(b *testing.B) {
	for name, tc := range map[string]struct{ header, body string }{
		"json":    {"application/json", `{"no":"A","quantity":1}`},
		"charset": {"application/json; charset=utf-8", `{"no":"A","quantity":1}`},
		"form":    {"application/x-www-form-urlencoded", "no=A&quantity=1"},
	} {
		b.Run(name, func(b *testing.B) {
			r, body := rulesWith(b, odb.CSVRules{}), []byte(tc.body)
			b.ReportAllocs()
			for b.Loop() {
				m := payload.MediaOf(tc.header, payload.Auto)
				payload.ScanMemory(body, m)
				r.Memory(body, m)
				if _, err := r.Input(body, m, nil, nil); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
