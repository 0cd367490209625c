package admin_test

import (
	"cmp"
	"context"
	"encoding/base32"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/secondfactor"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

// factorRig has the account ann, signed in renewably, and a clock that moves only when the test says so.
type factorRig struct {
	*rig
	t       *testing.T
	ann     *client.Client // with a token that did not come from a sign-in
	earlier signinapi.Me   // the sign-in with the password alone
}

func newFactorRig(t *testing.T, change func(*parts, *box)) factorRig {
	t.Helper()
	r := newRigWith(t, change)
	r.clock.freeze()
	earlier := signInRenewably(t, r)
	return factorRig{rig: r, t: t, earlier: earlier, ann: r.with(t, r.mint(t, "ann", odb.Operator, time.Time{}))}
}

// code returns the code of an enrollment, a number of time steps from now.
func (r factorRig) code(offer base.Enrollment, steps int) string {
	key := must2(base32.StdEncoding.DecodeString(offer.Key))(r.t)
	return secondfactor.Code(key, r.clock.now().Add(time.Duration(steps)*30*time.Second))
}

func (r factorRig) enroll() base.Enrollment {
	r.t.Helper()
	offer := must2(r.ann.Call(r.t.Context(), signinapi.StartEnrollment, wire.None{}))(r.t)
	must2(r.ann.Call(r.t.Context(), signinapi.EnableSecondFactorOp, wire.WithBody(signinapi.EnableSecondFactor{Password: renewalPassword, Ticket: offer.Ticket, Code: r.code(offer, -1)})))(r.t)
	return offer
}

func (r factorRig) signIn(code, ticket string) error {
	_, err := r.with(r.t, "").Call(r.t.Context(), signinapi.SignInOp, wire.WithBody(signinapi.SignIn{Account: "ann", Password: renewalPassword, Code: code, Ticket: ticket, Token: true}))
	return err
}

func (r factorRig) rejects(err error, code string) *api.Problem {
	r.t.Helper()
	p := problemOf(r.t, err, http.StatusUnauthorized)
	if p.Code != code {
		r.t.Fatalf("got %s (%v), want %s", p.Code, p, code)
	}
	return p
}

func (r factorRig) invalid(err error, pointer string) {
	r.t.Helper()
	if p := problemOf(r.t, err, http.StatusUnprocessableEntity); len(p.Errors) != 1 || p.Errors[0].Pointer != pointer {
		r.t.Fatalf("got %v, want an error at %s", p, pointer)
	}
}

func (r factorRig) earlierSignInEnded() {
	r.t.Helper()
	_, err := r.with(r.t, r.earlier.Bearer).Call(r.t.Context(), signinapi.GetMe, wire.None{})
	r.rejects(err, api.CodeUnauthorized)
	_, err = renew(r.t, r.rig, 0, 1)
	r.rejects(err, api.CodeUnauthorized)
}

func TestSecondFactorCodesWorkOnce(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	r := newFactorRig(t, nil)
	offer := r.enroll()
	r.earlierSignInEnded()
	for _, code := range []string{"", r.code(offer, -1), r.code(offer, 2), strings.Repeat("9", 10_000)} {
		r.rejects(r.signIn(code, ""), api.CodeSecondFactor)
	}
	must2(r.with(t, "").Call(t.Context(), signinapi.SignInOp, wire.WithBody(signinapi.SignIn{Account: "ann", Password: renewalPassword, Code: r.code(offer, 0), Token: true, Renewal: renewalSecret(2)})))(t)
	r.rejects(r.signIn(r.code(offer, 0), ""), api.CodeSecondFactor)
	must(t, r.signIn(r.code(offer, 1), ""))
	must(t, r.signIn(strings.ToLower(offer.RecoveryCodes[9]), ""))
	r.rejects(r.signIn(offer.RecoveryCodes[9], ""), api.CodeSecondFactor)
	must2(renew(t, r.rig, 2, 3))(t) // using codes ends no sign-in
	if got := must2(r.ann.Call(t.Context(), signinapi.ShowSecondFactor, wire.None{}))(t); got != (accessapi.SecondFactor{Available: true, Enrolled: true, RecoveryCodes: 9}) {
		t.Errorf("status is %+v, want 9 recovery codes", got)
	}

	audit := fmt.Sprint(r.audited(t))
	for _, want := range []string{"second factor enabled", "useRecoveryCode", "401: the code is incorrect"} {
		if !strings.Contains(audit, want) {
			t.Errorf("the audit log lacks %q: %s", want, audit)
		}
	}
	stored := must2(r.store.Account(t.Context(), "ann"))(t).Password
	all := audit + r.log.String() + stored + string(r.call(t, http.MethodGet, "/api/v1/accounts", "").body)
	for _, secret := range append(offer.RecoveryCodes, offer.Key) {
		if strings.Contains(all, secret) {
			t.Errorf("%s is stored, logged or returned", secret)
		}
	}
	if len(strings.Split(stored, "$")) == 6 && strings.Split(stored, "$")[1] == "argon2id" {
		t.Errorf("an older release would accept the password alone for %q", stored)
	}
}

// The correct password alone must not reset the count, or guessing codes would be unlimited.
func TestWrongCodesLockTheAccount(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	r := newFactorRig(t, nil)
	offer := r.enroll()
	for i := range 10 {
		if i == 5 {
			r.rejects(r.signIn("", ""), api.CodeSecondFactor)
		}
		r.rejects(r.signIn("wrong", ""), api.CodeSecondFactor)
	}
	r.clock.advance(time.Minute) // the address may try again
	if p := problemOf(t, r.signIn(r.code(offer, 0), ""), http.StatusTooManyRequests); !strings.Contains(p.Detail, "locked") {
		t.Errorf("got %v, want a locked account", p)
	}
	must2(r.with(t, r.local).Call(t.Context(), accessapi.ResetSecondFactor, wire.Name{Name: "ann"}))(t)
	must(t, r.signIn("", ""))
}

func TestEveryUseOfThePasswordNeedsTheSecondFactor(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	r, ctx := newFactorRig(t, nil), t.Context()
	old := r.enroll()
	if got := r.call(t, http.MethodPost, "/api/v1/session", `{"account":"ann","password":"`+renewalPassword+`"}`); got.status != http.StatusUnauthorized || got.header.Get("Set-Cookie") != "" {
		t.Errorf("a browser without a code got %d %s", got.status, got.body)
	}
	r.invalid(r.ann.Do(ctx, signinapi.ChangePasswordOp, wire.WithBody(signinapi.ChangePassword{Current: renewalPassword, Password: renewalPassword})), "/code")
	_, err := r.ann.Call(ctx, signinapi.DisableSecondFactorOp, wire.WithBody(signinapi.DisableSecondFactor{Password: renewalPassword}))
	r.invalid(err, "/code")
	must(t, r.ann.Do(ctx, signinapi.ChangePasswordOp, wire.WithBody(signinapi.ChangePassword{Current: renewalPassword, Password: renewalPassword, Code: r.code(old, 0)})))
	must2(r.as(t, odb.Admin).Call(ctx, accessapi.UpdateAccountOp, wire.WithNameAndBody("ann", accessapi.UpdateAccount{Role: odb.Operator, Password: new(renewalPassword)})))(t)
	r.rejects(r.signIn("", ""), api.CodeSecondFactor)

	next := must2(r.ann.Call(ctx, signinapi.StartEnrollment, wire.None{}))(t)
	r.rejects(r.signIn(r.code(next, 0), next.Ticket), api.CodeSecondFactor)
	valid := signinapi.EnableSecondFactor{Password: renewalPassword, Ticket: next.Ticket, Code: r.code(next, 0), CurrentCode: old.RecoveryCodes[0]}
	for pointer, spoil := range map[string]func(*signinapi.EnableSecondFactor){
		"/current_code": func(in *signinapi.EnableSecondFactor) { in.CurrentCode = "" },
		"/password":     func(in *signinapi.EnableSecondFactor) { in.Password = "wrong" },
		"/code":         func(in *signinapi.EnableSecondFactor) { in.Code = next.RecoveryCodes[0] },
		"/ticket":       func(in *signinapi.EnableSecondFactor) { in.Ticket = old.Ticket },
	} {
		in := valid
		spoil(&in)
		_, err = r.ann.Call(ctx, signinapi.EnableSecondFactorOp, wire.WithBody(in))
		r.invalid(err, pointer)
	}
	must2(r.ann.Call(ctx, signinapi.EnableSecondFactorOp, wire.WithBody(valid)))(t)
	r.rejects(r.signIn(old.RecoveryCodes[1], ""), api.CodeSecondFactor)
	must2(r.ann.Call(ctx, signinapi.DisableSecondFactorOp, wire.WithBody(signinapi.DisableSecondFactor{Password: renewalPassword, Code: r.code(next, 1)})))(t)
	must(t, r.signIn("", ""))
}

// The sign-in that enrolls keeps its token, but it was obtained with the password alone.
func TestEnrollingEndsTheCallersRenewal(t *testing.T) {
	t.Parallel()
	r := newFactorRig(t, nil)
	r.ann = r.with(t, r.earlier.Bearer)
	r.enroll()
	must2(r.ann.Call(t.Context(), signinapi.GetMe, wire.None{}))(t)
	_, err := renew(t, r.rig, 0, 1)
	r.rejects(err, api.CodeUnauthorized)
}

func TestRequiredSecondFactor(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	r, ctx, required := newFactorRig(t, nil), t.Context(), accessapi.RequireSecondFactor{Required: true}
	boss := r.as(t, odb.Admin)
	_, err := boss.Call(ctx, accessapi.RequireSecondFactorOp, wire.WithNameAndBody("viewer", required))
	problemOf(t, err, http.StatusBadRequest) // it has no password
	must2(boss.Call(ctx, accessapi.RequireSecondFactorOp, wire.WithNameAndBody("ann", required)))(t)
	r.earlierSignInEnded()
	problemOf(t, r.ann.Do(ctx, signinapi.ChangePasswordOp, wire.WithBody(signinapi.ChangePassword{Current: renewalPassword, Password: renewalPassword})), http.StatusConflict)
	_, err = r.with(t, "").Call(ctx, signinapi.SignInOp, wire.WithBody(signinapi.SignIn{Account: "ann", Password: "wrong"}))
	if r.rejects(err, api.CodeUnauthorized).Enrollment != nil {
		t.Error("a wrong password got an enrollment")
	}

	expired := *r.rejects(r.signIn("", ""), api.CodeEnrollment).Enrollment
	r.clock.advance(16 * time.Minute)
	offer := *r.rejects(r.signIn(r.code(expired, 0), expired.Ticket), api.CodeEnrollment).Enrollment
	r.rejects(r.signIn("wrong", offer.Ticket), api.CodeSecondFactor)
	must(t, r.signIn(r.code(offer, 0), offer.Ticket))
	r.rejects(r.signIn(r.code(offer, 0), offer.Ticket), api.CodeSecondFactor)
	_, err = r.ann.Call(ctx, signinapi.DisableSecondFactorOp, wire.WithBody(signinapi.DisableSecondFactor{Password: renewalPassword, Code: r.code(offer, 1)}))
	problemOf(t, err, http.StatusConflict)

	must2(boss.Call(ctx, accessapi.ResetSecondFactor, wire.Name{Name: "ann"}))(t)
	r.rejects(r.signIn(r.code(offer, 1), offer.Ticket), api.CodeEnrollment)
	must2(boss.Call(ctx, accessapi.RequireSecondFactorOp, wire.WithNameAndBody("ann", accessapi.RequireSecondFactor{})))(t)
	must(t, r.signIn("", ""))
}

// interruptedTokens runs a function once before the next token is created or deleted.
type interruptedTokens struct {
	odb.Store
	before atomic.Pointer[func() error]
}

func (s *interruptedTokens) interrupt() error {
	if before := s.before.Swap(nil); before != nil {
		return (*before)()
	}
	return nil
}

func (s *interruptedTokens) CreateToken(ctx context.Context, t odb.Token) error {
	return cmp.Or(s.interrupt(), s.Store.CreateToken(ctx, t))
}

func (s *interruptedTokens) DeleteToken(ctx context.Context, id string) error {
	if err := s.interrupt(); err != nil {
		return err
	}
	return s.Store.DeleteToken(ctx, id)
}

func TestEarlierSignInsDoNotBypassTheRequirement(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	store := &interruptedTokens{}
	r, ctx := newFactorRig(t, func(cfg *parts, b *box) { store.Store, cfg.Store = b.store, store }), t.Context()
	require := func(required bool) error {
		_, err := r.as(t, odb.Admin).Call(ctx, accessapi.RequireSecondFactorOp, wire.WithNameAndBody("ann", accessapi.RequireSecondFactor{Required: required}))
		return err
	}
	token := must2(r.with(t, "").Call(ctx, signinapi.SignInOp, wire.WithBody(signinapi.SignIn{Account: "ann", Password: renewalPassword, Token: true})))(t).Bearer
	var cookies []string
	for _, body := range []string{`{"account":"ann","password":"` + renewalPassword + `"}`, `{"bearer":"` + token + `"}`} {
		cookie, _, _ := strings.Cut(r.call(t, http.MethodPost, "/api/v1/session", body).header.Get("Set-Cookie"), ";")
		cookies = append(cookies, cookie)
	}
	browsersGet := func(want int) {
		t.Helper()
		for i, cookie := range cookies {
			if got := r.call(t, http.MethodGet, "/api/v1/me", "", "Authorization", "", "Cookie", cookie); got.status != want {
				t.Errorf("browser %d got %d %s, want %d", i, got.status, got.body, want)
			}
		}
	}
	browsersGet(http.StatusOK)

	store.before.Store(new(func() error { return odb.Errorf(odb.Unavailable, "delete token", "", "connection lost") }))
	problemOf(t, require(true), http.StatusServiceUnavailable)
	must(t, require(true))
	browsersGet(http.StatusUnauthorized)
	_, err := r.with(t, token).Call(ctx, signinapi.GetMe, wire.None{})
	r.rejects(err, api.CodeUnauthorized)
	r.earlierSignInEnded()

	must(t, require(false))
	r.clock.advance(time.Minute) // the address may try again
	store.before.Store(new(func() error { return require(true) }))
	r.rejects(r.signIn("", ""), api.CodeUnauthorized)
}

func TestIdentityProviderAccountsHaveNoSecondFactor(t *testing.T) {
	t.Parallel()
	m, ctx := newMockProvider(t), t.Context()
	me := must2(m.signIn(nil))(t)
	user, boss := m.with(t, me.Bearer), m.as(t, odb.Admin)
	_, start := user.Call(ctx, signinapi.StartEnrollment, wire.None{})
	_, enable := user.Call(ctx, signinapi.EnableSecondFactorOp, wire.WithBody(signinapi.EnableSecondFactor{}))
	_, disable := user.Call(ctx, signinapi.DisableSecondFactorOp, wire.WithBody(signinapi.DisableSecondFactor{}))
	_, require := boss.Call(ctx, accessapi.RequireSecondFactorOp, wire.WithNameAndBody(me.Account, accessapi.RequireSecondFactor{Required: true}))
	for _, err := range []error{start, enable, disable, require} {
		if p := problemOf(t, err, http.StatusBadRequest); !strings.Contains(p.Detail, "no local password") {
			t.Errorf("got %v, want the reason", p)
		}
	}
	if got := must2(boss.Call(ctx, accessapi.ResetSecondFactor, wire.Name{Name: me.Account}))(t); got.SecondFactor != nil || got.Identity != "company" {
		t.Errorf("after a reset, the account is %+v", got)
	}
	if got := must2(user.Call(ctx, signinapi.ShowSecondFactor, wire.None{}))(t); got.Available {
		t.Errorf("the status is %+v, want unavailable", got)
	}
	if again := must2(m.signIn(nil))(t); again.Account != me.Account {
		t.Errorf("signed in as %s, want %s", again.Account, me.Account)
	}
}

func TestKeysOfSecondFactorsAreNotForgotten(t *testing.T) {
	t.Parallel()
	r := newFactorRig(t, nil)
	r.enroll()
	old := r.ring.Primary()
	must2(r.ring.Rotate())(t)
	_, err := r.as(t, odb.Admin).Call(t.Context(), keyapi.ForgetKeysOp, wire.WithBody(keyapi.ForgetKeys{}))
	problemOf(t, err, http.StatusConflict)

	must(t, r.ring.Forget(old))
	if p := problemOf(t, r.signIn("123456", ""), http.StatusConflict); !strings.Contains(p.Detail, "second-factor reset") {
		t.Errorf("without the key: %v, want advice", p)
	}
	if got := must2(r.as(t, odb.Admin).Call(t.Context(), keyapi.RotateKeysOp, wire.WithBody(keyapi.RotateKeys{})))(t); len(got.Failed) != 1 || got.Failed[0].Name != "ann" {
		t.Errorf("the rotation reports %+v, want ann", got.Failed)
	}
}
