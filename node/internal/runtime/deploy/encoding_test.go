package deploy_test

import (
	"encoding/json"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/odb"
)

// A source that is not in UTF-8 is refused with the place; a package that came into the
// ODB before that was looked at goes on, under its hash.
func TestSourceOfAnotherEncoding(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	src := deploy.Source{Name: "old", Files: map[string][]byte{
		"a.ts":           []byte("import { service } from \"@signalbox/sdk\";\nexport const a = service({ name: \"old.hi\", handle: () => \"Gr\xfc\xdfe\" });\n"),
		"signalbox.yaml": []byte("settings: {city: K\xf6ln}\n"),
	}}
	if _, err := w.deploy(src); err == nil || !strings.Contains(err.Error(), "signalbox.yaml: line 1, column 19") {
		t.Errorf("the settings gave %v", err)
	}
	code := deploy.Source{Name: "new", Files: map[string][]byte{"a.ts": src.Files["a.ts"]}}
	if _, err := w.deploy(code); err == nil || !strings.Contains(err.Error(), "a.ts:2:61: the text is not valid UTF-8") {
		t.Errorf("the code gave %v", err)
	}
	archive, hash, err := src.Archive()
	if err == nil {
		err = w.store.PutPackages(t.Context(), []odb.Package{{
			Hash: hash, Name: "old", Engine: "typescript", Size: int64(len(archive)), Services: []string{"old.hi"}, By: "ada", Archive: archive,
		}})
	}
	if err != nil {
		t.Fatal(err)
	}
	res, err := w.deployer.Activate(t.Context(), hash, odb.Actor{Name: "ada", Source: "test"}, "")
	if err != nil || len(res.Packages) != 1 || res.Packages[0].Hash != hash || len(w.problems) > 0 {
		t.Errorf("Activate() = %+v, %v, problems %v; want the version %s in force", res, err, w.problems, hash)
	}
}

// Clean files keep their bytes, marks and line ends included, and with them the hash.
func TestUTF8KeepsItsHash(t *testing.T) {
	t.Parallel()
	files := map[string][]byte{"a.ts": []byte("\ufeffexport const a = 1;\r\n"), "logo.png": []byte("\xff\xfe\x00"), "b.txt": []byte("a\rb")}
	src := deploy.Source{Name: "p", Files: files}
	_, before, err := src.Archive()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := src.Check(); err != nil {
		t.Fatal(err)
	}
	if _, after, err := src.Archive(); err != nil || after != before {
		t.Errorf("the hash was %s and is %s (%v)", before, after, err)
	}
	src.Files["b.txt"] = []byte("\xff\xfea\x00")
	if _, err := src.Check(); err != nil || string(src.Files["b.txt"]) != "a" {
		t.Errorf("a text in UTF-16 became %q, %v", src.Files["b.txt"], err)
	}
}

// TestSettingsKeepNumbers: what a package's settings say of numbers reaches its services whole.
func TestSettingsKeepNumbers(t *testing.T) {
	t.Parallel()
	src := deploy.Source{Name: "a", Files: map[string][]byte{"a.ts": nil, "signalbox.yaml": []byte(`settings:
  amount: 90071992547409.937
  id: 7205759403792793601
  list: [0.1000000000000000055, {rate: 1.5}, &r 12.25, *r]
  text: "90071992547409.937"
  version: 1.2.3
  none: .5
`)}}
	settings, err := src.Check()
	if err != nil {
		t.Fatal(err)
	}
	got, err := json.Marshal(settings)
	const want = `{"amount":90071992547409.937,"id":7205759403792793601,"list":[0.1000000000000000055,{"rate":1.5},12.25,12.25],"none":0.5,"text":"90071992547409.937","version":"1.2.3"}`
	if err != nil || string(got) != want {
		t.Errorf("the settings are %s, %v\nwant %s", got, err, want)
	}
}
