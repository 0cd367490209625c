package ledger

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/integrationapi"
)

// process runs a file of an integration that writes by key. It compares keys if the file is resent.
func (r *rig) process(name string, resend *resumable.Resend, end ending, keys ...string) (found outdatedKeys) {
	r.t.Helper()
	r.now = r.now.Add(time.Minute)
	table := tableKeys{Table: "t", Keys: keys, Lines: make([]uint32, len(keys))}
	r.handle = func(ctx context.Context, c *service.Call) error {
		call := func(op string, args, into any) {
			text, err := json.Marshal(args)
			r.must(err)
			text, err = c.Host(ctx, "integration."+op, text)
			r.must(err)
			r.must(json.Unmarshal(text, into))
		}
		call("begin", beginArgs{Name: "stock", Overwrites: true}, new(any))
		commit := commitArgs{End: &end}
		if resend != nil {
			call("outdated", table, &found)
		} else if end.Error == nil {
			commit.Written, commit.Counts = []tableKeys{table}, &integrationapi.Counts{Written: int64(len(keys))}
		}
		call("commit", commit, new(any))
		return nil
	}
	c := r.message(name)
	c.Service, c.CID, c.Message.Meta = "stock.run", "cid", map[string]any{"file": map[string]any{"name": name}}
	_, err := r.invoker.Invoke(resumable.With(r.t.Context(), c, &resumable.Run{Resend: resend}), c)
	r.must(err)
	return found
}

func (r *rig) loadFile(name string, keys ...string) { r.process(name, nil, ending{}, keys...) }

func (r *rig) failFile(name string) { r.process(name, nil, ending{Error: new("failed")}) }

func (r *rig) wantOutdated(name, want string, keys ...string) {
	r.t.Helper()
	if got := fmt.Sprint(r.process(name, &resumable.Resend{SkipOutdated: true}, ending{Error: new("held")}, keys...)); got != want {
		r.t.Errorf("%s: got the outdated keys %s; want %s", name, got, want)
	}
}

func (r *rig) writeLogEntries() int {
	all, err := r.ReadCursor(r.t.Context(), writesCursor("stock").Name(), "", 1000)
	r.must(err)
	return len(all)
}

func TestWritesAreLoggedWhileInputIsUnresolved(t *testing.T) {
	r := newRig(t)
	r.loadFile("0", "a", "b")
	if got := r.writeLogEntries(); got != 0 {
		t.Fatalf("an ordinary load has stored %d entries", got)
	}
	r.failFile("1")
	r.restart()
	r.loadFile("2", "b")
	r.restart()
	r.wantOutdated("1", "{[1] false}", "a", "b")
	r.loadFile("3", allKeys)
	r.wantOutdated("1", "{[0 1] false}", "a", "b")

	r.now = r.now.Add(pruneEvery)
	for _, unresolved := range []bool{true, false} {
		r.must(r.ledger.pruneWrites(t.Context(), []string{digest("stock")}, func(string) bool { return unresolved }))
		r.loadFile(fmt.Sprint(unresolved), "a")
		if got := r.writeLogEntries(); (got > 0) != unresolved {
			t.Errorf("got %d entries; unresolved: %t", got, unresolved)
		}
	}
}

func TestCompactionRetainsTheLatestKeys(t *testing.T) {
	r := newRig(t)
	r.failFile("1")
	r.loadFile("2", "a", "b", "c")
	r.failFile("3")
	r.loadFile("4", "c", "d")
	r.must(r.ledger.compactWrites(t.Context(), writesCursor("stock"), 2))
	if got := r.writeLogEntries(); got != 2 {
		t.Errorf("got %d entries; want the watch and one chunk", got)
	}
	r.restart()
	r.wantOutdated("1", "{[1] true}", "a", "c")
	r.wantOutdated("3", "{[1] false}", "a", "c")
}

// interrupt runs a file whose call ends before its first commit, and returns the error of integration.begin.
func (r *rig) interrupt(name string, resend *resumable.Resend) (failure error) {
	r.now = r.now.Add(time.Minute)
	r.handle = func(ctx context.Context, c *service.Call) error {
		_, failure = c.Host(ctx, "integration.begin", []byte(`{"name": "stock", "overwrites": true}`))
		return nil
	}
	c := r.message(name)
	c.Service, c.CID, c.Message.Meta = "stock.run", "cid", map[string]any{"file": map[string]any{"name": name}}
	_, _ = r.invoker.Invoke(resumable.With(r.t.Context(), c, &resumable.Run{Resend: resend}), c)
	return failure
}

func TestOlderInputWaitsForAnInterruptedFile(t *testing.T) {
	for name, c := range map[string]struct {
		then func(*rig)
		want string
	}{
		"it continues":    {func(r *rig) { r.loadFile("2", "b") }, "{[1] false}"},
		"another follows": {func(r *rig) { r.loadFile("3", "b") }, "{[1] true}"},
		"it is discarded": {func(r *rig) { r.now = r.now.Add(continuationWait) }, "{[] true}"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			wantWait := func() {
				t.Helper()
				if err := r.interrupt("1", &resumable.Resend{SkipOutdated: true}); err == nil || !strings.Contains(err.Error(), "later input was interrupted") {
					t.Fatalf("the older file has begun with %v; want it to wait", err)
				}
			}
			r.failFile("1")
			r.must(r.interrupt("2", nil))
			r.restart()
			wantWait()
			r.failFile("2")
			wantWait()
			c.then(r)
			r.wantOutdated("1", c.want, "a", "b")
		})
	}
}
