package nodeadmin

import (
	"crypto/x509"
	"encoding/asn1"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"software.sslmate.com/src/go-pkcs12"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/odb"
)

// recordingSealer records the key that it gets, and replaces it with a reference.
type recordingSealer struct{ name, key string }

func (s *recordingSealer) Seal(_, name string, spec, _ odb.Spec) error {
	certificate, _ := spec.(*odb.CertificateSpec)
	s.name, s.key = name, certificate.Key.Clear()
	return json.Unmarshal([]byte(`{"ref":"env:SEALED"}`), &certificate.Key)
}

func upload(t *testing.T, password string, contents ...string) (nodeapi.UploadedCertificate, *recordingSealer) {
	t.Helper()
	body := nodeapi.CertificateUpload{Password: password}
	for _, content := range contents {
		body.Files = append(body.Files, nodeapi.CertificateFile{Name: "file", Content: []byte(content)})
	}
	sealer := &recordingSealer{}
	call := &endpoint.Call{Env: &endpoint.Env{Running: func() *odb.Snapshot { return nil }}}
	out, err := Handlers{Sealer: sealer}.readCertificateFiles(call, wire.WithBody(body))
	if err != nil {
		t.Fatal(err)
	}
	return out, sealer
}

// pkcs7 returns a DER bundle with one certificate.
func pkcs7(t *testing.T, certificate []byte) string {
	t.Helper()
	set := asn1.RawValue{Tag: asn1.TagSet, IsCompound: true}
	tagged := func(der []byte) asn1.RawValue {
		return asn1.RawValue{Class: asn1.ClassContextSpecific, IsCompound: true, Bytes: der}
	}
	data := []any{asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 7, 1}}
	signed := must(asn1.Marshal([]any{1, set, data, tagged(certificate), set}))(t)
	return string(must(asn1.Marshal([]any{asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 7, 2}, tagged(signed)}))(t))
}

func TestCertificateFiles(t *testing.T) {
	t.Parallel()
	ca := testkit.Issue(t, nil, testkit.Wanted{Subject: "CA", CA: true})
	leaf := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"*.example.com"}})
	pfx := string(must(pkcs12.Modern.Encode(leaf.Key, leaf.Leaf, []*x509.Certificate{ca.Leaf}, "open sesame"))(t))
	derKey := string(must(x509.MarshalPKCS8PrivateKey(leaf.Key))(t))
	for name, files := range map[string][]string{
		"PEM":           {leaf.PKCS, ca.Cert, leaf.Cert},
		"one PEM file":  {ca.Cert + leaf.PKCS + leaf.Cert},
		"DER":           {string(ca.Leaf.Raw), derKey, string(leaf.Leaf.Raw)},
		"PKCS#7":        {pkcs7(t, ca.Leaf.Raw), leaf.Cert, leaf.PKCS},
		"PKCS#7 in PEM": {testkit.Block("PKCS7", []byte(pkcs7(t, ca.Leaf.Raw))), leaf.Cert, leaf.PKCS},
		"PKCS#12":       {pfx},
	} {
		out, sealer := upload(t, "open sesame", files...)
		if out.Certificate != leaf.Cert+ca.Cert || out.Name != "wildcard.example.com" || out.Problem != nil {
			t.Errorf("%s: got %+v", name, out)
		}
		if sealer.key != leaf.PKCS || sealer.name != out.Name || !strings.Contains(string(out.Key), "env:SEALED") {
			t.Errorf("%s: the key was not encrypted for %q", name, out.Name)
		}
	}
	if out, _ := upload(t, "", ca.Cert, leaf.Cert); out.Key != nil || out.Certificate != ca.Cert+leaf.Cert {
		t.Errorf("without a key: got %+v", out)
	}
	for _, c := range []struct {
		code, password string
		files          []string
	}{
		{"certificate_password_needed", "", []string{pfx}},
		{"certificate_password_wrong", "open barley", []string{pfx}},
		{"certificate_key_mismatch", "", []string{leaf.Cert, ca.PKCS}},
		{"certificate_key_encrypted", "", []string{leaf.Cert, testkit.Block("ENCRYPTED PRIVATE KEY", []byte("x"))}},
		{"certificate_missing", "", []string{leaf.PKCS}},
		{"certificate_file_unreadable", "", []string{leaf.Cert, "a letter"}},
		{"certificate_file_unreadable", "", []string{leaf.Cert[:200]}},
		{"certificate_too_many", "", []string{strings.Repeat(ca.Cert, maxCertificates+1)}},
	} {
		out, _ := upload(t, c.password, c.files...)
		if out.Problem == nil || out.Problem.Cause.Code != c.code || out.Certificate != "" || out.Key != nil || strings.Contains(out.Problem.Text, "barley") {
			t.Errorf("want %s, got %+v", c.code, out.Problem)
		}
	}
}

func TestDescribeCertificates(t *testing.T) {
	t.Parallel()
	ca := testkit.Issue(t, nil, testkit.Wanted{Subject: "CA", CA: true})
	leaf := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"shop.example", "10.0.0.7"}})
	texts := nodeapi.CertificateTexts{Texts: []string{"", ca.Cert + leaf.PKCS + leaf.Cert, leaf.Cert[:200]}}
	items := must(describeCertificates(nil, wire.WithBody(texts)))(t).Items
	if items[0].Summary != nil || items[2].Summary != nil {
		t.Errorf("an unreadable text was described: %+v", items)
	}
	got := items[1].Summary
	if got == nil || !slices.Equal(got.Hosts, []string{"shop.example", "10.0.0.7"}) || got.Issuer != "CA" || !got.Until.Equal(leaf.Leaf.NotAfter) {
		t.Errorf("got %+v", got)
	}
}

func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

func TestRenewedBy(t *testing.T) {
	t.Parallel()
	issue := func(hosts ...string) *x509.Certificate {
		return testkit.Issue(t, nil, testkit.Wanted{Hosts: hosts}).Leaf
	}
	pem := toPEM("CERTIFICATE", issue("shop.example.com", "api.example.com").Raw)
	spec := must(json.Marshal(map[string]any{"certificate": pem, "key": map[string]string{"ref": "env:KEY"}}))(t)
	snap := must(odb.NewSnapshot(1, []odb.Definition{{Kind: "certificate", Name: "web", Spec: spec}}))(t)
	if got := renewedBy(snap, issue("api.example.com", "shop.example.com", "new.example.com")); got != "web" {
		t.Errorf("got %q for a certificate with all its hosts, want web", got)
	}
	if got := renewedBy(snap, issue("shop.example.com")); got != "" {
		t.Errorf("got %q for a certificate that lacks a host", got)
	}
}
