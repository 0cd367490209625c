package admin_test

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/identity"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

const loopbackRedirect = "http://127.0.0.1:28183/oidc/callback"

type object = map[string]any

// behavior is how a [mockProvider] differs from a correct one.
type behavior struct {
	claims, info, discovery object // replace or, if nil, remove members
	sign                    func(payload []byte) string
	broken                  string // a path that responds with brokenStatus and brokenBody
	brokenStatus            int
	brokenBody              string
	tokens                  object                              // changes the token response
	deny                    func(r *http.Request) (code string) // an OAuth 2 error for a POST, or ""
}

// mockProvider is an OpenID Connect provider that accepts any code, and puts it into the ID token as the nonce.
type mockProvider struct {
	*rig
	t   *testing.T
	url string
	key ed25519.PrivateKey
	mu  sync.Mutex
	now behavior
}

func signWith(algorithm jose.SignatureAlgorithm, key any) func([]byte) string {
	return func(payload []byte) string {
		signer, _ := jose.NewSigner(jose.SigningKey{Algorithm: algorithm, Key: key}, nil)
		signed, _ := signer.Sign(payload)
		text, _ := signed.CompactSerialize()
		return text
	}
}

func newMockProvider(t *testing.T) *mockProvider {
	t.Helper()
	m := &mockProvider{t: t, key: ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))}
	m.rig = newRigWith(t, func(cfg *parts, b *box) {
		b.access.Identities = identity.New(identity.Config{Secrets: b.sealer, Cipher: b.ring, Now: cfg.Now})
	})
	server := httptest.NewServer(m)
	t.Cleanup(server.Close)
	m.url = server.URL
	m.define("")
	return m
}

func (m *mockProvider) yaml(more string) string {
	return fmt.Sprintf(`{kind: identity, name: company, spec: {issuer: %q, client_id: signalbox, client_secret: client-s3cret, allow: [127.0.0.1], recheck: 1h,
console_urls: ["https://console.example:8183"], roles: {readers: viewer, admins: admin, devs: developer, "@example.com": viewer}%s}}`, m.url, more)
}

func (m *mockProvider) define(more string) {
	m.t.Helper()
	must2(m.as(m.t, odb.Admin).Call(m.t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: documents(m.yaml(more))})))(m.t)
}

func (m *mockProvider) behave(b behavior) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.now = b
}

func overridden(base, changes object) []byte {
	maps.Copy(base, changes)
	maps.DeleteFunc(base, func(_ string, v any) bool { return v == nil })
	text, _ := json.Marshal(base)
	return text
}

func (m *mockProvider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	m.mu.Lock()
	b := m.now
	m.mu.Unlock()
	w.Header().Set("Content-Type", "application/json")
	if b.deny != nil && r.Method == http.MethodPost {
		if code := b.deny(r); code != "" {
			w.WriteHeader(http.StatusBadRequest)
			json.NewEncoder(w).Encode(object{"error": code, "error_description": "AADSTS123: client-s3cret " + r.FormValue("refresh_token")})
			return
		}
	}
	switch r.URL.Path {
	case b.broken:
		w.WriteHeader(b.brokenStatus)
		fmt.Fprint(w, b.brokenBody)
	case "/keys":
		json.NewEncoder(w).Encode(jose.JSONWebKeySet{Keys: []jose.JSONWebKey{{Key: m.key.Public()}}})
	case "/userinfo":
		w.Write(overridden(object{"sub": "u1"}, b.info))
	case "/device":
		json.NewEncoder(w).Encode(object{"device_code": "d", "user_code": "ABCD", "verification_uri": m.url, "interval": 1})
	case "/token":
		if b.sign == nil {
			b.sign = signWith(jose.EdDSA, m.key)
		}
		now := m.clock.now().Unix()
		claims := object{"iss": m.url, "aud": "signalbox", "sub": "u1", "iat": now, "exp": now + 300, "nonce": r.FormValue("code"), "preferred_username": "ann", "groups": []string{"readers", "devs"}}
		w.Write(overridden(object{"id_token": b.sign(overridden(claims, b.claims)), "access_token": "access-s3cret", "refresh_token": "refresh-s3cret"}, b.tokens))
	default:
		w.Write(overridden(object{
			"issuer": m.url, "authorization_endpoint": m.url + "/auth", "token_endpoint": m.url + "/token", "jwks_uri": m.url + "/keys",
			"userinfo_endpoint": m.url + "/userinfo", "device_authorization_endpoint": m.url + "/device", "id_token_signing_alg_values_supported": []string{"EdDSA", "HS256", "none"},
		}, b.discovery))
	}
}

