package acme

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// sharedAccount is what the ODB stores for one directory and EAB key ID. It outlives the definitions, because an
// EAB key may register only one account.
type sharedAccount struct {
	Account account `json:"account,omitzero"`
	NextKey string  `json:"next_key,omitempty"` // PEM, of a registration that has not succeeded yet
}

// accountOf returns the unregistered account that a definition needs.
func accountOf(d definition) account {
	return account{Directory: d.S.ACME.Directory, EABKeyID: d.S.ACME.EABKeyID}
}

// id is equal for the accounts that can replace each other.
func (a account) id() string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q%q", a.Directory, a.EABKeyID))
	return hex.EncodeToString(sum[:16])
}

// sharedEntry is a shared account while this node holds its lease.
type sharedEntry struct {
	sharedAccount
	record  smallstate.Record[sharedAccount]
	cursors odb.Cursors
	fence   odb.Lease
}

// save stores the account. The error is [errNotStored].
func (e *sharedEntry) save(ctx context.Context) error {
	return notStored(e.record.Save(ctx, e.cursors, e.fence, e.sharedAccount))
}

// withSharedAccount calls work while it holds an account's lease, for which it waits. A failure of the ODB is
// [errNotStored].
func (m *Manager) withSharedAccount(ctx context.Context, id string, work func(context.Context, *sharedEntry) error) error {
	lock := m.lock("account/" + id)
	lock.Retry = smallstate.RetryEvery(m.cfg.Tick)
	var failed error
	err := m.withRenewedLock(ctx, lock, func(ctx context.Context, fence odb.Lease) error {
		record := smallstate.Record[sharedAccount]{Cursor: smallstate.ACMEAccounts, Key: id}
		stored, err := record.Load(ctx, m.cfg.Cursors)
		if err == nil {
			failed = work(ctx, &sharedEntry{sharedAccount: stored, record: record, cursors: m.cfg.Cursors, fence: fence})
		}
		return err
	})
	if err != nil {
		return notStored(err)
	}
	return failed
}

// retainAccount shares a registered account before its definition loses it, unless another one is shared already.
func (m *Manager) retainAccount(ctx context.Context, own account) error {
	if own.URL == "" {
		return nil
	}
	return m.withSharedAccount(ctx, own.id(), func(ctx context.Context, shared *sharedEntry) error {
		if shared.Account.URL != "" {
			return nil
		}
		shared.Account = own
		return shared.save(ctx)
	})
}

// findAccount returns a definition's registered account with an ID, or the zero value. Release 1.0.0 stores
// accounts only there.
func (m *Manager) findAccount(id string) account {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, key := range slices.Sorted(maps.Keys(m.states)) {
		if own := m.states[key].Account; own.URL != "" && own.id() == id {
			return own
		}
	}
	return account{}
}
