package messagelog

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
)

// diskUsage returns the disk usage of a directory.
func diskUsage(t testing.TB, dir string) (sum int64) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if info, err := e.Info(); err == nil {
			sum += info.Size()
		}
	}
	return sum
}

// The size limit holds under any load, and failures outlive successes.
func TestSizeLimit(t *testing.T) {
	t.Parallel()
	const room = 1 << 20
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{"messages":{"keep":"all","content":"all","size":"1MiB"}}`))
	r.exchange("failed", fail)
	for i := range 4 {
		for j := range 60 {
			r.exchange(fmt.Sprintf("well-%d-%d", i, j), func(e *trace.Exchange) { e.Input = []byte(strings.Repeat("7", 10_000)) })
		}
		r.clock.add(time.Second)
		r.waitFlushed(t)
		if got := diskUsage(t, r.dir); got > room {
			t.Fatalf("after %d messages %d bytes are taken, more than %d", 60*(i+1), got, room)
		}
	}
	if got := r.list(t, messageapi.MessageQuery{CID: "failed"}); len(got) != 1 {
		t.Error("the message that failed was pushed out")
	}
	if n := len(r.list(t, messageapi.MessageQuery{Limit: 1000})); n < 20 || n > 100 {
		t.Errorf("%d messages are there", n)
	}
	if got := r.list(t, messageapi.MessageQuery{CID: "well-3-59"}); len(got) != 1 {
		t.Error("the newest message is not there")
	}
	r.clock.add(8 * 24 * time.Hour)
	if n := len(r.list(t, messageapi.MessageQuery{})); n != 0 {
		t.Errorf("after more than the days that they are kept, %d messages are there", n)
	}
}

// A scanner's thousands of 404s do not fill the disk, and the latest can still be looked up.
func TestScanner(t *testing.T) {
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{}`))
	for i := range 3000 {
		r.exchange(fmt.Sprintf("scan-%d", i), func(e *trace.Exchange) {
			e.Channel, e.Service, e.Status, e.Path = "", "", 404, "/.env"
		})
	}
	r.waitFlushed(t)
	if n := len(r.list(t, messageapi.MessageQuery{})); n != 1 {
		t.Errorf("%d messages are on the disk after a second of a scanner", n)
	}
	if got, err := r.Trace(t.Context(), "scan-2990"); err != nil || len(got.Messages) != 1 || got.Messages[0].Outcome != "refused" {
		t.Errorf("the trace of a refusal is %+v, %v", got, err)
	}
}

// A corrupt segment is quarantined; writing continues and the other segments stay readable.
func TestDamagedFile(t *testing.T) {
	t.Parallel()
	n, dir := peertest.New(t, "one")[0], t.TempDir()
	snap := snapshotOf(t, `{}`)
	r := newRig(t, n, dir, snap)
	r.exchange("well", nil)
	r.exchange("failed", fail)
	r.waitFlushed(t)
	r.stop()
	files, err := filepath.Glob(filepath.Join(dir, "others-*"+segmentSuffix))
	if err != nil || len(files) != 1 {
		t.Fatalf("there are %v, %v", files, err)
	}
	if err := os.WriteFile(files[0], []byte(strings.Repeat("no database ", 1000)), 0o600); err != nil {
		t.Fatal(err)
	}
	again := newRig(t, peertest.New(t, "one")[0], dir, snap)
	again.exchange("new", nil)
	again.waitFlushed(t)
	var cids []string
	for _, m := range again.list(t, messageapi.MessageQuery{}) {
		cids = append(cids, m.CID)
	}
	if got := strings.Join(cids, " "); got != "new failed" {
		t.Errorf("there are %q", got)
	}
	if !strings.Contains(again.out.String(), "moving it aside") {
		t.Error("the log does not tell of it")
	}
	if _, err := os.Stat(filepath.Join(dir, quarantineName)); err != nil {
		t.Error(err)
	}
}

// An unwritable disk blocks nothing, is reported, and is used again when it recovers.
func TestNoDisk(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "messages")
	if err := os.WriteFile(dir, []byte("a file where the folder should be"), 0o600); err != nil {
		t.Fatal(err)
	}
	r := newRig(t, peertest.New(t, "one")[0], dir, snapshotOf(t, `{"messages":{"keep":"all"}}`))
	r.exchange("first", nil)
	testkit.Eventually(t, "health tells of it", func() bool {
		p := r.Problems()
		return len(p) == 1 && strings.Contains(p[0].Reason, "messages have not been stored")
	})
	for i := range 20_000 { // more than may wait
		r.clock.add(time.Microsecond)
		r.exchange(fmt.Sprint("more-", i), nil)
	}
	if r.lost.Load() == 0 {
		t.Error("nothing is counted as lost")
	}
	if err := os.Remove(dir); err != nil {
		t.Fatal(err)
	}
	r.waitFlushed(t)
	if len(r.Problems()) != 0 || len(r.list(t, messageapi.MessageQuery{CID: "first"})) != 1 {
		t.Errorf("with a disk again: %v", r.Problems())
	}
}

// Written messages survive a kill, which leaves the files unfinalized.
func TestKilled(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	snap := snapshotOf(t, `{}`)
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snap)
	r.exchange("failed", fail)
	r.waitFlushed(t)
	left := t.TempDir()
	if err := os.CopyFS(left, os.DirFS(r.dir)); err != nil {
		t.Fatal(err)
	}
	again := newRig(t, peertest.New(t, "one")[0], left, snap)
	again.exchange("new", fail)
	again.waitFlushed(t)
	if got := again.list(t, messageapi.MessageQuery{}); len(got) != 2 || !got[1].Input {
		t.Errorf("after a kill there are %+v", got)
	}
}

// On Windows, a search prevents the deletion of the segment that it reads.
func TestOpenSegmentIsDeletedLater(t *testing.T) {
	t.Parallel()
	s := openStore(t.TempDir(), time.Now, slog.New(slog.DiscardHandler))
	reader, err := os.Create(filepath.Join(s.dir, "first"))
	if err != nil {
		t.Fatal(err)
	}
	s.remove(&segment{path: reader.Name()})
	reader.Close()
	s.remove(&segment{path: filepath.Join(s.dir, "second")})
	if left, err := os.ReadDir(s.dir); err != nil || len(left) > 0 {
		t.Errorf("got %v, %v; want no files", left, err)
	}
}
