package starter

import (
	"encoding/json"
	"flag"
	"os"
	"regexp"
	"strings"
	"testing"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

var update = flag.Bool("update", false, "rewrite testdata/packages.json")

func generated(t *testing.T, in integrationapi.CodeRequest) integrationapi.Code {
	t.Helper()
	code, err := Generate(in)
	if err != nil {
		t.Fatal(err)
	}
	return code
}

// The linters and the editor's type checker read the recorded packages.
func TestRecordedPackagesAreCurrent(t *testing.T) {
	t.Parallel()
	const file = "testdata/packages.json"
	readings := integrationapi.CodeRequest{Name: "readings", Language: "typescript", Target: "http", Connection: "erp", WithChannel: true}
	all := map[string]map[string]api.File{"typescript/readings": generated(t, readings).Files}
	for language := range mainFiles {
		for target := range verbs {
			all[language+"/starter_"+target] = generated(t, integrationapi.CodeRequest{Name: "orders", Language: language, Target: target, Connection: "erp"}).Files
		}
	}
	got, err := json.MarshalIndent(all, "", " ")
	if err == nil && *update {
		err = os.WriteFile(file, got, 0o600)
	}
	if want, _ := os.ReadFile(file); err != nil || string(got) != string(want) {
		t.Errorf("%s is outdated (%v); run this test with -update", file, err)
	}
}

func TestTextsStayInLiterals(t *testing.T) {
	t.Parallel()
	const text = "a\"b'c\\d\n${e} */"
	literals := regexp.MustCompile(`"(?:[^"\\\n]|\\.)*"`)
	for language, file := range mainFiles {
		for _, target := range []string{"sql", "http", "file"} {
			code := generated(t, integrationapi.CodeRequest{Name: text, Language: language, Target: target, Connection: text}).Files[file].Text
			if !strings.Contains(code, "ctx.conn."+target+`("a\"b'c\\d\n${e} */")`) || strings.Contains(literals.ReplaceAllString(code, ""), "b'c") {
				t.Errorf("%s to %s:\n%s", language, target, code)
			}
		}
	}
}

func TestUnknownChoicesAreInvalid(t *testing.T) {
	t.Parallel()
	for _, in := range []integrationapi.CodeRequest{{Language: "go", Target: "sql"}, {Language: "python", Target: "fax"}} {
		if _, err := Generate(in); odb.KindOf(err) != odb.Invalid {
			t.Errorf("%+v: %v", in, err)
		}
	}
}
