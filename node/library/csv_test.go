package library

import (
	"encoding/csv"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/fault"
)

// Tables as people save them: all are the same two rows.
func TestCSVAsSaved(t *testing.T) {
	t.Parallel()
	const want = `[{"sku":"00042","name":"Lampe, grün","price":"5,50"},{"sku":"DIM-1","name":"Dimmer \"S\"","price":"12,00"}]`
	const semicolons = "sku;name;price\r\n00042;Lampe, grün;5,50\r\nDIM-1;\"Dimmer \"\"S\"\"\";12,00\r\n"
	swap := func(old, new string) string { return strings.ReplaceAll(semicolons, old, new) }
	commas := "sku,name,price\n00042,\"Lampe, grün\",\"5,50\"\nDIM-1,\"Dimmer \"\"S\"\"\",\"12,00\"\n"
	for name, in := range map[string]struct {
		text string
		o    CSVOptions
	}{
		"semicolons":            {semicolons, CSVOptions{}},
		"semicolons, set":       {semicolons, CSVOptions{Delimiter: ';'}},
		"tabs":                  {swap(";", "\t"), CSVOptions{}},
		"bars":                  {swap(";", "|"), CSVOptions{}},
		"commas":                {commas, CSVOptions{}},
		"end of Mac lines":      {swap("\r\n", "\r"), CSVOptions{}},
		"mixed ends":            {strings.Replace(swap("\r\n", "\n"), "\n", "\r", 1), CSVOptions{}},
		"sep line":              {"sep=;\r\n" + semicolons, CSVOptions{}},
		"sep line, set":         {"SEP=;\r\n" + semicolons, CSVOptions{Delimiter: ';'}},
		"sep line in quotes":    {"\"sep=;\"\r\n" + semicolons, CSVOptions{}},
		"sep line, odd":         {"sep=^\n" + swap(";", "^"), CSVOptions{}},
		"separators at the end": {swap("\r\n", ";;\r\n"), CSVOptions{}},
		"end of the header":     {strings.Replace(semicolons, "price", "price;", 1), CSVOptions{}},
		"end of the rows":       {strings.Replace(swap("0\r", "0;\r"), "00\r", "00;\r", 1), CSVOptions{}},
		"empty lines":           {"\r\n" + swap("\r\n", "\r\n;;\r\n  \r\n ; ; \r\n\r\n"), CSVOptions{}},
		"mark":                  {"\uFEFF" + semicolons, CSVOptions{}},
		"mark and sep line":     {"\uFEFFsep=;\r\n" + semicolons, CSVOptions{}},
		"utf-16":                {encoded(t, "utf-16", semicolons), CSVOptions{}},
		"utf-16, no mark":       {encoded(t, "utf-16le", semicolons), CSVOptions{}},
		"windows-1252":          {encoded(t, "windows-1252", semicolons), CSVOptions{Charset: "windows-1252"}},
		"single quotes":         {"'sku','name','price'\n'00042','Lampe, grün','5,50'\n'DIM-1','Dimmer \"S\"','12,00'\n", CSVOptions{}},
		"quotes are text":       {swap("\"Dimmer \"\"S\"\"\"", "Dimmer \"S\""), CSVOptions{Quote: NoQuote}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, err := ParseCSV([]byte(in.text), in.o)
			if err != nil || text(t, got) != want {
				t.Errorf("%q\ngives %v, %v\nwant  %s", in.text, text(t, got), err, want)
			}
		})
	}
}

