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

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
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

// Provider is a definition of the kind identity.
type Provider struct {
	Name string
	*odb.IdentitySpec

	paused error // set while a restored cluster must not contact the provider
}

// Find returns the provider of that name, and whether it is enabled. A missing one has no spec. snap may be nil.
func Find(snap *odb.Snapshot, name string) (Provider, bool) {
	if snap == nil {
		return Provider{}, false
	}
	spec, ok := odb.Find[*odb.IdentitySpec](snap, Kind, name)
	return Provider{Name: name, IdentitySpec: spec, paused: snap.CheckResumed(Kind, name)}, ok && spec.Enabled
}

// User is a person whom a provider has authenticated. Together with an error, only Claims and Grant are meaningful.
type User struct {
	ID   string   // unique among all providers, and unchanged when the user is renamed
	Name string   // as the provider spells it; not unique
	Role odb.Role // empty if no group is mapped
	// Grant lets [Providers.Recheck] ask for the groups again. It is encrypted, and empty if the provider gave none.
	Grant string

	// What the provider sent, for administrators.
	Groups []base.IdentityGroup
	Claims []base.IdentityClaim

	hasGroupsClaim bool
}

// RejectedError means that the credentials, or the provider's response, are not acceptable. Any other error means
// that the provider is unavailable or misconfigured, and says nothing about the user.
type RejectedError struct {
	Reason string
	Cause  *message.Cause // of Reason; can be nil
}

// Error returns the reason, which contains no secret.
func (e *RejectedError) Error() string { return e.Reason }

func reject(format string, args ...any) error {
	return &RejectedError{Reason: fmt.Sprintf(format, args...)}
}

// grant is the plaintext of [User.Grant].
type grant struct {
	User   string `json:"user"`   // [User.ID]
	Secret string `json:"secret"` // the refresh token, or the name that finds the user in the directory

	Public   bool              `json:"public,omitempty"`   // the refresh token was issued without the client secret
	Required map[string]string `json:"required,omitempty"` // the required claims that the sign-in met
	// Password is [entry.passwordVersion] at the sign-in. Grants of earlier releases have none.
	Password *string `json:"password,omitempty"`

	confirmed time.Time // see [Providers.Recheck]
}

// Recheck asks the provider for the current groups of the user of a grant. confirmed is a time at which the sign-in
// was valid. After a temporary failure, [User.Grant] is set if the next attempt needs it.
func (ps *Providers) Recheck(ctx context.Context, p Provider, sealed string, confirmed time.Time) (User, error) {
	g := grant{confirmed: confirmed}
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

// withGrant returns user with the grant, if that has a secret.
func (ps *Providers) withGrant(p Provider, user User, g grant) (_ User, err error) {
	if g.Secret != "" {
		g.User = user.ID
		user.Grant, err = ps.seal(g, "grant "+p.Name)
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

// addGroup records a group with the highest of the roles whose key matches it, and raises the user's role to that.
func (u *User) addGroup(name string, roles map[string]string, matches func(name, key string) bool) {
	group := base.IdentityGroup{Name: name}
	for key, role := range roles {
		if odb.Role(role).Level() > group.Role.Level() && matches(name, key) {
			group.Role = odb.Role(role)
		}
	}
	u.Groups = append(u.Groups, group)
	if group.Role.Level() > u.Role.Level() {
		u.Role = group.Role
	}
}
