package durable

import (
	"context"
	"fmt"
)

// External is a set of values that another package encrypts with [Store.EncryptValue] and stores itself.
// [Store.Reencrypt] and [Store.KeyUsage] include it.
type External interface {
	Reencrypt(ctx context.Context) (changed, unreadable int, err error)
	KeyUsage(ctx context.Context) (byKey map[string]int, unreadable int, err error)
}

// CurrentKey switches to the cluster's current key if this node has missed a rotation, and returns its ID.
// Call it before [Store.EncryptValue] for a value that goes into the ODB.
func (s *Store) CurrentKey(ctx context.Context) (string, error) {
	if err := s.useCurrentKey(ctx, "encrypt value"); err != nil {
		return "", err
	}
	return s.cfg.Ring.Primary(), nil
}

// EncryptValue encrypts a value for one purpose. It does not access the ODB.
func (s *Store) EncryptValue(plain []byte, purpose string) ([]byte, error) {
	return s.cfg.Ring.Encrypt(plain, []byte(purpose))
}

// DecryptValue reverses [Store.EncryptValue]. If this node lacks the key, it first asks the other nodes for it.
func (s *Store) DecryptValue(ctx context.Context, stored []byte, purpose string) ([]byte, error) {
	return s.decryptWith(ctx, stored, []byte(purpose))
}

// reencryptExternal is the last step of a pass.
func (s *Store) reencryptExternal(ctx context.Context, r *Reencryption) error {
	if s.cfg.External == nil {
		return nil
	}
	changed, unreadable, err := s.cfg.External().Reencrypt(ctx)
	r.Values += changed
	if err != nil {
		return fmt.Errorf("re-encrypt unknown outcomes: %w", err)
	}
	r.Unreadable += unreadable
	return nil
}

// externalKeyUsage is the start of [Store.KeyUsage].
func (s *Store) externalKeyUsage(ctx context.Context) (byKey map[string]int, unreadable int, err error) {
	if s.cfg.External == nil {
		return map[string]int{}, 0, nil
	}
	return s.cfg.External().KeyUsage(ctx)
}
