package hostfs

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
)

func TestWindowsNames(t *testing.T) {
	for names, want := range map[string]string{
		"a/b.json,.,../a,.hidden,auxiliary,a.aux,com10,Grüße [1].txt": "",

		"08:30.json":  `contains ':'`,
		"why?/a":      `contains '?'`,
		`a\b`:         `contains '\\'`,
		"a\nb":        `contains '\n'`,
		"aux/a.json":  "AUX is the name of a device",
		"a/Nul .tar":  "NUL is the name of a device",
		"com¹":        "COM¹ is the name of a device",
		"Acme Inc./a": "period or a space",
		"a ":          "period or a space",
		"ä.py,Ä.py":   "only in case",
	} {
		list := strings.Split(names, ",")
		err := checkWindowsNames(list)
		if errors.Is(err, ErrForbiddenName) != (want != "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", names, err, want)
		}
		if here := CheckNames(list); (here != nil) != (onWindows && err != nil) {
			t.Errorf("%q on this host: got %v", names, here)
		}
	}
}

func FuzzWindowsNames(f *testing.F) {
	for _, name := range []string{"a", "C:", "conin$", "\xff:"} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		if whyForbidden(name) == "" && !strings.Contains(name, "/") && !filepath.IsLocal("a/"+name) {
			t.Errorf("%q is accepted, but is not a local name", name)
		}
	})
}
