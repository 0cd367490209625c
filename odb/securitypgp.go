package odb

import (
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var pgpPublicHasKey = message.Template{Code: "pgp_public_has_key", Text: "must not contain a private key; use pgp.private_key, which is stored encrypted"}

// PGPKeys are the OpenPGP keys of one party. Each field can hold several keys.
type PGPKeys struct {
	PublicKey  string `json:"public_key" title:"Public key" help:"A partner's key, to encrypt for them and to verify their signatures: the output of gpg --export --armor. It can contain several keys." multiline:"true" class:"site"`
	PrivateKey Secret `json:"private_key" title:"Private key" help:"Your own key, to decrypt and to sign: the output of gpg --export-secret-keys --armor. It can contain several keys." multiline:"true" class:"site"`
	Passphrase Secret `json:"passphrase" title:"Passphrase" help:"Passphrase of the private key, if it has one." class:"site"`
	Legacy     bool   `json:"legacy" title:"Allow legacy algorithms" help:"Also use DSA and ElGamal keys and RSA keys of 1024 to 2047 bits, and accept SHA-1 signatures. These are weak; set this only for a partner that cannot upgrade." advanced:"true" class:"site"`
}

// validate does not parse the keys, because stored definitions must remain valid in every release.
func (k *PGPKeys) validate(f *Faults) {
	switch {
	case strings.TrimSpace(k.PublicKey) == "" && k.PrivateKey.IsZero():
		f.Report("/pgp/public_key", invalid.RequiredUnless.New("other", "pgp.private_key"))
	case strings.Contains(k.PublicKey, "PRIVATE KEY"):
		f.Report("/pgp/public_key", pgpPublicHasKey.New())
	case k.PrivateKey.IsZero() && !k.Passphrase.IsZero():
		f.Report("/pgp/passphrase", invalid.Requires.New("other", "pgp.private_key"))
	}
}
