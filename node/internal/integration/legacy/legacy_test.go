package legacy_test

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/legacy"
)

func TestEditsAreDetected(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"csv", "http", "json", "openapi", "soap", "sql"} {
		var sample struct {
			Package struct {
				Files map[string]struct{ Text string }
			}
		}
		text, err := os.ReadFile(filepath.Join("../../../../build/released/3e6959c/mapper", name+".json"))
		if err != nil || json.Unmarshal(text, &sample) != nil {
			t.Fatalf("cannot read %s: %v", name, err)
		}
		files := map[string][]byte{"notes.md": []byte("added")}
		for path, file := range sample.Package.Files {
			files[path] = []byte(strings.ReplaceAll(file.Text, "\n", "\r\n"))
		}
		if legacy.Edited(files) {
			t.Errorf("%s counts as edited", name)
		}
		for _, path := range legacy.Files {
			edited := maps.Clone(files)
			edited[path] = bytes.Replace(files[path], []byte("port"), []byte("part"), 1)
			if !legacy.Edited(edited) {
				t.Errorf("%s: an edit of %s is not detected", name, path)
			}
		}
	}
}

func TestConvert(t *testing.T) {
	t.Parallel()
	const (
		table = `"inbox":"in","reading":{"format":"csv","decimal":"comma","zone":"Europe/Berlin"},"each":[0],"target":{"kind":"sql","driver":"postgres","table":"t"},`
		api   = `"reading":{"format":"json"},"target":{"kind":"http","method":"POST"},`
		list  = api + `"fields":[{"target":["json",0,"a"],"type":"text","from":[["l",0,"a.b"]]}]`
		text  = table + `"fields":[{"target":["a"],"type":"text","quoted":true,"from":[[0,"a"]]}]`
	)
	for name, c := range map[string]struct{ mapping, channel, want string }{
		"money is a number":      {table + `"fields":[{"target":["a"],"type":"text","declared":"money","quoted":true,"from":[[0,"a"]]}]`, "", `"type":"decimal","declared":"money"}`},
		"a column stays in UTC":  {table + `"fields":[{"target":["a"],"type":"dateTime","declared":"timestamp","from":[[0,"a"]]}]`, "", `"zone":"UTC","sql"`},
		"no channel is enabled":  {list, "", `"enabled":false`},
		"a field is expected":    {list, "", `"fields":[{"path":"l[].a\\.b","type":"text"}]`},
		"a key in a list":        {list, `{"path":"/a","track":{"k":"l.a\\.b"}}`, `"keys":{"k":"l[].a\\.b"}`},
		"the channel's notation": {text, `{"transport":"file","connection":"in","csv":{"decimal":".","skip":2,"zone":{"var":"z"}}}`, `"skip":2,"decimal":"point","zone":"Europe/Berlin"`},
		"limits of one batch":    {text, `{"transport":"file","connection":"in","timeout":"5s","attempts":2}`, `{"attempts":2,"connection":"in","transport":"file"}`},
		"quote and minimum":      {text, `{"transport":"file","connection":"in","csv":{"quote":"none"},"file":{"min_records":5}}`, `"quote":"none","min_records":5`},
		"fixed width":            {text, `{"transport":"file","connection":"in","body":"fixed","file":{"columns":"a:2","byte_positions":true,"record_length":2}}`, `"format":"fixed","columns":"a:2","zone":"UTC","byte_positions":true,"record_length":2`},
		"joined fields":          {api + `"fields":[{"target":["json","a"],"type":"text","prefix":"No. ","from":[["a"],["b"]]}]`, "", `{"path":"b","optional":true}`},
		"an array as one result": {api + `"fields":[{"target":["json",0,"a"],"type":"text","from":[[0,"a"]]}]`, "", `"from":"$rows[].a"`},
	} {
		m, err := legacy.Convert([]byte(`{"version":1,"mapping":{"name":"a","service":"a.store","connection":"c",`+c.mapping+`}}`), []byte(c.channel))
		if problems := generate.Validate(m); err != nil || !generate.Valid(problems) {
			t.Errorf("%s: %v %+v", name, err, problems)
		}
		if got, err := json.Marshal(m); err != nil || !strings.Contains(string(got), c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestInvalidMappingsAreErrors(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"", "null", `{"version":2}`, `{"version":1}`, `{"version":1,"mapping":{"each":3}}`} {
		if _, err := legacy.Convert([]byte(text), nil); err == nil || !strings.Contains(err.Error(), legacy.File) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestWarnings(t *testing.T) {
	t.Parallel()
	const mapping = `{"version":1,"mapping":{"name":"a","inbox":"in","reading":{"format":"csv"},"each":[0]}}`
	for channel, want := range map[string]string{
		`{"body":"csv","csv":{"quote":"none"},"file":{"batch":1000,"entries":"*.csv"}}`: "",
		`{"timeout":"5s","csv":{"quote":{"var":"q"},"header":"absent"}}`:                "body csv.header csv.quote timeout",
		`{"body":"csv","file":{"parallel":2,"empty":"fail","bad_records":"reject"}}`:    "file.bad_records file.empty file.parallel",
	} {
		var names []string
		for _, warning := range legacy.Warnings([]byte(mapping), []byte(channel)) {
			names = append(names, strings.Fields(warning)[2])
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%s: got warnings about %q, want %q", channel, got, want)
		}
	}
}
