package deploy_test

import (
	"encoding/json"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/deploy"
)

func TestSettingsErrorNamesInvisibleCharacters(t *testing.T) {
	const tab, noBreak = "starts with a tab", "no-break space (U+00A0)"
	for text, want := range map[string]string{
		"name: a\nsettings:\n\tlimit: 1\n":             tab,
		"settings:\r\n  a: 1\r\n\tb: 2\r\n":            tab,
		"name:\u00a0a\n":                               noBreak,
		"name:\u00a0a\nsettings: {}\n":                 noBreak,
		"name: a\nsettings:\n\u00a0\u00a0limit: 1\n":   noBreak,
		"name: a\nsettings:\n  limit:\u00a01\n":        noBreak,
		"settings:\n  a: 1\n  limit:\u00a01\n  b: 2\n": noBreak,
	} {
		src := deploy.Source{Name: "a", Files: map[string][]byte{"a.ts": nil, "signalbox.yaml": []byte(text)}}
		if _, err := src.Check(); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "signalbox.yaml: line ") {
			t.Errorf("%q: got %v, want the line and %q", text, err, want)
		}
	}
}

// unpacked returns a package as a node reads it from the ODB.
func unpacked(t *testing.T, src deploy.Source) *deploy.Source {
	t.Helper()
	archive, _, err := src.Archive()
	if err != nil {
		t.Fatal(err)
	}
	out, err := deploy.Unpack(src.Name, archive)
	if err != nil {
		t.Fatal(err)
	}
	return &out
}

func TestStoredSourceWithInvalidYAMLLoads(t *testing.T) {
	const text = "settings:\n  date: %Y-%m-%d\n  label: \"a\"#comment\n  ids: {a:[1]}\n  host:\n  db\n"
	const want = `{"date":"%Y-%m-%d","host":"db","ids":{"a":[1]},"label":"a"}`
	src := deploy.Source{Name: "a", Files: map[string][]byte{"a.ts": nil, "signalbox.yaml": []byte(text)}}
	settings, err := unpacked(t, src).Check()
	if got, _ := json.Marshal(settings); err != nil || string(got) != want {
		t.Errorf("got %s (%v), want %s", got, err, want)
	}
}

func TestOnlyNewSourceHasSettingsLimit(t *testing.T) {
	text := "settings: {a: b}\n#"
	text += strings.Repeat("x", 1<<20-len(text))
	src := deploy.Source{Name: "a", Files: map[string][]byte{"a.ts": nil, "signalbox.yaml": []byte(text)}}
	if _, err := src.Check(); err != nil {
		t.Errorf("at the limit: %v", err)
	}
	src.Files["signalbox.yaml"] = []byte(text + "x")
	if _, err := src.Check(); err == nil || !strings.Contains(err.Error(), "signalbox.yaml: it has 1048577 bytes, and the limit is 1 MiB") {
		t.Errorf("above the limit: got %v, want an error that names it", err)
	}
	if settings, err := unpacked(t, src).Check(); err != nil || settings["a"] != "b" {
		t.Errorf("stored: got %v (%v), want its settings", settings, err)
	}
}
