// Package access manages who can use the admin API: accounts, passwords, second factors, tokens,
// sessions, identity providers and the first claim. It also throttles failed attempts and locks accounts.
//
// It identifies a caller, but does not check roles; node/admin does. Package accessadmin has the handlers.
package access

import (
	"cmp"
	"context"
	"sync"
	"time"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/identity"
	"signalbox.internal/node/internal/platform/secondfactor"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/odb"
)

// maxHashes is the number of password hashes that are computed at a time.
const maxHashes = 2

// Config has the parts of the node that a [Manager] needs. Fields are required unless they state otherwise.
type Config struct {
	Env         *endpoint.Env
	Credentials odb.Cursors // stores the details of tokens
	// Audit writes the entries that are not a request's own.
	Audit interface{ Write(e odb.AuditEntry) }

	// Ring encrypts second factors. FetchKey asks other nodes for a key that it lacks, and may be nil.
	Ring     *security.Keyring
	FetchKey func(ctx context.Context, id string)
	// ClusterName labels accounts in authenticator apps. It may be empty.
	ClusterName string

	// Away reports whether the ODB is unavailable. It may be nil.
	Away func() bool
	// Cache replaces the ODB while that is unavailable. If it is nil or returns nil, only the node's
	// own token is accepted then.
	Cache func() Cache

	Peers          Peers               // may be nil
	Identities     *identity.Providers // authenticates the users of identity providers; may be nil
	LocalTokenHash string              // security.HashToken of the node's own token; empty if there is none
	SignInLifetime time.Duration       // how long a sign-in can be renewed; zero means 30 days
}

// Manager issues, checks and revokes credentials. Any number of goroutines may use it.
type Manager struct {
	cfg      Config
	env      *endpoint.Env
	guard    *guard
	sessions *sessions
	locks    *lockouts
	factors  *secondfactor.Manager
	records  credential.Records
	usage    credential.Usage
	epochs   providerEpochs
	claim    claimCode
	hashing  chan struct{} // limits concurrent password hashes
	accounts sync.Mutex    // serializes changes of accounts, so that an administrator remains
}

// New returns a Manager. It reads nothing yet.
func New(cfg Config) *Manager {
	if cfg.Away == nil {
		cfg.Away = func() bool { return false }
	}
	cfg.SignInLifetime = cmp.Or(cfg.SignInLifetime, defaultSignInLifetime)
	env := cfg.Env
	return &Manager{
		cfg:      cfg,
		env:      env,
		guard:    newGuard(env.Now),
		sessions: newSessions(env.Now),
		locks:    newLockouts(env),
		factors: secondfactor.New(secondfactor.Config{
			Store:    env.Store,
			Ring:     cfg.Ring,
			FetchKey: cfg.FetchKey,
			Cluster:  cfg.ClusterName,
			Now:      env.Now,
			Used:     cfg.Peers,
		}),
		records: credential.In(cfg.Credentials),
		epochs:  providerEpochs{byName: map[string]providerEpoch{}},
		claim:   claimCode{now: env.Now},
		hashing: make(chan struct{}, maxHashes),
	}
}