// start returns the request that finishes a new flow correctly.
func (m *mockProvider) start() (signinapi.FinishOIDC, error) {
	flow, err := m.with(m.t, "").StartOIDC(m.t.Context(), base.StartOIDC{Identity: "company", RedirectURI: loopbackRedirect})
	query := must2(url.Parse(flow.URL))(m.t).Query()
	return signinapi.FinishOIDC{Flow: flow.Flow, Response: "state=" + query.Get("state") + "&code=" + query.Get("nonce"), Token: true}, err
}

func (m *mockProvider) signIn(change func(*signinapi.FinishOIDC)) (signinapi.Me, error) {
	finish, err := m.start()
	if err != nil {
		return signinapi.Me{}, err
	}
	if change != nil {
		change(&finish)
	}
	return m.with(m.t, "").Call(m.t.Context(), signinapi.FinishOIDCOp, wire.WithBody(finish))
}

func renewably(in *signinapi.FinishOIDC) { in.Renewal = renewalSecret(0) }

// wantRejected checks the response and the last entry of the audit log, and lets the delay after failures pass.
func (m *mockProvider) wantRejected(name string, err error, reason string) {
	m.t.Helper()
	if p, ok := errors.AsType[*api.Problem](err); !ok || p.Status != http.StatusUnauthorized || !strings.Contains(p.Detail, reason) {
		m.t.Errorf("%s: got %v, want 401 with %q", name, err, reason)
	}
	entries := m.audited(m.t)
	if last := entries[len(entries)-1]; last.Outcome != odb.AuditRefused || !strings.Contains(last.Detail, reason) {
		m.t.Errorf("%s: the last audit entry is %s, want a rejection with %q", name, told(last), reason)
	}
	m.clock.advance(16 * time.Minute)
}

func (m *mockProvider) wantNoSecrets() {
	m.t.Helper()
	if all := fmt.Sprint(m.audited(m.t)) + m.log.String(); strings.Contains(all, "s3cret") {
		m.t.Errorf("a secret is in a log: %s", all)
	}
}

func TestInvalidIDTokensAreRejected(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	m := newMockProvider(t)
	const year = 365 * 24 * 3600
	now := time.Now().Unix()
	for name, tc := range map[string]struct {
		behavior
		want string
	}{
		"issuer":            {behavior{claims: object{"iss": "https://other.example"}}, "issued by a different provider"},
		"discovered issuer": {behavior{discovery: object{"issuer": "https://other.example/{tenantid}"}}, "names the issuer"},
		"audience":          {behavior{claims: object{"aud": "other"}}, "expected audience"},
		"authorized party":  {behavior{claims: object{"aud": []string{"signalbox", "other"}, "azp": "other"}}, "another client"},
		"nonce":             {behavior{claims: object{"nonce": "other"}}, "wrong nonce"},
		"no nonce":          {behavior{claims: object{"nonce": nil}}, "wrong nonce"},
		"expired":           {behavior{claims: object{"exp": now - 1}}, "expired"},
		"no expiry":         {behavior{claims: object{"exp": nil}}, "expired"},
		"not yet valid":     {behavior{claims: object{"nbf": now + year}}, "not before"},
		"issued later":      {behavior{claims: object{"iat": now + year}}, "in the future"},
		"no subject":        {behavior{claims: object{"sub": nil}}, "no subject"},
		"other key":         {behavior{sign: signWith(jose.EdDSA, ed25519.NewKeyFromSeed([]byte(strings.Repeat("x", 32))))}, "signature"},
		"public key as MAC": {behavior{sign: signWith(jose.HS256, []byte(m.key.Public().(ed25519.PublicKey)))}, "signature algorithm"},
		"unsigned":          {behavior{sign: func([]byte) string { return "eyJhbGciOiJub25lIn0.e30." }}, "signature algorithm"},
		"no ID token":       {behavior{sign: func([]byte) string { return "" }}, "no ID token"},
		"user info subject": {behavior{claims: object{"groups": nil}, info: object{"sub": "u2", "groups": "admins"}}, "another subject"},
		"no mapped group":   {behavior{claims: object{"groups": []any{"Admins", object{}, 7}}}, "company:ann is in no group"},
		"too many groups":   {behavior{claims: object{"groups": nil, "_claim_names": object{"groups": "a"}, "_claim_sources": object{"a": object{}}}}, "too many"},
	} {
		m.behave(tc.behavior)
		_, err := m.signIn(nil)
		m.wantRejected(name, err, tc.want)
	}
	if accounts := must2(m.store.ListAccounts(t.Context()))(t); len(accounts) != len(allRoles) {
		t.Errorf("a rejected sign-in created an account: %+v", accounts)
	}
	m.wantNoSecrets()
}

