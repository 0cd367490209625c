// Package identity authenticates users with the providers that definitions of the kind identity describe, and maps
// their groups to a role. It stores nothing: what a later request needs is encrypted with the cluster's key and
// held by the client, so that any node can continue. Package admin turns a [User] into an account and a token.
package identity

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Kind is the name of the kind of definition.
const Kind = "identity"

// maxConcurrent limits the operations with providers that one node runs at a time.
const maxConcurrent = 16

// Config holds the dependencies of [Providers]. All are required.
type Config struct {
	Secrets interface {
		Open(kind, name, pointer string, secret odb.Secret) (string, error)
	}
	Cipher interface {
		Seal(plain, additionalData []byte) (string, error)
		Open(sealed string, additionalData []byte) ([]byte, error)
	}
	// Operations has ldap.search and ldap.authenticate of the outgoing connections.
	Operations map[string]service.Operation
	Now        func() time.Time
}

// Providers talks to identity providers. It is safe for concurrent use.
type Providers struct {
	cfg   Config
	slots chan struct{}
}

// New returns Providers. It performs no I/O.
func New(cfg Config) *Providers {
	return &Providers{cfg: cfg, slots: make(chan struct{}, maxConcurrent)}
}

// Provider is an enabled definition.
type Provider struct {
	Name string
	*odb.IdentitySpec
}

// Find returns the provider of that name, unless it is missing or disabled. snap may be nil.
func Find(snap *odb.Snapshot, name string) (Provider, bool) {
	if snap == nil {
		return Provider{}, false
	}
	spec, ok := odb.Find[*odb.IdentitySpec](snap, Kind, name)
	return Provider{name, spec}, ok && spec.Enabled
}

// User is a person whom a provider has authenticated.
type User struct {
	ID   string   // unique among all providers, and unchanged when the user is renamed
	Name string   // as the provider spells it; not unique
	Role odb.Role // empty if no group is mapped
	// Grant lets [Providers.Recheck] ask for the groups again. It is encrypted, and empty if the provider gave none.
	Grant string
}

// RejectedError means that the credentials, or the provider's response, are not acceptable. Any other error means
// that the provider is unavailable or misconfigured, and says nothing about the user.
type RejectedError struct{ Reason string }

// Error returns the reason, which contains no secret.
func (e *RejectedError) Error() string { return e.Reason }

func reject(format string, args ...any) error {
	return &RejectedError{fmt.Sprintf(format, args...)}
}

// grant is the plaintext of [User.Grant].
type grant struct {
	User   string `json:"user"`   // [User.ID]
	Secret string `json:"secret"` // the refresh token, or the name that finds the user in the directory
}

// Recheck asks the provider for the current groups of the user of a grant.
func (ps *Providers) Recheck(ctx context.Context, p Provider, sealed string) (User, error) {
	var g grant
	if ps.open(sealed, "grant "+p.Name, &g) != nil {
		return User{}, reject("the grant is missing or invalid, or the cluster's keys were replaced")
	}
	recheck := ps.refresh
	if p.Type == odb.IdentityLDAP {
		recheck = ps.lookUp
	}
	user, err := recheck(ctx, p, g)
	if err == nil && user.ID != g.User {
		return User{}, reject("the provider now reports a different user")
	}
	return user, err
}

// withGrant returns user with the grant for a secret, if there is one.
func (ps *Providers) withGrant(p Provider, user User, secret string) (_ User, err error) {
	if secret != "" {
		user.Grant, err = ps.seal(grant{user.ID, secret}, "grant "+p.Name)
	}
	return user, err
}

// seal encrypts a value that a client holds. It can be opened only for the same purpose, on this cluster.
func (ps *Providers) seal(value any, purpose string) (string, error) {
	plain, err := json.Marshal(value)
	if err != nil {
		return "", err
	}
	return ps.cfg.Cipher.Seal(plain, []byte("sign-in "+purpose))
}

func (ps *Providers) open(sealed, purpose string, into any) error {
	plain, err := ps.cfg.Cipher.Open(sealed, []byte("sign-in "+purpose))
	if err != nil {
		return err
	}
	return json.Unmarshal(plain, into)
}

// acquire waits for one of the slots for operations.
func (ps *Providers) acquire(ctx context.Context) (release func(), err error) {
	select {
	case ps.slots <- struct{}{}:
		return func() { <-ps.slots }, nil
	case <-ctx.Done():
		return nil, errors.New("too many sign-ins are waiting for a provider")
	}
}

// highestRole returns the highest role whose group the user has, or "".
func highestRole(roles map[string]string, has func(group string) bool) (highest odb.Role) {
	for group, role := range roles {
		if !highest.Includes(odb.Role(role)) && has(group) {
			highest = odb.Role(role)
		}
	}
	return highest
}
