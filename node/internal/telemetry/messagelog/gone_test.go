package messagelog

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// expectGone checks the lost logs of a query. Each is "NODE REASON".
func (r *rig) expectGone(t *testing.T, q messageapi.MessageQuery, want ...string) {
	t.Helper()
	<-r.opened
	page, err := r.List(t.Context(), q, reader)
	var got []string
	for _, g := range page.Coverage.Gone {
		got = append(got, g.Node+" "+g.Reason)
	}
	if err != nil || !slices.Equal(got, want) {
		t.Fatalf("%+v: got %q, %v; want %q", q, got, err, want)
	}
}

func TestGoneWithItsNode(t *testing.T) {
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{}`))
	ago := func(hours int) time.Time {
		return time.Now().Truncate(time.Hour).Add(-time.Duration(hours) * time.Hour)
	}
	restored, replaced, ran := ago(30), ago(20), odb.MemberReport{Control: "host:8183"}
	members := []odb.Member{
		{ID: "1", Name: "a", Removed: restored},
		{ID: "2", Name: "a", Joined: restored, By: "restore"},
		{ID: "3", Name: "b", Removed: replaced, MemberReport: ran},
		{ID: "4", Name: "b", Joined: replaced},
		{ID: "5", Name: "c", Removed: ago(10), MemberReport: ran},
		{ID: "6", Name: "never-started", Removed: ago(10)},
		{ID: "7", Name: "expired", Removed: ago(200), MemberReport: ran},
	}
	r.cfg.Members = func() []odb.Member { return members }
	r.expectGone(t, messageapi.MessageQuery{Key: "o1"}, "a restored", "b replaced", "c removed")
	r.expectGone(t, messageapi.MessageQuery{Node: "b"}, "b replaced")
	r.expectGone(t, messageapi.MessageQuery{From: ago(15)}, "c removed")
	timeline, _ := r.Timeline(t.Context(), "o1")
	trace, _ := r.Trace(t.Context(), "cid")
	for i, c := range []api.Coverage{timeline.Coverage, trace.Coverage} {
		if len(c.Gone) != 3 {
			t.Errorf("query %d has the coverage %+v", i, c)
		}
	}
	if _, err := r.Content(t.Context(), "cid", reader); err == nil || !strings.Contains(err.Error(), "not searched: messages on node c before ") {
		t.Errorf("got %v, want the removed node", err)
	}
}

func TestGoneWithItsFile(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	removeDir := func(file string) error { return os.RemoveAll(filepath.Dir(file)) }
	for name, c := range map[string]struct {
		lose    func(file string) error
		running bool
		want    string
	}{
		"file":           {os.Remove, false, "one deleted"},
		"directory":      {removeDir, false, "one deleted"},
		"open file":      {os.Remove, true, "one deleted"},
		"open directory": {removeDir, true, "one deleted"},
		"truncated":      {func(file string) error { return os.Truncate(file, 0) }, false, "one unreadable"},
		"overwritten":    {func(file string) error { return os.WriteFile(file, []byte("not a database"), 0o600) }, false, "one unreadable"},
	} {
		t.Run(name, func(t *testing.T) {
			if c.running && runtime.GOOS == "windows" {
				t.Skip("an open file cannot be deleted")
			}
			dir, snap, all := t.TempDir(), snapshotOf(t, `{}`), messageapi.MessageQuery{}
			var r, other *rig
			start := func() {
				nodes := peertest.New(t, "one", "two")
				r, other = newRig(t, nodes[0], dir, snap), newRig(t, nodes[1], t.TempDir(), snap)
				<-r.opened
			}
			start()
			r.exchange("lost", fail)
			r.waitFlushed(t)
			other.expectGone(t, all)
			if !c.running {
				r.stop()
			}
			if err := c.lose(testkit.Glob(t, dir, "*"+segmentSuffix)[0]); err != nil {
				t.Fatal(err)
			}
			if !c.running {
				start()
			}
			other.expectGone(t, all, c.want)
			r.exchange("later", fail)
			r.stop()
			start()
			other.expectGone(t, all, c.want)
			if got := r.list(t, all); len(got) != 1 || got[0].CID != "later" {
				t.Errorf("got %+v, want the later message", got)
			}

			r.clock.add(8 * 24 * time.Hour) // what retention deletes is not lost
			r.exchange("next week", fail)
			r.stop()
			start()
			other.expectGone(t, all)
		})
	}
}