func TestInvalidFlowsAreRejected(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	m := newMockProvider(t)
	used := must2(m.start())(t)
	must2(m.with(t, "").Call(t.Context(), signinapi.FinishOIDCOp, wire.WithBody(used)))(t)
	_, err := m.with(t, "").Call(t.Context(), signinapi.FinishOIDCOp, wire.WithBody(used))
	m.wantRejected("reused state", err, "already used")
	_, usedCode, _ := strings.Cut(used.Response, "&")
	otherCluster := must2(newMockProvider(t).start())(t)
	for name, tc := range map[string]struct {
		change func(*signinapi.FinishOIDC)
		want   string
	}{
		"reused code":     {func(in *signinapi.FinishOIDC) { in.Response = strings.Split(in.Response, "&")[0] + "&" + usedCode }, "wrong nonce"},
		"other state":     {func(in *signinapi.FinishOIDC) { in.Response = used.Response }, "wrong state"},
		"no response":     {func(in *signinapi.FinishOIDC) { in.Response = "" }, "wrong state"},
		"other issuer":    {func(in *signinapi.FinishOIDC) { in.Response += "&iss=https://other.example" }, "wrong issuer"},
		"denied":          {func(in *signinapi.FinishOIDC) { in.Response += "&error=access_denied" }, "access_denied"},
		"other cluster":   {func(in *signinapi.FinishOIDC) { *in = otherCluster }, "not started on this cluster"},
		"truncated flow":  {func(in *signinapi.FinishOIDC) { in.Flow = in.Flow[:len(in.Flow)-4] }, "not started on this cluster"},
		"finished slowly": {func(*signinapi.FinishOIDC) { m.clock.advance(11 * time.Minute) }, "longer than 10 minutes"},
	} {
		_, err := m.signIn(tc.change)
		m.wantRejected(name, err, tc.want)
	}
	for _, uri := range []string{
		"https://other.example/oidc/callback", "https://console.example/oidc/callback", "http://console.example:8183/oidc/callback",
		"https://console.example:8183.other.example/oidc/callback", "http://127.0.0.1:80@other.example/oidc/callback",
		"http://127.0.0.1:28183/other", "http://192.0.2.1:28183/oidc/callback", "http://[::1%a@other.example]:1/oidc/callback",
	} {
		_, err := m.with(t, "").StartOIDC(t.Context(), base.StartOIDC{Identity: "company", RedirectURI: uri})
		m.wantRejected(uri, err, "is not allowed")
	}
	must2(m.with(t, "").StartOIDC(t.Context(), base.StartOIDC{Identity: "company", RedirectURI: "https://console.example:8183/oidc/callback"}))(t)
}

