package keypair_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"math/big"
	"strings"
	"testing"

	"signalbox.internal/odb/keypair"
)

func selfSignedDER(t *testing.T, serial int64) []byte {
	t.Helper()
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(serial)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	return der
}

func pkcs7Bundle(t *testing.T, certificates []byte) []byte {
	t.Helper()
	type signed struct {
		Version      int
		Digests      []int `asn1:"set"`
		Content      struct{ Type asn1.ObjectIdentifier }
		Certificates asn1.RawValue
		Signers      []int `asn1:"set"`
	}
	content := signed{Version: 1, Certificates: asn1.RawValue{Class: asn1.ClassContextSpecific, IsCompound: true, Bytes: certificates}}
	content.Content.Type = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 7, 1}
	der, err := asn1.Marshal(struct {
		Type   asn1.ObjectIdentifier
		Signed signed `asn1:"explicit,tag:0"`
	}{asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 7, 2}, content})
	if err != nil {
		t.Fatal(err)
	}
	return der
}

func TestCertificatesAsPeopleSaveThem(t *testing.T) {
	encode := func(kind string, der []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
	}
	first, second := selfSignedDER(t, 1), selfSignedDER(t, 2)
	a, b := encode("CERTIFICATE", first), encode("CERTIFICATE", second)
	bundle := pkcs7Bundle(t, append(first, second...))
	for name, text := range map[string]string{
		"joined on one line": strings.TrimSpace(a) + b,
		"indented":           "    " + strings.ReplaceAll(a+b, "\n", "\r\n    "),
		"byte order marks":   "\ufeff" + a + "\ufeff" + b,
		"PKCS#7 PEM":         encode("PKCS7", bundle),
		"PKCS#7 DER":         string(bundle),
	} {
		if found, err := keypair.Read([]byte(text)); err != nil || len(found.Certificates) != 2 {
			t.Errorf("%s: read %d certificates, %v, want 2", name, len(found.Certificates), err)
		}
		if got, err := keypair.ToPEM([]byte(text), nil); err != nil || got != a+b {
			t.Errorf("%s: converted to %q, %v, want %q", name, got, err, a+b)
		}
	}
	for _, text := range []string{"", "comment\r\n" + a + "\n\n" + b, a + encode("PKCS7", bundle), a + b[:100]} {
		if got := keypair.Repair(text); got != text {
			t.Errorf("%q was changed to %q", text, got)
		}
	}
}
