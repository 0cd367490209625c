package sdktest

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"signalbox.internal/node/internal/connector/ldap"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

// LDAP is a fake directory. It checks arguments as a node does, and records writes without
// applying them. Filters and DNs have their parameters inserted.
type LDAP struct {
	Entries   map[string][]sdk.LDAPEntry // what a search or DirSync finds, by its filter, such as (uid=ada)
	Passwords map[string]string          // by DN

	writes recorder[LDAPWrite]
}

// LDAPWrite is a change that a service requested.
type LDAPWrite struct {
	Operation string // add, modify, rename, delete or setPassword
	DN        string
	Arguments json.RawMessage // as the service passed them
}

// Writes returns the requested changes in their order.
func (l *LDAP) Writes() []LDAPWrite { return l.writes.list() }

// Fakes returns the fakes of the methods of [sdk.LDAP].
func (l *LDAP) Fakes() Fakes {
	fakes := Fakes{}
	for name, op := range (ldap.Connector{}).Operations() {
		fakes[name] = func(_ context.Context, _ *service.Call, raw json.RawMessage) (any, error) {
			args, err := op.Decode(raw)
			if err != nil {
				return nil, err
			}
			return l.respond(strings.TrimPrefix(name, "ldap."), ldap.Describe(args), raw), nil
		}
	}
	return fakes
}

func (l *LDAP) respond(operation string, r ldap.Request, raw json.RawMessage) any {
	found := l.Entries[r.Filter]
	switch operation {
	case "search":
		return sdk.LDAPResult{Entries: found}
	case "dirSync":
		return sdk.LDAPDirSyncResult{Entries: found, Cookie: "ZmFrZQ=="}
	case "authenticate":
		if len(found) == 1 {
			r.DN = found[0].DN
		}
		if r.Password == "" || l.Passwords[r.DN] != r.Password {
			return nil
		}
		return sdk.LDAPEntry{DN: r.DN}
	}
	l.writes.add(&LDAPWrite{operation, r.DN, slices.Clone(raw)}, nil)
	if operation == "delete" {
		return true
	}
	return sdk.LDAPEntry{DN: cmp.Or(r.To, r.DN)}
}
