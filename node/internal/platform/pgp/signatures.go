package pgp

import (
	"bytes"
	"cmp"
	"crypto"
	"fmt"
	"hash"
	"slices"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp/packet"
	openpgp "github.com/ProtonMail/go-crypto/openpgp/v2"
)

// maxSignatures limits the signatures of one message, each of which can cost a pass over the content.
const maxSignatures = 8

// Signer describes a verified signature.
type Signer struct {
	Key         string    `json:"key"`         // name of the security definition
	Fingerprint string    `json:"fingerprint"` // of the primary key, in uppercase hexadecimal
	Time        time.Time `json:"time"`        // of the signature, by the signer's clock
}

// digest hashes the content for one signature.
type digest struct {
	announced packet.OnePassSignature
	sum       hash.Hash
	input     hash.Hash // writes to sum
	used      bool
}

// verifier collects the signatures of a message, and is the writer of its content.
type verifier struct {
	trusted []Keys
	now     time.Time

	announced   int
	digests     []*digest
	signatures  []*packet.Signature
	unsupported bool // a signature could not be parsed
}

// announce prepares for a signature. It must precede the content.
func (v *verifier) announce(a packet.OnePassSignature) error {
	if v.announced++; v.announced > maxSignatures {
		return tooManySignatures()
	}
	known := slices.ContainsFunc(v.trusted, func(k Keys) bool { return len(k.withID(a.KeyId)) > 0 })
	if !known || !a.Hash.Available() || a.SigType != packet.SigTypeBinary && a.SigType != packet.SigTypeText {
		return nil
	}
	d := &digest{announced: a, sum: a.Hash.New()}
	d.sum.Write(a.Salt)
	d.input = d.sum
	if a.SigType == packet.SigTypeText {
		d.input = openpgp.NewCanonicalTextHash(d.sum)
	}
	v.digests = append(v.digests, d)
	return nil
}

// add records a signature. One that precedes the content also announces itself.
func (v *verifier) add(s *packet.Signature, beforeContent bool) error {
	if v.signatures = append(v.signatures, s); len(v.signatures) > maxSignatures {
		return tooManySignatures()
	}
	if !beforeContent {
		return nil
	}
	return v.announce(packet.OnePassSignature{SigType: s.SigType, Hash: s.Hash, KeyId: issuerOf(s), Salt: s.Salt()})
}

func tooManySignatures() error {
	return tooLarge("the PGP message has more than %d signatures", maxSignatures)
}

func issuerOf(s *packet.Signature) uint64 {
	if s.IssuerKeyId == nil {
		return 0
	}
	return *s.IssuerKeyId
}

// withID returns the keys that have a primary key or subkey with an ID.
func (k Keys) withID(id uint64) []*openpgp.Entity {
	if id == 0 { // the library would match every key
		return nil
	}
	return openpgp.EntityList(k.entities).EntitiesById(id)
}

// Write implements [io.Writer].
func (v *verifier) Write(p []byte) (int, error) {
	for _, d := range v.digests {
		d.input.Write(p)
	}
	return len(p), nil
}

// signer returns the first valid signature by a trusted key; nil only if no key is trusted.
// recipient is the key that decrypted the message, if any.
func (v *verifier) signer(recipient *openpgp.Entity) (signer *Signer, err error) {
	if len(v.trusted) == 0 {
		return nil, nil
	}
	for _, s := range v.signatures {
		signer, reason := v.check(s, recipient)
		if signer != nil {
			return signer, nil
		}
		err = cmp.Or(err, reason)
	}
	switch {
	case err != nil:
		return nil, err
	case len(v.signatures) > 0:
		return nil, badSignature("the signature is by the unknown key %016X, not by %s; if the sender has a new key, confirm its fingerprint and add it",
			issuerOf(v.signatures[0]), namesOf(v.trusted))
	case v.unsupported:
		return nil, badSignature("the signature has an unsupported version or algorithm, such as version 3 or MD5; ask the sender for a version 4 signature with SHA-256")
	}
	return nil, notSigned()
}

// check returns nil, nil for a signature by an unknown key.
func (v *verifier) check(s *packet.Signature, recipient *openpgp.Entity) (signer *Signer, err error) {
	var found openpgp.Key
	for _, k := range v.trusted {
		for _, e := range k.withID(issuerOf(s)) {
			key, reason := k.signingKey(e, issuerOf(s), v.now)
			switch {
			case reason != nil && isRevoked(e, issuerOf(s), v.now): // even if another definition has an older copy
				return nil, badSignature("the signature is not accepted: %s %v", k.describe(e), reason)
			case reason != nil:
				err = badSignature("the signature is not accepted: %s %v", k.describe(e), reason)
			case s.Hash == crypto.MD5 || s.Hash == crypto.RIPEMD160 || s.Hash == crypto.SHA1 && !k.Legacy:
				err = badSignature("the signature uses the weak hash %v; ask the sender for SHA-256, or for SHA-1 set pgp.legacy=true on %s", s.Hash, k.Name)
			case signer == nil:
				found, signer = key, &Signer{Key: k.Name, Fingerprint: fmt.Sprintf("%X", e.PrimaryKey.Fingerprint), Time: s.CreationTime.UTC()}
			}
		}
	}
	if signer == nil {
		return nil, err
	}
	if err := v.verify(s, found, recipient); err != nil {
		return nil, err
	}
	return signer, nil
}

func isRevoked(e *openpgp.Entity, id uint64, now time.Time) bool {
	return e.Revoked(now) || slices.ContainsFunc(e.Subkeys, func(s openpgp.Subkey) bool { return s.PublicKey.KeyId == id && s.Revoked(nil, now) })
}

// verify checks a signature against the content. It accepts a time in the future, because the
// sender's clock may be ahead.
func (v *verifier) verify(s *packet.Signature, key openpgp.Key, recipient *openpgp.Entity) error {
	i := slices.IndexFunc(v.digests, func(d *digest) bool {
		a := &d.announced
		return !d.used && a.KeyId == issuerOf(s) && a.Hash == s.Hash && a.SigType == s.SigType && bytes.Equal(a.Salt, s.Salt())
	})
	if i >= 0 {
		v.digests[i].used = true
	}
	isRecipient := func(r *packet.Recipient) bool {
		return recipient != nil && bytes.Equal(r.Fingerprint, recipient.PrimaryKey.Fingerprint)
	}
	switch {
	case i < 0 || key.PublicKey.VerifySignature(v.digests[i].sum, s) != nil:
		return badSignature("the signature does not match the content, which was modified after it was signed; ask the sender to send it again")
	case s.CreationTime.Before(key.PublicKey.CreationTime):
		return badSignature("the signature is older than its key; ask the sender to check their clock")
	case s.CreationTime.Before(v.now) && s.SigExpired(v.now):
		return badSignature("the signature has expired; ask the sender to sign the content again")
	case hasCriticalNotation(s):
		return badSignature("the signature has a critical notation, which is not supported; ask the sender to omit it")
	case len(s.IntendedRecipients) > 0 && !slices.ContainsFunc(s.IntendedRecipients, isRecipient):
		return badSignature("the signature is meant for another recipient, who has forwarded the message; ask the signer to send it directly")
	}
	return nil
}
