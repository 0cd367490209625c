package keypair

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"

	"signalbox.internal/odb/textfile"
)

// ReadRevoked reads the revocation lists in a PEM text, or the one in a DER file.
func ReadRevoked(raw []byte) ([]*x509.RevocationList, error) {
	var lists []*x509.RevocationList
	for rest := textfile.PEM(raw); ; {
		var block *pem.Block
		if block, rest = pem.Decode(rest); block == nil {
			break
		}
		if block.Type != "X509 CRL" {
			return nil, fmt.Errorf("unexpected PEM block of type %.40q; revocation lists have type X509 CRL", block.Type)
		}
		list, err := x509.ParseRevocationList(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("read revocation list %d: %w", len(lists)+1, err)
		}
		lists = append(lists, list)
	}
	if len(lists) > 0 {
		return lists, nil
	}
	list, err := x509.ParseRevocationList(raw)
	if err != nil {
		return nil, errors.New("no revocation list found (-----BEGIN X509 CRL-----)")
	}
	return []*x509.RevocationList{list}, nil
}
