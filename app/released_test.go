package app_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/app"
	"signalbox.internal/build/testkit"
	"signalbox.internal/frontend/api"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
)

// releasedFolder is a temporary copy of a folder that a released app has written.
type releasedFolder struct {
	name, dir string
	written   time.Time
}

// releasedFolders unpacks each release's desktop.tar.gz, which has one or more folders of the app.
func releasedFolders(t *testing.T) (folders []releasedFolder) {
	t.Helper()
	archives, err := filepath.Glob("../build/released/*/desktop.tar.gz")
	if err != nil || len(archives) == 0 {
		t.Fatalf("there are no released folders: %v", err)
	}
	for _, archive := range archives {
		root := t.TempDir()
		written := unpack(t, archive, root)
		for _, dir := range testkit.Glob(t, root, "desktop*") {
			replaceURLs(t, filepath.Join(dir, "clusters.json"))
			name := filepath.Base(filepath.Dir(archive)) + "/" + filepath.Base(dir)
			folders = append(folders, releasedFolder{name: name, dir: dir, written: written})
		}
	}
	return folders
}

// The folder of a released desktop app opens whole: its clusters, what was last known of
// them, the credentials, the settings and the rollouts.
func TestReleasedFolder(t *testing.T) {
	t.Parallel()
	for _, folder := range releasedFolders(t) {
		t.Run(folder.name, func(t *testing.T) {
			t.Parallel()
			stored := map[string]any{} // by path; read first, because the app rewrites the states
			for _, pattern := range []string{"*.json", "state/*.json", "rollouts/*", "local/local.json"} {
				for _, path := range testkit.Glob(t, folder.dir, pattern) {
					stored[filepath.ToSlash(path[len(folder.dir)+1:])] = readJSON(t, path)
				}
			}
			age := time.Since(folder.written)
			r := startWith(t, folder.dir, noRing(), func(cfg *app.Config) {
				cfg.Now = func() time.Time { return time.Now().Add(-age) } // sign-ins expire
			})
			r.checkReleasedCredentials()
			for path, content := range stored {
				r.checkReleasedFile(path, content)
			}
			if notice := ok[api.AppInfo](r, r.do("GET", "/api/app", nil)).Notice; notice != "" {
				t.Errorf("the app reports: %s", notice)
			}
		})
	}
}

// checkReleasedCredentials expects a sign-in at the cluster Keep, after unlocking unless there is a key file.
func (r *rig) checkReleasedCredentials() {
	r.t.Helper()
	list := ok[adminapi.List[api.Cluster]](r, r.do("GET", "/api/clusters", nil)).Items
	if len(list) == 0 || list[0].Name != "Keep" || list[0].Status == nil {
		r.t.Fatalf("the clusters are %+v", list)
	}
	file := filepath.Join(r.dir, "secrets.json")
	before := readJSON(r.t, file)
	if _, err := os.Stat(file + ".key"); err != nil {
		if got := r.do("POST", "/api/vault/unlock", api.UnlockVault{Passphrase: "wrong horse"}); got.status < 400 {
			r.t.Errorf("a wrong passphrase returned %d", got.status)
		}
		ok[api.Vault](r, r.do("POST", "/api/vault/unlock", api.UnlockVault{Passphrase: "correct horse battery staple"}))
	}
	r.until(list[0].ID, func(c api.Cluster) bool { return c.SignedInAs != "" })
	if vault := ok[api.Vault](r, r.do("GET", "/api/vault", nil)); vault.Locked || vault.Problem != "" {
		r.t.Errorf("the vault is %+v", vault)
	}
	if !reflect.DeepEqual(readJSON(r.t, file), before) {
		r.t.Error("opening has changed the credentials' file")
	}
}

