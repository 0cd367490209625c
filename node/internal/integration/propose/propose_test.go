package propose_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/integration/propose"
	"signalbox.internal/node/internal/payload/xlsx/xlsxtest"
)

func expect(t *testing.T, what string, got any, want string) {
	t.Helper()
	if text := fmt.Sprint(got); text != want {
		t.Errorf("%s:\n got %s\nwant %s", what, text, want)
	}
}

func analyze(t *testing.T, format, records string) propose.Sample {
	t.Helper()
	var list []json.RawMessage
	if err := json.Unmarshal([]byte("["+records+"]"), &list); err != nil {
		t.Fatal(err)
	}
	sample, err := propose.Analyze(list, model.Source{Format: format})
	if err != nil {
		t.Fatal(err)
	}
	return sample
}

func example(t *testing.T, text string) []model.Field {
	t.Helper()
	fields, _, err := propose.Example(text)
	if err != nil {
		t.Fatal(err)
	}
	return fields
}

// summary lists each field with its source, or else its type.
func summary(fields []model.Field) string {
	var parts []string
	for _, f := range fields {
		if f.Value != nil {
			parts = append(parts, f.To+"="+f.Value.From)
		} else {
			parts = append(parts, f.To+":"+f.Type)
		}
	}
	return strings.Join(parts, " ")
}

func TestFormatAndCharset(t *testing.T) {
	for data, want := range map[string]string{
		"": "csv ", "a;b\nK\xf6ln;1": "csv windows-1252", "a\nK\xc3": "csv ", "\ufeff {\n}": "json ", "81.5": "json ", "{}\r\n{}": "jsonl ", "a=1&b=": "form ",
		"\xff\xfe<\x00a\x00": "xml ", "\x0bMSH|^~\\&|": "hl7 ", "MSH;x": "csv ", "%PDF-1.7": "bytes ", "PK\x03\x04\xff": "xlsx ",
		"UNA:+.? 'UNB+UNOC:3+A+B'": "edifact ", "UNB+UNOC:3+A+B'\nUNH+1'": "edifact ", "ISA*00*          *00*~": "x12 ", "UNIT;ISA\n1;2": "csv ",
		"A1    Bolt      12,50\nA22   Nut        3,00\n": "fixed ", "0047110001200EUR20270301\n0047120000300EUR20270302\n": "fixed ",
		"sku,  name\nA1,   Bolt\n": "csv ", "sku;name\nA1;Hex  bolt\nA2;Hex  nut": "csv ", "sku\nA1\nA22": "csv ", "4711,1200,20270301\n4712,1300,20270302": "csv ",
	} {
		expect(t, data, propose.Format("", []byte(data))+" "+propose.Charset([]byte(data)), want)
	}
	expect(t, "extension", propose.Format("A.CSV", []byte("[id];x")), "csv")
}

func TestSkip(t *testing.T) {
	const table = "Day;Text;Amount\n01.03.2027;Rent, March;-850,00\n02.03.2027;;12,50\n"
	for text, want := range map[string]int{
		table: 0,
		"Statement\nAccount;DE02\nPeriod;March 2027\n\n" + table: 4,
		"Statement;;\r\n;;\r\n" + table:                          2,
		"Prices, net\nsku\tname\nA1\tBolt\n":                     1,
		"sep=;\n" + table:                                        0,
		"sku;name\nA1;Bolt;large\nA2;Nut\nA3;Pin\n":              0,
		";sku;name\nx;A1;Bolt\ny;A2;Nut\n":                       0,
		"name\nSmith, Ann\nJones\nMiller\n":                      0,
		"price\n1,5\n2,5\n":                                      0,
		"":                                                       0,
	} {
		expect(t, text, propose.Skip("csv", "", "", []byte(text)), fmt.Sprint(want))
	}
	sheet := xlsxtest.Workbook([][]string{{"Stock", "", "March"}, {""}, {"sku", "name", "qty", "unit"}, {"A1", "Bolt", "4", "kg"}})
	expect(t, "sheet", propose.Skip("xlsx", "", "", sheet), "2")
}

func TestLines(t *testing.T) {
	for document, want := range map[string]string{
		`{"no":"D1","line":[{"sku":"A"}]}`:                         "line[] line[]",
		`{"no":"D1","tax":[{"a":1,"b":2}],"orderItems":[{"a":1}]}`: "orderItems[] orderItems[]",
		`{"name":"Ann","phones":["1"],"address":[{"a":1,"b":2}]}`:  " address[]",
		`{"no":"D1"}`: " ",
	} {
		source := analyze(t, "json", document).Fields
		expect(t, document, propose.Lines(source, false)+" "+propose.Lines(source, true), want)
	}
}

