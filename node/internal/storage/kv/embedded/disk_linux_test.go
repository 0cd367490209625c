package embedded_test

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/storage/kv/embedded"
)

func smallDisk(t *testing.T) (dir string) {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	dir = t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=16m"); err != nil {
		testkit.Missing(t, "cannot mount a small disk: %v", err)
	}
	t.Cleanup(func() { syscall.Unmount(dir, syscall.MNT_DETACH) })
	return dir
}

func fill(t *testing.T, dir string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, "filler"), make([]byte, 17<<20), 0o600); !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("fill the disk: %v", err)
	}
}

// A backlog above the reserve's normal size survives restarts exactly once, without any free space.
func TestFullDiskWithBacklog(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	for name, hasLog := range map[string]bool{"with a log": true, "before the first sync": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := smallDisk(t)
			cfg := embedded.Config{File: filepath.Join(dir, "redis.log")}
			d, at := open(t, cfg)
			restart := func() {
				running(t, d)()
				d, _ = openAt(t, cfg, at)
			}
			if expect(t, d, "SET old 1", "OK"); hasLog {
				restart()
			}
			expect(t, d, "INCR n", int64(1)) // fits in the log's last block
			item, confirmed := strings.Repeat("x", 100_000), int64(0)
			for confirmed < 200 && d.Do("RPUSH", "list", item) != any(embedded.ErrDiskFull) {
				if confirmed++; confirmed == 50 {
					fill(t, dir)
				}
			}
			if confirmed < 50 {
				t.Fatalf("only %d writes were confirmed", confirmed)
			}
			restart()
			fill(t, dir)
			expect(t, d, "LLEN list", confirmed, "DEL old", int64(1))
			restart()
			os.Remove(filepath.Join(dir, "filler"))
			restart()
			for _, loaded := range []*embedded.Data{d, afterCrash(t, cfg.File, at)} { // with and without the reserve
				expect(t, loaded, "LLEN list", confirmed, "GET n", "1", "GET old", nil)
			}
		})
	}
}

// Without a reserve, a delete could not be stored either. Followers make no difference.
func TestFullDiskWithoutReserve(t *testing.T) {
	t.Parallel()
	dir := smallDisk(t)
	fill(t, dir)
	d, _ := open(t, embedded.Config{File: filepath.Join(dir, "redis.log")})
	d.SetRequiredNodes([]string{"n2"})
	for i, got := range []any{d.Do("SET", "a", "1"), d.Do("DEL", "a"), d.Eval(`return redis.call("DEL", KEYS[1])`, "a")} {
		if got != any(embedded.ErrDiskFull) {
			t.Errorf("write %d returned %v, want %v", i, got, embedded.ErrDiskFull)
		}
	}
}

func TestStopOnReadOnlyDisk(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	dir := smallDisk(t)
	if err := syscall.Mount("", dir, "", syscall.MS_REMOUNT|syscall.MS_RDONLY, ""); err != nil {
		t.Fatal(err)
	}
	stopped, cancel := context.WithCancel(t.Context())
	cancel()
	for key, want := range map[string]error{"a": syscall.EROFS, embedded.StatsKeyPrefix + "a": nil} {
		var log testkit.Buffer
		d, err := embedded.Open(embedded.Config{File: filepath.Join(dir, "redis.log"), Log: slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelError}))})
		if err != nil {
			t.Fatal(err)
		}
		expect(t, d, "SET "+key+" 1", "OK")
		if err := d.Run(stopped); !errors.Is(err, want) || strings.Contains(log.String(), "read-only") != (want != nil) {
			t.Errorf("%s: got %v, want %v; logged errors: %s", key, err, want, &log)
		}
	}
}

// A full disk loses no confirmed write, and rejects further ones until there is space.
func TestFullDisk(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	dir := smallDisk(t)
	cfg, filler, value := embedded.Config{File: filepath.Join(dir, "redis.log")}, filepath.Join(dir, "filler"), strings.Repeat("x", 9000)
	testkit.Bubble(t, func(t *testing.T) {
		d, at := open(t, cfg)
		stop := running(t, d)
		expect(t, d, "SET a 1", "OK")
		synctest.Wait()
		for range 10 { // more than the reserve, within one sync interval
			expect(t, d, "SET burst "+strings.Repeat("x", 400_000), "OK")
			synctest.Wait()
		}
		fill(t, dir)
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
	testkit.Bubble(t, func(t *testing.T) { // the error lasts only until the retry a second later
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
