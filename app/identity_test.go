package app_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"signalbox.internal/app"
	"signalbox.internal/build/testservers"
	"signalbox.internal/frontend/api"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/signinapi"
)

func TestSignInWithOIDC(t *testing.T) {
	t.Parallel()
	provider, n := testservers.OIDC(t), nodetest.Start(t, nodetest.Options{})
	n.Apply(fmt.Sprintf(`{kind: identity, name: company, spec: {issuer: %q, client_id: %s, client_secret: %s, allow: [127.0.0.1], recheck: 1h, roles: {esb-admins: admin}}}`,
		provider.Issuer, provider.User, provider.Password))
	keys, at := newRing(), newClock()
	r := startWith(t, "", keys, func(cfg *app.Config) { cfg.Now = at.now })
	id := r.add(n.Link, nil).ID
	r.until(id, up)
	path := "/api/clusters/" + id
	start := func() string {
		return ok[api.OIDCStep](r, r.do("POST", path+"/sign-in/oidc", api.OIDCSignIn{Identity: "company"})).URL
	}
	wait := func() reply { return r.do("POST", path+"/sign-in/oidc", api.OIDCSignIn{Wait: true}) }

	start()
	r.do("DELETE", path+"/sign-in/oidc", nil)
	r.refused(wait(), http.StatusConflict, adminapi.CodeConflict)
	provider.Browser("bob").Complete(start())
	r.refused(wait(), http.StatusUnauthorized, adminapi.CodeUnauthorized)
	if page := provider.Browser("ann").Complete(strings.Replace(start(), "state=", "state=other", 1)); !strings.Contains(page, "does not belong") {
		t.Errorf("a redirect with another state got the page %q", page)
	}
	provider.Browser("ann").Complete(start()) // replaces the sign-in that still waits
	if step := ok[api.OIDCStep](r, wait()); step.Pending || r.cluster(id).SignedInAs != "company:ann" {
		t.Fatalf("the step is %+v and the cluster %+v, want company:ann signed in", step, r.cluster(id))
	}

	provider.Browser("bob").Complete(ok[api.OIDCStep](r, r.do("POST", path+"/sign-in/oidc", api.OIDCSignIn{Identity: "company", Test: true})).URL)
	if report := ok[api.OIDCStep](r, wait()).Report; report == nil || report.Account != "company:bob" || r.cluster(id).SignedInAs != "company:ann" {
		t.Fatalf("the test reports %+v and the cluster is %+v, want company:bob tested and company:ann signed in", report, r.cluster(id))
	}

	provider.FailUserInfo() // after the provider has replaced the refresh token
	at.add(31 * time.Minute)
	ok[signinapi.Me](r, r.do("GET", path+"/v1/me", nil))

	for range 2 { // the second renewal needs the grant of the first
		before := renewableTokens(t, n)
		r.stop()
		at.add(31 * time.Minute)
		r = startWith(t, r.dir, keys, func(cfg *app.Config) { cfg.Now = at.now })
		ok[signinapi.Me](r, r.do("GET", path+"/v1/me", nil))
		if after := renewableTokens(t, n); len(after) != 1 || !after[0].Created.After(before[0].Created) {
			t.Fatalf("the tokens changed from %v to %v, want one new token", before, after)
		}
	}
	provider.SetGroups("ann", "staff")
	at.add(31 * time.Minute)
	r.do("GET", path+"/v1/me", nil)
	r.until(id, func(c api.Cluster) bool {
		return c.SignedInAs == "" && strings.Contains(c.SignInEnded, "is in no group")
	})
}

func TestSignInWithLDAP(t *testing.T) {
	t.Parallel()
	directory := testservers.Slapd(t, "", `dn: uid=ann,ou=people,dc=example,dc=com
objectClass: account
objectClass: simpleSecurityObject
userPassword: ann-s3cret

dn: cn=staff,dc=example,dc=com
objectClass: groupOfNames
member: uid=ann,ou=people,dc=example,dc=com
`)
	n := nodetest.Start(t, nodetest.Options{})
	n.Apply(fmt.Sprintf(`{kind: outgoing, name: dir, spec: {type: ldap, host: 127.0.0.1, port: %d, allow: [127.0.0.1], tls: {mode: none}, ldap: {base_dn: %q}}}
---
{kind: identity, name: corp, spec: {type: ldap, connection: dir, roles: {"cn=staff,dc=example,dc=com": viewer}}}`, directory.Port, directory.Database))
	at := newClock()
	r := startWith(t, "", newRing(), func(cfg *app.Config) { cfg.Now = at.now })
	path := "/api/clusters/" + r.add(n.Link, nil).ID
	ok[api.Cluster](r, r.do("POST", path+"/sign-in", api.SignIn{Identity: "corp", Account: "ann", Password: "ann-s3cret"}))
	before := renewableTokens(t, n)
	at.add(7 * time.Hour)
	if me := ok[signinapi.Me](r, r.do("GET", path+"/v1/me", nil)); me.Account != "corp:ann" || !renewableTokens(t, n)[0].Created.After(before[0].Created) {
		t.Errorf("signed in as %s with the token %s, want corp:ann with a renewed one", me.Account, me.Token)
	}
	r.nowhere("ann-s3cret")
}

func TestConsentForASecurityDefinition(t *testing.T) {
	t.Parallel()
	provider, n := testservers.OIDC(t), nodetest.Start(t, nodetest.Options{})
	n.Apply(fmt.Sprintf(`{kind: security, name: office, spec: {type: oauth2, grant: authorization_code, consent: {url: "%[1]s/auth"}, token_url: "%[1]s/token",
  client_id: %[2]s, client_secret: %[3]s, scopes: [openid], token_allow: [127.0.0.1]}}`, provider.Issuer, provider.User, provider.Password))
	r := startWith(t, "", newRing(), func(*app.Config) {})
	id := r.add(n.Link, nil).ID
	r.until(id, up)
	path := "/api/clusters/" + id
	ok[api.Cluster](r, r.do("POST", path+"/sign-in", api.SignIn{Token: n.Token}))
	provider.Browser("ann").Complete(ok[api.OIDCStep](r, r.do("POST", path+"/sign-in/oidc", api.OIDCSignIn{Security: "office"})).URL)
	ok[api.OIDCStep](r, r.do("POST", path+"/sign-in/oidc", api.OIDCSignIn{Wait: true}))
	if got := ok[struct{ Valid bool }](r, r.do("GET", path+"/v1/consents/office", nil)); !got.Valid {
		t.Error("the cluster has no valid sign-in")
	}

	readOnly := r.add(n.Link, func(s *app.SaveCluster) { s.Name, s.ReadOnly = "read-only", true }).ID
	r.refused(r.do("POST", "/api/clusters/"+readOnly+"/sign-in/oidc", api.OIDCSignIn{Security: "office"}), http.StatusForbidden, api.CodeReadOnly)
}
