package mediatype_test

import (
	"fmt"
	"maps"
	"mime"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/mediatype"
)

var headers = map[string]string{
	"":                                   " map[]",
	"/":                                  " map[]",
	"Application/JSON":                   "application/json map[]",
	"application / pdf (a comment)":      "application/pdf map[]",
	"application/json, application/json": "application/json map[]",
	"application/json; utf-8":            "application/json map[]",
	"application/json;charset:utf-8":     "application/json map[charset:utf-8]",
	"text/csv charset=latin1":            "text/csv map[charset:latin1]",
	"text/csv;; =; x; CharSet = 'koi8-r' (Cyrillic);":                   "text/csv map[charset:koi8-r]",
	"text/csv; charset=utf-8, text/csv":                                 "text/csv map[charset:utf-8]",
	"application/json; charset=utf-8; charset=UTF-8":                    "application/json map[charset:utf-8]",
	"application/hal+json; profile=https://x.example/p":                 "application/hal+json map[profile:https://x.example/p]",
	"multipart/form-data; boundary=----=_Part_1":                        "multipart/form-data map[boundary:----=_Part_1]",
	"multipart/related; type=application/xop+xml; start=<root>":         "multipart/related map[start:<root> type:application/xop+xml]",
	"application/soap+xml; charset=utf-8; action=urn:reserve":           "application/soap+xml map[action:urn:reserve charset:utf-8]",
	`form-data; name="f" filename=my file.pdf`:                          "form-data map[filename:my file.pdf name:f]",
	`filename="a;b \"c\".pdf"`:                                          ` map[filename:a;b "c".pdf]`,
	`attachment; filename="C:\dir\a.pdf"`:                               `attachment map[filename:C:\dir\a.pdf]`,
	`attachment; filename="unclosed.pdf; size=3`:                        "attachment map[filename:unclosed.pdf size:3]",
	`attachment; filename=a.pdf; filename*=iso-8859-2'pl'%B3.pdf`:       "attachment map[filename:ł.pdf]",
	`attachment; filename=a.pdf; filename*=no-such-set''%B3.pdf`:        "attachment map[filename:a.pdf]",
	`attachment; filename*1*=%BC; filename*0*=utf-8''%C3; filename*2=%`: "attachment map[filename:ü%]",
}

func TestParse(t *testing.T) {
	for header, want := range headers {
		kind, params := mediatype.Parse(header)
		if got := fmt.Sprint(kind, " ", params); got != want {
			t.Errorf("%q is %q, want %q", header, got, want)
		}
	}
}

func TestValidHeadersRoundTrip(t *testing.T) {
	random, letters := testkit.Rand(t), []rune(`ab1 ;="\'%*/:(,ü日`)
	for range 2000 {
		want := map[string]string{}
		for _, name := range []string{"charset", "filename", "x"}[random.IntN(3):] {
			want[name] = "a"
			for range random.IntN(8) {
				want[name] += string(letters[random.IntN(len(letters))])
			}
			want[name] += "z"
		}
		header := mime.FormatMediaType("a/b", want)
		if kind, got := mediatype.Parse(header); kind != "a/b" || !maps.Equal(got, want) {
			t.Fatalf("%q is %s with %q, want %q", header, kind, got, want)
		}
	}
}

func TestLongHeaders(t *testing.T) {
	for _, unit := range []string{`;a="\`, `;a=\"`, ";", `a=""`, "; a*0*=%", `"`} {
		began := time.Now()
		if kind, _ := mediatype.Parse("a/b;" + strings.Repeat(unit, 100_000)); kind != "a/b" {
			t.Errorf("%q: the type is %q", unit, kind)
		}
		testkit.Within(t, "a header that repeats "+unit, time.Since(began), time.Second)
	}
}

// A header with a type always has a normal form that the standard library accepts.
func FuzzNormalize(f *testing.F) {
	for header := range headers {
		f.Add(header)
	}
	f.Fuzz(func(t *testing.T, header string) {
		kind, _ := mediatype.Parse(header)
		normal := mediatype.Normalize(header)
		if got, _, err := mime.ParseMediaType(normal); strings.Contains(kind, "/") && (err != nil || got != kind) {
			t.Errorf("%q became %q: %v", header, normal, err)
		}
	})
}