func TestDeviceFlowIsPolledQuietlyAndWorksOnce(t *testing.T) {
	t.Parallel()
	m := newMockProvider(t)
	c := m.with(t, "")
	finish := signinapi.FinishOIDC{Flow: must2(c.StartOIDC(t.Context(), base.StartOIDC{Identity: "company", Device: true}))(t).Flow, Token: true}
	entries := len(m.audited(t))
	for _, code := range []string{"authorization_pending", "slow_down"} {
		m.behave(behavior{broken: "/token", brokenStatus: 400, brokenBody: `{"error":"` + code + `"}`})
		if p := problemOf(t, second(c.Call(t.Context(), signinapi.FinishOIDCOp, wire.WithBody(finish))), http.StatusConflict); p.Code != code || len(m.audited(t)) != entries {
			t.Errorf("got the code %s and %d audit entries, want %s and %d", p.Code, len(m.audited(t)), code, entries)
		}
	}
	m.behave(behavior{})
	must2(c.Call(t.Context(), signinapi.FinishOIDCOp, wire.WithBody(finish)))(t)
	m.wantRejected("second use", second(c.Call(t.Context(), signinapi.FinishOIDCOp, wire.WithBody(finish))), "already used")
}

func TestClaimsSelectNameAndRole(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	m := newMockProvider(t)
	must2(m.as(t, odb.Admin).Call(t.Context(), accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "company:eve", Role: odb.Admin})))(t)
	for _, tc := range []struct {
		behavior
		want string
	}{
		{behavior{}, "company:ann developer"},
		{behavior{claims: object{"preferred_username": "renamed", "groups": "admins"}}, "company:ann admin"},
		{behavior{claims: object{"groups": nil}, info: object{"groups": []string{"readers"}}}, "company:ann viewer"},
		{behavior{claims: object{"sub": "u2"}}, "company:ann (HASH) developer"},
		{behavior{claims: object{"sub": "u3", "preferred_username": "eve"}}, "company:eve (HASH) developer"},
		{behavior{claims: object{"sub": "u4", "preferred_username": "admin"}}, "company:admin developer"},
		{behavior{claims: object{"sub": "u5", "preferred_username": nil, "email": "a/b\n@x"}, broken: "/userinfo", brokenStatus: 401}, "company:a_b_@x developer"},
		{behavior{claims: object{"sub": "u6", "preferred_username": strings.Repeat("é", 500)}}, "company:" + strings.Repeat("é", 61) + " developer"},
	} {
		m.behave(tc.behavior)
		me := must2(m.with(t, must2(m.signIn(nil))(t).Bearer).Call(t.Context(), signinapi.GetMe, wire.None{}))(t)
		got := me.Account + " " + string(me.Role)
		if i := strings.Index(got, "("); i >= 0 {
			got = got[:i] + "(HASH" + got[i+9:]
		}
		if entries := m.audited(t); got != tc.want || me.Identity != "company" || entries[len(entries)-1].Actor != me.Account {
			t.Errorf("signed in as %q with %q, audited as %s; want %q", got, me.Identity, told(entries[len(entries)-1]), tc.want)
		}
	}
	m.define(", groups_claim: realm_access.roles")
	m.behave(behavior{claims: object{"realm_access": object{"roles": []string{"admins"}}}})
	if me := must2(m.signIn(nil))(t); me.Role != odb.Admin {
		t.Errorf("a nested claim gives the role %s, want admin", me.Role)
	}
}

