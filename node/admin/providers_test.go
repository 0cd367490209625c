package admin_test

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"golang.org/x/oauth2"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

const consoleRedirect = "https://console.example:8183/oidc/callback"

// applyRecipe applies a definition from the manual, with the mock as its issuer.
func (m *mockProvider) applyRecipe(heading string) {
	m.t.Helper()
	page := must2(os.ReadFile("../../docs/reference/identity-providers.md"))(m.t)
	text := regexp.MustCompile("(?s)## " + heading + "\n.*?```yaml\n(.*?)```").FindStringSubmatch(string(page))[1]
	text = regexp.MustCompile("issuer: .*").ReplaceAllString(text, "issuer: "+m.url+"\n  allow: [127.0.0.1]\n  console_urls: ['https://console.example:8183']")
	text = strings.NewReplacer("CLIENT_ID", "signalbox", "CLIENT_SECRET", "client-s3cret").Replace(text)
	must2(m.as(m.t, odb.Admin).Call(m.t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: documents(text)})))(m.t)
}

// approve returns the authorization request of a flow, and the provider's redirect.
func (m *mockProvider) approve(flow base.OIDCFlow) (asked url.Values, response string) {
	asked = must2(url.Parse(flow.URL))(m.t).Query()
	return asked, "state=" + asked.Get("state") + "&code=" + asked.Get("nonce")
}

func (m *mockProvider) renew(me signinapi.Me, from int) (signinapi.Me, error) {
	return m.with(m.t, "").Call(m.t.Context(), signinapi.RenewSignInOp, wire.WithBody(signinapi.RenewSignIn{Account: me.Account, Renewal: renewalSecret(from), Next: renewalSecret(from + 1), Grant: me.Grant}))
}

func denyIf(condition bool, code string) string {
	if condition {
		return code
	}
	return ""
}

func hasBasicAuth(r *http.Request) bool { return r.Header.Get("Authorization") != "" }

func TestRecipes(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	var challenges sync.Map
	for heading, tc := range map[string]struct {
		mock    func(asked url.Values) behavior
		account string
	}{
		"Entra ID": {func(url.Values) behavior {
			return behavior{claims: object{"roles": []string{"esb-admins"}}, deny: func(r *http.Request) string {
				uri, hasSecret := r.FormValue("redirect_uri"), hasBasicAuth(r) || r.FormValue("client_secret") != ""
				return denyIf(uri == loopbackRedirect || hasSecret != (uri == consoleRedirect), "invalid_client")
			}}
		}, "company:ann"},
		"Google": {func(asked url.Values) behavior {
			b := behavior{claims: object{"groups": nil, "preferred_username": nil, "email": "ann@example.com", "email_verified": true, "hd": "example.com"}}
			if asked.Get("access_type") != "offline" {
				b.tokens = object{"refresh_token": nil}
			}
			return b
		}, "company:ann@example.com"},
		"Okta": {func(url.Values) behavior {
			return behavior{claims: object{"groups": nil}, info: object{"groups": []string{"esb-admins"}}, deny: func(r *http.Request) string {
				return denyIf(hasBasicAuth(r) && r.FormValue("client_id") != "", "invalid_request")
			}}
		}, "company:ann"},
		"Keycloak": {func(asked url.Values) behavior {
			return behavior{claims: object{"groups": []string{"/esb-admins"}}, deny: func(r *http.Request) string {
				if r.URL.Path == "/device" {
					challenges.Store(r.FormValue("code_challenge"), true)
					return denyIf(r.FormValue("code_challenge_method") != "S256", "invalid_request")
				}
				if _, known := challenges.Load(oauth2.S256ChallengeFromVerifier(r.FormValue("code_verifier"))); r.FormValue("device_code") != "" && !known {
					return "invalid_grant"
				}
				return denyIf(strings.Contains(asked.Get("scope"), "offline_access"), "not_allowed")
			}}
		}, "company:ann"},
		"AD FS": {func(url.Values) behavior {
			return behavior{claims: object{"groups": "esb-admins", "preferred_username": nil, "upn": "ann@example.com"}, broken: "/userinfo", brokenStatus: 401}
		}, "company:ann@example.com"},
	} {
		t.Run(heading, func(t *testing.T) {
			m := newMockProvider(t)
			m.applyRecipe(heading)
			for _, start := range []base.StartOIDC{{RedirectURI: loopbackRedirect, Renewable: true}, {RedirectURI: consoleRedirect}, {Device: true}} {
				start.Identity = "company"
				flow := must2(m.with(t, "").StartOIDC(t.Context(), start))(t)
				asked, response := m.approve(flow)
				m.behave(tc.mock(asked))
				finish := signinapi.FinishOIDC{Flow: flow.Flow, Response: response, Token: true}
				if start.Renewable {
					renewably(&finish)
				}
				me := must2(m.with(t, "").Call(t.Context(), signinapi.FinishOIDCOp, wire.WithBody(finish)))(t)
				for i := 0; start.Renewable && i < 2; i++ {
					me = must2(m.renew(me, i))(t)
				}
				if me.Account != tc.account || me.Role != odb.Admin {
					t.Errorf("%+v: signed in as %s (%s), want %s (admin)", start, me.Account, me.Role, tc.account)
				}
			}
		})
	}
}

