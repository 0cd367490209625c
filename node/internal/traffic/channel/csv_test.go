package channel_test

import (
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Tables come as Excel and old programs save them; what is unclear or set wrong is
// refused with the name of the setting.
func TestTables(t *testing.T) {
	t.Parallel()
	r := newRig(t, []service.Service{input},
		ch("found", `"method":"POST","path":"/found","service":"input","body":"csv"`),
		ch("comma", `"method":"POST","path":"/comma","service":"input","body":"csv","csv":{"delimiter":","}`),
		ch("semicolon", `"method":"POST","path":"/semicolon","service":"input","body":"csv","csv":{"delimiter":";"}`),
		ch("single", `"method":"POST","path":"/single","service":"input","body":"csv","csv":{"quote":"'"}`),
		ch("bare", `"method":"POST","path":"/bare","service":"input","body":"csv","csv":{"quote":"none"}`),
		ch("rows", `"method":"POST","path":"/rows","service":"input","body":"csv","csv":{"header":"absent"}`),
		ch("names", `"method":"POST","path":"/names","service":"input","body":"csv","csv":{"header":"present"}`),
		ch("windows", `"method":"POST","path":"/windows","service":"input","body":"csv","csv":{"charset":"windows-1252"}`),
	)
	const want = `[{"sku":"00042","name":"Lampe"},{"sku":"DIM-1","name":"Dimmer"}]`
	for name, tc := range map[string]struct {
		path, mime, body string
		want             string // the input, or a part of the refusal
	}{
		"Mac lines":             {"/found", "text/csv", "sku,name\r00042,Lampe\rDIM-1,Dimmer\r", want},
		"semicolons":            {"/found", "text/csv", "sku;name\r\n00042;Lampe\r\nDIM-1;Dimmer\r\n", want},
		"semicolons, set":       {"/semicolon", "text/csv", "sku;name\r\n00042;Lampe\r\nDIM-1;Dimmer\r\n", want},
		"sep line":              {"/found", "text/csv", "sep=;\r\nsku;name\r\n00042;Lampe\r\nDIM-1;Dimmer\r\n", want},
		"separators at the end": {"/found", "text/csv", "sku,name,\n00042,Lampe,\nDIM-1,Dimmer,\n,,\n  \n", want},
		"tabs":                  {"/found", "text/tab-separated-values", "sku\tname\n00042\tLampe\nDIM-1\tDimmer\n", want},
		"utf-16":                {"/found", "text/csv", utf16Of(t, "sku\tname\r\n00042\tLampe\r\nDIM-1\tDimmer\r\n"), want},
		"single quotes":         {"/single", "text/csv", "sku,name\n'00042',Lampe\nDIM-1,'Dimmer'\n", want},
		"no quotes":             {"/bare", "text/csv", "size\n12\" pipe\n", `[{"size":"12\" pipe"}]`},
		"rows":                  {"/rows", "text/csv", "a,1\nb,2\n", `[["a","1"],["b","2"]]`},
		"header after all":      {"/names", "text/csv; header=absent", "a,b\n1,2\n", `[{"a":"1","b":"2"}]`},
		"character set":         {"/windows", "text/csv; charset=utf-8", "a\nK\xf6ln\n", `[{"a":"Köln"}]`},
		"character set said":    {"/found", "text/csv; charset=windows-1252", "a\nK\xf6ln\n", `[{"a":"Köln"}]`},
		"mark before the set":   {"/windows", "text/csv", "\ufeffa\nKöln\n", `[{"a":"Köln"}]`},

		"character set missing": {"/found", "text/csv", "a\nK\xf6ln\n", "csv.charset"},
		"wrong separator":       {"/comma", "text/csv", "sku;name\n00042;Lampe\n", "csv.delimiter"},
		"wrong, header only":    {"/semicolon", "text/csv", "sku,name\n", "csv.delimiter"},
		"no names":              {"/found", "text/csv", "A-1,5,5\nA-2,7,6\n", "csv.header"},
		"two ways":              {"/found", "text/csv", "a;b,c\n1;2,x\n", "csv.delimiter"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := r.do("POST", tc.path, tc.body, "Content-Type", tc.mime)
			if tc.want[0] == '[' && (a.status != 200 || a.body != tc.want) {
				t.Errorf("got %d %s, want %s", a.status, a.body, tc.want)
			}
			if tc.want[0] != '[' && (a.status != 400 || !strings.Contains(a.body, tc.want)) {
				t.Errorf("got %d %s, want 400 that names %s", a.status, a.body, tc.want)
			}
		})
	}
}

func utf16Of(t *testing.T, text string) string {
	t.Helper()
	out, err := charset.Encode("utf-16", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

// Every character set that a channel can be set to is one that the library reads.
func TestCharsetsOfChannels(t *testing.T) {
	t.Parallel()
	fields := odb.Fields(&odb.ChannelSpec{})
	rules := fields[slices.IndexFunc(fields, func(f odb.Field) bool { return f.Name == "csv" })].Fields
	sets := rules[slices.IndexFunc(rules, func(f odb.Field) bool { return f.Name == "charset" })].Enum
	if len(sets) < 30 || sets[0] != "auto" {
		t.Fatalf("the sets are %q", sets)
	}
	for _, set := range sets[1:] {
		if _, err := charset.UTF8(set, nil); err != nil {
			t.Error(err)
		}
	}
}