func TestExternalAccountCannotBypassItsProvider(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	m, ctx := newMockProvider(t), t.Context()
	m.behave(behavior{claims: object{"groups": "admins"}})
	me := must2(m.signIn(nil))(t)
	ann, stored := m.with(t, me.Bearer), must2(m.store.Account(ctx, me.Account))(t)
	problemOf(t, second(ann.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: me.Account, NoExpiry: true}))), http.StatusUnprocessableEntity)
	problemOf(t, second(ann.Call(ctx, accessapi.UpdateAccountOp, wire.WithNameAndBody(me.Account, accessapi.UpdateAccount{Role: odb.Admin, Password: new("long enough")}))), http.StatusUnprocessableEntity)
	problemOf(t, second(ann.Call(ctx, accessapi.UpdateAccountOp, wire.WithNameAndBody(me.Account, accessapi.UpdateAccount{Role: odb.Viewer}))), http.StatusUnprocessableEntity)
	problemOf(t, ann.Do(ctx, signinapi.ChangePasswordOp, wire.WithBody(signinapi.ChangePassword{Current: stored.Password, Password: "long enough"})), http.StatusBadRequest)
	problemOf(t, second(ann.Call(ctx, signinapi.SignInOp, wire.WithBody(signinapi.SignIn{Account: me.Account, Password: stored.Password}))), http.StatusUnauthorized)
	problemOf(t, ann.Do(ctx, accessapi.DeleteAccount, wire.Name{Name: "admin"}), http.StatusConflict) // the last local administrator

	m.define(", enabled: false")
	problemOf(t, second(ann.Call(ctx, signinapi.GetMe, wire.None{})), http.StatusUnauthorized)
	if listed := must2(ann.List(ctx, signinapi.ListIdentityProviders, wire.None{}))(t); len(listed) != 0 {
		t.Errorf("a disabled provider is listed: %+v", listed)
	}
	m.define("")
	problemOf(t, second(ann.Call(ctx, signinapi.GetMe, wire.None{})), http.StatusUnauthorized)
	if shown := must2(m.as(t, odb.Admin).Call(ctx, accessapi.UpdateAccountOp, wire.WithNameAndBody(me.Account, accessapi.UpdateAccount{Role: odb.Admin, Disabled: true})))(t); shown.Identity != "company" || shown.HasPassword {
		t.Errorf("the account is shown as %+v", shown)
	}
	m.behave(behavior{claims: object{"groups": "admins", "preferred_username": "renamed"}})
	m.wantRejected("disabled", second(m.signIn(nil)), "company:ann is disabled")
}

func TestRenewalChecksTheGroups(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	m, ctx := newMockProvider(t), t.Context()
	plain, me := must2(m.signIn(nil))(t), must2(m.signIn(renewably))(t)
	if me.RenewAfterSeconds != 1800 || time.Until(*plain.Expires) > time.Hour {
		t.Errorf("renewal after %d s and expiry at %v, want 30 and 60 minutes", me.RenewAfterSeconds, plain.Expires)
	}
	renew := func(from int, grant string) (signinapi.Me, error) {
		return m.with(t, "").Call(ctx, signinapi.RenewSignInOp, wire.WithBody(signinapi.RenewSignIn{Account: me.Account, Renewal: renewalSecret(from), Next: renewalSecret(from + 1), Grant: grant}))
	}
	m.clock.advance(61 * time.Minute)
	for _, token := range []string{plain.Bearer, me.Bearer} {
		problemOf(t, second(m.with(t, token).Call(ctx, signinapi.GetMe, wire.None{})), http.StatusUnauthorized)
	}
	m.clock.advance(-61 * time.Minute) // the ODB dates tokens by the real clock

	for name, outage := range map[string]behavior{
		"discovery": {broken: "/.well-known/openid-configuration", brokenStatus: 200, brokenBody: "<html>s3cret"},
		"token":     {broken: "/token", brokenStatus: 503, brokenBody: "refresh-s3cret"},
		"client":    {broken: "/token", brokenStatus: 401, brokenBody: `{"error":"invalid_client","error_description":"client-s3cret"}`},
		"huge":      {broken: "/token", brokenStatus: 200, brokenBody: strings.Repeat(" ", 2<<20) + "{}"},
		"keys":      {broken: "/keys", brokenStatus: 500},
		"user info": {claims: object{"groups": nil}, broken: "/userinfo", brokenStatus: 502, brokenBody: "access-s3cret"},
	} {
		m.behave(outage)
		for range 2 { // more failures in all than an address may have
			if p := problemOf(t, second(renew(0, me.Grant)), http.StatusServiceUnavailable); strings.Contains(p.Detail, "s3cret") {
				t.Errorf("%s: the response has a secret: %s", name, p.Detail)
			}
		}
	}
	m.behave(behavior{claims: object{"groups": "readers"}})
	lower := must2(renew(0, me.Grant))(t)
	if again := must2(renew(0, me.Grant))(t); again.Bearer != lower.Bearer || lower.Role != odb.Viewer || must2(m.with(t, plain.Bearer).Call(ctx, signinapi.GetMe, wire.None{}))(t).Role != odb.Viewer {
		t.Errorf("after losing one group: %+v, and repeated: %+v; want one viewer's token", lower, again)
	}
	m.behave(behavior{claims: object{"groups": []string{}}})
	m.wantRejected("no group", second(renew(1, lower.Grant)), "is in no group")
	for _, token := range []string{plain.Bearer, lower.Bearer} {
		problemOf(t, second(m.with(t, token).Call(ctx, signinapi.GetMe, wire.None{})), http.StatusUnauthorized)
	}

	m.behave(behavior{claims: object{"sub": "u2", "preferred_username": "bob"}})
	bob := must2(m.signIn(func(in *signinapi.FinishOIDC) { in.Renewal = renewalSecret(9) }))(t)
	for name, tc := range map[string]struct {
		behavior
		grant, want string
	}{
		"no grant":        {behavior{}, "", "grant is missing"},
		"other's grant":   {behavior{claims: object{"sub": "u2"}}, bob.Grant, "another user"},
		"other subject":   {behavior{claims: object{"sub": "u2"}}, me.Grant, "different user"},
		"revoked session": {behavior{broken: "/token", brokenStatus: 400, brokenBody: `{"error":"invalid_grant"}`}, me.Grant, "invalid_grant"},
	} {
		m.behave(behavior{})
		fresh := must2(m.signIn(renewably))(t)
		m.behave(tc.behavior)
		m.wantRejected(name, second(renew(0, tc.grant)), tc.want)
		if p := problemOf(t, second(m.with(t, fresh.Bearer).Call(ctx, signinapi.GetMe, wire.None{})), http.StatusUnauthorized); !strings.Contains(p.Detail, "revoked") {
			t.Errorf("%s: the token was not revoked: %s", name, p.Detail)
		}
	}
	m.wantNoSecrets()
}

