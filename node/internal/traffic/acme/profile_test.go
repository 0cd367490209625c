package acme

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/traffic/acme/acmetest"
	"signalbox.internal/node/wire/acmeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

const shortLife = 160 * time.Hour

var letsEncryptProfiles = map[string]time.Duration{"tlsserver": 45 * day, addressProfile: shortLife}

func TestChooseProfile(t *testing.T) {
	t.Parallel()
	offered := map[string]any{"classic": "", addressProfile: ""}
	for name, c := range map[string]struct {
		host, profile string
		offered       map[string]any
		want, code    string
	}{
		"name":                 {"shop.example", "", offered, "", ""},
		"address":              {"2001:db8::1", "", offered, addressProfile, ""},
		"address, other CA":    {"192.0.2.1", "", map[string]any{"server": ""}, "", ""},
		"address, own profile": {"192.0.2.1", "classic", offered, "classic", ""},
		"unknown":              {"shop.example", "modern", offered, "", unknownProfile.Code},
		"none offered":         {"shop.example", "classic", nil, "", noProfiles.Code},
	} {
		got, err := chooseProfile(&odb.ACMERules{Hosts: []string{"www.example", c.host}, Profile: c.profile}, c.offered)
		if got != c.want || (err != nil) != (c.code != "") || err != nil && !message.CauseOf(err).Is(c.code) {
			t.Errorf("%s: got %q and %v, want %q and the code %q", name, got, err, c.want, c.code)
		}
	}
}

func testProfiles(t *testing.T) {
	s := newSite(t, acmetest.Config{Profiles: letsEncryptProfiles})
	s.define(object{"profile": "modern"})
	if r := s.awaitFailure(unknownProfile.Code); !strings.Contains(r.Problem.Text, "default, shortlived, tlsserver") {
		t.Errorf("%q does not list the CA's profiles", r.Problem.Text)
	}
	s.wantRequests(acmetest.NewOrderPath, 0)
	for profile, want := range letsEncryptProfiles {
		s.define(object{"profile": profile})
		if got := time.Until(s.await(acmeapi.StateActive).Certificate.Until); got.Round(time.Hour) != want {
			t.Errorf("the profile %s gives a lifetime of %s, want %s", profile, got, want)
		}
	}
}

// An address gets a certificate for six days, whose expiry is no finding while it is renewed in time.
func testShortLived(t *testing.T) {
	s := newSite(t, acmetest.Config{Profiles: letsEncryptProfiles})
	s.ca.Inject(func(w http.ResponseWriter, r *http.Request, pebble http.Handler) {
		s.setDate(w)
		if _, payload := signedParts(r); !strings.Contains(payload, `"profile":"shortlived"`) {
			failAt(acmetest.NewOrderPath, 400, "rejectedIdentifier", "")(w, r, pebble)
			return
		}
		pebble.ServeHTTP(w, r)
	})
	s.define(object{"hosts": []string{"localhost", "127.0.0.1"}})
	r, serial := s.await(acmeapi.StateActive), s.active()
	if left := r.Certificate.Until.Sub(r.RenewAt); left < shortLife/4-time.Minute || time.Until(r.RenewAt) < day {
		t.Errorf("renews at %s, %s before the expiry", r.RenewAt, left)
	}
	served := s.port.InUse()[0]
	if !served.RenewsAutomatically(r.RenewAt.Add(12*time.Hour)) || served.RenewsAutomatically(r.Certificate.Until.Add(-day)) {
		t.Error("the expiry must be a finding on the last day, and not until 12 hours after the renewal time")
	}
	s.skew.Store(int64(time.Until(r.RenewAt) + time.Minute))
	testkit.Eventually(t, "the certificate is renewed", func() bool { return s.served("127.0.0.1", s.ca.Roots()) != serial })
}
