package app_test

import (
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/frontend/api"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/release"
	"signalbox.internal/node/nodetest"
)

// signInToRelease starts a node of a commit, and returns its cluster once the app has read the status.
func signInToRelease(t *testing.T, commit string) (*rig, api.Cluster) {
	t.Helper()
	testkit.Needs(t, testkit.Chaos)
	p := nodetest.Up(t, testkit.BinaryOf(t, commit), t.TempDir())
	r := start(t, "", nil)
	id := r.add(p.Link, nil).ID
	ok[api.Cluster](r, r.do("POST", "/api/clusters/"+id+"/sign-in", api.SignIn{Token: p.Token}))
	return r, r.until(id, func(c api.Cluster) bool { return c.Status != nil })
}

func TestThePreviousReleaseIsManaged(t *testing.T) {
	r, c := signInToRelease(t, "8f45da4")
	if status := c.Status.Status; c.Unsupported != nil || status.Version != release.Previous.Version() || status.Health == nil {
		t.Fatalf("got %+v with %+v, want a managed cluster of the previous release", c.Unsupported, status)
	}
	v1 := "/api/clusters/" + c.ID + "/v1"
	for _, path := range []string{"/todo", "/project", "/drift"} {
		ok[any](r, r.do("GET", v1+path, nil))
	}
	// The pages show their general message for this text.
	if got := r.do("POST", v1+"/route-of-a-later-release", "{}"); got.status != http.StatusNotFound || !strings.Contains(got.body, `"detail":"`+adminapi.TextUnknownPath) {
		t.Errorf("an unknown route returned %d %s", got.status, got.body)
	}
}

func TestAnOlderReleaseIsOfferedTheUpgrade(t *testing.T) {
	r, c := signInToRelease(t, "e047736")
	want := api.UnsupportedRelease{Version: "1.0.0+3068.ge047736", Next: release.Previous.Version(), RemoteUpgrade: true}
	if c.Unsupported == nil || *c.Unsupported != want {
		t.Fatalf("got %+v, want %+v", c.Unsupported, want)
	}
	v1 := "/api/clusters/" + c.ID + "/v1"
	r.rejectedFor(r.do("POST", v1+"/merge/plan", "{}"), base.CauseUnsupportedRelease)
	for _, path := range []string{"/status", "/upgrade/cluster", "/upgrade/cluster/members"} {
		ok[any](r, r.do("GET", v1+path, nil))
	}
}
