package security

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"testing"

	"signalbox.internal/odb"
)

func TestEveryTypeHasAnEntry(t *testing.T) {
	t.Parallel()
	fields := odb.Fields(&odb.SecuritySpec{})
	want := fields[slices.IndexFunc(fields, func(f odb.Field) bool { return f.Name == "type" })].Enum
	var got []string
	for _, kind := range securityTypes {
		got = append(got, kind.name)
		verifies := kind.digest != nil || kind.verify != nil
		for part, present := range map[string]bool{"extract": kind.extract != nil, "challenge": kind.challenge != nil, "scheme": kind.scheme != nil} {
			if present != verifies {
				t.Errorf("%s: %s must be set if and only if digest or verify is", kind.name, part)
			}
		}
		if !verifies && !kind.outgoing && kind.name != "pgp" { // its keys are for files and blobs
			t.Errorf("%s works neither for requests nor for outgoing connections", kind.name)
		}
	}
	if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		t.Errorf("securityTypes has %q, but odb.SecuritySpec.Type has %q", got, want)
	}
}

// TestAddedType changes the table, so it must not be parallel.
func TestAddedType(t *testing.T) {
	released := securityTypes
	t.Cleanup(func() { securityTypes = released })
	securityTypes = append(slices.Clip(released), &securityType{
		name: "ticket",
		load: func(_ context.Context, m *Manager, c *credential, spec *odb.SecuritySpec, _ *credential) (err error) {
			c.present, err = m.open(c, "/key", spec.Key)
			return err
		},
		header:  func(*odb.SecuritySpec) keyHeader { return keyHeader{name: "Ticket"} },
		extract: func(c *credential, r *http.Request) (string, bool) { return c.key.find(r) },
		verify: func(c *credential, _ *http.Request, text string) (*Identity, verdict, string) {
			if text != c.present {
				return nil, rejected, "the ticket is not valid"
			}
			return &c.identity, tokenGood, ""
		},
		challenge: func(*credential, bool) string { return "Ticket" },
		scheme:    fixedScheme("ticket", map[string]any{"type": "apiKey"}),
	})
	h := newHarness(t)
	h.env["KEY"] = "key-12345678"
	snap := snapshot(t, def("gate", `{"type":"apikey","key":{"ref":"env:KEY"}}`), def("broken", `{"type":"apikey","key":{"ref":"env:NONE"}}`))
	for _, d := range odb.Each[*odb.SecuritySpec](snap) {
		d.S.Type = "ticket" // instead of the value in the enum
		if name, scheme := OpenAPIScheme(d.S); name != "ticket" || scheme["type"] != "apiKey" {
			t.Errorf("the OpenAPI scheme is %s %v", name, scheme)
		}
	}
	if problems := h.Apply(t.Context(), snap); len(problems) != 1 || problems[0].Name != "broken" {
		t.Fatalf("problems = %+v, want one of broken", problems)
	}
	if id, err := h.Authenticate(request("Ticket", "key-12345678"), []string{"gate"}); err != nil || id.Security != "gate" {
		t.Errorf("a valid ticket: %+v, %v", id, err)
	}
	for detail, r := range map[string]*http.Request{"the ticket is not valid": request("Ticket", "x"), "authentication is required": request()} {
		_, err := h.Authenticate(r, []string{"gate"})
		if got, ok := errors.AsType[*Refusal](err); !ok || got.Detail != detail || !slices.Equal(got.Challenges, []string{"Ticket"}) {
			t.Errorf("got %+v, want %q with the challenge Ticket", got, detail)
		}
	}
	if _, err := h.Authenticate(request("Ticket", "x"), []string{"broken"}); !errors.Is(err, ErrUnavailable) {
		t.Errorf("a definition without its secret: %v", err)
	}
	if !slices.Contains(h.CredentialHeaders(), "Ticket") {
		t.Errorf("services would see the ticket; hidden are %q", h.CredentialHeaders())
	}
	if _, err := h.Present("gate"); err == nil {
		t.Error("an outgoing connection can present a type that is only for requests")
	}
}

func TestSharedSecretsDoNotAllocate(t *testing.T) {
	h := newHarness(t)
	h.apply(t, credentials(h)...)
	names := []string{"partner", "twin", "machine"}
	for _, r := range []*http.Request{request("Authorization", basicHeader("ann", "pa:ss wörd")), request("X-API-Key", "key-12345678")} {
		if n := testing.AllocsPerRun(100, func() { h.Authenticate(r, names) }); n > 0 {
			t.Errorf("%v: %v allocations, want none", r.Header, n)
		}
	}
}
