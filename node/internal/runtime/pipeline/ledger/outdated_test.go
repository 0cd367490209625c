package ledger

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/service"
)

// process runs a file of an integration that writes by key. It compares keys if the file is resent.
func (r *rig) process(name string, resend *resumable.Resend, end store.End, keys ...string) (found store.Outdated) {
	r.t.Helper()
	r.now = r.now.Add(time.Minute)
	table := store.TableKeys{Table: "t", Keys: keys, Lines: make([]int, len(keys))}
	r.handle = func(ctx context.Context, c *service.Call) error {
		s := r.ledger.Store(ctx, c)
		_, err := s.Begin(store.Start{Name: "stock", Overwrites: true})
		r.must(err)
		commit := store.Commit{End: &end}
		if resend != nil {
			found, err = s.Outdated(table, 0)
			r.must(err)
		} else if !end.Failed {
			commit.Written, commit.Counts = []store.TableKeys{table}, &store.Counts{Written: len(keys)}
		}
		return s.Commit(commit)
	}
	c := r.message(name)
	c.Service, c.CID, c.Message.Meta = "stock.run", "cid", map[string]any{"file": map[string]any{"name": name}}
	_, err := r.invoker.Invoke(resumable.With(r.t.Context(), c, &resumable.Run{Resend: resend}), c)
	r.must(err)
	return found
}

func (r *rig) loadFile(name string, keys ...string) { r.process(name, nil, store.End{}, keys...) }

func (r *rig) failFile(name string) { r.process(name, nil, store.End{Failed: true, Error: "failed"}) }

func (r *rig) wantOutdated(name, want string, keys ...string) {
	r.t.Helper()
	if got := fmt.Sprint(r.process(name, &resumable.Resend{SkipOutdated: true}, store.End{Failed: true, Error: "held"}, keys...)); got != want {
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

// interrupt runs a file whose call ends before its first commit, and returns the error of Begin.
func (r *rig) interrupt(name string, resend *resumable.Resend) (failure error) {
	r.now = r.now.Add(time.Minute)
	r.handle = func(ctx context.Context, c *service.Call) error {
		_, failure = r.ledger.Store(ctx, c).Begin(store.Start{Name: "stock", Overwrites: true})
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
