package acme

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net"
	"strings"

	"signalbox.internal/odb/keypair"
)

// newKey returns a P-256 key as PEM text.
func newKey() (string, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return "", err
	}
	return encodeKey(key)
}

func encodeKey(key crypto.PrivateKey) (string, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})), err
}

func decodeKey(text string) (crypto.Signer, error) {
	found, err := keypair.Read([]byte(text))
	if err != nil || len(found.Keys) == 0 {
		return nil, errors.New("a stored key is invalid")
	}
	return found.Keys[0], nil
}

func encodeChain(chain [][]byte) string {
	var text strings.Builder
	for _, der := range chain {
		text.Write(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	}
	return text.String()
}

// newRequest returns a certificate signing request in DER.
func newRequest(key crypto.Signer, hosts []string) ([]byte, error) {
	var request x509.CertificateRequest
	for _, host := range hosts {
		if address := net.ParseIP(host); address != nil {
			request.IPAddresses = append(request.IPAddresses, address)
		} else {
			request.DNSNames = append(request.DNSNames, host)
		}
	}
	return x509.CreateCertificateRequest(rand.Reader, &request, key)
}
