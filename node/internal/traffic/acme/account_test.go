package acme

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	protocol "github.com/mholt/acmez/v3/acme"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/traffic/acme/acmetest"
	"signalbox.internal/node/wire/acmeapi"
	"signalbox.internal/odb"
)

var eabKey = strings.Repeat("k-_0", 11)

// signedParts decodes the header and the payload of a request, and leaves its body readable.
func signedParts(r *http.Request) (header, payload string) {
	body, _ := io.ReadAll(r.Body)
	r.Body = io.NopCloser(bytes.NewReader(body))
	var signed struct{ Protected, Payload string }
	json.Unmarshal(body, &signed)
	decode := func(part string) string {
		text, _ := base64.RawURLEncoding.DecodeString(part)
		return string(text)
	}
	return decode(signed.Protected), decode(signed.Payload)
}

// strictCA accepts an EAB key for one account, and denies orders for 127.0.0.9.
type strictCA struct {
	mu       sync.Mutex
	key      string // of that account
	rejected atomic.Int64
}

func (c *strictCA) serve(w http.ResponseWriter, r *http.Request, pebble http.Handler) {
	header, payload := signedParts(r)
	if strings.Contains(payload, "externalAccountBinding") && !c.binds(header) {
		c.rejected.Add(1)
		failAt(acmetest.NewAccountPath, 403, "unauthorized", "")(w, r, pebble)
		return
	}
	if strings.Contains(payload, `"127.0.0.9"`) {
		failAt(acmetest.NewOrderPath, 403, "unauthorized", "")(w, r, pebble)
		return
	}
	pebble.ServeHTTP(w, r)
}

func (c *strictCA) binds(header string) bool {
	var signer struct{ JWK json.RawMessage }
	json.Unmarshal([]byte(header), &signer)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.key == "" {
		c.key = string(signer.JWK)
	}
	return c.key == string(signer.JWK)
}

// newStrictSite fails the test if the node tries to register a second account.
func newStrictSite(t *testing.T) (*site, *strictCA) {
	s, ca := newSite(t, acmetest.Config{EAB: map[string]string{"customer": eabKey}}), &strictCA{}
	s.ca.Inject(ca.serve)
	t.Cleanup(func() {
		if n := ca.rejected.Load(); n > 0 {
			t.Errorf("the node has sent %d registrations with a used EAB key", n)
		}
	})
	return s, ca
}

func bound(hosts ...string) object {
	return object{"eab_key_id": "customer", "eab_key": eabKey, "hosts": hosts}
}

// another returns a definition with the settings of the site's, but for another host.
func (s *site) another(name, host string) odb.Definition {
	rules := maps.Clone(s.spec["acme"].(object))
	rules["hosts"] = []string{host}
	spec, err := json.Marshal(object{"acme": rules})
	check(s, err)
	return odb.Definition{ID: odb.NewID(), Kind: "certificate", Name: name, Spec: spec}
}

func (s *site) awaitAllActive() {
	s.Helper()
	testkit.Eventually(s, "all certificates are active", func() bool {
		for _, r := range s.manager.Renewals() {
			if r.State != acmeapi.StateActive {
				return false
			}
		}
		return true
	})
}

func (s *site) state() state {
	stored, err := smallstate.Record[state]{Cursor: smallstate.ACMEState, Key: s.id}.Load(s.Context(), s.store.Cursors)
	check(s, err)
	return stored
}

// unshare leaves an account only in its definition's state, as release 1.0.0 stores it.
func (s *site) unshare() {
	id := s.state().Account.id()
	check(s, s.manager.withSharedAccount(s.Context(), id, func(ctx context.Context, e *sharedEntry) error {
		return smallstate.ACMEAccounts.Write(ctx, s.store.Cursors, e.fence, odb.CursorEntry{Key: id})
	}))
}

func testDeniedHost(t *testing.T) {
	s, _ := newStrictSite(t)
	s.define(bound("localhost"))
	serial := s.active()
	s.define(bound("localhost", "127.0.0.9"))
	s.awaitFailure(orderDenied.Code)
	s.define(bound("localhost"))
	s.renew()
	if s.active() == serial {
		t.Error("the certificate was not renewed")
	}
}

