package pgp

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp/packet"

	"signalbox.internal/node/service"
)

// maxRecipients limits the private key operations for one message.
const maxRecipients = 100

func (r *reader) addSessionKey(key *packet.EncryptedKey) error {
	if r.sessionKeys = append(r.sessionKeys, key); len(r.sessionKeys) > maxRecipients {
		return tooLarge("the PGP message has more than %d recipients", maxRecipients)
	}
	return nil
}

// readEncrypted reads the packets inside an encrypted packet, and then checks its integrity.
func (r *reader) readEncrypted(ctx context.Context, p packet.EncryptedDataPacket) error {
	if old, ok := p.(*packet.SymmetricallyEncrypted); ok && !old.IntegrityProtected {
		return service.Errorf(http.StatusBadRequest, CodeUnprotected,
			"the PGP message has no integrity protection (MDC), so changes to it cannot be detected; ask the sender to enable the integrity check in their software")
	}
	plain, err := r.decrypt(p)
	if err != nil {
		return err
	}
	err = func() error {
		ahead := startReadAhead(plain)
		defer ahead.stop()
		return r.readPackets(ctx, ahead)
	}()
	r.complete = true
	if err != nil {
		return err
	}
	return plain.Close()
}

// decrypt also uses expired and revoked keys, so that files in transit remain readable.
func (r *reader) decrypt(p packet.EncryptedDataPacket) (io.ReadCloser, error) {
	config, addressed := configAt(r.policy.Now), false
	for _, session := range r.sessionKeys {
		for _, k := range r.policy.Decrypt {
			for _, e := range k.entities {
				for _, key := range e.DecryptionKeys(session.KeyId, time.Time{}, config) {
					if !isUsable(key.PrivateKey) || session.KeyId != 0 && session.KeyId != key.PublicKey.KeyId {
						continue
					}
					addressed = addressed || session.KeyId != 0
					if session.Decrypt(key.PrivateKey, config) == nil {
						r.recipient = e
						return p.Decrypt(session.CipherFunc, session.Key)
					}
				}
			}
		}
	}
	if addressed {
		return nil, damaged()
	}
	return nil, r.noRecipient()
}

// noRecipient explains why none of the keys decrypts the message.
func (r *reader) noRecipient() error {
	keys := r.policy.Decrypt
	switch {
	case len(keys) == 0:
		return onlyVerifying()
	case !slices.ContainsFunc(keys, Keys.hasPrivateKey):
		return noPrivateKey(keys)
	case len(r.sessionKeys) == 0 && r.hasPassword:
		return wrongRecipient("the PGP message is encrypted with a password, which is not supported; ask the sender to encrypt it for the public key of %s", namesOf(keys))
	case len(r.sessionKeys) == 0:
		return damaged()
	}
	var ids []string
	for _, session := range r.sessionKeys[:min(len(r.sessionKeys), 5)] {
		ids = append(ids, fmt.Sprintf("%016X", session.KeyId))
	}
	return wrongRecipient("the PGP message is encrypted for the key %s, not for %s; send your current public key to the sender, or add the matching private key",
		strings.Join(ids, ", "), namesOf(keys))
}
