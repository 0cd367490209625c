package operations_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

// leaver is an administrator with one credential of every kind.
type leaver struct {
	caller
	nodes            []*nodetest.Node
	name             string
	provider, issuer string // empty for a local account
	outage           signedIn
	secrets          []string // of the app's sign-in, the current one last
	ids              []string // as they were issued

	// works reports whether a node accepts a credential. Those of one node ignore the argument.
	works map[string]func(*nodetest.Node) bool
}

// The test reverses each change where possible, because what has ended must not return.
func TestEveryWayOfEndingAccess(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	const all = "session token-session outage login app renewal token created join witness"
	ways := []struct {
		name, accounts, survivors string
		end                       func(*leaver)
	}{
		{"sign out", "local sso", "created", func(l *leaver) { l.change("POST", "/sign-out", accessapi.SignOutAccount{}) }},
		{"sign out with created tokens", "local sso", "", func(l *leaver) {
			l.change("POST", "/sign-out", accessapi.SignOutAccount{Created: true, Disable: true})
			if l.signIn(l.nodes[2], signinapi.SignIn{}).Account != "" {
				l.t.Error("the account is not disabled")
			}
			l.change("PUT", "", accessapi.UpdateAccount{Role: odb.Admin})
		}},
		{"disable", "local sso", "created", func(l *leaver) { l.change("PUT", "", accessapi.UpdateAccount{Role: odb.Admin, Disabled: true}) }},
		{"disable and enable", "local sso", "login token created", func(l *leaver) {
			l.change("PUT", "", accessapi.UpdateAccount{Role: odb.Admin, Disabled: true})
			l.change("PUT", "", accessapi.UpdateAccount{Role: odb.Admin})
		}},
		{"delete", "local sso", "created", func(l *leaver) {
			l.change("DELETE", "", nil)
			l.administer("POST", "/accounts", accessapi.CreateAccount{Name: l.name, Role: odb.Admin, Password: password})
		}},
		{"demote", "local", "session token-session outage login app renewal token created", func(l *leaver) {
			l.change("PUT", "", accessapi.UpdateAccount{Role: odb.Developer})
			l.change("PUT", "", accessapi.UpdateAccount{Role: odb.Admin})
		}},
		{"new password", "local", "login app token created join witness", func(l *leaver) {
			l.change("PUT", "", accessapi.UpdateAccount{Role: odb.Admin, Password: new(password)})
		}},
		{"require a second factor", "local", "token created join witness", func(l *leaver) {
			l.change("POST", "/second-factor", accessapi.RequireSecondFactor{Required: true})
			l.change("POST", "/second-factor", accessapi.RequireSecondFactor{})
		}},
		{"revoke by ID", "local sso", "", (*leaver).revokeEach},
		{"reuse a secret", "local sso", "session token-session outage login token created join witness", (*leaver).reuseSecret},
		{"edit the provider", "sso", all, func(l *leaver) { l.define(l.issuer, ", label: Company") }},
		{"disable the provider", "sso", "created", func(l *leaver) { l.define(l.issuer, ", enabled: false"); l.define(l.issuer, "") }},
		{"change the issuer", "sso", "created", func(l *leaver) { l.define(l.issuer+"-other", ""); l.define(l.issuer, "") }},
		{"delete the provider", "sso", "created", func(l *leaver) {
			_, err := l.nodes[1].API.DeleteDefinition(l.t.Context(), odb.Definition{Kind: "identity", Name: l.provider, Version: 1}, "")
			kittest.Check(l.t, err)
			l.define(l.issuer, "")
		}},
	}
	nodes, issuers := startSite(t), startIssuers(t)
	users := make([]leaver, len(ways))
	for i, way := range ways {
		if strings.Contains(way.accounts, "local") {
			users[i] = leaver{caller: newCaller(t, nodes[0], 1), nodes: nodes, name: fmt.Sprint("user", i)}
			users[i].administer("POST", "/accounts", accessapi.CreateAccount{Name: users[i].name, Role: odb.Admin, Password: password})
		}
	}
	loseQuorum(t, nodes)
	for i, l := range users {
		if l.name != "" {
			users[i].outage = l.signIn(nodes[0], signinapi.SignIn{Token: true})
		}
	}
	for i := 1; i < len(nodes); i++ {
		nodes[i] = nodetest.Start(t, nodetest.Options{Dir: nodes[i].Dir})
	}
	awaitQuorum(t, nodes)

	host := byte(1)
	for i, way := range ways {
		for kind := range strings.FieldsSeq(way.accounts) {
			host++
			t.Run(way.name+"/"+kind, func(t *testing.T) {
				l := users[i]
				l.caller, l.nodes = newCaller(t, nodes[0], host), nodes
				if kind == "sso" {
					l.provider = fmt.Sprint("idp", i)
					l.name, l.issuer = l.provider+":ann", issuers+"/"+l.provider
					l.define(l.issuer, "")
				}
				l.obtainCredentials()
				l.expect("before", all, nodes[:1])
				way.end(&l)
				l.expect("afterwards", way.survivors, nodes)
			})
		}
	}
}

