package embedded_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/storage/kv/embedded"
)

// A full disk loses no confirmed write, and rejects further ones until there is space.
func TestFullDisk(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	dir := t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=16m"); err != nil {
		testkit.Missing(t, "cannot mount a small disk: %v", err)
	}
	t.Cleanup(func() { syscall.Unmount(dir, syscall.MNT_DETACH) })
	cfg, filler, value := embedded.Config{File: filepath.Join(dir, "redis.log")}, filepath.Join(dir, "filler"), strings.Repeat("x", 9000)
	synctest.Test(t, func(t *testing.T) {
		d, at := open(t, cfg)
		stop := running(t, d)
		expect(t, d, "SET a 1", "OK")
		synctest.Wait()
		for range 10 { // more than the reserve, within one sync interval
			expect(t, d, "SET burst "+strings.Repeat("x", 400_000), "OK")
			synctest.Wait()
		}
		if err := os.WriteFile(filler, make([]byte, 16<<20), 0o600); !errors.Is(err, syscall.ENOSPC) {
			t.Fatalf("fill the disk: %v", err)
		}
		expect(t, d, "SET b "+value, "OK")
		if got := d.Do("SET", "c", strings.Repeat("x", 3<<20)); got != any(embedded.ErrDiskFull) {
			t.Errorf("a write beyond the reserve returned %v, want %v", got, embedded.ErrDiskFull)
		}
		for range 2 { // before and after a restart
			testkit.Eventually(t, "the full disk is reported", func() bool { return d.DiskError() != nil })
			if got := d.Do("INCR", "a"); got != any(embedded.ErrDiskFull) {
				t.Errorf("a write returned %v, want %v", got, embedded.ErrDiskFull)
			}
			stop()
			d, _ = openAt(t, cfg, at)
			stop = running(t, d)
			expect(t, d, "GET b", value)
		}
		synctest.Wait()
		os.Remove(filler)
		testkit.Eventually(t, "the space is noticed", func() bool { return d.DiskError() == nil })
		expect(t, d, "INCR a", int64(2))
		stop()
	})
}

// Another disk error is reported but blocks no commands, and the log catches up afterwards.
func TestFailingDisk(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	path := filepath.Join(t.TempDir(), "redis.log")
	if err := os.Mkdir(path+".new", 0o700); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) { // the error lasts only until the retry a second later
		d, at := open(t, embedded.Config{File: path})
		stop := running(t, d)
		expect(t, d, "SET a 1", "OK")
		testkit.Eventually(t, "the error is reported", func() bool { return errors.Is(d.DiskError(), syscall.EISDIR) })
		os.Remove(path + ".new")
		expect(t, d, "INCR a", int64(2))
		testkit.Eventually(t, "all is on disk", func() bool { return d.DiskError() == nil })
		stop()
		after, _ := openAt(t, embedded.Config{File: path}, at)
		expect(t, after, "GET a", "2")
	})
}

// A file in another format version is rejected and not modified.
func TestUnknownFile(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "redis.log")
	const text = "signalbox redis 2\nsomething"
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := embedded.Open(embedded.Config{File: path}); err == nil {
		t.Error("it was opened")
	}
	if b, err := os.ReadFile(path); err != nil || string(b) != text {
		t.Errorf("it became %q, %v", b, err)
	}
}