// checkReleasedFile expects the app's API to return what a file contains.
func (r *rig) checkReleasedFile(path string, content any) {
	r.t.Helper()
	get := func(route string) any { return ok[any](r, r.do("GET", "/api/"+route, nil)) }
	folder, name := filepath.Split(path)
	id, extension, _ := strings.Cut(name, ".")
	var got, want any
	switch {
	case path == "clusters.json":
		got, want = field(get("clusters"), "items"), field(content, "clusters")
	case path == "settings.json":
		got, want = field(get("settings"), "idle_lock_minutes"), field(content, "idle_lock_minutes")
	case path == "local/local.json":
		got, want = field(get("local"), "cluster"), field(content, "cluster")
	case folder == "state/":
		known := field(get("clusters/"+id), "status")
		got = []any{field(known, "status"), field(known, "nodes")}
		want = []any{field(content, "status"), field(content, "nodes")}
	case folder == "rollouts/" && extension == "export":
		got, want = get("rollouts/"+id+"/export"), content
	case folder == "rollouts/":
		want = field(content, "rollout")
		for _, rollout := range ok[adminapi.List[any]](r, r.do("GET", "/api/rollouts", nil)).Items {
			if field(rollout, "id") == id {
				got = rollout
			}
		}
	}
	if !includes(got, want) {
		r.t.Errorf("%s has\n%v\nbut the app returns\n%v", path, want, got)
	}
}

// A released local cluster starts with today's node, under its entry in the list and with its stored sign-in.
func TestReleasedLocalCluster(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	started := 0
	for _, folder := range releasedFolders(t) {
		// A node that last ran over a year ago distrusts the system clock for a minute.
		if os.Remove(filepath.Join(folder.dir, "local", "node", "data", "clock.json")) != nil {
			continue
		}
		var builder nodetest.Builder
		t.Cleanup(builder.Remove)
		r := startWith(t, folder.dir, noRing(), func(cfg *app.Config) { cfg.NodeBinary = builder.Binary(t) })
		ok[api.Vault](r, r.do("POST", "/api/vault/unlock", api.UnlockVault{Passphrase: "correct horse battery staple"}))
		before := ok[app.LocalCluster](r, r.do("GET", "/api/local", nil))
		var local app.LocalCluster
		testkit.Eventually(t, "the local cluster starts", func() bool { // the app may not be running yet
			response := r.do("POST", "/api/local/start", app.StartLocal{})
			if response.status == http.StatusOK {
				local = ok[app.LocalCluster](r, response)
			}
			return local.Running
		})
		if local.Cluster != before.Cluster {
			t.Errorf("%s: the local cluster changed from %+v to %+v", folder.name, before, local)
		}
		ok[any](r, r.do("GET", "/api/clusters/"+local.Cluster+"/v1/definitions/channel/shop.status", nil))
		if got := nodetest.Do(t, "GET", local.Traffic+"/shop/status", ""); !strings.Contains(got.Body, "open") {
			t.Errorf("%s: the channel returned %d %s", folder.name, got.Status, got.Body)
		}
		started++
	}
	if started == 0 {
		t.Error("no release has a local cluster")
	}
}

func readJSON(t *testing.T, path string) (content any) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, &content)
	}
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// field returns a field of a decoded JSON object, or nil.
func field(value any, name string) any {
	object, _ := value.(map[string]any)
	return object[name]
}

// includes reports whether a decoded JSON value has everything that want has. Objects may have more fields.
func includes(got, want any) bool {
	switch want := want.(type) {
	case nil:
		return true
	case map[string]any:
		for name, value := range want {
			if !includes(field(got, name), value) {
				return false
			}
		}
		return true
	case []any:
		list, _ := got.([]any)
		return slices.EqualFunc(list, want, includes)
	}
	return got == want
}

// replaceURLs points the saved clusters at a reserved port, because the app connects to them.
func replaceURLs(t *testing.T, path string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	text = regexp.MustCompile(`https://[^"]+`).ReplaceAll(text, []byte(deadURL(t)))
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
}

// unpack extracts the regular files of a tar.gz archive into dir, and returns the time of the newest.
func unpack(t *testing.T, archive, dir string) (newest time.Time) {
	t.Helper()
	packed, err := os.ReadFile(archive)
	if err != nil {
		t.Fatal(err)
	}
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return newest
		}
		if err != nil {
			t.Fatal(err)
		}
		if h.Typeflag != tar.TypeReg {
			continue
		}
		if h.ModTime.After(newest) {
			newest = h.ModTime
		}
		text, err := io.ReadAll(r)
		path := filepath.Join(dir, filepath.FromSlash(h.Name))
		if err := errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, text, h.FileInfo().Mode().Perm())); err != nil {
			t.Fatal(err)
		}
	}
}