func TestFields(t *testing.T) {
	for _, c := range []struct{ format, records, want string }{
		{"csv", `{"zip":"53111","version":"1.5","a":"4922812345","b":"007","paid":"81"},{"$unparsed":"x"}`, "[{zip text false   } {version text false   } {a text false   } {b text false   } {paid decimal false   }]"},
		{"json", `{"orderId":1,"a.b":true,"c":null,"d":"2027-03-01"},{"orderId":2,"c":{"e":"10:00"},"d":"2027-03-01T10:00:00Z"}`, `[{orderId integer false   } {a\.b boolean true   } {c.e time false   } {d datetime false   }]`},
		{"xml", `{"l":{"p":"1"}},{"l":[{"p":{"@c":"EUR","#text":"2"}}]}`, "[{l[].p decimal false   } {l[].p.@c text true   }]"},
		{
			"hl7", `{"segments":[{"MSH":{"1":"|","7":"202703011000","10":"202703011000"}},{"PID":{"3":{"repeat":[["1","","H"],"2"]},"7":"19800102"}},{"PID":{"1":"2"}}]}`,
			`[{MSH-7 datetime false   } {MSH-10 text false   } {PID[].PID-3\.1 text false   } {PID[].PID-3\.3 text false   } {PID[].PID-7 date false   } {PID[].PID-1 text false   }]`,
		},
	} {
		expect(t, c.format, analyze(t, c.format, c.records).Fields, c.want)
	}
	expect(t, "depth", analyze(t, "json", strings.Repeat("[", 100)+strings.Repeat("]", 100)).Truncated, "true")
}

func TestNotation(t *testing.T) {
	for records, want := range map[string]string{
		`{"a":"1.249,50","version":"1.5","d":"01.03.2027 00:30"}`: "[comma false dd.MM.yyyy false]",
		`{"a":"1.250","d":"01/03/2027"}`:                          "[ true  true]",
		`{"a":"1,250","b":"0.250","d":"1/13/27"}`:                 "[point false MM/dd/yy false]",
		`{"a":"1.000.000","d":"13/01/2027","e":"01/13/2027"}`:     "[comma false  false]",
		`{"d":"13/01/2027"},{"d":"01/13/2027"}`:                   "[ false  true]",
		`{"a":1.250,"d":"2027/03/01"}`:                            "[ false yyyy/MM/dd false]",
	} {
		s := analyze(t, "json", records)
		expect(t, records, []any{s.Decimal, s.AmbiguousDecimal, s.DateFormat, s.AmbiguousDate}, want)
	}
}

func TestNotationOfEachColumn(t *testing.T) {
	for records, want := range map[string]string{
		`{"lat":"52.52","fee":"12,50","tax":"1,00"},{"lat":"13.405","fee":"3","tax":"2"}`: "[comma  [point  ] []]",
		`{"lat":"52.52","fee":"12,50","lon":"13.405","tax":"1,00"}`:                       "[comma  [point   ] [lon]]",
		`{"lat":"52.52","fee":"12,50"}`:                                                   "[  [point comma] []]",
		`{"fee":"12,50","sum":"1.000"},{"fee":"1.5","sum":"7"},{"fee":"2,5","sum":"8"}`:   "[comma  [ ] []]",
		`{"from":"13/01/2027","to":"01/13/2027"}`:                                         "[  [dd/MM/yyyy MM/dd/yyyy] []]",
		`{"from":"13.01.2027","to":"14/01/2027"}`:                                         "[ dd.MM.yyyy [ dd/MM/yyyy] []]",
	} {
		s := analyze(t, "csv", records)
		var reads []string
		for _, f := range s.Fields {
			reads = append(reads, f.Read)
		}
		expect(t, records, []any{s.Decimal, s.DateFormat, reads, s.Undecided}, want)
	}
}

func TestUnitOfWork(t *testing.T) {
	const invoice, withLines = `{"invoice":{"@no":"R1","line":[{"sku":"A"}]}}`, `{"no":"","lines":[{"sku":""}]}`
	for _, c := range []struct{ document, target, records, each string }{
		{invoice, withLines, "", ""},
		{invoice, "no", "", ""},
		{invoice, "no;sku", "", "invoice.line[]"},
		{invoice, "", "", "invoice.line[]"},
		{`{"invoice":{"line":[{"sku":"A"}]}}`, withLines, "", ""},
		{`{"next":"x","items":[{"no":"R1","line":[{"sku":"A"}]}]}`, withLines, "items[]", "items[]"},
	} {
		source, target := analyze(t, "xml", c.document).Fields, example(t, c.target)
		expect(t, c.document+c.target, propose.Records(source, target)+"|"+propose.Each(source, target), c.records+"|"+c.each)
	}
}

