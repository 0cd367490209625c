package testservers

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// initialize fills the directory data of a new database server. create takes seconds, so its
// result is stored in the user's cache directory and copied for later servers. The entry depends
// on the installed program and on settings, which must include all that affects create.
func initialize(t testing.TB, s *Server, data string, settings []string, create func()) {
	t.Helper()
	if err := t.Context().Err(); err != nil {
		t.Fatalf("create the data directory: %v", err)
	}
	template, err := templatePath(s.program, settings)
	if err != nil {
		t.Logf("the data directory is not cached: %v", err)
		create()
		return
	}
	if _, err := os.Stat(template); err == nil {
		if err := copyDirectory(data, template, s.creds); err != nil {
			t.Fatalf("copy the cached data directory: %v; try deleting %s", err, template)
		}
		return
	}
	create()
	if err := storeTemplate(template, data); err != nil {
		t.Logf("the data directory is not cached: %v", err)
	}
}

func templatePath(program string, settings []string) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	info, err := os.Stat(program)
	if err != nil {
		return "", err
	}
	key := sha256.Sum256(fmt.Appendf(nil, "%q %d %d %q", program, info.Size(), info.ModTime().Unix(), settings))
	return filepath.Join(cache, "signalbox-test", fmt.Sprintf("%s-%x", filepath.Base(program), key[:8])), nil
}

// storeTemplate publishes a copy of data atomically. Another process may do so first.
func storeTemplate(template, data string) error {
	if err := os.MkdirAll(filepath.Dir(template), 0o700); err != nil {
		return err
	}
	partial, err := os.MkdirTemp(filepath.Dir(template), "new-")
	if err != nil {
		return err
	}
	if err = os.CopyFS(partial, os.DirFS(data)); err == nil {
		err = os.Rename(partial, template)
	}
	if errors.Is(err, fs.ErrExist) {
		err = nil
	}
	return errors.Join(err, os.RemoveAll(partial))
}

// copyDirectory creates a copy that only the server's user can access.
func copyDirectory(to, from string, creds credential) error {
	if err := os.Mkdir(to, 0o700); err != nil {
		return err
	}
	if err := os.CopyFS(to, os.DirFS(from)); err != nil {
		return err
	}
	return filepath.WalkDir(to, func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return creds.own(path)
	})
}
