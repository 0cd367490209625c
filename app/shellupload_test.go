package app_test

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/app"
	"signalbox.internal/build/testkit"
	"signalbox.internal/frontend/api"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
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
	if got := ok[adminapi.List[base.UpgradeBinary]](r, r.do("POST", "/api/shell/upload-binaries", ask)); len(got.Items) != 0 {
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

func TestUploadProgress(t *testing.T) {
	t.Parallel()
	const size = 200 << 20 // more than the sockets buffer
	dir, p := t.TempDir(), &person{}
	p.picks = []string{filepath.Join(dir, "signalbox")}
	write(t, dir, "signalbox", "signalbox.minisig")
	if err := os.Truncate(p.picks[0], size); err != nil {
		t.Fatal(err)
	}
	r := startIn(t, "", p)
	stalled, reject := context.WithCancel(t.Context())
	c := addMockCluster(t, r, func(w http.ResponseWriter, req *http.Request) {
		if !strings.HasSuffix(req.URL.Path, "/binaries") {
			w.Header().Set("Content-Type", "application/json")
			_, _ = w.Write([]byte(`{"role":"admin"}`))
			return
		}
		<-stalled.Done()
		w.WriteHeader(http.StatusConflict)
	})
	ok[api.Cluster](r, r.do("POST", "/api/clusters/"+c.ID+"/sign-in", api.SignIn{Token: "sbt_mock"}))
	ask := app.UploadBinaries{Cluster: c.ID}
	progress := func() app.UploadProgress {
		return ok[app.UploadProgress](r, r.do("POST", "/api/shell/upload-progress", ask))
	}
	var upload sync.WaitGroup
	upload.Go(func() { r.do("POST", "/api/shell/upload-binaries", ask) })
	testkit.Eventually(t, "a part is sent", func() bool {
		got := progress()
		return got.Size == size && got.Sent > 0 && got.Sent < size
	})
	reject()
	if upload.Wait(); progress() != (app.UploadProgress{}) {
		t.Errorf("after the upload, the progress is %+v", progress())
	}
}