func TestProviderDifferences(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	m := newMockProvider(t)
	noGroups := behavior{claims: object{"groups": nil}, broken: "/userinfo", brokenStatus: 401}
	onlyPost := behavior{deny: func(r *http.Request) string { return denyIf(r.FormValue("client_secret") == "", "invalid_client") }}
	onlyBasic := behavior{
		discovery: object{"token_endpoint_auth_methods_supported": []string{"client_secret_post"}},
		deny:      func(r *http.Request) string { return denyIf(!hasBasicAuth(r), "invalid_client") },
	}
	const byMail, ok = ", groups_claim: email", "company:ann developer"
	for name, tc := range map[string]struct {
		settings string
		behavior
		status int
		want   string
	}{
		"declined":               {"", behavior{deny: func(*http.Request) string { return "authorization_declined" }}, 401, "authorization_declined"},
		"offline tokens":         {"", behavior{deny: func(*http.Request) string { return "not_allowed" }}, 401, "disable offline_access"},
		"HS256":                  {"", behavior{sign: signWith(jose.HS256, make([]byte, 32))}, 401, "select an RSA or EC signing key"},
		"upn":                    {"", behavior{claims: object{"sub": "u2", "preferred_username": nil, "upn": "bob@x"}, info: object{"sub": "u2"}}, 0, "company:bob@x developer"},
		"name unavailable":       {"", behavior{claims: object{"sub": "u3", "preferred_username": nil}, broken: "/userinfo", brokenStatus: 502}, 503, "status 502"},
		"user info denied":       {"", noGroups, 401, "denies access to the user info"},
		"user info skipped":      {", user_info: false", noGroups, 401, "is in no group"},
		"wrong method":           {"", onlyPost, 503, "is misconfigured"},
		"post":                   {", client_auth: post", onlyPost, 0, ok},
		"basic":                  {", client_auth: basic", onlyBasic, 0, ok},
		"unverified":             {byMail, behavior{claims: object{"email": "admins", "email_verified": false}}, 401, "not verified"},
		"unverified as text":     {byMail, behavior{info: object{"email": "admins", "email_verified": "false"}}, 401, "not verified"},
		"domain":                 {byMail, behavior{claims: object{"email": "a@example.com", "email_verified": true, "hd": "example.com"}}, 0, "company:ann viewer"},
		"no email_verified":      {byMail, behavior{claims: object{"email": "admins"}}, 401, "set allow_unverified_email"},
		"verified in user info":  {byMail, behavior{claims: object{"email": "admins"}, info: object{"email": "admins", "email_verified": true}}, 0, "company:ann admin"},
		"other address verified": {byMail, behavior{claims: object{"email": "admins"}, info: object{"email": "a@example.com", "email_verified": true}}, 401, "set allow_unverified_email"},
		"unverified allowed":     {byMail + ", allow_unverified_email: true", behavior{claims: object{"email": "admins"}}, 0, "company:ann admin"},
		"allowed, but denied":    {byMail + ", allow_unverified_email: true", behavior{claims: object{"email": "admins", "email_verified": false}}, 401, "not verified"},
		"private account":        {byMail, behavior{claims: object{"email": "a@example.com", "email_verified": true}}, 401, "is in no group"},
		"weak acr":               {", required_claims: {acr: mfa key}", behavior{claims: object{"acr": "password"}}, 401, "must be mfa or key"},
		"no acr":                 {", required_claims: {acr: mfa}", behavior{}, 401, "must be mfa"},
		"strong acr":             {", required_claims: {acr: mfa key, amr: otp}", behavior{claims: object{"acr": "key", "amr": []string{"pwd", "otp"}}}, 0, ok},
		"old":                    {", max_age: 23h", behavior{claims: object{"auth_time": time.Now().Unix() - 86400}}, 401, "older than"},
		"recent":                 {", max_age: 23h", behavior{claims: object{"auth_time": time.Now().Unix()}}, 0, ok},
		"no auth_time":           {", max_age: 23h", behavior{}, 401, "no claim auth_time"},
	} {
		m.define(tc.settings)
		m.behave(tc.behavior)
		me, err := m.signIn(nil)
		got := fmt.Sprint(me.Account, " ", me.Role, " ", err)
		if !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %s, want %q", name, got, tc.want)
		} else if tc.status != 0 {
			problemOf(t, err, tc.status)
		}
		m.clock.advance(16 * time.Minute) // ends the delay after failures
	}
	for _, want := range []string{"AADSTS123", "the provider sent no claim", "nonce preferred_username sub", "a@example.com"} {
		if !strings.Contains(m.log.String(), want) {
			t.Errorf("the log lacks %q:\n%s", want, m.log.String())
		}
	}
	m.wantNoSecrets()

	m.define(", max_age: 1m, required_claims: {acr: mfa}")
	asked, _ := m.approve(must2(m.with(t, "").StartOIDC(t.Context(), base.StartOIDC{Identity: "company", RedirectURI: loopbackRedirect}))(t))
	if asked.Get("max_age") != "60" || asked.Get("acr_values") != "mfa" {
		t.Errorf("the request is %v, want max_age and acr_values", asked)
	}
	_, err := m.as(t, odb.Admin).Call(t.Context(), projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: documents(m.yaml(byMail + `, params: {acr_values: mfa, max_age: "60"}`))}))
	if got := fmt.Sprint(err); !strings.Contains(got, "set required_claims.acr") || !strings.Contains(got, "set max_age") {
		t.Errorf("the plan returned %s, want a rejection of each unenforced claim", got)
	}
}

