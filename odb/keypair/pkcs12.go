package keypair

import (
	"crypto"
	"crypto/x509"
	"encoding/asn1"
	"errors"
	"fmt"

	"software.sslmate.com/src/go-pkcs12"
)

// errPassphrase is what a PKCS#12 file yields that opens with another passphrase.
var errPassphrase = errors.New("wrong passphrase for the PKCS#12 file")

// errHidden is what such a file yields where nobody can be asked.
var errHidden = errors.New("the PKCS#12 file is protected by a passphrase; use signalbox set certificate NAME certificate=@FILE, which prompts for it, or convert the file to PEM: openssl pkcs12 -in FILE -nodes -out NEW.pem")

func isPKCS12(raw []byte) bool {
	var pfx struct {
		Version int
		Safe    asn1.RawValue
		Rest    asn1.RawValue `asn1:"optional"`
	}
	_, err := asn1.Unmarshal(raw, &pfx)
	return err == nil && pfx.Version == 3
}

// openPKCS12 reads a PKCS#12 file, the form of Windows and Java (.pfx, .p12).
func openPKCS12(raw []byte, passphrase string) (Found, error) {
	key, leaf, chain, err := pkcs12.DecodeChain(raw, passphrase)
	if errors.Is(err, pkcs12.ErrIncorrectPassword) || errors.Is(err, pkcs12.ErrDecryption) {
		return Found{}, errPassphrase
	}
	if err != nil {
		return Found{}, fmt.Errorf("read the PKCS#12 file: %w", err)
	}
	signer, ok := key.(crypto.Signer)
	if !ok {
		return Found{}, errors.New("read the PKCS#12 file: its private key cannot be used for signing")
	}
	return Found{append([]*x509.Certificate{leaf}, chain...), []crypto.Signer{signer}}, nil
}
