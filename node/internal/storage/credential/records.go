package credential

import (
	"context"
	"errors"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// eventLifetime is how long a reused secret is reported. It exceeds the lifetime of every session.
const eventLifetime = 24 * time.Hour

// Details describes a token or join token.
type Details struct {
	ID      string `json:"id"`
	Creator string `json:"creator,omitempty"`
	LastUse Use    `json:"last_use,omitzero"`

	Ancestors []string `json:"ancestors,omitempty"` // the creators of the tokens from which it derives
}

// Provisioning names the accounts that created an account or set its password, directly or with a derived token.
type Provisioning struct {
	Account         string    `json:"account"`
	Created         time.Time `json:"created"`
	Creators        []string  `json:"creators,omitempty"`
	PasswordSetters []string  `json:"password_setters,omitempty"`
}

// Describes reports whether the record belongs to this account rather than a deleted one of the same name.
func (p Provisioning) Describes(a odb.Account) bool {
	return p.Account == a.Name && p.Created.Equal(a.Created)
}

// Events holds the recent security events of an account.
type Events struct {
	Account   string    `json:"account"`
	SignedOut time.Time `json:"signed_out,omitzero"` // sessions that were opened earlier have ended
	Reused    time.Time `json:"reused,omitzero"`     // a renewal secret was used twice
}

// ReportsReuse reports whether a reused renewal secret still needs attention.
func (e Events) ReportsReuse(now time.Time) bool { return recent(e.Reused, now) }

func recent(event, now time.Time) bool { return now.Sub(event).Abs() < eventLifetime }

// Records gives access to the stored records.
type Records struct {
	Details Table[Details] // by token ID
	Spent   Table[string]  // the token ID, by a token that a renewal has replaced
	Events  Table[Events]  // by account name

	Provisioning Table[Provisioning] // by account name
}

// In returns the records in a store.
func In(cursors odb.Cursors) Records {
	return Records{
		Table[Details]{cursors, smallstate.TokenDetails},
		Table[string]{cursors, smallstate.SpentTokens},
		Table[Events]{cursors, smallstate.AccountEvents},
		Table[Provisioning]{cursors, smallstate.AccountProvisioning},
	}
}

// Prune deletes old events, and the records of deleted accounts and of tokens whose ID is not in live.
func (r Records) Prune(ctx context.Context, lease odb.Lease, live map[string]bool, accounts []odb.Account, now time.Time) error {
	return errors.Join(
		r.Details.deleteIf(ctx, lease, func(d Details) bool { return !live[d.ID] }),
		r.Provisioning.deleteIf(ctx, lease, func(p Provisioning) bool { return !slices.ContainsFunc(accounts, p.Describes) }),
		r.Spent.deleteIf(ctx, lease, func(id string) bool { return !live[id] }),
		r.Events.deleteIf(ctx, lease, func(e Events) bool { return !recent(e.SignedOut, now) && !recent(e.Reused, now) }),
	)
}
