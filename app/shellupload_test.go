package app_test

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/app"
	"signalbox.internal/build/testkit"
	"signalbox.internal/frontend/api"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/nodetest"
)

func TestUploadBinaries(t *testing.T) {
	testkit.Sequential(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	dir, p := t.TempDir(), &person{}
	r := startIn(t, "", p)
	c := r.add(n.Link, nil)
	ok[api.Cluster](r, r.do("POST", "/api/clusters/"+c.ID+"/sign-in", api.SignIn{Token: n.Token}))
	ask := app.UploadBinaries{Cluster: c.ID}
	if got := ok[client.List[client.UpgradeBinary]](r, r.do("POST", "/api/shell/upload-binaries", ask)); len(got.Items) != 0 {
		t.Errorf("a canceled dialog uploaded %+v", got)
	}
	p.picks = []string{filepath.Join(dir, "signalbox")}
	write(t, dir, "signalbox")
	r.refused(r.do("POST", "/api/shell/upload-binaries", ask), http.StatusNotFound, "not_found")
	write(t, dir, "signalbox.minisig")
	got := r.do("POST", "/api/shell/upload-binaries", ask)
	if r.refused(got, http.StatusConflict, "conflict"); !strings.Contains(got.body, "embedded") {
		t.Errorf("got %s, want the node's reason", got.body)
	}

	// A chosen binary is uploaded without another dialog, and a path is not an ID.
	chosen := ok[app.Picked](r, r.do("POST", "/api/shell/choose-binaries", app.PickFiles{}))
	ask.File, p.picks = chosen.Items[0].ID, nil
	r.refused(r.do("POST", "/api/shell/upload-binaries", ask), http.StatusConflict, "conflict")
	ask.File = filepath.Join(dir, "signalbox")
	r.refused(r.do("POST", "/api/shell/upload-binaries", ask), http.StatusNotFound, "not_found")
}
