package pgp

import (
	"crypto"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp/packet"
	openpgp "github.com/ProtonMail/go-crypto/openpgp/v2"
)

const legacyRemedy = "replace it, or set pgp.legacy=true"

// configAt returns the library's settings. They allow the weak algorithms, because
// [Keys.checkStrength] decides about those for each definition.
func configAt(now time.Time) *packet.Config {
	return &packet.Config{
		Time: func() time.Time { return now }, DefaultCipher: packet.CipherAES256, DefaultHash: crypto.SHA256,
		MinRSABits: 1023, RejectPublicKeyAlgorithms: map[packet.PublicKeyAlgorithm]bool{},
		InsecureAllowAllKeyFlagsWhenMissing: true, // as in GnuPG; many Java programs generate keys without flags
	}
}

// checkStrength rejects a key whose algorithm, or that of its primary key, is weak.
func (k Keys) checkStrength(key openpgp.Key) error {
	if k.Legacy {
		return nil
	}
	for _, public := range []*packet.PublicKey{key.Entity.PrimaryKey, key.PublicKey} {
		switch bits, _ := public.BitLength(); public.PubKeyAlgo {
		case packet.PubKeyAlgoDSA, packet.PubKeyAlgoElGamal:
			return errors.New("uses DSA or ElGamal; " + legacyRemedy)
		case packet.PubKeyAlgoRSA, packet.PubKeyAlgoRSASignOnly, packet.PubKeyAlgoRSAEncryptOnly:
			if bits < 2047 { // some programs generate keys that are one bit short
				return fmt.Errorf("has only %d bits; %s", bits, legacyRemedy)
			}
		default:
		}
	}
	return nil
}

// signingKey returns the key of e with an ID, or for 0 the newest one, if it may sign now. The error
// continues the sentence "the key …".
func (k Keys) signingKey(e *openpgp.Entity, id uint64, now time.Time) (openpgp.Key, error) {
	key, ok := e.SigningKeyById(now, id, configAt(now))
	if !ok {
		return key, whyUnusable(e, now, "sign", func(s *openpgp.Subkey, binding *packet.Signature) bool {
			return s.PublicKey.KeyId == id || id == 0 && binding.FlagSign
		})
	}
	return key, k.checkStrength(key)
}

// checkRecipient is like [Keys.signingKey] for encryption.
func (k Keys) checkRecipient(e *openpgp.Entity, now time.Time) error {
	key, ok := e.EncryptionKey(now, configAt(now))
	if !ok {
		return whyUnusable(e, now, "encrypt", func(_ *openpgp.Subkey, binding *packet.Signature) bool {
			return binding.FlagEncryptStorage || binding.FlagEncryptCommunications
		})
	}
	return k.checkStrength(key)
}

// whyUnusable explains why neither the primary key nor a relevant subkey can be used.
func whyUnusable(e *openpgp.Entity, now time.Time, use string, relevant func(*openpgp.Subkey, *packet.Signature) bool) error {
	const renew = "renew it or get the current key, and update the security definition"
	config := configAt(now)
	self, err := e.PrimarySelfSignature(now, config)
	switch {
	case e.Revoked(now):
		return errors.New("is revoked; get a new key")
	case err != nil:
		return errors.New("has no valid self-signature; check the clock, and export the key again")
	case e.PrimaryKey.KeyExpired(self, now):
		return fmt.Errorf("expired on %s; %s", expiryOf(e.PrimaryKey, self), renew)
	}
	for i := len(e.Subkeys) - 1; i >= 0; i-- {
		sub := &e.Subkeys[i]
		switch binding, err := sub.LatestValidBindingSignature(now, config); {
		case err != nil || !relevant(sub, binding):
		case sub.Revoked(binding, now):
			return fmt.Errorf("has the revoked subkey %s; get the current key", sub.PublicKey.KeyIdString())
		case sub.Expired(binding, now):
			return fmt.Errorf("has the subkey %s, which expired on %s; %s", sub.PublicKey.KeyIdString(), expiryOf(sub.PublicKey, binding), renew)
		}
	}
	return fmt.Errorf("cannot %s: it has no subkey for that use, or its algorithm is not supported", use)
}

func expiryOf(key *packet.PublicKey, self *packet.Signature) string {
	expiry := key.CreationTime
	if self.KeyLifetimeSecs != nil {
		expiry = expiry.Add(time.Duration(*self.KeyLifetimeSecs) * time.Second)
	}
	return expiry.UTC().Format(time.DateOnly)
}

// describe names a key in an error message.
func (k Keys) describe(e *openpgp.Entity) string {
	return fmt.Sprintf("the key %s of %s", e.PrimaryKey.KeyIdString(), k.Name)
}

func isUsable(private *packet.PrivateKey) bool { return private != nil && !private.Dummy() }

// Check returns a [KeyError] if the keys are such that every message would be rejected.
func (p Policy) Check() error {
	if len(p.Decrypt) > 0 && !slices.ContainsFunc(p.Decrypt, Keys.hasPrivateKey) {
		return noPrivateKey(p.Decrypt)
	}
	var err error
	for _, k := range p.Verify {
		for _, e := range k.entities {
			reason := k.checkSigner(e, p.Now)
			if reason == nil {
				return nil
			}
			err = KeyError("cannot verify: %s %v", k.describe(e), reason)
		}
	}
	return err
}

// checkSigner returns nil if a signature by the primary key or by any subkey can be accepted now.
func (k Keys) checkSigner(e *openpgp.Entity, now time.Time) error {
	_, err := k.signingKey(e, 0, now)
	accepted := func(key *packet.PublicKey) bool {
		_, err := k.signingKey(e, key.KeyId, now)
		return err == nil
	}
	if err == nil || accepted(e.PrimaryKey) || slices.ContainsFunc(e.Subkeys, func(s openpgp.Subkey) bool { return accepted(s.PublicKey) }) {
		return nil
	}
	return err
}

func (k Keys) hasPrivateKey() bool { return slices.ContainsFunc(k.entities, hasPrivateKey) }

func noPrivateKey(keys []Keys) error {
	return KeyError("cannot decrypt: %s has no private key; set its pgp.private_key", namesOf(keys))
}

// recipients returns all keys of the definition that can encrypt now.
func (k Keys) recipients(now time.Time) (list []*openpgp.Entity, err error) {
	for _, e := range k.entities {
		if reason := k.checkRecipient(e, now); reason != nil {
			err = KeyError("cannot encrypt: %s %v", k.describe(e), reason)
		} else {
			list = append(list, e)
		}
	}
	if len(list) == 0 {
		return nil, err
	}
	return list, nil
}

// signer returns the newest private key of the definition that can sign now.
func (k Keys) signer(now time.Time) ([]*openpgp.Entity, error) {
	var newest *openpgp.Entity
	err := KeyError("cannot sign: %s has no private key for signing; set its pgp.private_key", k.Name)
	for _, e := range k.entities {
		switch key, reason := k.signingKey(e, 0, now); {
		case !hasPrivateKey(e):
		case reason != nil:
			err = KeyError("cannot sign: %s %v", k.describe(e), reason)
		case isUsable(key.PrivateKey) && (newest == nil || e.PrimaryKey.CreationTime.After(newest.PrimaryKey.CreationTime)):
			newest = e
		}
	}
	if newest == nil {
		return nil, err
	}
	return []*openpgp.Entity{newest}, nil
}
