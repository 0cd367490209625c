package admin_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

const renewalPassword = "correct horse battery"

func renewalSecret(n int) string { return fmt.Sprintf("renewal-secret-%032d", n) }

// signInRenewably creates the account ann and signs in with renewalSecret(0).
func signInRenewably(t *testing.T, r *rig) signinapi.Me {
	t.Helper()
	must2(r.as(t, odb.Admin).Call(t.Context(), accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "ann", Role: odb.Operator, Password: renewalPassword})))(t)
	return must2(r.with(t, "").Call(t.Context(), signinapi.SignInOp, wire.WithBody(signinapi.SignIn{Account: "ann", Password: renewalPassword, Token: true, Renewal: renewalSecret(0)})))(t)
}

func renew(t *testing.T, r *rig, from, to int) (signinapi.Me, error) {
	t.Helper()
	return r.with(t, "").Call(t.Context(), signinapi.RenewSignInOp, wire.WithBody(signinapi.RenewSignIn{Account: "ann", Renewal: renewalSecret(from), Next: renewalSecret(to)}))
}

func TestRenewalReplacesTokenAndSecret(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	r := newRig(t)
	first := signInRenewably(t, r)
	if left := time.Until(*first.Expires); left < 719*time.Hour || left > 720*time.Hour {
		t.Errorf("the sign-in ends in %v, want 30 days", left)
	}
	_, err := r.with(t, "").Call(t.Context(), signinapi.SignInOp, wire.WithBody(signinapi.SignIn{Bearer: first.Bearer}))
	problemOf(t, err, http.StatusForbidden)

	r.clock.advance(13 * time.Hour)
	_, err = r.with(t, first.Bearer).Call(t.Context(), signinapi.GetMe, wire.None{})
	problemOf(t, err, http.StatusUnauthorized)
	second := must2(renew(t, r, 0, 1))(t)
	r.clock.advance(-13 * time.Hour) // the ODB dates tokens by the real clock
	if !second.Expires.Equal(*first.Expires) {
		t.Errorf("renewal moved the end from %v to %v", first.Expires, second.Expires)
	}
	must2(r.with(t, second.Bearer).Call(t.Context(), signinapi.GetMe, wire.None{}))(t)
	_, err = r.with(t, first.Bearer).Call(t.Context(), signinapi.GetMe, wire.None{})
	problemOf(t, err, http.StatusUnauthorized)
	if again := must2(renew(t, r, 0, 1))(t); again.Bearer != second.Bearer {
		t.Error("repeating a renewal returned another token")
	}
	_, err = renew(t, r, 0, 2)
	problemOf(t, err, http.StatusUnauthorized)
	_, err = r.with(t, "").Call(t.Context(), signinapi.RenewSignInOp, wire.WithBody(signinapi.RenewSignIn{Account: "ann", Renewal: second.Bearer, Next: renewalSecret(2)}))
	problemOf(t, err, http.StatusUnauthorized)

	audit := fmt.Sprint(r.audited(t))
	for _, want := range []string{"token renewed, token " + second.Token, "401: the sign-in has expired", "reuseRenewalSecret", "already used, so the sign-in " + first.Token} {
		if !strings.Contains(audit, want) {
			t.Errorf("the audit log lacks %q: %s", want, audit)
		}
	}
	if all := audit + r.log.String(); strings.Contains(all, "renewal-secret") || strings.Contains(all, second.Bearer) {
		t.Error("a secret was logged")
	}
}

func TestWhatEndsARenewableSignIn(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	update := func(in accessapi.UpdateAccount) func(*testing.T, *rig, signinapi.Me) {
		return func(t *testing.T, r *rig, _ signinapi.Me) {
			t.Helper()
			must2(r.as(t, odb.Admin).Call(t.Context(), accessapi.UpdateAccountOp, wire.WithNameAndBody("ann", in)))(t)
		}
	}
	for name, end := range map[string]func(*testing.T, *rig, signinapi.Me){
		"lifetime":     func(_ *testing.T, r *rig, _ signinapi.Me) { r.clock.advance(48 * time.Hour) },
		"new password": update(accessapi.UpdateAccount{Role: odb.Operator, Password: new("another long password")}),
		"no password":  update(accessapi.UpdateAccount{Role: odb.Operator, Password: new("")}),
		"disabled":     update(accessapi.UpdateAccount{Role: odb.Operator, Disabled: true}),
		"deleted": func(t *testing.T, r *rig, _ signinapi.Me) {
			t.Helper()
			must(t, r.store.DeleteAccount(t.Context(), "ann"))
		},
		"revoked": func(t *testing.T, r *rig, me signinapi.Me) {
			t.Helper()
			must(t, r.store.DeleteToken(t.Context(), me.Token))
		},
		"sign-out with an overdue token": func(t *testing.T, r *rig, me signinapi.Me) {
			t.Helper()
			r.clock.advance(13 * time.Hour)
			must(t, r.with(t, me.Bearer).Do(t.Context(), signinapi.SignOut, signinapi.SignOutInput{}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRigWith(t, func(_ *parts, b *box) { b.access.SignInLifetime = 48 * time.Hour })
			signInRenewably(t, r)
			end(t, r, must2(renew(t, r, 0, 1))(t))
			for _, from := range []int{0, 1} { // a repetition, and a new renewal
				_, err := renew(t, r, from, from+1)
				problemOf(t, err, http.StatusUnauthorized)
			}
		})
	}
}

func TestRenewalSecretWorksOnce(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	signInRenewably(t, r)
	var renewed atomic.Int32
	var wg sync.WaitGroup
	for next := 1; next <= 8; next++ {
		wg.Go(func() {
			if _, err := renew(t, r, 0, next); err == nil {
				renewed.Add(1)
			}
		})
	}
	wg.Wait()
	if n := renewed.Load(); n != 1 {
		t.Errorf("%d of 8 concurrent renewals succeeded, want 1", n)
	}
}

func TestBadRenewals(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	r := newRig(t)
	r.clock.freeze()
	signInRenewably(t, r)
	anonymous := r.with(t, "")
	for _, in := range []signinapi.SignIn{{Token: true, Renewal: "short"}, {Renewal: renewalSecret(1)}} {
		in.Account, in.Password = "ann", renewalPassword
		_, err := anonymous.Call(t.Context(), signinapi.SignInOp, wire.WithBody(in))
		problemOf(t, err, http.StatusUnprocessableEntity)
	}
	for _, next := range []string{"", renewalSecret(0), strings.Repeat("x", 201)} {
		_, err := anonymous.Call(t.Context(), signinapi.RenewSignInOp, wire.WithBody(signinapi.RenewSignIn{Account: "ann", Renewal: renewalSecret(0), Next: next}))
		problemOf(t, err, http.StatusUnprocessableEntity)
	}
	for i := range 10 {
		account := []string{"ann", "nobody", "", "a\x00b", strings.Repeat("x", 5000)}[i%5]
		_, err := anonymous.Call(t.Context(), signinapi.RenewSignInOp, wire.WithBody(signinapi.RenewSignIn{Account: account, Renewal: renewalSecret(7), Next: renewalSecret(8)}))
		problemOf(t, err, http.StatusUnauthorized)
	}
	_, err := renew(t, r, 7, 8)
	problemOf(t, err, http.StatusTooManyRequests)
	r.clock.advance(time.Hour)
	must2(renew(t, r, 0, 1))(t)
}