func encoded(t *testing.T, set, text string) string {
	t.Helper()
	out, err := charset.Encode(set, []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

// What separates the fields is found, or said to be unclear, or known to be set wrong.
func TestCSVDelimiter(t *testing.T) {
	t.Parallel()
	rows := CSVOptions{NoHeader: true}
	for name, tc := range map[string]struct {
		in         string
		o          CSVOptions
		want, code string
	}{
		"one column":              {"name\nAnna\nBo\n", CSVOptions{}, `[{"name":"Anna"},{"name":"Bo"}]`, ""},
		"one column, commas":      {"name\nSmith, Anna\nBo\n", CSVOptions{}, `[{"name":"Smith, Anna"},{"name":"Bo"}]`, ""},
		"one column, prices":      {"price\n5,50\n6,20\n", CSVOptions{}, `[{"price":"5,50"},{"price":"6,20"}]`, ""},
		"one column, notes":       {"note\nred; or blue\nplain|x\n", CSVOptions{}, `[{"note":"red; or blue"},{"note":"plain|x"}]`, ""},
		"one column, end":         {"name;\nAnna;\n", CSVOptions{}, `[{"name":"Anna"}]`, ""},
		"others in quotes":        {"a,b\n\"1;2;3\",\"x|y\"\n", CSVOptions{}, `[{"a":"1;2;3","b":"x|y"}]`, ""},
		"others in fields":        {"a,b\n1;2,x\n3,y|z\n", CSVOptions{}, `[{"a":"1;2","b":"x"},{"a":"3","b":"y|z"}]`, ""},
		"prices without a header": {"A-1;5,50\nA-2;7,25\n", rows, `[["A-1","5,50"],["A-2","7,25"]]`, ""},
		"comma in each header":    {"a, EUR;b, EUR\n5,50;6,10\n", CSVOptions{}, `[{"a, EUR":"5,50","b, EUR":"6,10"}]`, ""},
		"blank after each":        {"a, b, c\n1, \"2, 3\", \n4, 5, 6\n", CSVOptions{}, `[{"a":"1","b":"2, 3","c":""},{"a":"4","b":"5","c":"6"}]`, ""},
		"blank after each, set":   {"a, b\n1, 2\n", CSVOptions{Delimiter: ','}, `[{"a":"1","b":" 2"}]`, ""},
		"blank after some":        {"a, b\n1,2\n3, 4\n", CSVOptions{}, `[{"a":"1","b":"2"},{"a":"3","b":" 4"}]`, ""},
		"tab before all":          {"a,b\tc,d\n1,2\t3,4\n", CSVOptions{}, `[{"a,b":"1,2","c,d":"3,4"}]`, ""},
		"statement":               {"Account;123\n\nDay;Amount;Text\n1.1.;5,50;Food, wine\n", rows, `[["Account","123"],["Day","Amount","Text"],["1.1.","5,50","Food, wine"]]`, ""},
		"two ways":                {"a;b,c\n1;2,x\n", CSVOptions{}, "", "csv.delimiter"},
		"two ways, set":           {"a;b,c\n1;2,x\n", CSVOptions{Delimiter: ','}, `[{"a;b":"1;2","c":"x"}]`, ""},
		"wrong one":               {"a,b\n1,2\n", CSVOptions{Delimiter: ';'}, "", "csv.delimiter"},
		"wrong one, header only":  {"sku,qty\n", CSVOptions{Delimiter: ';'}, "", "csv.delimiter"},
		"wrong one, tabs":         {"a\tb\n1\t2\n", CSVOptions{Delimiter: ','}, "", "csv.delimiter"},
		"wrong one, rows":         {"a;b\nc;d\n", CSVOptions{Delimiter: '|', NoHeader: true}, "", "csv.delimiter"},
		"wrong one, prices":       {"a;b\n1;5,50\n", CSVOptions{Delimiter: ','}, "", "csv.syntax"},
		"other sep line":          {"sep=;\na;b\n", CSVOptions{Delimiter: ','}, "", "csv.delimiter"},
		"set, one column":         {"name\nSmith, Anna\n", CSVOptions{Delimiter: ';'}, `[{"name":"Smith, Anna"}]`, ""},
		"a list in a field":       {"red,green", CSVOptions{Delimiter: '|', NoHeader: true}, `[["red,green"]]`, ""},
		"title above":             {"Stock\nsku,qty\nA,5\n", CSVOptions{}, "", "csv.syntax"},
		"title above, semicolons": {"Stock\nsku;qty\nA;5\n", CSVOptions{}, "", "csv.syntax"},
		"title with separators":   {"Stock;\nsku;qty\nA;5\n", CSVOptions{}, "", "csv.header"},
		"value without a name":    {"a,b,\n1,2,3\n", CSVOptions{}, "", "csv.header"},
		"empty name inside":       {"a,,c\n1,2,3\n", CSVOptions{}, "", "csv.header"},
		"CR in quotes":            {"a,b\r\"x\ry\",1\r", CSVOptions{}, `[{"a":"x\ry","b":"1"}]`, ""},
		"empty row in quotes":     {"a,b\n\"\",\n", CSVOptions{}, `[{"a":"","b":""}]`, ""},
		"bytes":                   {"a\n\xfc\n", CSVOptions{}, "", "charset.invalid"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, err := ParseCSV([]byte(tc.in), tc.o)
			if fault.Code(err) != tc.code || err == nil && text(t, got) != tc.want {
				t.Errorf("%q\ngives %s, %v\nwant  %s%s", tc.in, text(t, got), err, tc.want, tc.code)
			}
		})
	}
}

// dialect is a way to write a table.
type dialect struct {
	comma, quote, end string
	all               bool   // every field in quotes
	tail, before      string // at the end of each line, before the first
	charset           string
}

func (d dialect) write(t *testing.T, rows [][]string) []byte {
	t.Helper()
	var b strings.Builder
	b.WriteString(d.before)
	for _, row := range rows {
		for i, f := range row {
			if i > 0 {
				b.WriteString(d.comma)
			}
			if d.all || f == "" && len(strings.Join(row, "")) == 0 || strings.ContainsAny(f, d.comma+d.quote+"\r\n") || strings.TrimSpace(f) != f {
				f = d.quote + strings.ReplaceAll(f, d.quote, d.quote+d.quote) + d.quote
			}
			b.WriteString(f)
		}
		b.WriteString(d.tail + d.end)
	}
	return []byte(encoded(t, d.charset, b.String()))
}

func randomDialect(r *rand.Rand) dialect {
	pick := func(of ...string) string { return of[r.IntN(len(of))] }
	d := dialect{
		comma: pick(",", ";", "\t", "|"), quote: pick(`"`, `"`, "'"), end: pick("\n", "\r\n", "\r"), all: r.IntN(3) == 0,
		charset: pick("utf-8", "utf-16", "windows-1252"),
	}
	if r.IntN(3) == 0 {
		d.tail = d.comma
	}
	if r.IntN(3) == 0 {
		d.before = "sep=" + d.comma + d.end
	}
	return d
}

func randomRows(r *rand.Rand) [][]string {
	words := []string{"A-1", "5,50", "x; y", "Łódź", "a|b", "say \"hi\"", "it's", "two\nlines", "one\rtwo", "", "", "7", "Smith, J.", "1.250,00", " padded "}
	names := []string{"sku", "name", "price", "note"}
	rows := [][]string{names[:1+r.IntN(4)]}
	for range 1 + r.IntN(6) {
		row := make([]string, len(rows[0]))
		for i := range row {
			row[i] = strings.ReplaceAll(words[r.IntN(len(words))], "Łódź", "Köln")
		}
		rows = append(rows, row)
	}
	return rows
}

// Rows that are written in any dialect are read back the same: with the dialect set
// always, else when it can be told.
func TestCSVDialects(t *testing.T) {
	t.Parallel()
	const runs = 3000
	refused := 0
	for seed := range uint64(runs) {
		r := rand.New(rand.NewPCG(seed, 7)) //nolint:gosec // the same rows each time
		d, rows := randomDialect(r), randomRows(r)
		data := d.write(t, rows)
		var want []any
		for _, row := range rows[1:] {
			o := &Object{}
			for i, f := range row {
				o.Set(rows[0][i], f)
			}
			want = append(want, o)
		}
		set := CSVOptions{Delimiter: []rune(d.comma)[0], Quote: []rune(d.quote)[0], Charset: d.charset}
		if got, err := ParseCSV(data, set); err != nil || text(t, got) != text(t, want) {
			t.Fatalf("seed %d, set: %+v\n%q\ngives %s, %v\nwant  %s", seed, d, data, text(t, got), err, text(t, want))
		}
		if !d.all && d.quote == "'" {
			continue // nothing tells such a quote from an apostrophe
		}
		got, err := ParseCSV(data, CSVOptions{Charset: strings.ReplaceAll(d.charset, "utf-16", "")})
		if fault.Code(err) == "csv.delimiter" {
			refused++
			continue
		}
		if err != nil || text(t, got) != text(t, want) {
			t.Fatalf("seed %d, found: %+v\n%q\ngives %s, %v\nwant  %s", seed, d, data, text(t, got), err, text(t, want))
		}
	}
	if refused > runs/50 {
		t.Errorf("%d of %d tables are said to be unclear", refused, runs)
	}
}

func FuzzCSV(f *testing.F) {
	f.Add("a,b\n1,\"x\"\"y\"\n", ";", true)
	f.Add("\xef\xbb\xbfa\r\n#c\r\n\"\r\n\"", ",", false)
	f.Add("sep=;\ra;b;\r1;5,50;\r;;\r", "", true)
	f.Add("'a'|'b'\n'x''y'|\"\n", "", true)
	f.Fuzz(func(t *testing.T, in, delimiter string, header bool) {
		comma := rune(0)
		for _, comma = range delimiter {
			break
		}
		rows, err := ParseCSV([]byte(in), CSVOptions{Delimiter: comma, NoHeader: !header, Charset: "utf-8"})
		if err != nil {
			if fault.Code(err) == "" {
				t.Fatalf("untyped error %v", err)
			}
			return
		}
		if len(rows) == 0 || strings.Contains(text(t, rows), `\r\n`) {
			return // a reader takes "\r\n" for a line break
		}
		if comma == 0 {
			comma = ','
		}
		out, err := FormatCSV(rows, CSVFormat{Delimiter: comma, NoHeader: !header})
		if err != nil {
			t.Fatal(err)
		}
		again, err := ParseCSV(out, CSVOptions{Delimiter: comma, Quote: '"', NoHeader: !header, Charset: "utf-8"})
		if fault.Code(err) == "csv.delimiter" {
			return
		}
		if err != nil || text(t, again) != text(t, rows) {
			t.Fatalf("%q is %s, written %q is %v, %v", in, text(t, rows), out, again, err)
		}
		std := csv.NewReader(strings.NewReader(string(out)))
		std.FieldsPerRecord, std.Comma = -1, comma
		if _, err := std.ReadAll(); err != nil {
			t.Fatalf("%q: %v", out, err)
		}
	})
}

// On tables with LF and no blank lines our reader and Go's read the same.
func FuzzCSVAsGo(f *testing.F) {
	f.Add("a,b\n1,\"x\"\"y\"\n", false)
	f.Add("a\"b,\"c\"d,\n\"\n", true)
	f.Fuzz(func(t *testing.T, in string, lazy bool) {
		if format, _ := Container([]byte(in)); format != "" || strings.ContainsAny(in, "\r\x00\x1a") || strings.HasPrefix(in, "\uFEFF") || strings.HasPrefix(strings.ToLower(strings.TrimLeft(in, `"`)), "sep=") {
			return
		}
		got, err := ParseCSV([]byte(in), CSVOptions{Delimiter: ',', Quote: '"', NoHeader: true, LazyQuotes: lazy})
		if code := fault.Code(err); code != "" && code != "csv.syntax" {
			return
		}
		std := csv.NewReader(strings.NewReader(in))
		std.FieldsPerRecord, std.LazyQuotes = -1, lazy
		want, wantErr := std.ReadAll()
		want = slices.DeleteFunc(want, func(row []string) bool { return strings.TrimSpace(strings.Join(row, "")) == "" })
		if errors.Is(wantErr, csv.ErrBareQuote) {
			return // we read most of these as text
		}
		if (err == nil) != (wantErr == nil) {
			t.Fatalf("%q: %v, Go says %v", in, err, wantErr)
		}
		rows := slices.DeleteFunc(got, func(row any) bool { return strings.TrimSpace(strings.Join(row.([]string), "")) == "" })
		if err == nil && fmt.Sprintf("%q", rows) != fmt.Sprintf("%q", want) {
			t.Fatalf("%q: %q, Go says %q", in, rows, want)
		}
	})
}

func TestCSVSaysWhere(t *testing.T) {
	t.Parallel()
	for in, want := range map[string]string{
		"a,b\n1,2\n\n3\n":          `{"line":4,"column":1}`,
		"a,b\n1,\"x\"y\"\n2":       `{"line":2,"column":5}`,
		"a,b\r1,\"x\r\ny\"\r3\r":   `{"line":4,"column":1}`,
		"sep=,\na,b\n1, \"y\n":     `{"line":3,"column":4,"option":"quote"}`,
		"a,b\n1,\"open\n2,3\n4,5":  `{"line":2,"column":3}`,
		"a,b\n\"x\ny\",\"z\" ,1\n": `{"line":3,"column":6}`,
	} {
		_, err := ParseCSV([]byte(in), CSVOptions{})
		e, ok := errors.AsType[*Error](err)
		if !ok || text(t, e.Details) != want {
			t.Errorf("%q: %v, want details %s", in, err, want)
		}
	}
}
