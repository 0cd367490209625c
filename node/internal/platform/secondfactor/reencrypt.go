package secondfactor

import (
	"context"

	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/odb"
)

// Stale returns the accounts whose second factor is not encrypted with the primary key.
func (m *Manager) Stale(ctx context.Context) ([]odb.Account, error) {
	all, err := m.cfg.Store.ListAccounts(ctx)
	var stale []odb.Account
	for _, account := range all {
		if s := Parse(account.Password); s.Enrolled() && security.EncryptedBy(s.encrypted) != m.cfg.Ring.Primary() {
			stale = append(stale, account)
		}
	}
	return stale, err
}

// Reencrypt encrypts all second factors with the primary key. It skips those that it cannot decrypt, and
// returns the names of their accounts.
func (m *Manager) Reencrypt(ctx context.Context) (unreadable []string, err error) {
	stale, err := m.Stale(ctx)
	if err != nil {
		return nil, err
	}
	for _, account := range stale {
		old := Parse(account.Password)
		s, err := m.decrypt(ctx, account.Name, old)
		if err != nil {
			unreadable = append(unreadable, account.Name)
			continue
		}
		_, err = m.Update(ctx, account.Name, func(_ *odb.Account, current *State) (err error) {
			if current.generation == old.generation { // otherwise it was replaced or removed meanwhile
				current.encrypted, err = m.cfg.Ring.Encrypt(s[:], storedData(account.Name))
			}
			return err
		})
		if err != nil && odb.KindOf(err) != odb.NotFound {
			return nil, err
		}
	}
	return unreadable, nil
}
