package folder

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/windows"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/odb/hostfs"
)

// linkWith returns a folder whose files contain their own names.
func linkWith(t *testing.T, names ...string) *link {
	t.Helper()
	l := &link{root: t.TempDir(), below: "."}
	for _, name := range names {
		path := `\\?\` + l.root + `\` + name // the prefix permits any name that a partner's client could create
		if err := os.WriteFile(path, []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { os.Remove(path) })
	}
	return l
}

func wantOnly(t *testing.T, l *link, name string) {
	t.Helper()
	if all, err := l.List(t.Context(), "."); err != nil || len(all) != 1 || all[0].Name != name || all[0].Size != int64(len(name)) {
		t.Errorf("the folder contains %v, %v; want only %s", all, err, name)
	}
}

func TestForbiddenNames(t *testing.T) {
	l := linkWith(t, "a")
	for _, name := range []string{"a:stream", "a.", "nul", "aux/a.json", "why?"} {
		_, uploadErr := file.Upload(t.Context(), l, name, strings.NewReader("other"))
		_, openErr := l.Open(t.Context(), name)
		for i, err := range []error{uploadErr, openErr, l.Rename(t.Context(), "a", name), l.Replace(t.Context(), "a", name), l.Remove(t.Context(), name)} {
			if !errors.Is(err, hostfs.ErrForbiddenName) {
				t.Errorf("%s, operation %d: got %v, want a forbidden name", name, i, err)
			}
		}
		wantOnly(t, l, "a")
	}
}

func TestForbiddenNameFromPartner(t *testing.T) {
	l := linkWith(t, "aux.csv")
	if err := l.Replace(t.Context(), "aux.csv", "claimed"); !errors.Is(err, hostfs.ErrForbiddenName) {
		t.Errorf("got %v, want a forbidden name", err)
	}
	wantOnly(t, l, "aux.csv")
}

func TestRenameStaysInFolder(t *testing.T) {
	l := linkWith(t, "a")
	if err := l.Rename(t.Context(), "a", `..\a`); err == nil {
		t.Error("the file has left the folder")
	}
	wantOnly(t, l, "a")
}

func TestBusyFile(t *testing.T) {
	l := linkWith(t, "a")
	scanner, err := windows.CreateFile(windows.StringToUTF16Ptr(filepath.Join(l.root, "a")), windows.GENERIC_READ, 0, nil, windows.OPEN_EXISTING, 0, 0)
	if err != nil {
		t.Fatal(err)
	}
	testkit.Bubble(t, func(t *testing.T) {
		for _, waits := range []bool{true, false} {
			start := time.Now()
			if err := l.Rename(t.Context(), "a", "b"); !hostfs.IsBusy(err) || time.Now().After(start) != waits {
				t.Errorf("got %v after %v; want a busy file, and a wait: %v", err, time.Since(start), waits)
			}
		}
		wantOnly(t, l, "a")
		time.AfterFunc(time.Second, func() { windows.CloseHandle(scanner) })
		if got, err := l.Read(t.Context(), "a", 0, 1); err != nil || string(got) != "a" {
			t.Errorf("got %q, %v; want a", got, err)
		}
		if err := l.Rename(t.Context(), "a", "b"); err != nil {
			t.Error(err)
		}
	})
}

func TestOneNodeClaimsAFile(t *testing.T) {
	l := linkWith(t, "a")
	dir, err := os.Open(l.root)
	if err != nil {
		t.Fatal(err)
	}
	defer dir.Close()
	first, err := openForRename(dir, "a")
	if err != nil {
		t.Fatal(err)
	}
	testkit.Bubble(t, func(t *testing.T) {
		time.AfterFunc(time.Second, func() {
			if err := errors.Join(setName(first, dir, "1", 0), windows.CloseHandle(first)); err != nil {
				t.Error(err)
			}
		})
		if err := l.Replace(t.Context(), "a", "2"); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("the second node got %v, want a missing file", err)
		}
	})
	wantOnly(t, l, "1")
}
