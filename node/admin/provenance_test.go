package admin_test

import (
	"context"
	"io"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

func TestSignOutFollowsDerivedTokens(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t), t.Context()
	root, cursors := r.as(t, odb.Admin), r.store.(odb.Durable)
	forAdmin, password := api.CreateToken{Account: "admin", NoExpiry: true}, renewalPassword
	must(t, r.store.CreateAccount(ctx, odb.Account{Name: "bob", Role: odb.Admin}))
	bob := r.with(t, r.mint(t, "bob", odb.Admin, time.Time{}))
	token := must2(bob.CreateToken(ctx, forAdmin))(t)
	must2(bob.CreateAccount(ctx, api.CreateAccount{Name: "bobci", Role: odb.Admin}))(t)
	must2(bob.CreateAccount(ctx, api.CreateAccount{Name: "recreated", Role: odb.Admin}))(t)
	must2(bob.UpdateAccount(ctx, "developer", api.UpdateAccount{Role: odb.Developer, Password: &password}))(t)
	must2(bob.UpdateAccount(ctx, "operator", api.UpdateAccount{Role: odb.Operator}))(t)
	for _, name := range []string{"access/tokens", "access/provisioning"} { // an earlier release leaves only audit entries
		must(t, cursors.DeleteCursor(ctx, name))
	}
	for range 3 {
		parent := token
		token = must2(r.with(t, parent.Secret).CreateToken(ctx, forAdmin))(t)
		must(t, root.DeleteToken(ctx, parent.ID))
		must(t, r.api.Upkeep(ctx))
	}
	derived := r.with(t, token.Secret)
	must2(derived.CreateJoinToken(ctx, api.CreateJoinToken{}))(t)
	must2(derived.CreateAccount(ctx, api.CreateAccount{Name: "indirect", Role: odb.Admin}))(t)
	must2(derived.UpdateAccount(ctx, "viewer", api.UpdateAccount{Role: odb.Viewer, Password: &password}))(t)
	unrelated := must2(root.CreateToken(ctx, forAdmin))(t)
	must(t, root.DeleteAccount(ctx, "recreated"))
	must2(root.CreateAccount(ctx, api.CreateAccount{Name: "recreated", Role: odb.Admin}))(t)
	must(t, root.DeleteAccount(ctx, "bob"))
	must(t, r.api.Upkeep(ctx))

	if listed := must2(root.AccountAccess(ctx, "bob"))(t).Created; len(listed) != 2 || !slices.Equal(*listed[0].DerivedFrom, []string{"bob"}) {
		t.Errorf("got the derived tokens %+v", listed)
	}
	done := must2(root.SignOutAccount(ctx, "bob", api.SignOutAccount{Created: true}))(t)
	problemOf(t, second(derived.Me(ctx)), http.StatusUnauthorized)
	must2(r.with(t, unrelated.Secret).Me(ctx))(t)
	if left := must2(root.JoinTokens(ctx))(t); len(left) > 0 {
		t.Errorf("join tokens remain: %+v", left)
	}
	want := []api.ProvisionedAccount{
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
	root, forBob := r.as(t, odb.Admin), api.CreateToken{Account: "bob", NoExpiry: true}
	must(t, r.store.CreateAccount(ctx, odb.Account{Name: "bob", Role: odb.Admin}))
	derived := r.with(t, must2(root.CreateToken(ctx, forBob))(t).Secret)
	var faults odb.Faults
	faults.Add("", "a member runs an earlier release")
	failure, unsupported := io.EOF, faults.Err("", "")
	for _, cause := range []*error{&unsupported, &failure} {
		cursors.cause.Store(cause)
		problemOf(t, second(derived.CreateToken(ctx, forBob)), http.StatusServiceUnavailable)
		problemOf(t, second(derived.CreateJoinToken(ctx, api.CreateJoinToken{})), http.StatusServiceUnavailable)
	}
	problemOf(t, second(root.CreateToken(ctx, forBob)), http.StatusServiceUnavailable)
	cursors.cause.Store(&unsupported)
	must2(root.CreateToken(ctx, forBob))(t)
	cursors.cause.Store(nil)
	if held := must2(root.AccountAccess(ctx, "bob"))(t).Held; len(held) != 2 {
		t.Errorf("got %+v, want the two issued tokens", held)
	}
}
