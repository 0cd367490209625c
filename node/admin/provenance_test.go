package admin_test

import (
	"context"
	"io"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

func TestSignOutFollowsDerivedTokens(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t), t.Context()
	root, cursors := r.as(t, odb.Admin), r.store.(odb.Durable)
	forAdmin, password := accessapi.CreateToken{Account: "admin", NoExpiry: true}, renewalPassword
	must(t, r.store.CreateAccount(ctx, odb.Account{Name: "bob", Role: odb.Admin}))
	bob := r.with(t, r.mint(t, "bob", odb.Admin, time.Time{}))
	token := must2(bob.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(forAdmin)))(t)
	must2(bob.Call(ctx, accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "bobci", Role: odb.Admin})))(t)
	must2(bob.Call(ctx, accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "recreated", Role: odb.Admin})))(t)
	must2(bob.Call(ctx, accessapi.UpdateAccountOp, wire.WithNameAndBody("developer", accessapi.UpdateAccount{Role: odb.Developer, Password: &password})))(t)
	must2(bob.Call(ctx, accessapi.UpdateAccountOp, wire.WithNameAndBody("operator", accessapi.UpdateAccount{Role: odb.Operator})))(t)
	for _, name := range []string{"access/tokens", "access/provisioning"} { // an earlier release leaves only audit entries
		must(t, cursors.DeleteCursor(ctx, name))
	}
	for range 3 {
		parent := token
		token = must2(r.with(t, parent.Secret).Call(ctx, accessapi.CreateTokenOp, wire.WithBody(forAdmin)))(t)
		must(t, root.Do(ctx, accessapi.DeleteToken, wire.ID{ID: parent.ID}))
		must(t, r.api.Upkeep(ctx))
	}
	derived := r.with(t, token.Secret)
	must2(derived.Call(ctx, joinapi.CreateJoinTokenOp, wire.WithBody(joinapi.CreateJoinToken{})))(t)
	must2(derived.Call(ctx, accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "indirect", Role: odb.Admin})))(t)
	must2(derived.Call(ctx, accessapi.UpdateAccountOp, wire.WithNameAndBody("viewer", accessapi.UpdateAccount{Role: odb.Viewer, Password: &password})))(t)
	unrelated := must2(root.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(forAdmin)))(t)
	must(t, root.Do(ctx, accessapi.DeleteAccount, wire.Name{Name: "recreated"}))
	must2(root.Call(ctx, accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "recreated", Role: odb.Admin})))(t)
	must(t, root.Do(ctx, accessapi.DeleteAccount, wire.Name{Name: "bob"}))
	must(t, r.api.Upkeep(ctx))

	if listed := must2(root.Call(ctx, accessapi.ShowAccountAccess, wire.Name{Name: "bob"}))(t).Created; len(listed) != 2 || !slices.Equal(*listed[0].DerivedFrom, []string{"bob"}) {
		t.Errorf("got the derived tokens %+v", listed)
	}
	done := must2(root.Call(ctx, accessapi.SignOutAccountOp, wire.WithNameAndBody("bob", accessapi.SignOutAccount{Created: true})))(t)
	problemOf(t, second(derived.Call(ctx, signinapi.GetMe, wire.None{})), http.StatusUnauthorized)
	must2(r.with(t, unrelated.Secret).Call(ctx, signinapi.GetMe, wire.None{}))(t)
	if left := must2(root.List(ctx, joinapi.ListJoinTokens, wire.None{}))(t); len(left) > 0 {
		t.Errorf("join tokens remain: %+v", left)
	}
	want := []accessapi.ProvisionedAccount{
		{Name: "bobci", Role: odb.Admin, Created: true},
		{Name: "developer", Role: odb.Developer, PasswordSet: true},
		{Name: "indirect", Role: odb.Admin, Created: true},
		{Name: "viewer", Role: odb.Viewer, PasswordSet: true},
	}
	if !slices.Equal(done.Accounts, want) {
		t.Errorf("got the accounts %+v, want %+v", done.Accounts, want)
	}
}

type unwritableCursors struct {
	odb.Cursors
	cause atomic.Pointer[error]
}

func (c *unwritableCursors) WriteCursor(ctx context.Context, name string, fence odb.Lease, entries []odb.CursorEntry) error {
	if cause := c.cause.Load(); cause != nil {
		return odb.Errorf(odb.Unavailable, "write cursor", "", "%w", *cause)
	}
	return c.Cursors.WriteCursor(ctx, name, fence, entries)
}

func TestNoTokenWithoutItsCreators(t *testing.T) {
	t.Parallel()
	ctx, cursors := t.Context(), &unwritableCursors{}
	r := newRigWith(t, func(cfg *parts, _ *box) { cursors.Cursors, cfg.Credentials = cfg.Credentials, cursors })
	root, forBob := r.as(t, odb.Admin), accessapi.CreateToken{Account: "bob", NoExpiry: true}
	must(t, r.store.CreateAccount(ctx, odb.Account{Name: "bob", Role: odb.Admin}))
	derived := r.with(t, must2(root.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(forBob)))(t).Secret)
	cursors.cause.Store(&io.EOF)
	problemOf(t, second(derived.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(forBob))), http.StatusServiceUnavailable)
	problemOf(t, second(derived.Call(ctx, joinapi.CreateJoinTokenOp, wire.WithBody(joinapi.CreateJoinToken{}))), http.StatusServiceUnavailable)
	problemOf(t, second(root.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(forBob))), http.StatusServiceUnavailable)
	cursors.cause.Store(nil)
	if held := must2(root.Call(ctx, accessapi.ShowAccountAccess, wire.Name{Name: "bob"}))(t).Held; len(held) != 1 {
		t.Errorf("got %+v, want only the issued token", held)
	}
}
