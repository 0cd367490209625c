package keypair

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"strings"

	"signalbox.internal/odb/textfile"
)

// ToPEM writes what is in a file of certificates, keys or revocation lists as a PEM text:
// a DER or PKCS#12 file, or blocks among text in some encoding. Of other files it returns
// nothing. ask is called for the passphrase of a PKCS#12 file that has one; nil: nobody
// can be asked.
func ToPEM(raw []byte, ask func() (string, error)) (string, error) {
	blocks, complete := decodeAll([]byte(Repair(string(textfile.PEM(raw)))))
	if !complete {
		return "", nil
	}
	if len(blocks) == 0 {
		var err error
		if blocks, err = derBlocks(raw, ask); err != nil {
			return "", err
		}
	}
	var out strings.Builder
	for _, block := range blocks {
		if err := pem.Encode(&out, block); err != nil {
			return "", err
		}
	}
	return out.String(), nil
}

func derBlocks(raw []byte, ask func() (string, error)) ([]*pem.Block, error) {
	if _, err := x509.ParseRevocationList(raw); err == nil {
		return []*pem.Block{{Type: "X509 CRL", Bytes: raw}}, nil
	}
	found, err := readDER(raw)
	if errors.Is(err, errHidden) && ask != nil {
		passphrase, unasked := ask()
		if unasked != nil {
			return nil, unasked
		}
		found, err = openPKCS12(raw, passphrase)
	}
	if errors.Is(err, ErrNothing) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var blocks []*pem.Block
	for _, cert := range found.Certificates {
		blocks = append(blocks, &pem.Block{Type: "CERTIFICATE", Bytes: cert.Raw})
	}
	for _, key := range found.Keys {
		der, err := x509.MarshalPKCS8PrivateKey(key)
		if err != nil {
			return nil, err
		}
		blocks = append(blocks, &pem.Block{Type: "PRIVATE KEY", Bytes: der})
	}
	return blocks, nil
}