func TestOnlyAdminsChangeIdentityProviders(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	m := newMockProvider(t)
	const directory = `{kind: outgoing, name: dir, spec: {type: ldap, host: 127.0.0.1, enabled: false}}`
	must2(m.as(t, odb.Admin).Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: documents(directory +
		"\n---\n{kind: identity, name: corp, spec: {type: ldap, connection: dir, roles: {'cn=a,dc=b': admin}}}")})))(t)
	files := func(text string) string {
		return string(must2(json.Marshal(projectapi.PlanRequest{Documents: documents(text)}))(t))
	}
	const spec = `"spec":{"issuer":"https://id.example","client_id":"x","roles":{"mine":"admin"}}`
	for name, request := range map[string][3]string{
		"create":            {"POST", "definitions/identity", `{"name":"second",` + spec + `}`},
		"replace":           {"PUT", "definitions/identity/company", `{` + spec + `}`},
		"rename":            {"POST", "definitions/identity/company/rename", `{"name":"other"}`},
		"delete":            {"DELETE", "definitions/identity/company", ""},
		"guess by planning": {"POST", "plan", files(m.yaml(""))},
		"apply":             {"POST", "apply", files(`{"kind":"identity","name":"second",` + spec + `}`)},
		"rollback":          {"POST", "rollback", `{"revision":1}`},
		"change connection": {"POST", "apply", files(strings.Replace(directory, "127.0.0.1", "127.0.0.2", 1))},
	} {
		for _, role := range allRoles[:len(allRoles)-1] {
			got := m.call(t, request[0], "/api/v1/"+request[1], request[2], "Authorization", "Bearer "+m.tokens[role], "If-Match", `"1"`)
			if got.status != http.StatusForbidden {
				t.Errorf("%s as %s: got %d %s, want 403", name, role, got.status, got.body)
			}
		}
	}
}

// identityCalls calls the routes of identity providers on a cluster that has none.
func identityCalls(t *testing.T, c *client.Client) {
	t.Helper()
	must2(c.List(t.Context(), signinapi.ListIdentityProviders, wire.None{}))(t)
	problemOf(t, second(c.TestSignIn(t.Context(), "none", signinapi.TestSignIn{Device: true})), http.StatusNotFound)
	problemOf(t, second(c.StartOIDC(t.Context(), base.StartOIDC{Identity: "none", Device: true})), http.StatusNotFound)
	problemOf(t, second(c.Call(t.Context(), signinapi.FinishOIDCOp, wire.WithBody(signinapi.FinishOIDC{Flow: "none"}))), http.StatusNotFound)
}