func TestIncompleteRefresh(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	m := newMockProvider(t)
	other, me := must2(m.signIn(nil))(t), must2(m.signIn(renewably))(t)
	var spent sync.Map
	rotating := func(next string, b behavior) {
		b.tokens = object{"refresh_token": next}
		b.deny = func(r *http.Request) string {
			_, reused := spent.LoadOrStore(r.FormValue("refresh_token"), true)
			return denyIf(reused, "invalid_grant")
		}
		m.behave(b)
	}
	for _, status := range []int{503, 200} { // a client of an earlier release repeats its grant
		rotating("lost", behavior{broken: "/keys", brokenStatus: status, brokenBody: "<html>"})
		problemOf(t, second(m.renew(me, 0)), http.StatusServiceUnavailable)
	}
	rotating("second", behavior{claims: object{"groups": nil}, broken: "/userinfo", brokenStatus: 502})
	me.Grant = problemOf(t, second(m.renew(me, 0)), http.StatusServiceUnavailable).Grant
	rotating("third", behavior{})
	me = must2(m.renew(me, 0))(t)
	m.behave(behavior{tokens: object{"id_token": nil}, info: object{"groups": "devs"}})
	must2(m.renew(me, 1))(t)

	for i, tc := range []struct {
		settings string
		behavior
		want string
	}{
		{"", behavior{tokens: object{"id_token": nil}}, "did not report the groups"},
		{"", behavior{claims: object{"groups": nil}, broken: "/userinfo", brokenStatus: 401}, "denies access"},
		{"", behavior{deny: func(*http.Request) string { return "invalid_grant" }}, "invalid_grant"},
		{", required_claims: {acr: mfa}", behavior{}, "required claims were changed"},
	} {
		m.behave(behavior{})
		secret := 10 * (i + 1)
		me = must2(m.signIn(func(in *signinapi.FinishOIDC) { in.Renewal = renewalSecret(secret) }))(t)
		m.define(tc.settings)
		m.behave(tc.behavior)
		if p := problemOf(t, second(m.renew(me, secret)), http.StatusUnauthorized); !strings.Contains(p.Detail, tc.want) || p.Grant != "" {
			t.Errorf("got %v with the grant %q, want %q without one", p, p.Grant, tc.want)
		}
		problemOf(t, second(m.with(t, me.Bearer).Call(t.Context(), signinapi.GetMe, wire.None{})), http.StatusUnauthorized)
		must2(m.with(t, other.Bearer).Call(t.Context(), signinapi.GetMe, wire.None{}))(t)
	}
	m.wantNoSecrets()
}

