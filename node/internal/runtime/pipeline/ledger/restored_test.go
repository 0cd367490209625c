package ledger

import (
	"context"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/runtime/pipeline/store"
)

func (r *rig) restoreNow() {
	at := r.now.Add(time.Second)
	r.ledger.cfg.RestoredAt = func(context.Context) (time.Time, error) { return at, nil }
}

func TestRestoredInputIsPossiblyOutdated(t *testing.T) {
	r := newRig(t)
	r.failFile("1")
	r.restoreNow()
	r.failFile("2")
	r.wantOutdated("1", "{[] true}", "a")
	r.wantOutdated("2", "{[] false}", "a")

	r.loadFile("3", "b")
	anyway := &resumable.Resend{}
	if r.process("1", anyway, store.End{Failed: true, Error: "failed"}); !anyway.SkipOutdated {
		t.Error("sending it anyway overwrites newer values that no resend has reported")
	}
	r.wantOutdated("1", "{[1] false}", "a", "b")
}

func TestAFileThatWasStartedBeforeARestoreWaits(t *testing.T) {
	r := newRig(t)
	idAt := func(name string, modified time.Time) string { return name + "/1/" + modified.Format(time.RFC3339Nano) }
	r.must(r.attempt(r.file(idAt("known", r.now), 1), &resumable.Run{}, nil).err)
	r.restoreNow()
	for name, c := range map[string]struct {
		modified time.Time
		control  *resumable.Run
		waits    bool
	}{
		"started": {r.now, &resumable.Run{Redelivered: true}, true},
		"resent":  {r.now, &resumable.Run{Redelivered: true, Resend: &resumable.Resend{}}, false},
		"known":   {r.now, &resumable.Run{Redelivered: true}, false},
		"waiting": {r.now, &resumable.Run{}, false},
		"later":   {r.now.Add(time.Minute), &resumable.Run{Redelivered: true}, false},
	} {
		err := r.attempt(r.file(idAt(name, c.modified), len(name)), c.control, nil).err
		if waits := err != nil && strings.Contains(err.Error(), "before the restore"); waits != c.waits || !waits && err != nil {
			t.Errorf("%s: got %v; want it to wait: %t", name, err, c.waits)
		}
	}
}
