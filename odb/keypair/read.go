package keypair

import (
	"bytes"
	"crypto"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/odb/textfile"
)

// Found is what a text or a file holds.
type Found struct {
	Certificates []*x509.Certificate // in their order there
	Keys         []crypto.Signer
}

// ErrNothing is what a text without any certificate or key yields.
var ErrNothing = errors.New("no certificate or key found (-----BEGIN …)")

// begin is how every PEM block begins.
const begin = "-----BEGIN "

// And returns what is in both.
func (f Found) And(other Found) Found {
	return Found{slices.Concat(f.Certificates, other.Certificates), slices.Concat(f.Keys, other.Keys)}
}

// Read finds the certificates and private keys in a text, or those in a DER, PKCS#7 or
// PKCS#12 file. Blocks of other kinds (parameters, requests, public keys) are passed over; a damaged
// or unfinished one, and a key behind a passphrase, are errors.
func Read(raw []byte) (Found, error) {
	var found Found
	rest := []byte(Repair(string(textfile.PEM(raw))))
	begun, read := bytes.Count(rest, []byte(begin)), 0
	for {
		var block *pem.Block
		if block, rest = pem.Decode(rest); block == nil {
			break
		}
		read++
		if err := found.add(block); err != nil {
			return Found{}, err
		}
	}
	switch {
	case begun == 0:
		return readDER(raw)
	case read < begun:
		return Found{}, fmt.Errorf("%d of %d PEM blocks are corrupt or incomplete", begun-read, begun)
	}
	return found, nil
}

func (f *Found) add(block *pem.Block) error {
	switch {
	case isCertificate(block):
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return fmt.Errorf("read certificate %d: %w", len(f.Certificates)+1, err)
		}
		f.Certificates = append(f.Certificates, cert)
	case isKey(block):
		key, err := parseKey(block)
		if err != nil {
			return err
		}
		f.Keys = append(f.Keys, key)
	}
	return nil
}

// readDER reads a certificate or a key without the letters of PEM around it.
func readDER(raw []byte) (Found, error) {
	if certs, err := x509.ParseCertificates(raw); err == nil && len(certs) > 0 {
		return Found{Certificates: certs}, nil
	}
	if certs := pkcs7Certificates(raw); len(certs) > 0 {
		return Found{Certificates: certs}, nil
	}
	if key, err := parseKey(&pem.Block{Bytes: raw}); err == nil {
		return Found{Keys: []crypto.Signer{key}}, nil
	}
	if !isPKCS12(raw) {
		return Found{}, ErrNothing
	}
	found, err := openPKCS12(raw, "")
	if errors.Is(err, errPassphrase) {
		err = errHidden
	}
	return found, err
}

func isKey(block *pem.Block) bool { return strings.HasSuffix(block.Type, "PRIVATE KEY") }

// parseKey reads a key in any of its usual forms. The parsers' errors are not told: they
// say nothing to people.
func parseKey(block *pem.Block) (crypto.Signer, error) {
	if block.Type == "ENCRYPTED PRIVATE KEY" || strings.Contains(block.Headers["Proc-Type"], "ENCRYPTED") {
		return nil, errors.New("the private key is protected by a passphrase, which a node cannot prompt for at startup; remove it with: openssl pkey -in KEY.pem -out PLAIN.pem")
	}
	if key, err := x509.ParsePKCS8PrivateKey(block.Bytes); err == nil {
		if signer, ok := key.(crypto.Signer); ok {
			return signer, nil
		}
		return nil, fmt.Errorf("a private key of type %T cannot sign, so it cannot be used with a certificate", key)
	}
	if key, err := x509.ParsePKCS1PrivateKey(block.Bytes); err == nil {
		return key, nil
	}
	if key, err := x509.ParseECPrivateKey(block.Bytes); err == nil {
		return key, nil
	}
	return nil, errors.New("the private key is corrupt, or is not an RSA, ECDSA or Ed25519 key")
}

// HasCertificate says whether a text has a certificate in PEM, good or not.
func HasCertificate(text string) bool {
	return strings.Contains(text, begin+"CERTIFICATE-----") || strings.Contains(text, begin+"X509 CERTIFICATE-----")
}

// Split parts a text into its private keys and everything else, as it stands. A text
// without a key comes back unchanged.
func Split(text string) (public, keys string) {
	if !strings.Contains(text, "PRIVATE KEY-----") {
		return text, ""
	}
	var open, hidden strings.Builder
	private := false
	for line := range strings.Lines(textfile.Lines(text)) {
		bare := strings.TrimSpace(line)
		private = private || strings.Contains(bare, begin) && strings.Contains(bare, "PRIVATE KEY-----")
		if private {
			hidden.WriteString(line)
		} else {
			open.WriteString(line)
		}
		private = private && !strings.HasPrefix(bare, "-----END ")
	}
	return open.String(), hidden.String()
}
