package secondfactor

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// The lease that serializes changes of accounts in the cluster. A change is cancelled well before it expires.
const (
	leaseTTL   = 10 * time.Second
	updateTime = 7 * time.Second
	leaseRetry = 20 * time.Millisecond
)

// ErrWrongCode means that a code is incorrect, expired or already used.
var ErrWrongCode = errors.New("the code is incorrect or was already used")

// Store is the part of the ODB that a [Manager] uses.
type Store interface {
	odb.Accounts
	odb.Leases
}

// Config configures a [Manager]. Re-encryption needs only Store and Ring.
type Config struct {
	Store    Store
	Ring     *security.Keyring
	FetchKey func(ctx context.Context, id string) // asks other nodes for a missing key; may be nil
	Cluster  string                               // shown in authenticator apps
	Now      func() time.Time
	Used     UsedCodes // may be nil
}

// UsedCode identifies a TOTP code without revealing it.
type UsedCode struct {
	Generation string `json:"generation"` // of the second factor
	Step       int64  `json:"step"`
}

// UsedCodes prevents the reuse of codes that the ODB cannot record. Both methods report whether the code was unused.
type UsedCodes interface {
	// ClaimCode marks a code as used on this node, across restarts.
	ClaimCode(ctx context.Context, code UsedCode) bool
	// ShareCode marks it as used on the other reachable nodes.
	ShareCode(ctx context.Context, code UsedCode) bool
}

// Manager enrolls and verifies second factors. It is safe for concurrent use.
type Manager struct {
	cfg Config

	mu       sync.Mutex
	accepted map[string]acceptedCode // by account; prevents reuse on this node while the ODB is unavailable
}

type acceptedCode struct {
	generation string
	step       int64
}

// New returns a Manager.
func New(cfg Config) *Manager { return &Manager{cfg: cfg, accepted: map[string]acceptedCode{}} }

// Update reads an account, calls change and stores the result, excluding other updates on all nodes. It
// stores nothing if change fails. change must not block.
func (m *Manager) Update(ctx context.Context, name string, change func(*odb.Account, *State) error) (odb.Account, error) {
	lock := smallstate.Lock{Lease: smallstate.AccountsLease, Store: m.cfg.Store, TTL: leaseTTL, Retry: retry, ReleaseTimeout: time.Second}
	var account odb.Account
	err := smallstate.WithLock(ctx, lock, func(odb.Lease) (err error) {
		account, err = m.update(ctx, name, change)
		return err
	})
	return account, err
}

func (m *Manager) update(ctx context.Context, name string, change func(*odb.Account, *State) error) (odb.Account, error) {
	ctx, cancel := context.WithTimeout(ctx, updateTime)
	defer cancel()
	account, err := m.cfg.Store.Account(ctx, name)
	if err != nil {
		return odb.Account{}, err
	}
	state := Parse(account.Password)
	if err := change(&account, &state); err != nil {
		return odb.Account{}, err
	}
	account.Password = state.Column()
	return account, m.cfg.Store.UpdateAccount(ctx, account)
}

func retry(ctx context.Context, _ error) error {
	if !backoff.Sleep(ctx, leaseRetry) {
		return ctx.Err()
	}
	return nil
}

// Verify consumes a TOTP code or a recovery code of an enrolled account, or returns [ErrWrongCode]. While the
// ODB is unavailable, it accepts a TOTP code once among the reachable nodes, and no recovery code.
func (m *Manager) Verify(ctx context.Context, account odb.Account, code string) (recovery bool, err error) {
	state := Parse(account.Password)
	s, err := m.decrypt(ctx, account.Name, state)
	if err != nil {
		return false, err
	}
	step, bit := s.matchStep(code, m.cfg.Now()), s.matchRecovery(code)
	consume := func(_ *odb.Account, current *State) error {
		unused := step > current.lastStep || bit&^current.usedCodes != 0
		if !unused || current.Version() != state.Version() {
			return ErrWrongCode
		}
		current.lastStep, current.usedCodes = max(current.lastStep, step), current.usedCodes|bit
		return nil
	}
	if err := consume(nil, new(state)); err != nil { // a wrong code must not cost a lease
		return false, err
	}
	if bit == 0 && !m.acceptLocally(account.Name, acceptedCode{state.generation, step}) {
		return false, ErrWrongCode
	}
	used := UsedCode{state.generation, step}
	if bit == 0 && m.cfg.Used != nil && !m.cfg.Used.ClaimCode(ctx, used) {
		return false, ErrWrongCode
	}
	_, err = m.Update(ctx, account.Name, consume)
	if bit == 0 && odb.KindOf(err) == odb.Unavailable && ctx.Err() == nil {
		if m.cfg.Used != nil && !m.cfg.Used.ShareCode(ctx, used) {
			return false, ErrWrongCode
		}
		return false, nil
	}
	return bit != 0, err
}

// acceptLocally records a code and reports whether it is newer than the last one on this node.
func (m *Manager) acceptLocally(account string, code acceptedCode) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if last := m.accepted[account]; last.generation == code.generation && last.step >= code.step {
		return false
	}
	m.accepted[account] = code
	return true
}

// storedData binds encrypted secrets to their account.
func storedData(account string) []byte { return []byte("second factor\x00" + account) }

func (m *Manager) decrypt(ctx context.Context, account string, state State) (*secrets, error) {
	m.fetchKey(ctx, state.encrypted)
	plain, err := m.cfg.Ring.Decrypt(state.encrypted, storedData(account))
	if err == nil && len(plain) != secretsBytes {
		err = fmt.Errorf("it has %d bytes, expected %d", len(plain), secretsBytes)
	}
	if err != nil {
		return nil, odb.Errorf(odb.Conflict, "read second factor of", account, "%w. An administrator can reset it: signalbox accounts second-factor reset NAME", err)
	}
	return (*secrets)(plain), nil
}

// fetchKey gets the key of a value from another node if this node missed a rotation.
func (m *Manager) fetchKey(ctx context.Context, value []byte) {
	if id := security.EncryptedBy(value); id != "" && m.cfg.FetchKey != nil && !m.cfg.Ring.Has(id) {
		m.cfg.FetchKey(ctx, id)
	}
}
