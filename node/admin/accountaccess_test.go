package admin_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/node/internal/storage/lastgood"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

// secondNode returns another API on the same ODB, which can be partitioned from it.
func secondNode(t *testing.T, r *rig) (*rig, *partitioned) {
	t.Helper()
	store := &partitioned{outage{Store: r.store}}
	cached := lastgood.NewAccess(must2(r.store.ListAccounts(t.Context()))(t), nil, time.Now())
	return newRigWith(t, func(cfg *parts, b *box) {
		cfg.Store, cfg.Credentials, cfg.Away = store, r.store.(odb.Durable), store.away.Load
		b.access.Cache = func() access.Cache { return cached }
	}), store
}

type partitioned struct{ outage }

func (p *partitioned) CreateToken(ctx context.Context, t odb.Token) error {
	if p.away.Load() {
		return errAway
	}
	return p.Store.CreateToken(ctx, t)
}

func TestOutageTokenIsCheckedAgain(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t), t.Context()
	root := r.as(t, odb.Admin)
	changes := map[string]func(name string) error{
		"unchanged": func(string) error { return nil },
		"deleted":   func(name string) error { return root.Do(ctx, accessapi.DeleteAccount, wire.Name{Name: name}) },
		"signed out": func(name string) error {
			return second(root.Call(ctx, accessapi.SignOutAccountOp, wire.WithNameAndBody(name, accessapi.SignOutAccount{})))
		},
		"no password": func(name string) error {
			return r.store.UpdateAccount(ctx, odb.Account{Name: name, Role: odb.Admin})
		},
	}
	hash := must2(access.HashPassword(renewalPassword))(t)
	for name := range changes {
		must(t, r.store.CreateAccount(ctx, odb.Account{Name: name, Role: odb.Admin, Password: hash}))
	}
	node, store := secondNode(t, r)
	for name, change := range changes {
		store.away.Store(true)
		me := must2(node.with(t, "").Call(ctx, signinapi.SignInOp, wire.WithBody(signinapi.SignIn{Account: name, Password: renewalPassword, Token: true})))(t)
		user := node.with(t, me.Bearer)
		must2(user.Call(ctx, signinapi.GetMe, wire.None{}))(t)
		must(t, change(name))
		store.away.Store(false)
		for _, when := range []string{"before", "after"} {
			if _, err := user.Call(ctx, signinapi.GetMe, wire.None{}); (err == nil) != (name == "unchanged") {
				t.Errorf("%s, %s the confirmation: %v", name, when, err)
			}
			must(t, node.api.Upkeep(ctx))
		}
		entries := must2(r.store.ListAudit(ctx, odb.AuditQuery{Action: "confirmSignIn", Subject: "account/" + name}))(t)
		if len(entries) != 1 || (entries[0].Outcome == odb.AuditDone) != (name == "unchanged") {
			t.Errorf("%s: the audit log has %+v", name, entries)
		}
		node.clock.advance(40 * time.Minute)
		user.Call(ctx, signinapi.GetMe, wire.None{}) // so that it is not idle
		node.clock.advance(21 * time.Minute)
		problemOf(t, second(user.Call(ctx, signinapi.GetMe, wire.None{})), http.StatusUnauthorized)
		node.clock.advance(-61 * time.Minute)
	}
}