func TestExamples(t *testing.T) {
	for text, want := range map[string]string{
		"\"a;b\", c,c\r\n1;2":                                "a;b:text c:text",
		`{"n":1,"s":"1","d":"2027-03-01","l":[{"b":true}]}`:  "n:decimal s:text d:date l[].b:boolean",
		`<o xmlns="x" no="1"><l/><l/><p c="EUR">1</p></o>  `: "o.@no:text o.l[]:text o.p.@c:text o.p.#text:text",
	} {
		expect(t, text, summary(example(t, text)), want)
	}
	for _, text := range []string{`{"a":`, "{}x", "<a><b></a>", "<a>", strings.Repeat("<a>", 20), "a,b"} {
		if _, err := propose.Request("", text); err == nil {
			t.Errorf("%s: got no error", text)
		}
	}
	fields, _ := propose.Request("/{id}/{id}", `[{"a":""}]`)
	expect(t, "request", summary(fields), "params.id:text json[].a:text")
}

func TestMatch(t *testing.T) {
	source := analyze(t, "json", `{"Café No":1,"id":1,"buyer":{"name":"a"},"seller":{"name":"b"},"l":[{"id":2}],"$meta":{"topic":"t"}}`).Fields
	fields := propose.Match(example(t, `{"cafe_no":"","buyer_name":"","name":"","id":"","x":[{"id":""}],"topic":""}`), source, "")
	expect(t, "match", summary(fields), "cafe_no=Café No buyer_name=buyer.name name:text id=id x[].id=l[].id topic=$meta.topic")
	expect(t, "key", propose.Key(fields, [][]string{{"id", "name"}, {"cafe_no"}}), "[cafe_no]")
	expect(t, "table", summary(propose.FromSource(source[1:], "l[]", false)), "id=id name=buyer.name seller_name=seller.name l_id=l[].id")
	expect(t, "document", summary(propose.FromSource(source[3:], "", true)), "seller.name=seller.name l[].id=l[].id")
}

func TestMatchPrefersTheInnermostList(t *testing.T) {
	source := analyze(t, "json", `{"price":1,"lines":[{"sku":"A","price":2,"taxes":[{"rate":3,"price":4}]}]}`).Fields
	row := example(t, `{"sku":"","rate":"","price":""}`)
	expect(t, "each", propose.Each(source, row), "lines[].taxes[]")
	expect(t, "taxes", summary(propose.Match(row, source, "lines[].taxes[]")), "sku=lines[].sku rate=lines[].taxes[].rate price=lines[].taxes[].price")
	expect(t, "lines", summary(propose.Match(row, source, "lines[]")), "sku=lines[].sku rate:text price=lines[].price")

	nested := example(t, `{"a":[{"price":"","b":[{"price":""}]}]}`)
	expect(t, "document", summary(propose.Match(nested, source, "")), "a[].price=lines[].price a[].b[].price=lines[].taxes[].price")
}

func TestCompare(t *testing.T) {
	stored := analyze(t, "json", `{"email":"a","address":{"city":"b"},"o":{"id":1},"l":[{"x":1}],"n":{"x":1}}`).Fields
	sample := analyze(t, "json", `{"eMail":"a","address":"b","o":[{"id":1}],"l":[],"n":null}`).Fields
	expect(t, "difference", propose.Compare(stored, sample), "{[email address.city] [eMail address] [o] map[email:eMail]}")
}

