package sqldb_test

import (
	"net/url"
	"testing"

	"github.com/ncruces/go-sqlite3"
	"github.com/ncruces/go-sqlite3/driver"
	"github.com/ncruces/go-sqlite3/vfs"

	"signalbox.internal/odb/sqliteuri"
)

// nameRecorder is a file system that records what SQLite asks it to open, and opens nothing.
type nameRecorder struct {
	vfs.VFS
	path, modeOf string
}

func (*nameRecorder) FullPathname(path string) (string, error) { return path, nil }

func (r *nameRecorder) OpenFilename(name *vfs.Filename, flags vfs.OpenFlag) (vfs.File, vfs.OpenFlag, error) {
	r.path, r.modeOf = name.String(), name.URIParameter("modeof")
	return nil, flags, sqlite3.CANTOPEN
}

func TestURIPreservesPath(t *testing.T) {
	got := &nameRecorder{}
	vfs.Register(t.Name(), got)
	defer vfs.Unregister(t.Name())
	for _, path := range []string{
		"/My Data [ü]/a", "/a+b%20c/d?mode=ro&e#f", "//srv/a", "file:a", "/\xff\n",
		`C:\My Data\a`, "C:/a", `\\server\c$\a`, `\\?\C:\a`, `\\?\UNC\server\share\a`,
	} {
		_, err := new(driver.SQLite).Open(sqliteuri.Of(path, url.Values{"vfs": {t.Name()}, "modeof": {path}}))
		if got.path != path || got.modeOf != path {
			t.Errorf("SQLite opened %q with the mode of %q, want %q: %v", got.path, got.modeOf, path, err)
		}
	}
}
