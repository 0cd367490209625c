package certificates

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// opener opens what stands in files, as node/internal/platform/security does.
type opener struct{}

func (opener) Open(_, _, _ string, secret odb.Secret) (string, error) {
	name, ok := strings.CutPrefix(secret.Ref(), "file:")
	if !ok {
		return secret.Clear(), nil
	}
	text, err := os.ReadFile(name)
	if err == nil && len(text) == 0 {
		err = errors.New("the secret is empty")
	}
	return string(text), err
}

func definition(t *testing.T, kind, name string, spec map[string]any) odb.Definition {
	t.Helper()
	text, err := json.Marshal(spec)
	if err != nil {
		t.Fatal(err)
	}
	return odb.Definition{ID: name, Kind: kind, Name: name, Version: 1, Spec: text}
}

func apply(t *testing.T, m *Manager, defs ...odb.Definition) []odb.Problem {
	t.Helper()
	snap, err := odb.NewSnapshot(1, defs)
	if err != nil {
		t.Fatal(err)
	}
	return m.Apply(t.Context(), snap)
}

// Definitions come, change and go while clients connect; one that is wrong leaves in force
// what it was before.
func TestDefinitions(t *testing.T) {
	t.Parallel()
	ca, _ := authority(t)
	issue := func(host string) *testkit.Issued { return testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{host}}) }
	a, b, next := issue("a.example"), issue("b.example"), issue("b.example")
	spec := func(cert, key string) map[string]any { return map[string]any{"certificate": cert, "key": key} }
	m := open(t, Config{Secrets: opener{}})
	if len(m.Served()) > 0 || m.HasFiles() {
		t.Error("there are certificates at first")
	}
	first := definition(t, "certificate", "a", spec(a.Cert, a.PKCS))
	usual := spec(b.Cert, b.PKCS)
	usual["default"] = true
	apply(t, m, first, definition(t, "certificate", "b", usual))
	if got := []int{gets(t, m, "a.example", a, b), gets(t, m, "b.example", a, b), gets(t, m, "c.example", a, b)}; got[0] != 0 || got[1] != 1 || got[2] != 1 {
		t.Errorf("certificates are %v", got)
	}
	if n := testutil.CollectAndCount(m, "signalbox_certificate_expiry_timestamp_seconds"); n != 2 {
		t.Errorf("there are figures of %d certificates", n)
	}
	file := write(t, filepath.Join(t.TempDir(), "b.pem"), next.PKCS+next.Cert)
	followed := definition(t, "certificate", "b", map[string]any{"key": map[string]string{"ref": "file:" + file}})
	if problems := apply(t, m, first, followed); len(problems) > 0 || gets(t, m, "b.example", next) != 0 {
		t.Errorf("from a file: %v", problems)
	}
	run(t, m)
	write(t, file, next.Cert)
	testkit.Eventually(t, "the file without its key is told", func() bool {
		found := m.Problems()
		return len(found) == 1 && found[0].Name == "b" && strings.Contains(found[0].Reason, "no private key found; the previous certificate remains active")
	})
	if problems := apply(t, m, first, followed); len(problems) != 1 || len(m.Problems()) != 0 || gets(t, m, "b.example", next) != 0 {
		t.Errorf("told by Apply: %v, %v", problems, m.Problems())
	}
	write(t, file, b.PKCS+b.Cert)
	testkit.Eventually(t, "the file is renewed", func() bool { return gets(t, m, "b.example", b) == 0 })
	apply(t, m)
	if len(m.Served()) > 0 {
		t.Error("there are certificates at the end")
	}
}

// A node that starts with an unusable certificate has no previous one.
func TestHTTPSOnlyFailsClosed(t *testing.T) {
	t.Parallel()
	one, other := testkit.Issue(t, nil, testkit.Wanted{Hosts: []string{"a.example"}}), testkit.Issue(t, nil, testkit.Wanted{Subject: "other"})
	withKeyFile := func(path string) map[string]any {
		return map[string]any{"certificate": one.Cert, "key": map[string]string{"ref": "file:" + path}}
	}
	dir := t.TempDir()
	for name, c := range map[string]struct {
		spec      map[string]any
		httpsOnly bool
		closed    bool
	}{
		"wrong key":          {withKeyFile(write(t, filepath.Join(dir, "other.key"), other.PKCS)), true, true},
		"missing key":        {withKeyFile(filepath.Join(dir, "missing.key")), true, true},
		"unreadable spec":    {map[string]any{"of_a_later_release": true}, true, true},
		"disabled":           {map[string]any{"certificate": one.Cert, "key": one.PKCS, "enabled": false}, true, false},
		"without https_only": {withKeyFile(filepath.Join(dir, "missing.key")), false, false},
	} {
		m := open(t, Config{Secrets: opener{}})
		snap, _ := odb.NewSnapshot(1, []odb.Definition{
			definition(t, "certificate", "a", c.spec), definition(t, "balancer", "main", map[string]any{"https_only": c.httpsOnly}),
		})
		m.Apply(t.Context(), snap)
		if conf, required := m.Secure(); (conf != nil && required) != c.closed {
			t.Errorf("%s: TLS is offered: %t, required: %t; want both: %t", name, conf != nil, required, c.closed)
		}
	}
}

func TestEmptiedFolderFailsClosed(t *testing.T) {
	t.Parallel()
	one, dir := testkit.Issue(t, nil, testkit.Wanted{Hosts: []string{"a.example"}}), t.TempDir()
	write(t, filepath.Join(dir, "live", "a.pem"), one.Cert+one.PKCS)
	m := open(t, Config{Folder: dir})
	if err := os.RemoveAll(filepath.Join(dir, "live")); err != nil {
		t.Fatal(err)
	}
	m.look()
	if conf, required := m.Secure(); conf == nil || !required || len(m.Problems()) != 1 {
		t.Errorf("TLS is offered: %t, required: %t, with the problems %v; want both, and one problem", conf != nil, required, m.Problems())
	}
}