func TestRewrite(t *testing.T) {
	m := model.Model{
		Source: model.Source{Fields: analyze(t, "xml", `{"orders":{"order":{"id":"1","line":{"sku":"A"}}}}`).Fields},
		Keys:   map[string]string{"id": "orders.order.id"},
		Steps:  []model.Step{{Filter: &model.Condition{Any: []model.Condition{{Field: "orders.order.id"}}}}},
	}
	m.Targets = []model.Target{{File: &model.Output{Name: "{{x}}{orders.order.id}{$meta.time|yyyy}"}, Fields: propose.FromSource(m.Source.Fields, "", false)}}
	state := func(err error) []any {
		target := m.Targets[0]
		return []any{err == nil, m.Source.Records, m.Keys["id"], m.Steps[0].Filter.Any[0].Field, target.File.Name, target.Each, summary(target.Fields)}
	}
	const common = "orders.order[] id id {{x}}{id}{$meta.time|yyyy}"
	expect(t, "records", state(propose.Repeat(&m, "orders.order")), "[true "+common+"  id=id sku=line.sku]")
	expect(t, "inner list", state(propose.Repeat(&m, "line")), "[true "+common+" line[] id=id sku=line[].sku]")
	expect(t, "rename", state(propose.Rename(&m, "line[].sku", "item[].sku")), "[true "+common+" item[] id=id sku=item[].sku]")
	expect(t, "field outside", state(propose.Rebase(&m, "orders.order[].item[]")), "[true orders.order[].item[] $parent.id $parent.id {{x}}{$parent.id}{$meta.time|yyyy}  id=$parent.id sku=sku]")
	expect(t, "unknown element", propose.Repeat(&m, "x") != nil, "true")
}

func TestRenameInSteps(t *testing.T) {
	const steps = `[{"name":"OLD","each":"OLD.list[]","compute":{"template":"{OLD.a}"}},` +
		`{"lookup":{"query":{"connection":"OLD","sql":"","params":{"p":{"from":"OLD.a"}}},"fields":[{"path":"OLD.b"}]}},` +
		`{"group":{"by":["OLD.a"],"totals":[{"name":"OLD","op":"sum","from":"OLD.c"}]}},{"changed":{"key":["OLD.a"],"compare":["OLD.c"]}}]`
	var m model.Model
	if err := errors.Join(json.Unmarshal([]byte(steps), &m.Steps), propose.Rename(&m, "OLD", "new")); err != nil {
		t.Fatal(err)
	}
	got, err := json.Marshal(m.Steps)
	want := strings.NewReplacer("OLD.b", "OLD.b", "OLD.", "new.").Replace(steps) // OLD.b is a field of the lookup's row
	expect(t, "steps", []any{string(got), err}, "["+want+" <nil>]")
}

func TestNumbersInStrings(t *testing.T) {
	const record = `{"a":"101","b":"12.50","c":1.5}`
	expect(t, "json", analyze(t, "json", record).Fields, "[{a text false   } {b text false   } {c decimal false   }]")
	rows, err := propose.Analyze([]json.RawMessage{[]byte(record)}, model.Source{Query: &model.Query{}})
	expect(t, "query", []any{rows.Fields, err}, "[[{a text false   } {b decimal false   } {c decimal false   }] <nil>]")
	cells := analyze(t, "xlsx", `{"sku":101,"price":1.25},{"sku":102,"price":1.125}`)
	expect(t, "xlsx", []any{cells.Fields, cells.Decimal, cells.AmbiguousDecimal}, "[[{sku text false   } {price decimal false   }]  false]")
}

func TestSelectRecords(t *testing.T) {
	m := model.Model{Source: model.Source{Fields: analyze(t, "json", `{"id":"B1","people":[{"id":1}]}`).Fields}}
	m.Targets = []model.Target{{Each: "people[]", Fields: []model.Field{{To: "id", Value: &model.Value{From: "people[].id"}}}}}
	for _, c := range [][2]string{{"people", "people[]||id=id"}, {"persons[]", "persons[]||id=id"}, {"", "|persons[]|id=persons[].id"}} {
		err := propose.SelectRecords(&m, c[0])
		expect(t, c[0], []any{m.Source.Records + "|" + m.Targets[0].Each + "|" + summary(m.Targets[0].Fields), err}, "["+c[1]+" <nil>]")
	}
	m.Keys = map[string]string{"batch": "id"}
	expect(t, "field outside", []any{propose.SelectRecords(&m, "persons[]"), m.Keys["batch"]}, "[<nil> $parent.id]")
}

func TestOnlyStandardFilesReserveTheirNames(t *testing.T) {
	source := analyze(t, "json", `{"no":"D1","addenda":[{"text":"A"}]}`).Fields
	own := []model.Line{{Name: "order", Starts: "O", Columns: []model.Column{{Name: "no"}}}, {Name: "entry", Starts: "E", Under: "order"}, {Name: "addenda", Starts: "A", Under: "order"}}
	expect(t, "the rows", propose.Lines(propose.WithoutAddenda(own, source), true), "addenda[]")
	expect(t, "the records", propose.RecordLine(own), "order[]")
}
