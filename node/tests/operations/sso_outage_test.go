package operations_test

import (
	"encoding/base32"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/secondfactor"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

// enrollAdministrator creates an account with a second factor. It returns a function that builds a sign-in
// with the next code, and a recovery code.
func enrollAdministrator(t *testing.T, n *nodetest.Node, name string) (func() signinapi.SignIn, string) {
	t.Helper()
	_, err := n.API.Call(t.Context(), accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: name, Role: odb.Admin, Password: password}))
	kittest.Check(t, err)
	testkit.Succeeds(t, func() error { // until every member has announced its features
		_, err := n.API.Call(t.Context(), accessapi.RequireSecondFactorOp, wire.WithNameAndBody(name, accessapi.RequireSecondFactor{Required: true}))
		return err
	})
	in := signinapi.SignIn{Account: name, Password: password, Token: true}
	_, err = n.API.Call(t.Context(), signinapi.SignInOp, wire.WithBody(in))
	p, ok := errors.AsType[*api.Problem](err)
	if !ok || p.Enrollment == nil {
		t.Fatalf("got %v, want an enrollment", err)
	}
	key, err := base32.StdEncoding.DecodeString(p.Enrollment.Key)
	kittest.Check(t, err)
	in.Ticket, in.Code = p.Enrollment.Ticket, secondfactor.Code(key, time.Now())
	_, err = n.API.Call(t.Context(), signinapi.SignInOp, wire.WithBody(in))
	kittest.Check(t, err)
	return func() signinapi.SignIn {
		in.Code = secondfactor.Code(key, time.Now().Add(30*time.Second))
		return in
	}, p.Enrollment.RecoveryCodes[0]
}

func expectSignInError(t *testing.T, n *nodetest.Node, in signinapi.SignIn, want string) {
	t.Helper()
	if _, err := n.API.Call(t.Context(), signinapi.SignInOp, wire.WithBody(in)); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want an error with %q", err, want)
	}
}

func TestSignInAndRescueWithoutQuorum(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	nodes, ctx := startSite(t), t.Context()
	asAnn, recovery := enrollAdministrator(t, nodes[1], "ann")
	asBob, _ := enrollAdministrator(t, nodes[1], "bob")
	fresh, err := nodes[1].API.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "admin", NoExpiry: true}))
	kittest.Check(t, err)
	loseQuorum(t, nodes)

	n, c := nodes[0], newCaller(t, nodes[0], 1)
	for range 12 { // enough to throttle the address, if they counted
		c.try(n, signedIn{Me: signinapi.Me{Bearer: "sb_unknown"}}, "GET", "/me", nil, nil)
	}
	c.do(n, signedIn{Me: signinapi.Me{Bearer: fresh.Secret}}, "GET", "/me", nil, nil)
	expectSignInError(t, n, signinapi.SignIn{Account: "ann", Password: password, Token: true}, "is required")
	expectSignInError(t, n, signinapi.SignIn{Account: "ann", Password: password, Code: recovery}, "local account")
	ann := asAnn()
	c.do(n, signedIn{}, "POST", "/session", ann, nil)

	kittest.Check(t, n.Stop())
	n = nodetest.Start(t, nodetest.Options{Dir: n.Dir})
	expectSignInError(t, n, ann, "already used")
	bob := asBob()
	bob.Renewal = strings.Repeat("r", 32)
	me, err := n.API.Call(ctx, signinapi.SignInOp, wire.WithBody(bob))
	if err != nil || me.OutageNode != "test" || time.Until(*me.Expires) > time.Hour+time.Minute {
		t.Fatalf("signed in as %+v, %v; want an outage token for an hour", me, err)
	}
	rescuer := nodetest.NewClient(t, n.Control, n.CA, me.Bearer)
	testkit.Succeeds(t, func() error {
		_, err := rescuer.Call(ctx, placementapi.RescueODBOp, wire.WithBody(placementapi.RescueODB{Node: "test"}))
		return err
	})
	for _, action := range []string{"signIn", "confirmSignIn"} {
		testkit.Eventually(t, "the audit log has "+action, func() bool {
			log, _ := rescuer.Call(ctx, auditapi.ListAudit, auditapi.ListAuditInput{Action: action, Outcome: odb.AuditDone})
			return slices.ContainsFunc(log.Items, func(e odb.AuditEntry) bool { return strings.Contains(e.Detail, me.Token) })
		})
	}
	token, err := rescuer.Call(ctx, joinapi.CreateJoinTokenOp, wire.WithBody(joinapi.CreateJoinToken{}))
	kittest.Check(t, err)
	nodetest.Join(t, "replacement", token.Token)
}

func TestCodeWorksOnOneNodeWithoutODB(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"network": "bench"}})
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	testkit.Eventually(t, "both nodes are up", func() bool { return first.Health().Up == 2 && second.Health().Up == 2 })
	asAnn, _ := enrollAdministrator(t, first, "ann")
	file := filepath.Join(first.Dir, "odb.sqlite")
	kittest.Check(t, os.Rename(file, file+".away"))
	testkit.Eventually(t, "the ODB is unavailable", func() bool { return first.Health().ODBAway && second.Health().ODBAway })
	ann := asAnn()
	_, err := first.API.Call(t.Context(), signinapi.SignInOp, wire.WithBody(ann))
	kittest.Check(t, err)
	expectSignInError(t, second, ann, "already used")
}