func (l *leaver) expect(when, survivors string, nodes []*nodetest.Node) {
	for kind, works := range l.works {
		for i, n := range nodes {
			if got, want := works(n), slices.Contains(strings.Fields(survivors), kind); got != want {
				l.t.Errorf("%s, node %d accepts %s: %t, want %t", when, i, kind, got, want)
			}
		}
	}
}

// administer uses the node that holds none of the sessions.
func (l *leaver) administer(method, path string, in any) {
	l.do(l.nodes[1], signedIn{Me: signinapi.Me{Bearer: l.nodes[1].Token}}, method, path, in, nil)
}

func (l *leaver) change(method, path string, in any) {
	l.administer(method, "/accounts/"+l.name+path, in)
}

func (l *leaver) define(issuer, more string) {
	l.nodes[1].Apply(fmt.Sprintf(`{kind: identity, name: %s, spec: {issuer: %q, client_id: signalbox, allow: [127.0.0.1], roles: {admins: admin}%s}}`, l.provider, issuer, more))
	for _, n := range l.nodes {
		testkit.Eventually(l.t, "the node has the revision", func() bool { return n.Health().Revision == l.nodes[1].Health().Revision })
	}
}

// signIn returns the zero value if the sign-in is denied.
func (l *leaver) signIn(n *nodetest.Node, in signinapi.SignIn) (out signedIn) {
	if l.provider == "" {
		in.Account, in.Password = l.name, password
		l.try(n, signedIn{}, "POST", "/session", in, &out)
		return out
	}
	var flow base.OIDCFlow
	l.do(n, signedIn{}, "POST", "/session/oidc/start", base.StartOIDC{Identity: l.provider, RedirectURI: "http://127.0.0.1:28183/oidc/callback", Renewable: true}, &flow)
	address, err := url.Parse(flow.URL)
	kittest.Check(l.t, err)
	response := "state=" + flow.State + "&code=" + address.Query().Get("nonce")
	l.try(n, signedIn{}, "POST", "/session/oidc/finish", signinapi.FinishOIDC{Flow: flow.Flow, Response: response, Token: in.Token, Renewal: in.Renewal}, &out)
	return out
}

func (l *leaver) obtainCredentials() {
	home := l.nodes[0]
	l.secrets = []string{rand.Text() + rand.Text()}
	session, cli, app := l.signIn(home, signinapi.SignIn{}), l.signIn(home, signinapi.SignIn{Token: true}), l.signIn(home, signinapi.SignIn{Token: true, Renewal: l.secrets[0]})
	var tokenSession signedIn
	l.do(home, signedIn{}, "POST", "/session", signinapi.SignIn{Bearer: cli.Bearer}, &tokenSession)
	accepts := func(n *nodetest.Node, as signedIn) bool { return l.try(n, as, "GET", "/me", nil, nil) }
	createToken := func(account string) func(*nodetest.Node) bool {
		var token accessapi.NewToken
		l.do(home, cli, "POST", "/access-tokens", accessapi.CreateToken{Account: account, NoExpiry: true}, &token)
		l.ids = append(l.ids, token.ID)
		return func(n *nodetest.Node) bool { return accepts(n, signedIn{Me: signinapi.Me{Bearer: token.Secret}}) }
	}
	l.ids = []string{cli.Token, app.Token}
	l.works = map[string]func(*nodetest.Node) bool{
		"session":       func(*nodetest.Node) bool { return accepts(home, session) },
		"token-session": func(*nodetest.Node) bool { return accepts(home, tokenSession) },
		"login":         func(n *nodetest.Node) bool { return accepts(n, cli) },
		"app":           func(n *nodetest.Node) bool { return accepts(n, app) },
		"renewal": func(n *nodetest.Node) bool {
			in := signinapi.RenewSignIn{Account: l.name, Renewal: l.secrets[len(l.secrets)-1], Next: rand.Text() + rand.Text(), Grant: app.Grant}
			renewed := l.try(n, signedIn{}, "POST", "/session/renew", in, &app)
			if renewed {
				l.secrets = append(l.secrets, in.Next)
			}
			return renewed
		},
		"created": createToken("admin"),
		"join":    l.createJoinToken(cli, false),
		"witness": l.createJoinToken(cli, true),
	}
	if l.provider == "" {
		l.works["token"] = createToken(l.name)
		l.works["outage"] = func(*nodetest.Node) bool { return accepts(home, l.outage) }
		l.ids = append(l.ids, l.outage.Token)
		if accepts(l.nodes[2], l.outage) {
			l.t.Error("another node accepts the outage token")
		}
	}
}

