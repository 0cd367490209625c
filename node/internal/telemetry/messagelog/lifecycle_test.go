package messagelog

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
)

var (
	onlyUnresolved = messageapi.MessageQuery{Unresolved: true}
	onlyFailed     = messageapi.MessageQuery{Outcome: []string{"failed"}}
)

// expect compares the rows of a query, each as "cid outcome state attempts [resolution]".
func (r *rig) expect(t *testing.T, q messageapi.MessageQuery, want ...string) {
	t.Helper()
	var got []string
	for _, m := range r.list(t, q) {
		row := fmt.Sprint(m.CID, " ", m.Outcome, " ", m.State, " ", m.Attempts)
		if m.Resolved {
			row += " " + m.Resolution.How
		}
		got = append(got, row)
	}
	if !slices.Equal(got, want) {
		t.Errorf("%+v lists %q, want %q", q, got, want)
	}
}

// record stores an attempt and advances the clock past it.
func (r *rig) record(t *testing.T, cid string, changes ...func(*trace.Exchange)) {
	t.Helper()
	r.exchange(cid, func(e *trace.Exchange) {
		for _, change := range changes {
			change(e)
		}
	})
	r.clock.add(time.Millisecond)
	r.waitFlushed(t)
}

// inThePast makes the recorded attempts older than resends, which use the system clock.
func inThePast(rigs ...*rig) {
	for i, r := range rigs {
		r.clock.add(time.Duration(i-len(rigs)) * time.Hour)
	}
}

func fileAttempt(n int, retrying bool) func(*trace.Exchange) {
	return func(e *trace.Exchange) {
		e.Transport, e.Source, e.Attempt, e.Retrying, e.Method, e.Path = "file", "a.csv", n, retrying, "", ""
	}
}

// Files of the previous release have no table attempt.
func TestFileWithoutAttemptIndex(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	snap, dir, node := snapshotOf(t, `{"slow":"1h"}`), t.TempDir(), peertest.New(t, "one")[0]
	r := newRig(t, node, dir, snap)
	inThePast(r)
	r.record(t, "c", fail, fileAttempt(1, false))
	r.record(t, "c", fail, fileAttempt(2, false))
	r.stop()
	files, err := filepath.Glob(filepath.Join(dir, "*"+segmentSuffix))
	if err != nil || len(files) != 1 {
		t.Fatal(files, err)
	}
	c, err := openDB(files[0], nil, sqlite3.OPEN_READWRITE)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(c.Exec("DROP TABLE attempt"), c.Close()); err != nil {
		t.Fatal(err)
	}
	node.Mux = http.NewServeMux()
	r = newRig(t, node, dir, snap)
	r.waitFlushed(t)
	r.expect(t, messageapi.MessageQuery{Unresolved: true, Limit: 1}, "c failed failed 2")
	r.record(t, "d", fileAttempt(1, false), func(e *trace.Exchange) { e.Redelivered = true })
	r.expect(t, onlyFailed, "c failed resolved 3 retried")
	if _, err := os.Stat(filepath.Join(dir, quarantineName)); err == nil {
		t.Error("the file was set aside")
	}
}

func TestContentByCorrelationID(t *testing.T) {
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{}`))
	for _, cid := range []string{"order-1", "shared", "shared"} {
		r.exchange(cid, fail)
		r.clock.add(time.Millisecond)
	}
	r.waitFlushed(t)
	if got, err := r.Content(t.Context(), "order-1", reader); err != nil || got.Input == nil || !strings.Contains(got.Input.Text, "Ada") {
		t.Errorf("got %+v, %v", got, err)
	}
	for cid, want := range map[string]string{"shared": "several messages", "absent": "not found", "": "not a valid"} {
		if _, err := r.Content(t.Context(), cid, reader); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", cid, err, want)
		}
	}
}