func TestCreatorAndLastUse(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t), t.Context()
	root, cursors := r.as(t, odb.Admin), r.store.(odb.Durable)
	must(t, r.store.CreateAccount(ctx, odb.Account{Name: "ann", Role: odb.Admin}))
	ann := r.with(t, r.mint(t, "ann", odb.Admin, time.Time{}))
	old := must2(ann.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "viewer", NoExpiry: true})))(t)
	must(t, cursors.DeleteCursor(ctx, "access/tokens")) // an earlier release leaves only the audit entry
	used := must2(ann.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "viewer", NoExpiry: true})))(t)
	node, _ := secondNode(t, r)
	must2(node.with(t, used.Secret).Call(ctx, signinapi.GetMe, wire.None{}))(t)
	must(t, node.api.Upkeep(ctx))
	must(t, root.Do(ctx, accessapi.DeleteAccount, wire.Name{Name: "ann"}))

	got := map[string]string{}
	for _, token := range must2(root.Call(ctx, accessapi.SignOutAccountOp, wire.WithNameAndBody("ann", accessapi.SignOutAccount{})))(t).Remaining {
		got[token.ID] = fmt.Sprint(token.CreatedBy, " ", token.LastUsed != nil, " ", token.LastAddress)
	}
	if len(got) != 2 || got[old.ID] != "ann false " || got[used.ID] != "ann true 127.0.0.1" {
		t.Errorf("the remaining tokens are %q", got)
	}
	must2(root.Call(ctx, accessapi.SignOutAccountOp, wire.WithNameAndBody("ann", accessapi.SignOutAccount{Created: true})))(t)
	if left, err := root.Call(ctx, accessapi.ShowAccountAccess, wire.Name{Name: "ann"}); err != nil || len(left.Held)+len(left.Created) > 0 {
		t.Errorf("got %+v, %v, want the deleted account without credentials", left, err)
	}
	problemOf(t, second(root.Call(ctx, accessapi.ShowAccountAccess, wire.Name{Name: "nobody"})), http.StatusNotFound)
	problemOf(t, second(root.Call(ctx, accessapi.SignOutAccountOp, wire.WithNameAndBody(" ", accessapi.SignOutAccount{Created: true}))), http.StatusNotFound)
	problemOf(t, second(root.Call(ctx, accessapi.SignOutAccountOp, wire.WithNameAndBody("admin", accessapi.SignOutAccount{Disable: true}))), http.StatusConflict)
	must(t, r.api.Upkeep(ctx))
	if left := must2(credential.In(cursors).Details.Get(ctx, used.ID))(t); left.ID != "" {
		t.Errorf("the record of a revoked token remains: %+v", left)
	}
}

// An earlier release changed accounts without revoking their join tokens.
func TestOldJoinTokensEndWithTheirCreator(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t), t.Context()
	must(t, r.store.CreateAccount(ctx, odb.Account{Name: "disabled", Role: odb.Admin, Disabled: true}))
	creators := []string{"admin", "local", "developer", "disabled", "recreated", "deleted"}
	for _, by := range creators {
		must(t, r.store.CreateJoinToken(ctx, odb.JoinToken{ID: by, By: by, Hash: security.HashToken(by), Uses: 1, Expires: time.Now().Add(time.Hour)}))
	}
	hash := must2(access.HashPassword(renewalPassword))(t) // also outlasts the resolution of the ODB's clock
	must(t, r.store.CreateAccount(ctx, odb.Account{Name: "recreated", Role: odb.Admin, Password: hash}))
	for _, by := range creators {
		r.with(t, "").Join(ctx, joinapi.JoinAsk{Token: by, Name: "new", Request: []byte("r"), Nonce: []byte("n")})
		if _, err := r.store.UseJoinToken(ctx, by, security.HashToken(by)); (err == nil) != (by == "admin" || by == "local") {
			t.Errorf("using the token of %s: %v", by, err)
		}
	}
}

func TestRevocationNeverMissesARenewal(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	first := signInRenewably(t, r)
	must2(renew(t, r, 0, 1))(t)
	root, revoked := r.as(t, odb.Admin), make(chan error)
	go func() { revoked <- root.Do(t.Context(), accessapi.DeleteToken, wire.ID{ID: first.Token}) }()
	for i := 1; i < 10 && second(renew(t, r, i, i+1)) == nil; {
		i++
	}
	must(t, <-revoked)
	if held := must2(root.Call(t.Context(), accessapi.ShowAccountAccess, wire.Name{Name: "ann"}))(t).Held; len(held) > 0 {
		t.Errorf("the sign-in continues: %+v", held)
	}
	if audit := fmt.Sprint(r.audited(t)); strings.Contains(audit, "reuseRenewalSecret") {
		t.Errorf("a revocation counts as reuse: %s", audit)
	}
}