// createJoinToken returns a check that adds no member: a node waits for approval, and a witness that would be
// admitted sends a wrong secret.
func (l *leaver) createJoinToken(as signedIn, witness bool) func(*nodetest.Node) bool {
	var created joinapi.NewJoinToken
	l.do(l.nodes[0], as, "POST", "/join-tokens", joinapi.CreateJoinToken{Uses: 10, Approve: !witness, Witness: witness}, &created)
	l.ids = append(l.ids, created.ID)
	token, err := cluster.ParseJoinToken(created.Token)
	kittest.Check(l.t, err)
	request := signingRequest(l.t)
	return func(n *nodetest.Node) bool {
		if !witness {
			nonce := []byte(rand.Text() + rand.Text())[:32]
			return l.try(n, signedIn{}, "POST", "/join", joinapi.JoinAsk{Token: token.ID, Secret: token.Secret, Name: "new", Request: request, Nonce: nonce}, nil)
		}
		ask := joinapi.WitnessAsk{Token: token.ID, Secret: "wrong", Name: "new", Address: testkit.Address(l.t), Request: request}
		l.try(n, signedIn{}, "POST", "/join/witness", ask, nil)
		listed, err := n.API.List(l.t.Context(), joinapi.ListJoinTokens, wire.None{})
		kittest.Check(l.t, err)
		ask.Secret = token.Secret
		return slices.ContainsFunc(listed, func(t odb.JoinToken) bool { return t.ID == token.ID }) || l.try(n, signedIn{}, "POST", "/join/witness", ask, nil)
	}
}

func (l *leaver) revokeEach() {
	var listed []accessapi.Token
	testkit.Succeeds(l.t, func() error { // until the outage token is confirmed
		access, err := l.nodes[1].API.Call(l.t.Context(), accessapi.ShowAccountAccess, wire.Name{Name: l.name})
		listed = slices.Concat(access.Held, access.Created)
		for _, id := range l.ids {
			if !slices.ContainsFunc(listed, func(t accessapi.Token) bool { return t.ID == id && t.CreatedBy == l.name }) {
				return fmt.Errorf("%s is not in %+v (%w)", id, listed, err)
			}
		}
		return nil
	})
	for _, t := range listed {
		if t.Kind == accessapi.TokenJoin {
			l.administer("DELETE", "/join-tokens/"+t.ID, nil)
		} else {
			l.administer("DELETE", "/access-tokens/"+t.ID, nil)
		}
	}
}

func (l *leaver) reuseSecret() {
	l.works["renewal"](l.nodes[2]) // so that the reused secret is not the latest spent one
	if l.try(l.nodes[1], signedIn{}, "POST", "/session/renew", signinapi.RenewSignIn{Account: l.name, Renewal: l.secrets[0], Next: rand.Text() + rand.Text()}, nil) {
		l.t.Error("a spent secret was accepted")
	}
	home := l.nodes[0].T // waiting at the end lets the other cases run meanwhile
	home.Cleanup(func() {
		testkit.Eventually(home, "an alert fires for "+l.name, func() bool {
			alerts, err := l.nodes[2].API.Call(context.Background(), alertapi.ListAlerts, wire.None{})
			return err == nil && slices.ContainsFunc(alerts.Items, func(a alertapi.Alert) bool {
				return a.Condition == healthapi.ConditionSignInReused && a.Object == "account/"+l.name
			})
		})
	})
}

func signingRequest(t *testing.T) []byte {
	t.Helper()
	key := kittest.Must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))(t)
	return kittest.Must(x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, key))(t)
}

func TestApprovalEndsWithItsAdministrator(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"network": "bench", "odb": "replicated"}}), t.Context()
	kittest.Must(n.API.Call(ctx, accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "ann", Role: odb.Admin})))(t)
	ann := as(n, kittest.Must(n.API.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "ann", NoExpiry: true})))(t).Secret)
	token := kittest.Must(cluster.ParseJoinToken(n.JoinToken(joinapi.CreateJoinToken{Approve: true}).Token))(t)
	ask := joinapi.JoinAsk{Token: token.ID, Secret: token.Secret, Name: "new", Request: signingRequest(t), Nonce: make([]byte, 32)}
	kittest.Must(n.API.Join(ctx, ask))(t)
	kittest.Check(t, ann.Do(ctx, joinapi.DecideJoinOp, joinapi.DecideJoinInput{ID: kittest.Must(ann.List(ctx, joinapi.ListJoinRequests, wire.None{}))(t)[0].ID, Body: joinapi.DecideJoin{Approve: true}}))
	kittest.Check(t, n.API.Do(ctx, accessapi.DeleteAccount, wire.Name{Name: "ann"}))
	wantDetail(t, failure(n.API.Join(ctx, ask)), http.StatusForbidden, "no longer an administrator")
}
