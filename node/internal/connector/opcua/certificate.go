package opcua

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"encoding/pem"
	"fmt"
	"net/url"
	"time"

	"github.com/gopcua/opcua/uapolicy"

	"signalbox.internal/node/api/base"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// untrustedError describes a server's certificate that does not have the configured fingerprint.
type untrustedError struct{ base.ServerCertificate }

func (e *untrustedError) Error() string {
	return fmt.Sprintf("the server's certificate is not trusted; verify it at the server, and set opcua.fingerprint=%s (its SHA-1 thumbprint is %s)", e.SHA256, e.SHA1)
}

func checkFingerprint(cert *x509.Certificate, want string) error {
	got := fmt.Sprintf("%x", sha256.Sum256(cert.Raw))
	if got == want {
		return nil
	}
	return &untrustedError{base.ServerCertificate{
		Subject: textlimit.Bytes(cert.Subject.String(), maxName), SHA256: got, SHA1: hex.EncodeToString(uapolicy.Thumbprint(cert.Raw)),
		Until: cert.NotAfter, Changed: want != "",
	}}
}

// GenerateCertificate returns a self-signed client certificate in PEM, and its key in plaintext.
func GenerateCertificate(connection string, now time.Time) (certificate string, key odb.Secret, err error) {
	private, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		return "", key, fmt.Errorf("generate a key: %w", err)
	}
	keyID := sha256.Sum256(private.N.Bytes())
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: textlimit.Prefix("Signalbox "+connection, 64), Organization: []string{"Signalbox"}},
		URIs:    []*url.URL{{Scheme: "urn", Opaque: fmt.Sprintf("signalbox:%x", keyID[:8])}},
		// The clock of a device is often wrong.
		NotBefore: now.AddDate(0, -1, 0), NotAfter: now.AddDate(5, 0, 0),
		BasicConstraintsValid: true, SubjectKeyId: keyID[:20], AuthorityKeyId: keyID[:20],
		KeyUsage:    x509.KeyUsageDigitalSignature | x509.KeyUsageContentCommitment | x509.KeyUsageKeyEncipherment | x509.KeyUsageDataEncipherment | x509.KeyUsageCertSign,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &private.PublicKey, private)
	if err != nil {
		return "", key, fmt.Errorf("generate a certificate: %w", err)
	}
	key = odb.ClearSecret(string(pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(private)})))
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})), key, nil
}

// SealKey returns key as seal stores it in the opcua.key of a connection.
func SealKey(key odb.Secret, seal func(odb.Spec) error) (odb.Secret, error) {
	settings := &connectionSettings{Key: key}
	err := seal(&odb.OutgoingSpec{Type: Connector{}.Type(), Settings: settings})
	return settings.Key, err
}
