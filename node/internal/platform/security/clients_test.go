package security

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

func clientsDef(name string, spec map[string]any) odb.Definition {
	spec["type"] = "certificate"
	text, _ := json.Marshal(spec)
	return def(name, string(text))
}

// A channel demands a certificate of an authority, perhaps of some subjects only, and
// whoever is refused hears why.
func TestClientCertificates(t *testing.T) {
	t.Parallel()
	root := testkit.Issue(t, nil, testkit.Wanted{Subject: "Partners", CA: true})
	middle := testkit.Issue(t, root, testkit.Wanted{Subject: "Partners 2", CA: true})
	other := testkit.Issue(t, nil, testkit.Wanted{Subject: "Others", CA: true})
	acme, gone := testkit.Issue(t, root, testkit.Wanted{Subject: "acme"}), testkit.Issue(t, root, testkit.Wanted{Subject: "gone"})
	below := testkit.Issue(t, middle, testkit.Wanted{Subject: "below"})
	late := testkit.Issue(t, root, testkit.Wanted{Subject: "late", From: time.Now().AddDate(-2, 0, 0)})
	stranger, alone := testkit.Issue(t, other, testkit.Wanted{Subject: "acme"}), testkit.Issue(t, nil, testkit.Wanted{Subject: "alone"})
	m := newHarness(t)
	m.clock.at = time.Now()
	m.apply(t,
		clientsDef("partners", map[string]any{"authority": root.Cert + alone.Cert, "revoked": root.Revoke(t, gone)}),
		clientsDef("acme", map[string]any{"authority": root.Cert, "subjects": "ACME"}),
		def("key", `{"type":"apikey","key":{"ref":"env:KEY"},"enabled":false}`),
		clientsDef("off", map[string]any{"authority": other.Cert, "enabled": false}),
	)
	for name, tc := range map[string]struct {
		shown []*testkit.Issued
		names string
		want  string // the user, or a part of the refusal
	}{
		"signed":             {[]*testkit.Issued{acme}, "partners", "acme"},
		"its own":            {[]*testkit.Issued{alone}, "partners", "alone"},
		"with the middle":    {[]*testkit.Issued{below, middle}, "partners", "below"},
		"without the middle": {[]*testkit.Issued{below}, "partners", "not signed for client authentication by a trusted CA"},
		"of others":          {[]*testkit.Issued{stranger}, "partners", "not signed for client authentication by a trusted CA"},
		"revoked":            {[]*testkit.Issued{gone}, "partners", "revoked"},
		"expired":            {[]*testkit.Issued{late}, "partners", "expired"},
		"none":               {nil, "partners", "a client certificate is required"},
		"of the subject":     {[]*testkit.Issued{acme}, "acme", "acme"},
		"another subject":    {[]*testkit.Issued{below, middle}, "acme", "valid but do not grant access"},
		"switched off":       {[]*testkit.Issued{stranger}, "off", "authentication is required"},
		"disabled API key":   {nil, "key", "authentication is required"},
		"unknown definition": {nil, "missing", "authentication is required"},
	} {
		r := httptest.NewRequest(http.MethodGet, "/", nil)
		r.TLS = &tls.ConnectionState{}
		for _, one := range tc.shown {
			r.TLS.PeerCertificates = append(r.TLS.PeerCertificates, one.Leaf)
		}
		id, err := m.Authenticate(r, []string{tc.names})
		switch {
		case err != nil && !strings.Contains(err.Error(), tc.want):
			t.Errorf("%s: refused with %v, want %q", name, err, tc.want)
		case err == nil && (id.Name != tc.want || id.Security != tc.names || id.Claims["issuer"] == ""):
			t.Errorf("%s: is %+v, want %q", name, id, tc.want)
		}
	}
	if _, err := m.Present("partners"); err == nil || !strings.Contains(err.Error(), "only for incoming requests") {
		t.Errorf("presenting it: %v", err)
	}
}

// A file of revocation lists is followed; one that cannot be read changes nothing, and
// without any nobody is let in.
func TestRevokedFile(t *testing.T) {
	t.Parallel()
	root, other := testkit.Issue(t, nil, testkit.Wanted{Subject: "Partners", CA: true}), testkit.Issue(t, nil, testkit.Wanted{Subject: "Others", CA: true})
	acme := testkit.Issue(t, root, testkit.Wanted{Subject: "acme"})
	file := filepath.Join(t.TempDir(), "partners.crl")
	partners := snapshot(t, clientsDef("partners", map[string]any{"authority": root.Cert, "revoked_file": file}))
	m := newHarness(t)
	m.clock.at = time.Now()
	ask := func() error {
		r := httptest.NewRequest(http.MethodGet, "/", nil)
		r.TLS = &tls.ConnectionState{PeerCertificates: []*x509.Certificate{acme.Leaf}}
		_, err := m.Authenticate(r, []string{"partners"})
		return err
	}
	if problems := m.Apply(t.Context(), partners); len(problems) != 1 || !errors.Is(ask(), ErrUnavailable) {
		t.Errorf("without the file: %v, %v", problems, ask())
	}
	for i, step := range []struct {
		text string
		want bool
	}{{root.Revoke(t), true}, {root.Revoke(t, acme), false}, {"nothing", false}, {other.Revoke(t), false}, {root.Revoke(t), true}} {
		if err := os.WriteFile(file, []byte(step.text), 0o600); err != nil {
			t.Fatal(err)
		}
		at := time.Now().Add(time.Duration(i) * time.Second)
		if err := os.Chtimes(file, at, at); err != nil {
			t.Fatal(err)
		}
		if i == 0 {
			m.Apply(t.Context(), partners)
		}
		m.table.Load().certs[0].client.look(m.log)
		if err := ask(); (err == nil) != step.want {
			t.Errorf("step %d: %v", i, err)
		}
	}
}
