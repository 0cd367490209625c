package messagelog

import (
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/wire/messageapi"
)

// The directories are siblings, so as patterns, some would match esb1.
func TestAnyDirectoryName(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	names := []string{"esb1", "esb[1]", "old[2", "My Data", "ü+%20#&='"}
	if runtime.GOOS != "windows" {
		names = append(names, `esb\1`, "esb?", "*")
	}
	parent, snap := t.TempDir(), snapshotOf(t, `{}`)
	for _, name := range names {
		dir := filepath.Join(parent, name)
		r := newRig(t, peertest.New(t, "one")[0], dir, snap)
		r.exchange(name, fail)
		r.waitFlushed(t)
		r.stop()
		r = newRig(t, peertest.New(t, "one")[0], dir, snap)
		<-r.opened
		if got := r.list(t, messageapi.MessageQuery{}); len(got) != 1 || got[0].CID != name {
			t.Errorf("after a restart, %s has %+v; want only its own message", name, got)
		}
		r.stop()
	}
}

func TestEmptyFilesAreDeleted(t *testing.T) {
	t.Parallel()
	dir := testkit.DataDir(t)
	for _, name := range []string{"failed-1.messages", "others-2.messages", "others-2.messages-wal"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var log strings.Builder
	openStore(dir, time.Now, slog.New(slog.NewTextHandler(&log, nil))).close()
	if left := testkit.Glob(t, dir, "*"); len(left) > 0 || log.Len() > 0 {
		t.Errorf("files %q, log %q; want neither", left, &log)
	}
}

func TestFailedOpenLeavesNoFile(t *testing.T) {
	t.Parallel()
	dir := testkit.DataDir(t)
	s := openStore(dir, func() time.Time { return time.Unix(0, 0) }, slog.New(slog.DiscardHandler))
	defer s.close()
	if err := os.MkdirAll(filepath.Join(dir, "failed-1.messages-wal", "obstacle"), 0o700); err != nil {
		t.Fatal(err)
	}
	_, err := s.activeSegment(tierImportant, retention{maxBytes: 1 << 30, maxAge: time.Hour})
	if left := testkit.Glob(t, dir, "*"+segmentSuffix); err == nil || len(left) > 0 {
		t.Errorf("error %v, files %q; want an error and no file", err, left)
	}
}
