package app_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/app"
	"signalbox.internal/build/testkit"
	"signalbox.internal/frontend/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/signinapi"
)

// interruptedRing fails to store the result of a renewal, as if the app had exited before the response arrived.
type interruptedRing struct {
	*ring
	interrupted atomic.Bool
}

func (r *interruptedRing) Set(name, secret string) error {
	if r.interrupted.Load() && strings.Contains(secret, `"renewal"`) && !strings.Contains(secret, `"next"`) {
		return errors.New("interrupted")
	}
	return r.ring.Set(name, secret)
}

func renewableTokens(t *testing.T, n *nodetest.Node) (found []accessapi.Token) {
	t.Helper()
	tokens, err := n.API.List(t.Context(), accessapi.ListTokens, wire.None{})
	if err != nil {
		t.Fatal(err)
	}
	for _, token := range tokens {
		if token.Note == "renewable sign-in" {
			found = append(found, token)
		}
	}
	return found
}

func TestSignInIsRenewed(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"sign_in_lifetime": "10d"}})
	addAda(t, n)
	keys, at, dir := &interruptedRing{ring: newRing()}, newClock(), ""
	open := func() *rig {
		r := startWith(t, dir, keys, func(cfg *app.Config) { cfg.Now = at.now })
		dir = r.dir
		return r
	}
	r := open()
	id := r.add(n.Link, nil).ID
	path := "/api/clusters/" + id
	signIn := func() api.Cluster {
		return ok[api.Cluster](r, r.do("POST", path+"/sign-in", api.SignIn{Account: "ada", Password: password}))
	}
	if left := time.Until(*signIn().Expires); left < 239*time.Hour || left > 240*time.Hour {
		t.Errorf("the sign-in ends in %v, want 10 days", left)
	}
	current := renewableTokens(t, n)
	expectRenewal := func(when string) {
		t.Helper()
		var wg sync.WaitGroup
		for range 4 {
			wg.Go(func() {
				if got := r.do("GET", path+"/v1/me", nil); got.status != http.StatusOK {
					t.Errorf("%s: %d %s", when, got.status, got.body)
				}
			})
		}
		wg.Wait()
		before := current
		if current = renewableTokens(t, n); len(current) != 1 || current[0].ID != before[0].ID || !current[0].Created.After(before[0].Created) {
			t.Fatalf("%s: the tokens changed from %v to %v, want one renewed token", when, before, current)
		}
	}
	r.stop()
	at.add(72 * time.Hour)
	r = open()
	expectRenewal("after a weekend")

	keys.interrupted.Store(true)
	at.add(7 * time.Hour)
	r.do("GET", path+"/v1/me", nil)
	r.until(id, func(c api.Cluster) bool { return c.SignedInAs == "" && strings.Contains(c.SignInEnded, "keeps trying") })
	r.stop()
	keys.interrupted.Store(false)
	r = open()
	expectRenewal("after a lost response")

	var stored struct{ Token, Renewal string }
	for _, text := range keys.snapshot() {
		if json.Unmarshal([]byte(text), &stored) == nil && stored.Renewal != "" {
			break
		}
	}
	r.nowhere(stored.Token, stored.Renewal)
	r.refused(r.do("POST", path+"/v1/session/renew", signinapi.RenewSignIn{}), http.StatusForbidden, api.CodeNotHere)

	if _, err := n.API.Call(t.Context(), accessapi.UpdateAccountOp, wire.WithNameAndBody("ada", accessapi.UpdateAccount{Role: "admin", Password: new(password)})); err != nil {
		t.Fatal(err)
	}
	at.add(7 * time.Hour)
	r.refused(r.do("GET", path+"/v1/me", nil), http.StatusUnauthorized, api.CodeSignedOut)
	if left := renewableTokens(t, n); len(left) != 0 {
		t.Errorf("after a password change, %v is still listed", left)
	}

	signIn()
	if err := n.API.Do(t.Context(), accessapi.DeleteToken, wire.ID{ID: renewableTokens(t, n)[0].ID}); err != nil {
		t.Fatal(err)
	}
	r.until(id, func(c api.Cluster) bool {
		at.add(10 * time.Second) // a renewal that overlapped the revocation is retried only after this long
		r.do("GET", path+"/v1/me", nil)
		return c.SignedInAs == "" && strings.Contains(c.SignInEnded, "revoked")
	})
}

func (r *ring) snapshot() (values []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, value := range r.values {
		values = append(values, value)
	}
	return values
}

// A claim's token is replaced at once. A request that used it after its revocation would end the new sign-in.
func TestTokenIsReplacedBeforeItIsRevoked(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	code, err := n.API.Call(t.Context(), signinapi.NewClaimCode, wire.None{})
	if err != nil {
		t.Fatal(err)
	}
	r := start(t, "", nil)
	id := r.add(n.Link, nil).ID
	path := "/api/clusters/" + id
	var afterRevocation reply
	t.Cleanup(r.app.Intercept(id, func(request *http.Request, next http.RoundTripper) (*http.Response, error) {
		response, err := next.RoundTrip(request)
		if request.Method == http.MethodDelete {
			afterRevocation = r.do("GET", path+"/v1/me", nil)
		}
		return response, err
	}))
	ok[api.Cluster](r, r.do("POST", path+"/claim", signinapi.Claim{Code: code.Code, Name: "grace", Password: password}))
	ok[signinapi.Me](r, afterRevocation)
	ok[signinapi.Me](r, r.do("GET", path+"/v1/me", nil))
}

// observedRing calls a function once, before it stores the next credential.
type observedRing struct {
	*ring
	beforeSet atomic.Pointer[func()]
}

func (r *observedRing) Set(name, secret string) error {
	if f := r.beforeSet.Swap(nil); f != nil {
		(*f)()
	}
	return r.ring.Set(name, secret)
}

func TestRejectionOfTheOldTokenKeepsANewSignIn(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	addAda(t, n)
	keys := &observedRing{ring: newRing()}
	r := start(t, "", keys)
	id := r.add(n.Link, nil).ID
	path := "/api/clusters/" + id
	ok[api.Cluster](r, r.do("POST", path+"/sign-in", api.SignIn{Token: n.Token}))
	var stale sync.WaitGroup
	keys.beforeSet.Store(new(func() {
		stale.Go(func() { r.app.Reject(t.Context(), id, n.Token) })
		<-time.After(100 * time.Millisecond) // a slow key ring is the subject
	}))
	ok[api.Cluster](r, r.do("POST", path+"/sign-in", api.SignIn{Account: "ada", Password: password}))
	stale.Wait()
	ok[signinapi.Me](r, r.do("GET", path+"/v1/me", nil))
}
