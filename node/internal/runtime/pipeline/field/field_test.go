package field

import (
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

func parse(t *testing.T, text string) any {
	t.Helper()
	v, err := value.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// outcome returns the JSON of a result, "absent", or the start of a rejection.
func outcome(v any, err error) string {
	switch {
	case err != nil:
		start, _, _ := strings.Cut(reject.As(err).Sentence(false), ";")
		return start
	case v == nil:
		return "absent"
	}
	return value.JSON(v)
}

func TestAtAndItsState(t *testing.T) {
	t.Parallel()
	record := parse(t, `{"a":{"b":1},"list":[1],"text":"x","blank":" ","none":null,"nil":{"@xsi:nil":"true"},"$row":null,"Ä":1}`)
	for path, want := range map[string][2]string{
		"a b":        {"1", "1"},
		"a c":        {"absent", "absent"},
		"a B":        {"the record has b instead of B", "absent"},
		"ä":          {"the record has Ä instead of ä", "absent"},
		"list b":     {"list: expected one element, but found a list", "absent"},
		"text #text": {`"x"`, `"x"`},
		"text @id":   {"absent", "absent"},
		"text b.c":   {`text.b\.c: expected an element that contains b.c, but found "x"`, `"x"`},
		"blank b":    {"absent", `" "`},
		"none b":     {"absent", "null"},
		"nil b":      {"absent", `{"@nil":"true"}`},
		"$row b":     {"absent", "absent"},
	} {
		names := strings.Fields(path)
		if got := [2]string{outcome(At(record, names...)), outcome(StateAt(record, names...), nil)}; got != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
}

func TestExpectFieldsChecksEachShape(t *testing.T) {
	t.Parallel()
	var parser value.Parser
	check := ExpectFields([]pipeline.Path{{"a"}, {"b.c"}}, "", nil)
	for _, c := range []struct {
		record  string
		missing []string
	}{
		{`{"a":1,"b.c":null}`, nil},
		{`{"a":2,"b.c":2}`, nil},
		{`{"a":1}`, []string{`b\.c`}},
		{`{"@nil":"true"}`, nil},
		{`{"@nil":"false"}`, []string{"a", `b\.c`}},
	} {
		var missing []string
		if e := reject.As(check(parser.ParseValid(c.record))); e != nil {
			missing = e.Fields
		}
		if !slices.Equal(missing, c.missing) {
			t.Errorf("%s lacks %q, want %q", c.record, missing, c.missing)
		}
	}
}

func TestAddField(t *testing.T) {
	t.Parallel()
	for record, want := range map[string]string{
		`{"lines":[{"n":1},"x"]}`: `{"lines":[{"n":1,"$own":{"n":1}},{"#text":"x","$own":"x"}]}`,
		`{"lines":{"n":1}}`:       `{"lines":[{"n":1,"$own":{"n":1}}]}`,
		`{"lines":""}`:            `{"lines":""}`,
		`{"other":1}`:             `{"other":1}`,
	} {
		original := parse(t, record)
		got := outcome(AddField(original, pipeline.Path{"lines", pipeline.Each}, "$own", func(item any) (any, error) { return item, nil }))
		if got != want || value.JSON(original) != record {
			t.Errorf("%s: got %s and left %s, want %s", record, got, value.JSON(original), want)
		}
	}
}

func TestRowsByKey(t *testing.T) {
	t.Parallel()
	rows, keys := parse(t, `[{"k":2,"v":1},{"v":2},{"k":2,"v":3}]`), parse(t, `[{"k":1}]`)
	const want = `[{"key":{"k":1},"rows":[]},{"key":{"k":2},"rows":[{"k":2,"v":1},{"k":2,"v":3}]},{"key":{"k":null},"rows":[{"v":2}]}]`
	if got := value.JSON(RowsByKey(value.AsList(rows), []string{"k"}, value.AsList(keys))); got != want {
		t.Errorf("got %s", got)
	}
}

func TestFileNames(t *testing.T) {
	t.Parallel()
	for path, want := range map[string]string{
		"//a//b.csv":      "a/b.csv",
		"a./.b/COM1 .txt": "a._/_.b/_COM1 .txt",
		"a//":             "a/",
	} {
		if got := PortablePath(path); got != want {
			t.Errorf("%s: got %s, want %s", path, got, want)
		}
	}
	long := PortablePath(strings.Repeat("ä", 120) + ".csv.pgp")
	if !strings.HasPrefix(long, strings.Repeat("ä", 45)+"-") || !strings.HasSuffix(long, ".csv.pgp") || len(long) != 109 {
		t.Errorf("a long name gives %s", long)
	}
	for name, want := range map[string]string{"a.b.csv.PGP": "a.b-x_y.csv.PGP", "a.b/c": "a.b/c-x_y", "a.asc": "a-x_y.asc"} {
		if got := WithSuffix(name, "x/y"); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func TestHL7ValuesEndAtTheMemoryLimit(t *testing.T) {
	t.Parallel()
	message := parse(t, `{"segments":[{"MSH":{}},{"PID":{"3":["`+strings.Repeat("x", 1000)+`","y"]}}`+strings.Repeat(`,{"OBX":{"1":"1"}}`, 100)+`]}`)
	budget := pipeline.MemoryLimit(10_000).Record()
	if values, err := HL7Values(message, pipeline.Path{"OBX", pipeline.Each, "OBX-1"}, budget); len(values) != 100 || err != nil {
		t.Errorf("got %d values, %v", len(values), err)
	}
	if _, err := HL7Values(message, pipeline.Path{"OBX", pipeline.Each, "PID-3"}, budget); pipeline.Failure(err, service.CodeMemory) == nil {
		t.Errorf("a field for each observation gives %v", err)
	}
}
