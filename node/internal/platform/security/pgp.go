package security

import (
	"context"
	"crypto/sha256"
	"fmt"

	"signalbox.internal/node/internal/platform/pgp"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// pgpKeys are the parsed keys of a definition.
type pgpKeys struct {
	keys   pgp.Keys
	source [sha256.Size]byte // of the texts, because unlocking a key is slow
}

func loadPGP(_ context.Context, m *Manager, c *credential, spec *odb.SecuritySpec, prev *credential) (err error) {
	var private, passphrase string
	if !spec.PGP.PrivateKey.IsZero() {
		private, err = m.open(c, "/pgp/private_key", spec.PGP.PrivateKey)
	}
	if err == nil && !spec.PGP.Passphrase.IsZero() {
		passphrase, err = m.open(c, "/pgp/passphrase", spec.PGP.Passphrase)
	}
	if err != nil {
		return err
	}
	loaded := pgpKeys{source: sha256.Sum256(fmt.Appendf(nil, "%q%q%q", spec.PGP.PublicKey, private, passphrase))}
	if prev != nil && prev.pgp != nil && prev.pgp.source == loaded.source {
		loaded.keys = prev.pgp.keys
	} else if loaded.keys, err = pgp.Parse(spec.PGP.PublicKey, private, passphrase); err != nil {
		return err
	}
	loaded.keys.Legacy, c.pgp = spec.PGP.Legacy, &loaded
	return nil
}

// CheckPGP reports unreadable keys and a wrong passphrase before a definition is stored. It checks
// only the secrets that are still plaintext.
func CheckPGP(spec *odb.SecuritySpec) error {
	if spec.Type != "pgp" {
		return nil
	}
	private := spec.PGP.PrivateKey.Clear()
	if spec.PGP.Passphrase.Ref() != "" {
		if err := pgp.CheckPrivate(private); err != nil {
			return err
		}
		private = ""
	}
	_, err := pgp.Parse(spec.PGP.PublicKey, private, spec.PGP.Passphrase.Clear())
	return err
}

// PGPKeys implements [pgp.Keyring].
func (m *Manager) PGPKeys(names []string) (list []pgp.Keys, err error) {
	t := m.table.Load()
	for _, name := range names {
		switch c := t.byName[name]; {
		case c == nil:
			return nil, pgp.KeyError("the security definition %.100q does not exist; create it with type=pgp", name)
		case c.kind.name != "pgp":
			return nil, pgp.KeyError("the security definition %s has the type %s, not pgp", name, c.kind.name)
		case !c.enabled:
			err = pgp.KeyError("the PGP key %s is disabled; enable its security definition", name)
		case c.pgp == nil:
			return nil, pgp.KeyError("the PGP key %s cannot be loaded on this node; signalbox status shows the reason", name)
		default:
			keys := c.pgp.keys
			keys.Name = name
			list = append(list, keys)
		}
	}
	if len(list) == 0 {
		return nil, err
	}
	return list, nil
}

// Operations returns the host operations that use the PGP keys.
func (m *Manager) Operations() map[string]service.Operation { return pgp.Operations(m, m.now) }
