package sqldb

import (
	"bytes"
	"errors"
	flags "flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

var salvageMB = flags.Int("salvage-mb", 1100, "size of the ODB in TestSalvageSpeed; the default includes SQLite's lock page at 1 GiB")

// TestSalvageSpeed compares the time per megabyte with that of copying an intact ODB. A copy is
// several times slower, so its ODB has a tenth of the size.
func TestSalvageSpeed(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	intactMB := max(*salvageMB/10, 1)
	intact, path := openDSN(t, "sqlite:"+fileOfMessages(t, intactMB)), fileOfMessages(t, *salvageMB)
	var peak float64
	copied, salvaged := testkit.Medians(3, func() float64 {
		target := "sqlite:" + newFile(t)
		to, started := openDSN(t, target), time.Now()
		mustCopy(t, intact, to, target)
		took := time.Since(started)
		mustDo(t, intact.Reopen(t.Context()))
		return took.Seconds() / float64(intactMB)
	}, func() float64 {
		took, rss := damageAndSalvage(t, path)
		peak = max(peak, rss)
		return took.Seconds() / float64(*salvageMB)
	})
	testkit.Report(t, testkit.Measured(fmt.Sprintf("salvaging %d MB, per MB", *salvageMB), salvaged, "s").Against("copy", copied).AtMost(3))
	testkit.Report(t, testkit.Measured("peak RSS", peak, "MB").AtMost(200))
}

// fileOfMessages returns the path of a closed ODB with 500 messages per megabyte.
func fileOfMessages(t *testing.T, megabytes int) string {
	t.Helper()
	path := newFile(t)
	db, err := Open(t.Context(), testConfig("sqlite:"+path))
	mustDo(t, err)
	for range megabytes {
		mustDo(t, publish(t.Context(), db, "orders", 500, 1900))
	}
	mustDo(t, db.Close())
	return path
}

// damageAndSalvage destroys the root page of the messages, and returns the salvage's time and peak RSS in MB.
func damageAndSalvage(t *testing.T, path string) (time.Duration, float64) {
	t.Helper()
	ctx := t.Context()
	db, err := Open(ctx, testConfig("sqlite:"+path))
	mustDo(t, err)
	var root int64
	mustDo(t, errors.Join(db.read.db.QueryRow(`SELECT rootpage FROM sqlite_master WHERE name = 'odb_message'`).Scan(&root), db.Close()))
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	mustDo(t, err)
	_, err = f.WriteAt(make([]byte, testPage), (root-1)*testPage)
	mustDo(t, errors.Join(err, f.Close()))

	debug.FreeOSMemory()
	_ = os.WriteFile("/proc/self/clear_refs", []byte("5"), 0) // resets the peak, which otherwise includes the copy
	started := time.Now()
	report, err := Salvage(ctx, path, quietSalvage)
	took := time.Since(started)
	if err != nil || report.Retained == "" || len(report.Tables) > 0 || report.Rows < int64(*salvageMB)*500 {
		t.Fatalf("the report is %+v, %v", report, err)
	}
	var kilobytes int
	_, peak, _ := strings.Cut(string(contentOf(t, "/proc/self/status")), "VmHWM:")
	_, err = fmt.Sscan(peak, &kilobytes)
	mustDo(t, err)
	mustDo(t, os.RemoveAll(report.Retained))
	return took, float64(kilobytes<<10) / 1e6
}

func TestSalvageOnFullDisk(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	image, dir := imageOf(t, salvageFixture(t)), t.TempDir()
	clear(image[:testPage])
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=8m"); err != nil {
		t.Skipf("cannot mount a small disk: %v", err)
	}
	defer syscall.Unmount(dir, 0)
	path, filler := filepath.Join(dir, "odb.sqlite"), filepath.Join(dir, "filler")
	mustDo(t, os.WriteFile(path, image, 0o600))
	for _, free := range []int{0, 64 << 10, 1 << 20} {
		_ = os.WriteFile(filler, make([]byte, 8<<20-len(image)-free), 0o600) // the first one overflows
		_, err := Salvage(t.Context(), path, quietSalvage)
		if left := testkit.Glob(t, dir, "*"); err == nil || !strings.Contains(err.Error(), "space") || len(left) != 2 || !bytes.Equal(contentOf(t, path), image) {
			t.Errorf("with %d bytes free: %v; the files are %v", free, err, left)
		}
	}
	mustDo(t, os.Remove(filler))
	_, err := Salvage(t.Context(), path, quietSalvage)
	mustDo(t, err)
}
