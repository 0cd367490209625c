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
