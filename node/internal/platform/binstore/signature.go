package binstore

import (
	"cmp"
	"errors"
	"fmt"

	"aead.dev/minisign"

	"signalbox.internal/node/config"
	"signalbox.internal/odb/message"
)

var (
	upgradesDisabled = message.Template{Code: "upgrades_disabled", Text: "remote upgrades are disabled (upgrade_keys is none)"}
	noSigningKey     = message.Template{Code: "no_signing_key", Text: "no signing key is trusted; " + addKey}
)

// releaseKey is the public key that this binary was signed with. make dist sets it through the
// linker.
var releaseKey string

// maxSignature is the size limit of a .minisig file, in bytes.
const maxSignature = 2048

// addKey is the remedy for a key that a member does not trust.
const addKey = "on this member's host, add the public key to upgrade_keys in node.toml (SIGNALBOX_UPGRADE_KEYS for a witness) and restart it"

var errAltered = errors.New("the binary does not match its signature: it was altered or truncated, or the signature belongs to another file")

// trustedKeys returns the keys for a value of upgrade_keys, or the reason why there are none.
func trustedKeys(setting string) ([]minisign.PublicKey, error) {
	if setting == config.NoUpgradeKeys {
		return nil, upgradesDisabled.New()
	}
	keys, err := config.ParseUpgradeKeys(cmp.Or(setting, releaseKey))
	if err == nil && len(keys) == 0 {
		err = noSigningKey.New()
	}
	return keys, err
}

// keyFor returns the trusted key that a signature claims to be from.
func (s *Store) keyFor(text string) (minisign.PublicKey, error) {
	var signature minisign.Signature
	switch {
	case s.disabled != nil:
		return minisign.PublicKey{}, s.disabled
	case len(text) > maxSignature || signature.UnmarshalText([]byte(text)) != nil:
		return minisign.PublicKey{}, fmt.Errorf("the signature is not a minisign signature of at most %d bytes", maxSignature)
	case signature.Algorithm != minisign.HashEdDSA: // the legacy format needs the whole file in memory
		return minisign.PublicKey{}, errors.New("the signature has minisign's legacy format; sign again with minisign -S -H")
	}
	for _, key := range s.keys {
		if key.ID() == signature.KeyID {
			return key, nil
		}
	}
	return minisign.PublicKey{}, fmt.Errorf("the binary is signed with key %016X, which is not trusted; %s", signature.KeyID, addKey)
}

// CheckKey returns an error unless a signature claims to be from a trusted key.
func (s *Store) CheckKey(signature string) error {
	_, err := s.keyFor(signature)
	return err
}
