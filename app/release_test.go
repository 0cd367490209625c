package app_test

import (
	"encoding/base64"
	"io"
	"net/http"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/app"
	"signalbox.internal/frontend/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/release"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/upgradeapi"
)

func TestUnsupportedRelease(t *testing.T) {
	previous, older, first := release.Previous.Version(), (release.Previous - 1).Version(), release.Level(1).Version()
	cases := map[string]struct {
		version string // of the responding node
		other   nodeapi.Node
		want    *api.UnsupportedRelease
	}{
		"current":                 {version: release.Current.Version()},
		"previous":                {version: previous},
		"without a version":       {version: "dev"},
		"older":                   {version: older, want: &api.UnsupportedRelease{Version: older, Next: previous, RemoteUpgrade: true}},
		"without remote upgrades": {version: older, other: nodeapi.Node{State: "up", Version: first}, want: &api.UnsupportedRelease{Version: first, Next: previous}},
		"partly upgraded":         {version: previous, other: nodeapi.Node{State: "up", Version: older}, want: &api.UnsupportedRelease{Version: older, Next: previous, RemoteUpgrade: true}},
		"an older node is down":   {version: previous, other: nodeapi.Node{State: "down", Version: older}},
	}
	for name, c := range cases {
		if got := app.UnsupportedReleaseOf(c.version, c.other); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

// upload sends a file with a signature that names it, but is not valid.
func (r *rig) upload(id, name string) reply {
	signature := "untrusted comment: test\nAAAA\ntrusted comment: file:" + name + "\thashed\nAAAA\n"
	return r.do("POST", "/api/clusters/"+id+"/v1/upgrade/cluster/binaries", "binary",
		"Content-Type", "application/octet-stream", upgradeapi.SignatureHeader, base64.StdEncoding.EncodeToString([]byte(signature)))
}

// rejectedFor checks that the app has rejected a request because of the cluster's release.
func (r *rig) rejectedFor(got reply, cause string) {
	r.t.Helper()
	r.refused(got, http.StatusForbidden, api.CodeUnsupportedRelease)
	if !strings.Contains(got.body, `"diagnosis":{"code":"`+cause+`"`) {
		r.t.Errorf("got %s, want the cause %s", got.body, cause)
	}
}

func TestAnUnsupportedClusterIsOnlyUpgraded(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	r := start(t, "", nil)
	id := r.add(n.Link, nil).ID
	v1 := "/api/clusters/" + id + "/v1"
	var upgraded atomic.Bool
	var uploads atomic.Int64
	t.Cleanup(r.app.Intercept(id, func(request *http.Request, next http.RoundTripper) (*http.Response, error) {
		if strings.HasSuffix(request.URL.Path, "/binaries") {
			uploads.Add(1)
		}
		if upgraded.Load() || !strings.HasSuffix(request.URL.Path, "/status") {
			return next.RoundTrip(request)
		}
		status := `{"version":"` + (release.Previous - 1).Version() + `"}`
		header := http.Header{"Content-Type": {"application/json"}}
		return &http.Response{StatusCode: http.StatusOK, Request: request, Header: header, Body: io.NopCloser(strings.NewReader(status))}, nil
	}))
	ok[api.Cluster](r, r.do("POST", "/api/clusters/"+id+"/sign-in", api.SignIn{Token: n.Token}))
	r.until(id, func(c api.Cluster) bool { return c.Unsupported != nil })

	r.rejectedFor(r.do("GET", v1+"/project", nil), base.CauseUnsupportedRelease)
	r.rejectedFor(r.do("POST", v1+"/merge", "{}"), base.CauseUnsupportedRelease)
	ok[any](r, r.do("GET", v1+"/upgrade/cluster/members", nil))
	r.rejectedFor(r.upload(id, "signalbox-"+release.Current.Version()+"+9000.g0123abc-windows-amd64.exe"), base.CauseReleaseSkipped)
	if got := uploads.Load(); got != 0 {
		t.Errorf("%d uploads of a binary that skips a release, want none", got)
	}
	r.upload(id, "signalbox-"+release.Previous.Version()+"-linux-amd64")
	r.upload(id, "signalbox")
	if got := uploads.Load(); got != 2 {
		t.Errorf("%d uploads of the next release and of an unknown one, want 2", got)
	}

	upgraded.Store(true)
	r.do("POST", "/api/clusters/"+id+"/retry", nil)
	r.until(id, func(c api.Cluster) bool { return c.Unsupported == nil })
	ok[any](r, r.do("GET", v1+"/project", nil))
}
