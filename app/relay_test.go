//go:build unix

package app_test

import (
	"errors"
	"testing"

	"signalbox.internal/app"
	"signalbox.internal/build/testservers"
	"signalbox.internal/frontend/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/signinapi"
)

func TestClusterBehindRelay(t *testing.T) {
	relay := testservers.OpenSSHRelay(t)
	address := relay.SSHURL(t)
	n := nodetest.Start(t, nodetest.Options{})
	n.Apply(relay.Tunnel())
	r := start(t, t.TempDir(), newRing())
	nodetest.Eventually(t, func() error {
		if shown := ok[app.Parsed](r, r.do("POST", "/api/clusters/parse", app.Paste{Link: address})).Shown; !shown.Reachable {
			return errors.New(shown.Why)
		}
		return nil
	})
	c := r.add(n.Link, func(s *app.SaveCluster) { s.URLs = []string{deadURL(t), address} })
	base := "/api/clusters/" + c.ID
	ok[api.Cluster](r, r.do("POST", base+"/sign-in", api.SignIn{Token: n.Token}))
	if got := r.until(c.ID, func(c api.Cluster) bool { return c.Status != nil }); got.URL != address {
		t.Errorf("the app uses %s, want %s", got.URL, address)
	}
	ok[signinapi.Me](r, r.do("GET", base+"/v1/me", nil))
}
