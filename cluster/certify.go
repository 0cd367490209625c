package cluster

import (
	"crypto/ecdsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
)

// Certify issues a certificate to the signing request (DER) of a key that stays where it is.
// It names no host, so only those who know the key's id take it for anybody. It is in PEM
// and as good for as long as that of a node.
func (a *Authority) Certify(request []byte) ([]byte, error) {
	csr, err := x509.ParseCertificateRequest(request)
	if err == nil {
		err = csr.CheckSignature()
	}
	if err != nil {
		return nil, fmt.Errorf("read certificate request: %w", err)
	}
	public, ok := csr.PublicKey.(*ecdsa.PublicKey)
	if !ok {
		return nil, errors.New("read certificate request: unsupported key type for a node")
	}
	issuer := a.issuer()
	der, err := sign(nodeTemplate(csr.Subject.CommonName, a.Now()), issuer.cert, public, issuer.key)
	if err != nil {
		return nil, fmt.Errorf("issue certificate for %s: %w", csr.Subject.CommonName, err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), nil
}

// KeyPair returns a certificate in PEM with the key of the identity that it was issued to.
func (i *Identity) KeyPair(cert []byte) (tls.Certificate, error) {
	leaf, err := ReadCertificate(cert)
	if err != nil {
		return tls.Certificate{}, err
	}
	if id, err := IDOf(leaf.PublicKey); err != nil || id != i.id {
		return tls.Certificate{}, errors.New("the certificate was issued for a different key")
	}
	return tls.Certificate{Certificate: [][]byte{leaf.Raw}, PrivateKey: i.key, Leaf: leaf}, nil
}
