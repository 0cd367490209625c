package certificates

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/odb"
)

type fileSecrets struct{}

func (fileSecrets) Open(_, _, _ string, s odb.Secret) (string, error) {
	text, err := os.ReadFile(strings.TrimPrefix(s.Ref(), "file:"))
	return string(text), err
}

func expectFound(found []base.ConfiguredCertificate, want ...string) error {
	var got []string
	for _, c := range found {
		got = append(got, strings.TrimSpace(c.Name+" "+c.Field+" "+c.Subject+" "+c.Unused))
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		return fmt.Errorf("got %q, want %q", got, want)
	}
	return nil
}

func TestInventoryFindsAnyField(t *testing.T) {
	t.Parallel()
	ca, _ := authority(t)
	damaged := "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
	spec := fmt.Appendf(nil, `{"description":%q,"future":[{"trust":%q}],"key":"-----BEGIN PGP x"}`, ca.Cert, damaged+ca.Cert+ca.Cert)
	s := scanDefinition(odb.Named[odb.Spec]{Definition: odb.Definition{Name: "a", Spec: spec}, S: &odb.BalancerSpec{}}, nil)
	if err := expectFound(s.found, "a future.0.trust CN=Root"); err != nil {
		t.Error(err)
	}
}

func TestInventory(t *testing.T) {
	t.Parallel()
	ca, _ := authority(t)
	old := testkit.Issue(t, nil, testkit.Wanted{Subject: "Root", CA: true, Until: time.Now().Add(time.Hour)})
	issuer := testkit.Issue(t, ca, testkit.Wanted{Subject: "Issuer", CA: true})
	leaf := testkit.Issue(t, issuer, testkit.Wanted{Subject: "Leaf", Hosts: []string{"shop.example"}})
	key, root := write(t, filepath.Join(t.TempDir(), "key"), leaf.PKCS), write(t, filepath.Join(t.TempDir(), "root"), ca.Cert)
	snap, err := odb.NewSnapshot(1, []odb.Definition{
		{Kind: "outgoing", Name: "bank", Spec: fmt.Appendf(nil, `{"url":"https://127.0.0.1","tls":{"ca":%q,"cert":%q,"key":{"ref":%q}}}`, old.Cert+ca.Cert, leaf.Cert, "file:"+key)},
		{Kind: "security", Name: "off", Spec: fmt.Appendf(nil, `{"type":"certificate","enabled":false,"authority":%q}`, old.Cert)},
		{Kind: "certificate", Name: "web", Spec: fmt.Appendf(nil, `{"certificate":%q,"key":{"ref":%q}}`, leaf.Cert+issuer.Cert, "file:"+key)},
	})
	if err != nil {
		t.Fatal(err)
	}
	m := open(t, Config{Node: "one", Secrets: fileSecrets{}, ODB: func() string { return "postgres://u@127.0.0.1/odb?sslrootcert=" + url.QueryEscape(root) }})
	m.Apply(t.Context(), snap)
	want := []string{
		"bank tls.ca CN=Root", "bank tls.ca CN=Root superseded", "bank tls.cert CN=Leaf",
		"off authority CN=Root disabled", "one odb.sslrootcert CN=Root", "web certificate CN=Issuer",
	}
	if err := expectFound(m.Configured(), want...); err != nil {
		t.Fatal(err)
	}
	run(t, m)
	write(t, key, leaf.PKCS+issuer.Cert)
	want = slices.Insert(want, 3, "bank tls.key CN=Issuer")
	testkit.Succeeds(t, func() error { return expectFound(m.Configured(), want...) })
}
