package hostfs

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newFile(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	check(t, os.WriteFile(path, []byte("content"), 0o600))
	return path
}

func TestRetryEnds(t *testing.T) {
	for temporary, want := range map[bool]time.Duration{false: 0, true: retryLimit} {
		testkit.Bubble(t, func(t *testing.T) {
			start := time.Now()
			err := retry(func() error { return io.EOF }, func(error) bool { return temporary })
			if took := time.Since(start); !errors.Is(err, io.EOF) || took.Truncate(maxDelay) != want {
				t.Errorf("got %v after %v, want EOF after %v", err, took, want)
			}
		})
	}
}

func TestTruncateWhileAppending(t *testing.T) {
	f, err := os.OpenFile(newFile(t), os.O_WRONLY|os.O_APPEND, 0)
	check(t, err)
	defer f.Close()
	check(t, Truncate(f, 3))
	if got, err := ReadFile(f.Name()); err != nil || string(got) != "con" {
		t.Errorf("got %q, %v; want con", got, err)
	}
}

func TestRemoveWhileReading(t *testing.T) {
	path := newFile(t)
	f, err := Open(path)
	check(t, err)
	check(t, Remove(path))
	if got, err := io.ReadAll(f); err != nil || string(got) != "content" {
		t.Errorf("got %q, %v; want content", got, err)
	}
	check(t, f.Close())
	if _, err := Open(path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v, want a missing file", err)
	}
}
