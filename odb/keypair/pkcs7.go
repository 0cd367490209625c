package keypair

import (
	"crypto/x509"
	"encoding/asn1"
)

// pkcs7Certificates returns the certificates of a DER-encoded PKCS#7 bundle (.p7b, RFC 2315),
// or nil if der is not one.
func pkcs7Certificates(der []byte) []*x509.Certificate {
	var bundle struct {
		Type   asn1.ObjectIdentifier
		Signed struct {
			Version          int
			Digests, Content asn1.RawValue
			Certificates     asn1.RawValue `asn1:"tag:0"`
		} `asn1:"explicit,tag:0"`
	}
	signedData := asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 7, 2}
	if _, err := asn1.Unmarshal(der, &bundle); err != nil || !bundle.Type.Equal(signedData) {
		return nil
	}
	certs, err := x509.ParseCertificates(bundle.Signed.Certificates.Bytes)
	if err != nil {
		return nil
	}
	return certs
}