func TestTestSignIn(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	m, ctx := newMockProvider(t), t.Context()
	c := m.as(t, odb.Admin)
	start := func() signinapi.TestSignIn {
		flow := must2(c.TestSignIn(ctx, "company", signinapi.TestSignIn{RedirectURI: loopbackRedirect}))(t).Pending
		_, response := m.approve(*flow)
		return signinapi.TestSignIn{Flow: flow.Flow, Response: response}
	}
	stored := func() (all []string) {
		for _, account := range must2(m.store.ListAccounts(ctx))(t) {
			all = append(all, account.Name, string(account.Role))
		}
		return append(all, fmt.Sprint(len(must2(m.store.ListTokens(ctx))(t))))
	}
	must2(m.signIn(nil))(t)
	before := stored()
	for name, tc := range map[string]struct {
		behavior
		ok   bool
		want string
	}{
		"new user":         {behavior{claims: object{"sub": "u2", "preferred_username": "bob", "groups": []string{"admins", "x"}}}, true, "company:bob admin true [{admins admin} {x }]"},
		"renamed user":     {behavior{claims: object{"preferred_username": "new", "groups": "readers"}, tokens: object{"refresh_token": nil}}, true, "company:ann viewer false"},
		"user info":        {behavior{claims: object{"groups": nil}, info: object{"groups": []string{"devs"}}}, true, `{user_info groups ["devs"]}`},
		"group path":       {behavior{claims: object{"groups": "/admins"}}, false, `"/admins", but roles has "admins"`},
		"missing claim":    {behavior{claims: object{"groups": nil, "_claim_sources": object{"a": object{"access_token": "s3cret"}}}}, false, `sent no claim "groups"`},
		"empty claim":      {behavior{claims: object{"groups": []string{}}}, false, "contains no group names"},
		"late failure":     {behavior{claims: object{"groups": nil}, broken: "/userinfo", brokenStatus: 502}, false, "{id_token sub u1}"},
		"provider's error": {behavior{deny: func(*http.Request) string { return "invalid_request" }}, false, "AADSTS123"},
	} {
		m.behave(tc.behavior)
		report := must2(c.TestSignIn(ctx, "company", start()))(t)
		if got := fmt.Sprint(report); report.OK != tc.ok || !strings.Contains(got, tc.want) || strings.Contains(got, "s3cret") {
			t.Errorf("%s: got %s, want ok=%t with %q and no secret", name, got, tc.ok, tc.want)
		}
	}
	m.behave(behavior{})
	step := start()
	m.wantRejected("test flow", second(c.Call(ctx, signinapi.FinishOIDCOp, wire.WithBody(signinapi.FinishOIDC{Flow: step.Flow, Response: step.Response, Token: true}))), "not started on this cluster")
	if after := stored(); fmt.Sprint(after) != fmt.Sprint(before) {
		t.Errorf("the accounts and tokens changed from %v to %v", before, after)
	}
	for _, invalid := range []signinapi.TestSignIn{{}, {Account: "ann"}, {Device: true, Flow: "x"}} {
		problemOf(t, second(c.TestSignIn(ctx, "company", invalid)), http.StatusUnprocessableEntity)
	}
	must2(c.Call(ctx, accessapi.UpdateAccountOp, wire.WithNameAndBody("company:ann", accessapi.UpdateAccount{Role: odb.Developer, Disabled: true})))(t)
	m.define(", enabled: false")
	if report := must2(c.TestSignInWithDevice(ctx, "company", func(base.OIDCFlow) {}))(t); report.OK || !strings.Contains(report.Error, "company:ann is disabled") {
		t.Errorf("got %+v, want a disabled account", report)
	}
}
