package messagelog

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
)

// rotate gives the node a new primary key, and returns its key ring and the ID of the previous key.
func (r *rig) rotate(t *testing.T) (ring *security.Keyring, old string) {
	t.Helper()
	ring = r.cfg.Cipher.(*security.Keyring)
	old = ring.Primary()
	if _, err := ring.Rotate(); err != nil {
		t.Fatal(err)
	}
	return ring, old
}

func TestReencryptionCoversAllSegments(t *testing.T) {
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{"messages":{"keep":"all","content":"all","size":"32MiB"}}`))
	input := `"` + strings.Repeat("7", 60_000) + `"`
	failCorrected := func(e *trace.Exchange) {
		fail(e)
		e.Input, e.Call = []byte(input), &service.Call{HTTP: &service.HTTPInfo{Header: http.Header{"Tenant": {"acme"}}}}
		e.Correction = &trace.Correction{By: "ann", Original: []byte("1"), Edited: []byte("2")}
	}
	const failures = 40 // more than one segment, whose first has several batches
	r.exchange("done", nil)
	for i := range failures {
		r.waitFlushed(t) // the last one may still be queued
		r.exchange(fmt.Sprint("failed-", i), failCorrected)
	}
	if paths := r.store.actionPaths(); len(paths) < 2 {
		t.Fatalf("no segment is finished: %v", paths)
	}
	for range 2 {
		ring, old := r.rotate(t)
		if err := r.ReencryptFailures(t.Context(), ring.Primary()); err != nil {
			t.Fatal(err)
		}
		if err := ring.Forget(old); err != nil {
			t.Fatal(err)
		}
	}
	all := r.list(t, messageapi.MessageQuery{})
	if len(all) != failures+1 {
		t.Fatalf("got %d messages, want %d", len(all), failures+1)
	}
	for _, m := range all {
		e, err := r.Load(t.Context(), m.ID)
		if err != nil {
			t.Fatal(err)
		}
		if m.CID == "done" {
			if e.InputErr == nil {
				t.Error("the input of a successful message is still readable")
			}
			continue
		}
		if string(e.Input) != input || e.ContextErr != nil || e.Call("again").HTTP.Header.Get("Tenant") != "acme" {
			t.Errorf("%s cannot be resent: %v, %v", m.CID, e.InputErr, e.ContextErr)
		}
		if c, err := r.Content(t.Context(), m.ID, reader); err != nil || c.Output == nil || c.Original == nil || c.Corrected == nil {
			t.Errorf("%s has lost its output or correction: %v", m.CID, err)
		}
	}
}

func TestReencryptionNamesTheNodeThatCannotDoIt(t *testing.T) {
	t.Parallel()
	nodes := peertest.New(t, "one", "two")
	one := newRig(t, nodes[0], t.TempDir(), snapshotOf(t, `{}`))
	reencrypt := func() error { return one.ReencryptFailures(t.Context(), one.cfg.Cipher.Primary()) }
	newRig(t, nodes[1], t.TempDir(), snapshotOf(t, `{}`))
	if err := reencrypt(); err == nil || !strings.Contains(err.Error(), "node two: its primary key is not") {
		t.Errorf("with another key: %v", err)
	}
	nodes[1].Off.Store(true)
	if err := reencrypt(); err != nil {
		t.Errorf("while it is offline: %v", err)
	}
}
