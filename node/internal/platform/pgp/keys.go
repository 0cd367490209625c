package pgp

import (
	"bytes"
	"crypto"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/ProtonMail/go-crypto/openpgp/armor"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
	openpgp "github.com/ProtonMail/go-crypto/openpgp/v2"
)

// Keys are the keys of one security definition. They are read-only, and safe for concurrent use.
type Keys struct {
	Name   string // of the definition
	Legacy bool   // weak algorithms are allowed

	entities []*openpgp.Entity
}

// Parse reads armored public and private keys; either text can be empty. It unlocks the private
// keys, which can take a second. Its errors name the setting at fault and contain no secret.
func Parse(public, private, passphrase string) (Keys, error) {
	var keys Keys
	own, err := parsePrivate(private)
	if err != nil {
		return Keys{}, err
	}
	for _, e := range own {
		if err := unlock(e, passphrase); err != nil {
			return Keys{}, err
		}
		keys.add(e)
	}
	others, err := parseBlocks(public)
	if err == nil && slices.ContainsFunc(others, hasPrivateKey) {
		err = errors.New("it contains a private key; use pgp.private_key, which is stored encrypted")
	}
	if err != nil {
		return Keys{}, fmt.Errorf("read pgp.public_key: %w", err)
	}
	for _, e := range others {
		keys.add(e)
	}
	for _, e := range keys.entities {
		verifySelfSignatures(e)
	}
	return keys, nil
}

// CheckPrivate checks private keys whose passphrase is not available.
func CheckPrivate(private string) error {
	_, err := parsePrivate(private)
	return err
}

func parsePrivate(text string) ([]*openpgp.Entity, error) {
	list, err := parseBlocks(text)
	if err == nil && slices.ContainsFunc(list, func(e *openpgp.Entity) bool { return !hasPrivateKey(e) }) {
		err = errors.New("it contains only a public key; use pgp.public_key, or export the key with gpg --export-secret-keys --armor")
	}
	if err != nil {
		return nil, fmt.Errorf("read pgp.private_key: %w", err)
	}
	return list, nil
}

// parseBlocks reads every key of every armored block. Unlike the library's functions, it skips none.
func parseBlocks(text string) (list []*openpgp.Entity, err error) {
	if strings.TrimSpace(text) == "" {
		return nil, nil
	}
	defer func() {
		if recover() != nil {
			list, err = nil, errors.New("the key is damaged; export it again")
		}
	}()
	for _, part := range strings.Split(text, armorStart)[1:] {
		block, err := armor.Decode(strings.NewReader(armorStart + part))
		if err != nil || block.Type != openpgp.PublicKeyType && block.Type != openpgp.PrivateKeyType {
			return nil, errors.New("it contains a block that is not a PGP key, or whose line breaks were lost")
		}
		for packets := packet.NewReader(block.Body); ; {
			e, err := openpgp.ReadEntity(packets)
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil {
				return nil, fmt.Errorf("key %d is damaged or unsupported (%w); export the whole key again, also to revoke it; version 5 keys, such as GnuPG's Ed448, are not supported", len(list)+1, err)
			}
			list = append(list, e)
		}
	}
	if len(list) == 0 {
		return nil, errors.New("no armored PGP key found; export the key with gpg --armor")
	}
	return list, nil
}

func hasPrivateKey(e *openpgp.Entity) bool {
	return e.PrivateKey != nil || slices.ContainsFunc(e.Subkeys, func(s openpgp.Subkey) bool { return s.PrivateKey != nil })
}

func unlock(e *openpgp.Entity, passphrase string) error {
	switch err := e.DecryptPrivateKeys([]byte(passphrase)); {
	case err == nil:
		return nil
	case passphrase == "":
		return fmt.Errorf("the private key %s has a passphrase; set pgp.passphrase", e.PrimaryKey.KeyIdString())
	}
	return fmt.Errorf("pgp.passphrase does not unlock the private key %s", e.PrimaryKey.KeyIdString())
}

// add merges copies of one key, so that an older copy cannot hide a revocation or a renewal.
func (k *Keys) add(e *openpgp.Entity) {
	i := slices.IndexFunc(k.entities, func(known *openpgp.Entity) bool { return sameKey(known.PrimaryKey, e.PrimaryKey) })
	if i < 0 {
		k.entities = append(k.entities, e)
		return
	}
	into := k.entities[i]
	into.Revocations = append(into.Revocations, e.Revocations...)
	into.DirectSignatures = append(into.DirectSignatures, e.DirectSignatures...)
	for name, id := range e.Identities {
		if known := into.Identities[name]; known != nil {
			id.SelfCertifications = append(id.SelfCertifications, known.SelfCertifications...)
			id.Revocations = append(id.Revocations, known.Revocations...)
		}
		id.Primary, into.Identities[name] = into, id
	}
	for _, sub := range e.Subkeys {
		j := slices.IndexFunc(into.Subkeys, func(known openpgp.Subkey) bool { return sameKey(known.PublicKey, sub.PublicKey) })
		if j < 0 {
			sub.Primary = into
			into.Subkeys = append(into.Subkeys, sub)
			continue
		}
		into.Subkeys[j].Bindings = append(into.Subkeys[j].Bindings, sub.Bindings...)
		into.Subkeys[j].Revocations = append(into.Subkeys[j].Revocations, sub.Revocations...)
	}
}

func sameKey(a, b *packet.PublicKey) bool { return bytes.Equal(a.Fingerprint, b.Fingerprint) }

// verifySelfSignatures stores the result of each signature of a key. Otherwise the library would
// store them on first use, which is a data race.
func verifySelfSignatures(e *openpgp.Entity) {
	store := func(list []*packet.VerifiableSignature, verify func(*packet.Signature) error) {
		for _, s := range list {
			s.Valid = new(s.Packet.Hash != crypto.MD5 && !hasCriticalNotation(s.Packet) && verify(s.Packet) == nil)
		}
	}
	primary := e.PrimaryKey
	store(e.Revocations, primary.VerifyRevocationSignature)
	store(e.DirectSignatures, primary.VerifyDirectKeySignature)
	for _, id := range e.Identities {
		store(slices.Concat(id.SelfCertifications, id.Revocations), func(s *packet.Signature) error { return primary.VerifyUserIdSignature(id.Name, primary, s) })
	}
	for _, sub := range e.Subkeys {
		store(sub.Bindings, func(s *packet.Signature) error { return primary.VerifyKeySignature(sub.PublicKey, s) })
		store(sub.Revocations, func(s *packet.Signature) error { return primary.VerifySubkeyRevocationSignature(s, sub.PublicKey) })
	}
}

func hasCriticalNotation(s *packet.Signature) bool {
	return slices.ContainsFunc(s.Notations, func(n *packet.Notation) bool { return n.IsCritical })
}

// namesOf lists the definitions for an error message.
func namesOf(list []Keys) string {
	names := make([]string, len(list))
	for i, k := range list {
		names[i] = k.Name
	}
	return strings.Join(names, " or ")
}
