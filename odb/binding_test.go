package odb_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/odb"
)

func testVariables(name string) (odb.JSON, bool) {
	value, ok := map[string]odb.JSON{
		"url": `"https://erp.example"`, "two": `2`, "no": `false`, "time": `"30s"`, "net": `"10.0.0.0/8"`, "nets": `["10.0.0.0/8"]`,
		"bearer": `"Bearer abcdefghijk"`, "env": `"secret:env:HOME"`, "keyed": `"https://erp.example?token=x"`, "none": `[]`,
	}[name]
	return value, ok
}

// Each spec is canonical, so it must survive being stored and read.
func TestBindingsRoundTrip(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ kind, spec, plain string }{
		"text and boolean": {"outgoing", `{"enabled":{"var":"no"},"url":{"var":"url"}}`, `{"enabled":false,"url":"https://erp.example"}`},
		"default value":    {"outgoing", `{"url":"http://x","timeout":{"var":"time"}}`, `{"url":"http://x"}`},
		"query value":      {"outgoing", `{"url":"http://x","query":{"a/b":{"var":"two"},"c":"d"}}`, `{"url":"http://x","query":{"a/b":"2","c":"d"}}`},
		"header var":       {"outgoing", `{"url":"http://x","headers":{"var":"url"}}`, `{"url":"http://x","headers":{"var":"url"}}`},
		"list":             {"outgoing", `{"url":"http://x","allow":{"var":"nets"}}`, `{"url":"http://x","allow":["10.0.0.0/8"]}`},
		"empty list":       {"outgoing", `{"url":"http://x","allow":{"var":"none"}}`, `{"url":"http://x"}`},
		"list item":        {"outgoing", `{"url":"http://x","allow":["::1/128",{"var":"net"}]}`, `{"url":"http://x","allow":["::1/128","10.0.0.0/8"]}`},
		"nested":           {"channel", `{"path":"/x","service":"s","rate_limit":{"requests":{"var":"two"}}}`, `{"path":"/x","service":"s","rate_limit":{"requests":2}}`},
		"payload":          {"job", `{"service":"s","interval":"1m","payload":{"var":"url"}}`, `{"service":"s","interval":"1m","payload":{"var":"url"}}`},
	} {
		spec, err := odb.Resolve(c.kind, []byte(c.spec), testVariables)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		stored, _ := odb.Encode(spec)
		if spec, err = odb.Decode(c.kind, stored); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		again, _ := odb.Encode(spec)
		public := odb.Definition{Kind: c.kind, Spec: stored}.Public()
		if string(again) != string(stored) || odb.Diff(public.Spec, []byte(c.spec)) != nil || odb.Diff(public.Plain(), []byte(c.plain)) != nil {
			t.Errorf("%s: stored %s, then %s; shown as %s and %s", name, stored, again, public.Spec, public.Plain())
		}
	}
}

func TestBindingsRejected(t *testing.T) {
	t.Parallel()
	for want, c := range map[string][2]string{
		`/url: variable "x" does not exist`:                  {"outgoing", `{"url":{"var":"x"}}`},
		`/retries: variable "url": must be a number`:         {"outgoing", `{"url":"http://x","retries":{"var":"url"}}`},
		`/url: variable "time": `:                            {"outgoing", `{"url":{"var":"time"}}`},
		`/url: variable "keyed": the URL's query contains`:   {"outgoing", `{"url":{"var":"keyed"}}`},
		`/type: cannot use a variable`:                       {"outgoing", `{"type":{"var":"url"}}`},
		`/security: cannot use a variable`:                   {"outgoing", `{"url":"http://x","security":{"var":"url"}}`},
		`/headers/X-Api-Key: cannot use a variable`:          {"outgoing", `{"url":"http://x","headers":{"X-Api-Key":{"var":"url"}}}`},
		`/headers/A: variable "bearer": the value is a cred`: {"outgoing", `{"url":"http://x","headers":{"A":{"var":"bearer"}}}`},
		`/headers/A: variable "env": the value is a cred`:    {"outgoing", `{"url":"http://x","headers":{"A":{"var":"env"}}}`},
		`cannot use a variable: the key is too long`:         {"outgoing", `{"url":"http://x","query":{"` + strings.Repeat("a", 200) + `":{"var":"two"}}}`},
		`/allow/100: cannot use a variable`:                  {"outgoing", `{"url":"http://x","allow":[` + strings.Repeat(`{"var":"net"},`, 100) + `{"var":"net"}]}`},
		`/url: cannot use a variable: the name is empty`:     {"outgoing", `{"url":{"var":""}}`},
		`/password: cannot use a variable`:                   {"security", `{"username":"u","password":{"var":"url"}}`},
		`/package: cannot use a variable`:                    {"service", `{"package":{"var":"url"}}`},
		`/path: cannot use a variable`:                       {"backup", `{"path":{"var":"url"}}`},
		`/value: must be a string, a number`:                 {"variable", `{"value":{"var":"url"}}`},
		`/value: value is required`:                          {"variable", `{}`},
		`/value: is too large`:                               {"variable", `{"value":"` + strings.Repeat("a", 17000) + `"}`},
		`/value: contains a private key`:                     {"variable", `{"value":"-----BEGIN PRIVATE KEY-----"}`},
	} {
		if _, err := odb.Resolve(c[0], []byte(c[1]), testVariables); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func FuzzResolve(f *testing.F) {
	f.Add(`{"$variables":{"/url":1},"url":{"var":"url"},"allow":[{"var":"net"}],"query":{"a":{"var":"two"}}}`)
	f.Fuzz(func(t *testing.T, text string) {
		spec, err := odb.Resolve("outgoing", []byte(text), testVariables)
		if err != nil {
			return
		}
		if stored, err := odb.Encode(spec); err == nil {
			if _, err := odb.Decode("outgoing", stored); err != nil {
				t.Errorf("%s is stored as %s: %v", text, stored, err)
			}
		}
	})
}
