package rejoin

import (
	"context"
	"errors"
	"testing"

	"signalbox.internal/odb"
)

// oneAccount stores at most one account.
type oneAccount struct {
	odb.Accounts
	stored odb.Account
}

func (s *oneAccount) ListAccounts(context.Context) ([]odb.Account, error) {
	return []odb.Account{s.stored}, nil
}

func (s *oneAccount) Account(_ context.Context, name string) (odb.Account, error) {
	if s.stored.Name != name {
		return odb.Account{}, odb.Errorf(odb.NotFound, "read account", name, "no such account")
	}
	return s.stored, nil
}

func (s *oneAccount) UpdateAccount(_ context.Context, a odb.Account) error {
	s.stored = a
	return nil
}

func TestRestrictAccount(t *testing.T) {
	t.Parallel()
	bob := func(role odb.Role, password string, disabled bool) odb.Account {
		return odb.Account{Name: "bob", Role: role, Password: password, Disabled: disabled}
	}
	operator, disabled, admin := bob(odb.Operator, "a", false), bob(odb.Operator, "a", true), bob(odb.Admin, "a", false)
	viewer, renewed := bob(odb.Viewer, "a", false), bob(odb.Operator, "b", false)
	for name, c := range map[string]struct {
		lost, kept         string
		old, current, want odb.Account
		err                error
	}{
		"demoted":            {"account changed", "", viewer, operator, viewer, nil},
		"promoted, enabled":  {"account changed", "", admin, disabled, disabled, nil},
		"deleted":            {"account deleted", "", odb.Account{}, operator, disabled, nil},
		"new password":       {"password changed", "", renewed, operator, renewed, nil},
		"two new passwords":  {"password changed", "password changed", renewed, operator, operator, nil},
		"last administrator": {"account changed", "", viewer, admin, admin, errLastAdministrator},
	} {
		current, f := &oneAccount{stored: c.current}, fork{kept: []odb.AuditEntry{{Subject: "account/bob", Detail: c.kept}}}
		err := restrictAccount(t.Context(), &oneAccount{stored: c.old}, current, f, odb.AuditEntry{Subject: "account/bob", Detail: c.lost})
		if current.stored != c.want || !errors.Is(err, c.err) {
			t.Errorf("%s: got %+v, %v, want %+v, %v", name, current.stored, err, c.want, c.err)
		}
	}
}
