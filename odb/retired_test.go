package odb_test

import (
	"testing"

	"signalbox.internal/odb"
)

// Each stored form is what 8f45da4 writes.
func TestSpecsOfThePreviousRelease(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ kind, stored, canonical string }{
		"retired field of a channel": {
			"channel",
			`{"path":"/a","service":"s","body":"hl7","hl7_exact":true,"description":"d"}`,
			`{"path":"/a","service":"s","body":"hl7","description":"d"}`,
		},
		"retired field and new default of a connection": {
			"outgoing",
			`{"url":"https://a.example","timeout":"5s","extend_timeout":true,"retries":1,"wait_throttled":true}`,
			`{"url":"https://a.example","timeout":"5s","retries":1}`,
		},
		"new defaults in objects": {
			"channel",
			`{"transport":"file","connection":"c","file":{"oldest_first":true},"service":"s","csv":{"skip":1,"reject_error_cells":true}}`,
			`{"transport":"file","connection":"c","service":"s","csv":{"skip":1}}`,
		},
		"confirmation timeout": {
			"outgoing",
			`{"type":"smtp","host":"h","smtp":{"confirm_timeout":"10m"}}`,
			`{"type":"smtp","host":"h"}`,
		},
		"default of one type": {
			"outgoing",
			`{"type":"imap","host":"h","username":"u","ping_every":"5m"}`,
			`{"type":"imap","host":"h","username":"u"}`,
		},
		"default of another type": {
			"outgoing",
			`{"url":"https://a.example","ping_every":"5m"}`,
			`{"url":"https://a.example","ping_every":"5m"}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec, err := odb.Decode(c.kind, []byte(c.stored))
			if err != nil {
				t.Fatal(err)
			}
			if got, err := odb.Encode(spec); err != nil || string(got) != c.canonical {
				t.Errorf("Encode returned %s, %v; want %s", got, err, c.canonical)
			}
			if got, err := odb.EncodeLike(spec, []byte(c.stored)); err != nil || string(got) != c.stored {
				t.Errorf("EncodeLike returned %s, %v; want %s", got, err, c.stored)
			}

			current, err := odb.NewSnapshot(1, []odb.Definition{{Kind: c.kind, Name: "a", Version: 1, Spec: []byte(c.stored)}})
			if err != nil {
				t.Fatal(err)
			}
			plan, err := odb.NewPlan(odb.PlanInput{Current: current, Documents: []odb.Document{{Kind: c.kind, Name: "a", Spec: []byte(c.stored)}}})
			if err != nil || len(plan) > 0 {
				t.Errorf("the same file has the plan %+v, %v; want none", plan, err)
			}
		})
	}
}

func TestSafeDefaultsAreStoredAsNothing(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ kind, written, stored string }{
		"no mode without a confirmation timeout": {"outgoing", `{"type":"smtp","host":"h","smtp":{"confirm_timeout":"0s"}}`, `{"type":"smtp","host":"h"}`},
		"retired field that is off":              {"outgoing", `{"url":"https://a.example","extend_timeout":false}`, `{"url":"https://a.example"}`},
		"former default of a boolean":            {"outgoing", `{"url":"https://a.example","wait_throttled":false}`, `{"url":"https://a.example","wait_throttled":false}`},
		"former default of one type":             {"outgoing", `{"type":"imap","host":"h","username":"u","ping_every":"30s"}`, `{"type":"imap","host":"h","username":"u","ping_every":"30s"}`},
		"former default of a choice":             {"job", `{"service":"s","cron":"@daily","lost":"again"}`, `{"service":"s","cron":"@daily","lost":"again"}`},
		"new default of a choice":                {"job", `{"service":"s","cron":"@daily","lost":"auto"}`, `{"service":"s","cron":"@daily"}`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec, err := odb.Decode(c.kind, []byte(c.written))
			if err != nil {
				t.Fatal(err)
			}
			if got, err := odb.EncodeLike(spec, []byte(c.written)); err != nil || string(got) != c.stored {
				t.Errorf("stored %s, %v; want %s", got, err, c.stored)
			}
		})
	}
}

func TestAddressesOverlap(t *testing.T) {
	t.Parallel()
	for pair, want := range map[[2]string]bool{
		{":2575", ":2575"}:                            true,
		{":2575", "127.0.0.1:2575"}:                   true,
		{"0.0.0.0:2575", "[::1]:02575"}:               true,
		{"127.0.0.1:2575", "[::ffff:127.0.0.1]:2575"}: true,
		{"127.0.0.1:2575", "127.0.0.2:2575"}:          false,
		{":2575", ":2576"}:                            false,
		{"", ""}:                                      false,
	} {
		if odb.AddressesOverlap(pair[0], pair[1]) != want || odb.AddressesOverlap(pair[1], pair[0]) != want {
			t.Errorf("%q: overlap is not %t", pair, want)
		}
	}
}
