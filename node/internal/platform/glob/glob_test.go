package glob

import (
	"strings"
	"testing"
)

func TestMatch(t *testing.T) {
	for name, c := range map[string]struct{ pattern, matches, others string }{
		"case":             {"ORD*.csv", "ord1.CSV", "x.csv"},
		"commas":           {"*.csv,*.xml", "z.csv|z.xml", "z.txt"},
		"semicolons":       {"*.csv; *.xml;", "z.csv|z.xml", "z.txt"},
		"names":            {"a.csv,b.csv", "a.csv|b.csv|a.csv,b.csv", "c.csv"},
		"braces":           {"*.{csv,xml}", "z.csv|z.xml|z.{csv,xml}", "z.txt|csv"},
		"braces in a list": {"{a,b}{1,2}.csv,*.xml", "a1.csv|b2.csv|z.xml", "c1.csv"},
		"comma in a name":  {"Smith, John*.csv", "Smith, John 1.csv", "John.csv|Smith"},
		"comma in a class": {"*[,;]*.csv", "a,b.csv", "ab.csv"},
		"literal braces":   {"{id}*.csv", "{id}1.csv", "id1.csv"},
		"decomposed name":  {"Übersicht*", "U\u0308bersicht.csv|übersicht.csv", "Ubersicht.csv"},
		"decomposed":       {"U\u0308bersicht*", "U\u0308bersicht.csv|Übersicht.csv", "Ubersicht.csv"},
	} {
		p, err := Compile(c.pattern)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for want, names := range map[bool]string{true: c.matches, false: c.others} {
			for file := range strings.SplitSeq(names, "|") {
				if got := p.Match(file); got != want {
					t.Errorf("%s: %q matches %q: got %v, want %v", name, c.pattern, file, got, want)
				}
			}
		}
	}
}

func TestInvalid(t *testing.T) {
	for _, pattern := range []string{"[", strings.Repeat("{a,b}", 40)} {
		if _, err := Compile(pattern); err == nil {
			t.Errorf("%q was accepted", pattern)
		}
	}
}

func FuzzCompile(f *testing.F) {
	f.Add("*.{csv,xml};a[,]\\{", "a.csv")
	f.Fuzz(func(t *testing.T, pattern, name string) {
		if p, err := Compile(pattern); err == nil {
			p.Match(name)
			if len(p) > maxAlternatives {
				t.Fatalf("%d alternatives", len(p))
			}
		}
	})
}
