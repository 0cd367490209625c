package oauth

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

func TestTolerantResponses(t *testing.T) {
	for body, want := range map[string]time.Duration{
		"\ufeff" + `{"access_token":"t","expires_in":60}`:       time.Minute,
		`{"access_token":"t","expires_in":3599.98}`:             3599 * time.Second,
		`{"access_token":"t","expires_in":"60","error":false}`:  time.Minute,
		`{"access_token":"t","expires_in":"","error":null}`:     defaultLifetime,
		`{"access_token":"t","expires_in":-1,"scope":["a"]}`:    defaultLifetime,
		`{"access_token":"t","expires_in":1e30,"error":"none"}`: maxLifetime,
		`access_token=t&expires_in=60`:                          time.Minute,
	} {
		if got, err := parseResponse(http.StatusOK, []byte(body)); err != nil || got.access != "t" || got.lifetime != want {
			t.Errorf("%s: got %+v, %v; want a lifetime of %s", body, got, err, want)
		}
	}
}

func FuzzResponse(f *testing.F) {
	f.Add([]byte(`{"access_token":"t","expires_in":"NaN"}`))
	f.Add([]byte(`access_token=t&expires_in=Inf`))
	f.Fuzz(func(t *testing.T, body []byte) {
		if got, err := parseResponse(http.StatusOK, body); err == nil && (got.access == "" || got.lifetime < time.Second || got.lifetime > maxLifetime) {
			t.Errorf("got %+v", got)
		}
	})
}

// secrets opens env:NAME as its entry, or else as NAME.
type secrets map[string]string

func (s secrets) Open(kind, name, pointer string, secret odb.Secret) (string, error) {
	key, err := plainSecrets{}.Open(kind, name, pointer, secret)
	if text, ok := s[key]; ok {
		return text, nil
	}
	return key, err
}

func TestRequests(t *testing.T) {
	const password = `,"grant":"password","user":{"name":"ann","password":{"ref":"env:PW"}}`
	for settings, want := range map[string]string{
		``:                            "app:a%2Bb%2Fc%3D  grant_type=client_credentials",
		`,"client_auth":"header_raw"`: "app:a+b/c=  grant_type=client_credentials",
		password + `,"scopes":["a","b"],"token_headers":{"X-Api-Key":"env:K"}`: "app:a%2Bb%2Fc%3D K grant_type=password&password=PW&scope=a+b&username=ann",
		`,"client_auth":"body","token_format":"json","params":{"p":"1"}`:       `:  {"client_id":"app","client_secret":"a+b/c=","grant_type":"client_credentials","p":"1"}`,
	} {
		r := newRig(t, Config{Secrets: secrets{"HIDDEN": "a+b/c="}}, settings, func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if json.Valid(body) != (r.Header.Get("Content-Type") == "application/json") || r.Header.Get("Accept") != "application/json" {
				t.Errorf("%s: wrong headers: %v", settings, r.Header)
			}
			user, secret, _ := r.BasicAuth()
			w.Header().Set("Content-Type", "text/plain")
			fmt.Fprintf(w, `{"access_token":%q}`, fmt.Sprintf("%s:%s %s %s", user, secret, r.Header.Get("X-Api-Key"), body))
		})
		r.want("", want)
	}
}

func TestRejectedPasswordIsNotRepeated(t *testing.T) {
	r := newRig(t, Config{}, `,"grant":"password","user":{"name":"ann","password":{"ref":"env:PW1234"}}`, func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"error":"invalid_grant","error_description":"PW1234 is wrong"}`, http.StatusBadRequest)
	})
	for _, step := range [][2]int{{0, 1}, {59, 1}, {60, 2}, {179, 2}, {180, 3}} {
		r.at(step[0])
		_, err := r.Token(t.Context(), "login", "")
		if n := int(r.requests.Load()); n != step[1] || err == nil || !strings.Contains(err.Error(), "••• is wrong; check user.name") {
			t.Errorf("after %d s: %d requests, want %d; error: %v", step[0], n, step[1], err)
		}
	}
}

func TestAssertions(t *testing.T) {
	const grant, client = `,"grant":"jwt_bearer"`, `,"client_auth":"assertion","client_secret":null`
	for name, tc := range map[string]struct {
		key                        testkit.Wanted
		settings, assertion, field string
		algorithm                  jose.SignatureAlgorithm
		subject                    string
	}{
		"grant":   {testkit.Wanted{RSA: true}, grant, `,"claims":{"sub":"ann"}`, "assertion", jose.RS256, "ann"},
		"PSS":     {testkit.Wanted{RSA: true}, client, `,"algorithm":"PS256"`, "client_assertion", jose.PS256, "app"},
		"ECDSA":   {testkit.Wanted{}, grant, `,"claims":{"sub":""}`, "assertion", jose.ES256, ""},
		"Ed25519": {testkit.Wanted{Ed25519: true}, client, "", "client_assertion", jose.EdDSA, "app"},
	} {
		own := testkit.Issue(t, nil, tc.key)
		settings := fmt.Sprintf(`%s,"assertion":{"key":{"ref":"env:KEY"},"key_id":"k1","certificate":%q%s}`, tc.settings, own.Cert, tc.assertion)
		r := newRig(t, Config{Secrets: secrets{"KEY": own.PKCS}}, settings, func(w http.ResponseWriter, r *http.Request) {
			var claims jwt.Claims
			token, err := jwt.ParseSigned(r.FormValue(tc.field), []jose.SignatureAlgorithm{tc.algorithm})
			if err == nil {
				err = token.Claims(own.Leaf.PublicKey, &claims)
			}
			if err == nil {
				err = claims.ValidateWithLeeway(jwt.Expected{Issuer: "app", AnyAudience: jwt.Audience{"http://" + r.Host}, Time: time.Unix(1e9, 0)}, 0)
			}
			kind := r.FormValue("grant_type") + r.FormValue("client_assertion_type")
			if err != nil || claims.Subject != tc.subject || claims.ID == "" || !strings.HasSuffix(kind, "-type:jwt-bearer") {
				t.Errorf("%s: got %s with %+v, %v", name, kind, claims, err)
			} else if h := token.Headers[0]; h.KeyID != "k1" || h.ExtraHeaders["x5t"] == nil || h.ExtraHeaders["x5t#S256"] == nil {
				t.Errorf("%s: the header is %+v", name, h)
			}
			fmt.Fprint(w, `{"access_token":"t"}`)
		})
		r.want("", "t")
	}
	wrong := newRig(t, Config{Secrets: secrets{"KEY": testkit.Issue(t, nil, testkit.Wanted{}).PKCS}}, grant+`,"assertion":{"key":{"ref":"env:KEY"},"algorithm":"RS256"}`, nil)
	if _, err := wrong.Token(t.Context(), "login", ""); err == nil || !strings.Contains(err.Error(), "check assertion.algorithm") {
		t.Errorf("RS256 with an ECDSA key: %v", err)
	}
}
