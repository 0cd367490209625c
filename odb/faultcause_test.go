package odb_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/odb"
)

func faultsOfSpec(t *testing.T, kind, spec string) odb.Faults {
	t.Helper()
	_, err := odb.Decode(kind, []byte(spec))
	e, ok := errors.AsType[*odb.Error](err)
	if !ok || len(e.Faults) == 0 {
		t.Fatalf("%s %s: got %v, want validation errors", kind, spec, err)
	}
	return e.Faults
}

func TestFaultsHaveCauses(t *testing.T) {
	t.Parallel()
	const channel, job = `{"service":"s","path":"/a",`, `{"service":"s",`
	for name, c := range map[string]struct{ kind, spec, pointer, want string }{
		"required":      {"channel", `{"path":"/a"}`, "/service", "setting_required map[field:service]"},
		"minimum":       {"service", `{"engine":"go","max_in_flight":-1}`, "/max_in_flight", "setting_min map[min:0 value:-1]"},
		"type":          {"service", `{"engine":"go","max_in_flight":"x"}`, "/max_in_flight", "setting_number map[]"},
		"duration":      {"channel", channel + `"timeout":"0s"}`, "/timeout", "setting_positive map[]"},
		"address":       {"channel", channel + `"allow_ips":["10.0"]}`, "/allow_ips/0", "setting_address map[value:10.0]"},
		"path":          {"channel", `{"service":"s","path":"a"}`, "/path", `setting_path map[value:"a"]`},
		"unknown field": {"channel", channel + `"metod":"GET"}`, "/metod", `setting_unknown map[name:"metod"]`},
		"schedule":      {"job", job + `"cron":"* * * * *","interval":"1h"}`, "/interval", "setting_combined map[other:cron]"},
		"nested object": {"outgoing", `{"type":"http","url":"https://a","proxy":{"username":"u"}}`, "/proxy/url", "proxy_url_missing map[]"},
	} {
		got := "no fault"
		for _, f := range faultsOfSpec(t, c.kind, c.spec) {
			if f.Pointer == c.pointer && f.Cause != nil {
				got = fmt.Sprint(f.Cause.Code, " ", f.Cause.Params)
			}
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

// The tags of every kind produce these faults.
func TestValuesOfTheWrongTypeHaveCauses(t *testing.T) {
	t.Parallel()
	for _, kind := range odb.Kinds() {
		for _, field := range odb.Fields(kind.New()) {
			if field.Type == odb.TypeJSON || field.Type == odb.TypeSecret || field.Type == odb.TypeList {
				continue
			}
			for _, f := range faultsOfSpec(t, kind.Name, fmt.Sprintf(`{%q:[[]]}`, field.Name)) {
				if f.Pointer == "/"+field.Name && f.Cause == nil {
					t.Errorf("%s.%s: %q has no cause", kind.Name, field.Name, f.Message)
				}
			}
		}
	}
}

func TestCausesQuoteNoCredential(t *testing.T) {
	t.Parallel()
	for _, c := range [][2]string{
		{"outgoing", `{"type":"http","url":"ftp://ann:hunter2@a"}`},
		{"outgoing", `{"type":"http","url":"https://ann:hunter2@a"}`},
		{"security", `{"type":"basic","username":"ann:hunter2","password":"x"}`},
		{"security", `{"type":"apikey","key":"hunter2"}`},
	} {
		for _, f := range faultsOfSpec(t, c[0], c[1]) {
			if cause, _ := json.Marshal(f.Cause); f.Cause == nil || strings.Contains(string(cause), "hunter2") {
				t.Errorf("%s: %q has the cause %s", c[1], f.Message, cause)
			}
		}
	}
}
