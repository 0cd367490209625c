package admin_test

import (
	"net/http"
	"testing"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

func TestAccountsDifferInMoreThanCase(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	ctx, adm := t.Context(), r.as(t, odb.Admin)
	create := func(name string) error {
		return adm.Do(ctx, accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: name, Role: odb.Viewer}))
	}
	must(t, create("ötto"))
	p := problemOf(t, create("Ötto"), http.StatusUnprocessableEntity)
	if len(p.Errors) != 1 || p.Errors[0].Pointer != "/name" || !p.Errors[0].Cause.Is("account_differs_in_case") {
		t.Errorf("got %+v, want the existing account at /name", p.Errors)
	}

	must(t, r.store.CreateAccount(ctx, odb.Account{Name: "Ötto", Role: odb.Viewer})) // as an earlier release did
	for _, name := range []string{"ötto", "Ötto"} {
		password := "the password of " + name
		must(t, adm.Do(ctx, accessapi.UpdateAccountOp, wire.WithNameAndBody(name, accessapi.UpdateAccount{Role: odb.Viewer, Password: &password})))
		session := must2(r.with(t, "").Call(ctx, signinapi.SignInOp, wire.WithBody(signinapi.SignIn{Account: name, Password: password, Token: true})))(t)
		if session.Account != name {
			t.Errorf("%s signed in as %s", name, session.Account)
		}
	}
}
