package app_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"signalbox.internal/frontend/api"
	"signalbox.internal/node/admin/client"
)

// The folder of a released desktop app opens whole: its clusters, what was last known of
// them, and the credentials behind their passphrase.
func TestReleasedFolder(t *testing.T) {
	t.Parallel()
	archives, err := filepath.Glob("../build/released/*/desktop.tar.gz")
	if err != nil || len(archives) == 0 {
		t.Fatalf("there are no released folders: %v", err)
	}
	for _, archive := range archives {
		dir := t.TempDir()
		unpack(t, archive, dir)
		dir = filepath.Join(dir, "desktop")
		replaceURLs(t, filepath.Join(dir, "clusters.json"))
		r := start(t, dir, noRing())
		list := ok[client.List[api.Cluster]](r, r.do("GET", "/api/clusters", nil)).Items
		if len(list) != 1 || list[0].Name != "Keep" || list[0].Colour != "#117788" || !list[0].Protected || list[0].Status == nil {
			t.Fatalf("%s has the clusters %+v", archive, list)
		}
		before, err := os.ReadFile(filepath.Join(dir, "secrets.json"))
		if err != nil {
			t.Fatal(err)
		}
		if got := r.do("POST", "/api/vault/unlock", api.UnlockVault{Passphrase: "wrong horse"}); got.status < 400 {
			t.Errorf("a wrong passphrase was answered %d", got.status)
		}
		ok[api.Vault](r, r.do("POST", "/api/vault/unlock", api.UnlockVault{Passphrase: "correct horse battery staple"}))
		if got := r.cluster(list[0].ID); got.SignedInAs == "" {
			t.Errorf("after unlocking nobody is signed in: %+v", got)
		}
		if after, err := os.ReadFile(filepath.Join(dir, "secrets.json")); err != nil || string(after) != string(before) {
			t.Errorf("opening changed the credentials' file: %v", err)
		}
	}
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

// unpack extracts the regular files of a tar.gz archive into dir.
func unpack(t *testing.T, archive, dir string) {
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
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		if h.Typeflag != tar.TypeReg {
			continue
		}
		text, err := io.ReadAll(r)
		path := filepath.Join(dir, filepath.FromSlash(h.Name))
		if err := errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, text, h.FileInfo().Mode().Perm())); err != nil {
			t.Fatal(err)
		}
	}
}
