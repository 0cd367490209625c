package app_test

import (
	"errors"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/frontend/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/keyapi"
)

// A cluster that replaces its authority stays up and signed in; one that was closed
// meanwhile finds a foreign authority, and says so.
func TestAuthorityIsReplaced(t *testing.T) {
	testkit.Needs(t, testkit.Integration) // key replacement takes several seconds
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	addAda(t, n)
	open, closed := start(t, "", nil), start(t, "", nil)
	id, other := open.add(n.Link, nil).ID, closed.add(n.Link, nil).ID
	open.until(id, up)
	closed.until(other, up)
	closed.stop()
	before := open.cluster(id).Fingerprint
	ok[api.Cluster](open, open.do("POST", "/api/clusters/"+id+"/sign-in", api.SignIn{Account: "ada", Password: password}))
	replacing, err := n.API.Call(t.Context(), keyapi.ReplaceKeysOp, wire.WithBody(keyapi.ReplaceKeys{KeepTokens: true}))
	if err != nil {
		t.Fatal(err)
	}
	now := open.until(id, func(c api.Cluster) bool {
		open.do("GET", "/api/clusters", nil) // somebody looks at it
		return c.Fingerprint != before && c.Fingerprint == "sha256:"+replacing.Authority && up(c)
	})
	if now.SignedInAs != "ada" {
		t.Errorf("it is %+v", now)
	}
	nodetest.Eventually(t, func() error {
		now, err := nodetest.NewClient(t, n.Control, n.CA, n.Token).Call(t.Context(), keyapi.GetKeyReplacement, wire.None{})
		if err == nil && !now.Over() {
			err = errors.New("it is at " + now.Step)
		}
		return err
	})
	open.stop()
	again := start(t, open.dir, nil)
	again.until(id, up)
	late := start(t, closed.dir, nil)
	if c := late.until(other, down); c.ForeignAuthority != now.Fingerprint {
		t.Errorf("an app that was closed says %+v", c)
	}
}