func testSharedAccount(t *testing.T) {
	s, _ := newStrictSite(t)
	s.pause = &odb.Pause{}
	s.define(bound("localhost"))
	s.others, s.pause = []odb.Definition{s.another("two", "127.0.0.2"), s.another("three", "127.0.0.3")}, nil
	s.apply() // they start together
	s.awaitAllActive()

	s.spec, s.others = nil, nil
	s.apply()
	testkit.Eventually(t, "the certificates are removed", func() bool { return len(s.stored()) == 0 })
	s.restart()
	s.id = odb.NewID()
	s.define(bound("localhost"))
	s.active()
	s.wantRequests(acmetest.NewAccountPath, 1)
}

func testReleasedAccount(t *testing.T) {
	s, _ := newStrictSite(t)
	s.define(bound("localhost"))
	s.active()
	if got, want := s.state().Certificate.Target, s.ca.Directory+" localhost"; got != want {
		t.Errorf("the target is %q, but released certificates have %q", got, want)
	}
	s.unshare()
	s.renew()
	s.active()

	s.others = []odb.Definition{s.another("two", "127.0.0.2")}
	s.apply()
	s.awaitAllActive()
	s.others = nil
	s.apply()
	testkit.Eventually(t, "the second certificate is removed", func() bool { return len(s.stored()) == 1 })

	s.unshare()
	s.spec = nil
	s.apply()
	testkit.Eventually(t, "the certificate is removed", func() bool { return len(s.stored()) == 0 })
	s.id = odb.NewID()
	s.define(bound("localhost"))
	s.active()
	s.wantRequests(acmetest.NewAccountPath, 1)
}

// A deactivated account is replaced once for all definitions, and only when its successor is registered.
func testDeactivatedAccount(t *testing.T) {
	s := newSite(t, acmetest.Config{})
	s.define(nil)
	s.others = []odb.Definition{s.another("two", "127.0.0.2")}
	s.apply()
	s.awaitAllActive()
	old := s.state().Account
	key, err := decodeKey(old.Key)
	check(t, err)
	d := definitions(s.manager.snapshot())[0]
	direct := &attempt{entry: &entry{m: s.manager, id: d.ID}, def: d}
	defer direct.close()
	check(t, direct.connect(t.Context()))
	_, err = direct.client.UpdateAccount(t.Context(), protocol.Account{PrivateKey: key, Location: old.URL, Status: protocol.StatusDeactivated})
	check(t, err)

	s.ca.Inject(failAt(acmetest.NewAccountPath, 403, "unauthorized", ""))
	s.renew()
	s.awaitFailure(acmeapi.CauseAccountRejected)
	if s.state().Account != old {
		t.Error("the account was dropped without a successor")
	}
	s.ca.Inject(nil)
	s.renew()
	s.active()
	_, err = s.manager.Renew(t.Context(), "two")
	check(t, err)
	s.awaitAllActive()
	for _, entry := range s.stored() {
		var stored state
		check(t, json.Unmarshal(entry.Value, &stored))
		if got := stored.Account.URL; got == old.URL || got != s.state().Account.URL {
			t.Errorf("a definition has the account %s, want the one successor of %s", got, old.URL)
		}
	}
}

func testLostRegistration(t *testing.T) {
	s, ca := newStrictSite(t)
	s.ca.Inject(func(w http.ResponseWriter, r *http.Request, pebble http.Handler) {
		if r.URL.Path == acmetest.NewAccountPath {
			ca.serve(httptest.NewRecorder(), r, pebble)
		}
		failAt(acmetest.NewAccountPath, 500, "serverInternal", "")(w, r, pebble)
	})
	s.define(bound("localhost"))
	s.awaitFailure(base.CauseServerError)
	s.ca.Inject(ca.serve)
	s.restart()
	s.renew()
	s.active()
}
