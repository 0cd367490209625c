package backup

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"reflect"

	"filippo.io/age"
)

// Opener opens backups with a passphrase. One that it has opened last it opens again without
// the time and memory that trying a passphrase takes. One goroutine may use it at a time.
type Opener struct {
	passphrase string
	identities []age.Identity // nil before the first backup
}

// NewOpener returns an opener; whether the passphrase is right turns out with each backup.
func NewOpener(passphrase string) *Opener { return &Opener{passphrase: passphrase} }

// prepare makes what the passphrase may open: a file made with it, or one made with a
// byte-order mark before it, which once was taken for a part of a passphrase that was read
// from a file.
func (o *Opener) prepare() error {
	if o.passphrase == "" {
		return ErrPassphrase
	}
	for _, text := range []string{o.passphrase, "\ufeff" + o.passphrase} {
		identity, err := age.NewScryptIdentity(text)
		if err != nil {
			return fmt.Errorf("read passphrase: %w", err)
		}
		identity.SetMaxWorkFactor(maxWork)
		o.identities = append(o.identities, &known{Identity: identity})
	}
	return nil
}

func (o *Opener) open(src io.Reader) (*opened, error) {
	in := bufio.NewReaderSize(src, maxFrame)
	if err := checkHead(in); err != nil {
		return nil, err
	}
	if o.identities == nil {
		if err := o.prepare(); err != nil {
			return nil, err
		}
	}
	plain, err := age.Decrypt(in, o.identities...)
	if noMatch, ok := errors.AsType[*age.NoIdentityMatchError](err); ok {
		if len(noMatch.StanzaTypes) == 1 && noMatch.StanzaTypes[0] == "scrypt" {
			return nil, ErrPassphrase
		}
		return nil, fmt.Errorf("%w: it is encrypted with keys, not a passphrase", ErrForeign)
	}
	if err != nil {
		return nil, err
	}
	return unzip(plain)
}

// known is an identity that remembers the key of the file that it has opened last.
type known struct {
	age.Identity
	asked []*age.Stanza
	key   []byte
}

// Unwrap implements [age.Identity].
func (k *known) Unwrap(stanzas []*age.Stanza) ([]byte, error) {
	if k.key != nil && reflect.DeepEqual(stanzas, k.asked) {
		return bytes.Clone(k.key), nil
	}
	key, err := k.Identity.Unwrap(stanzas)
	if err == nil {
		k.asked, k.key = stanzas, bytes.Clone(key)
	}
	return key, err
}
