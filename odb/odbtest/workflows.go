package odbtest

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

type workflows struct {
	*durable
	odb.Workflows
}

// withWorkflows adapts a test of [odb.Workflows], which a store need not implement.
func withWorkflows(test func(*testing.T, *workflows)) func(*testing.T, *durable) {
	return func(t *testing.T, d *durable) {
		t.Helper()
		if w, ok := d.Store.(odb.Workflows); ok {
			test(t, &workflows{d, w})
		}
	}
}

func runKey(n int) string { return fmt.Sprintf("%032x", n) }

// runChange sets run n to a version, and enqueues a message in the queue "wake".
func runChange(n int, version int64, state odb.WorkflowState, events ...string) odb.WorkflowChange {
	c := odb.WorkflowChange{Wake: new(publication("w", "wake")), Run: odb.WorkflowRun{
		Key: runKey(n), ID: fmt.Sprint("Order-", n), Version: version, Body: fmt.Append(nil, "v", version),
		WorkflowStatus: odb.WorkflowStatus{Workflow: "order", State: state},
	}}
	for _, e := range events {
		c.Events = append(c.Events, []byte(e))
	}
	return c
}

func (w *workflows) changeRuns(changes ...odb.WorkflowChange) []bool {
	w.Helper()
	applied, err := w.ChangeWorkflowRuns(w.ctx(), changes)
	w.ok(err)
	return applied
}

// runIs compares run n with "body:event,event".
func (w *workflows) runIs(n int, want string) odb.WorkflowHistory {
	w.Helper()
	h, err := w.ReadWorkflowRun(w.ctx(), runKey(n))
	w.ok(err)
	if got := fmt.Sprintf("%s:%s", h.Run.Body, bytes.Join(h.Events, []byte(","))); got != want {
		w.Errorf("run %d is %.80q, want %.80q", n, got, want)
	}
	return h
}

func workflowLife(t *testing.T, w *workflows) {
	if _, err := w.ReadWorkflowRun(w.ctx(), runKey(1)); odb.KindOf(err) != odb.NotFound {
		t.Errorf("got %v, want NotFound", err)
	}
	w.selects(odb.WorkflowQuery{})
	c := runChange(1, 1, odb.WorkflowWaiting, "a", "")
	c.DueIn, c.Wake.Delay, c.Run.Step, c.Run.Hash = new(time.Hour), time.Hour, "prüfen", "h"
	if got := w.changeRuns(runChange(2, 2, odb.WorkflowRunning), c); !slices.Equal(got, []bool{false, true}) {
		t.Errorf("applied %v, want only the second", got)
	}
	first := w.runIs(1, "v1:a,")
	if r := first.Run; r.WorkflowStatus != c.Run.WorkflowStatus || r.Due.Sub(r.Started) != time.Hour || first.Now.Sub(r.Updated).Abs() > time.Minute {
		t.Errorf("got %+v, want %+v", first, c)
	}
	if w.changeRuns(c)[0] || w.changeRuns(runChange(1, 3, odb.WorkflowDone))[0] {
		t.Error("a change with the wrong version was applied")
	}
	w.counts("wake", 0, 1, 1)

	large := strings.Repeat("x", 70<<10)
	c = runChange(1, 2, odb.WorkflowWaiting, large, "d")
	c.FirstEvent, c.KeepDue = 2, true
	w.changeRuns(c)
	if r := w.runIs(1, "v2:a,,"+large+",d").Run; !r.Due.Equal(first.Run.Due) || !r.Started.Equal(first.Run.Started) || r.Version != 2 {
		t.Errorf("got %+v, want the times of %+v", r, first.Run)
	}
	c = runChange(1, 3, odb.WorkflowRunning, "new")
	c.DueIn, c.Wake = new(time.Duration(0)), nil
	w.changeRuns(c)
	if r := w.runIs(1, "v3:new").Run; !r.Due.Equal(r.Updated) {
		t.Errorf("due at %v, want %v", r.Due, r.Updated)
	}
	w.changeRuns(runChange(1, 4, odb.WorkflowParked), runChange(2, 1, odb.WorkflowDone, "x"))
	if r := w.runIs(1, "v4:").Run; !r.Due.IsZero() {
		t.Errorf("due at %v, want no time", r.Due)
	}
	w.counts("wake", 3, 1, 4)
}

func workflowPruning(t *testing.T, w *workflows) {
	w.changeRuns(runChange(1, 1, odb.WorkflowParked, "a"), runChange(2, 1, odb.WorkflowDone, "b"),
		runChange(3, 1, odb.WorkflowFailed), runChange(4, 1, odb.WorkflowCancelled))
	if n, err := w.PruneWorkflowRuns(w.ctx(), time.Hour); n != 0 || err != nil {
		t.Errorf("pruned %d recent runs, %v", n, err)
	}
	testkit.Eventually(t, "the finished runs are pruned", func() bool {
		n, err := w.PruneWorkflowRuns(w.ctx(), 0)
		w.ok(err)
		return n == 3
	})
	w.selects(odb.WorkflowQuery{}, 1)
	w.changeRuns(runChange(2, 1, odb.WorkflowRunning, "again"))
	w.runIs(2, "v1:again")
}

func workflowPackages(t *testing.T, w *workflows) {
	for _, v := range []string{"open", "finished", "newest"} {
		w.putPackage("p", v, "")
	}
	open, finished := runChange(1, 1, odb.WorkflowPaused), runChange(2, 1, odb.WorkflowDone)
	open.Run.Hash, finished.Run.Hash = hashOf("open"), hashOf("finished")
	w.changeRuns(open, finished)
	keep := odb.Retention{PackageVersions: 1, RunDays: 1}
	done, err := w.Free(w.ctx(), keep, 0)
	w.ok(err)
	if _, err := w.Package(w.ctx(), open.Run.Hash); err != nil || done.Stored[0].Spare != 1 {
		t.Errorf("freed %+v, %v; want only the package of the finished run", done.Stored[0], err)
	}
	usage, err := w.Storage(w.ctx(), keep, 0)
	if w.ok(err); !slices.ContainsFunc(usage.Messages, func(s odb.Stored) bool { return s.What == "workflow runs" && s.Kept == 2 }) {
		t.Errorf("got %+v, want 2 workflow runs", usage.Messages)
	}
}

func workflowPause(t *testing.T, w *workflows) {
	store, ok := w.Store.(interface {
		PauseWorkflowRuns(ctx context.Context) (int64, error)
	})
	if !ok {
		return
	}
	w.changeRuns(runChange(1, 1, odb.WorkflowRunning, "a"), runChange(2, 1, odb.WorkflowParked), runChange(3, 1, odb.WorkflowDone))
	if n, err := store.PauseWorkflowRuns(w.ctx()); err != nil || n != 2 {
		t.Errorf("paused %d runs, %v; want 2", n, err)
	}
	w.changeRuns(runChange(1, 2, odb.WorkflowRunning), runChange(2, 3, odb.WorkflowRunning)) // the second follows a lost change
	w.selects(odb.WorkflowQuery{States: []odb.WorkflowState{odb.WorkflowPaused}}, 2, 1)
	w.runIs(1, "v1:a")
}

func invalidWorkflowChanges(t *testing.T, w *workflows) {
	for name, spoil := range map[string]func(*odb.WorkflowChange){
		"key":          func(c *odb.WorkflowChange) { c.Run.Key = "x" },
		"repeated key": func(c *odb.WorkflowChange) { c.Run.Key = runKey(1) },
		"ID":           func(c *odb.WorkflowChange) { c.Run.ID = "a\x00" },
		"state":        func(c *odb.WorkflowChange) { c.Run.State = "" },
		"step":         func(c *odb.WorkflowChange) { c.Run.Step = strings.Repeat("s", 201) },
		"event":        func(c *odb.WorkflowChange) { c.Events = [][]byte{make([]byte, 2*odb.MaxWorkflowBody)} },
		"queue limit":  func(c *odb.WorkflowChange) { c.Wake.Queues[0].MaxMessages = 1 },
	} {
		changes := []odb.WorkflowChange{runChange(1, 1, odb.WorkflowRunning), runChange(2, 1, odb.WorkflowRunning)}
		spoil(&changes[1])
		if _, err := w.ChangeWorkflowRuns(w.ctx(), changes); odb.KindOf(err) != odb.Invalid {
			t.Errorf("%s: got %v, want Invalid", name, err)
		}
	}
	w.selects(odb.WorkflowQuery{})
}

// selects checks a query's list, in pages of two, and its count. The runs must be at version 1.
func (w *workflows) selects(q odb.WorkflowQuery, runs ...int) {
	w.Helper()
	var got, want []string
	for _, n := range runs {
		want = append(want, runKey(n)+"v1")
	}
	for q.Limit = 2; len(got) <= len(want); {
		page, err := w.ListWorkflowRuns(w.ctx(), q)
		if w.ok(err); len(page) == 0 {
			break
		}
		for _, r := range page {
			got, q.AfterStarted, q.AfterKey = append(got, r.Key+string(r.Body)), r.Started, r.Key
		}
	}
	counts, err := w.CountWorkflowRuns(w.ctx(), q)
	w.ok(err)
	total := 0
	for _, c := range counts {
		total += int(c.Runs)
	}
	if !slices.Equal(got, want) || total != len(want) {
		w.Errorf("%+v lists %v and counts %+v, want the runs %v", q, got, counts, runs)
	}
}

func workflowQueries(t *testing.T, w *workflows) {
	var c []odb.WorkflowChange
	for n, state := range []odb.WorkflowState{odb.WorkflowWaiting, odb.WorkflowParked, odb.WorkflowWaiting, odb.WorkflowDone, odb.WorkflowRunning} {
		c = append(c, runChange(n, 1, state))
	}
	c[0].DueIn, c[1].DueIn, c[2].DueIn = new(-time.Hour), new(-time.Hour), new(time.Hour)
	c[1].Run.Reason, c[1].Run.Step, c[3].Run.Workflow, c[4].Run.Hash, c[4].Run.ID = "bug", "charge", "refund", "h", `Ä_50%!\`
	c[1].Run.Hash = "g"
	w.changeRuns(c[:4]...)
	w.changeRuns(c[4])
	w.selects(odb.WorkflowQuery{}, 4, 3, 2, 1, 0)
	w.selects(odb.WorkflowQuery{Workflow: "refund"}, 3)
	w.selects(odb.WorkflowQuery{Step: "charge"}, 1)
	w.selects(odb.WorkflowQuery{Reason: "bug"}, 1)
	w.selects(odb.WorkflowQuery{Hash: "h"}, 4)
	w.selects(odb.WorkflowQuery{Workflow: c[1].Run.Workflow, Step: "charge", Reason: "bug", Hash: "g"}, 1)
	w.selects(odb.WorkflowQuery{Workflow: c[1].Run.Workflow, Step: "charge", Reason: "bug", Hash: "h"})
	w.selects(odb.WorkflowQuery{States: []odb.WorkflowState{odb.WorkflowWaiting, odb.WorkflowDone}}, 3, 2, 0)
	w.selects(odb.WorkflowQuery{OverdueBy: time.Minute}, 0)
	w.selects(odb.WorkflowQuery{OverdueBy: 2 * time.Hour})
	w.selects(odb.WorkflowQuery{Search: "oRDER-2"}, 2)
	w.selects(odb.WorkflowQuery{Search: "\x00"})
	for _, part := range []string{"Ä", "_", "%", "!", `\`} {
		w.selects(odb.WorkflowQuery{Search: part}, 4)
	}
	got, err := w.CountWorkflowRuns(w.ctx(), odb.WorkflowQuery{States: []odb.WorkflowState{odb.WorkflowParked, odb.WorkflowWaiting}})
	at := w.runIs(0, "v1:").Run.Updated
	want := []odb.WorkflowCount{{WorkflowStatus: c[1].Run.WorkflowStatus, Runs: 1, Oldest: at}, {WorkflowStatus: c[0].Run.WorkflowStatus, Runs: 2, Oldest: at}}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
}

func workflowPayloads(_ *testing.T, w *workflows) {
	w.changeRuns(runChange(1, 1, odb.WorkflowRunning, "a", "b"), runChange(2, 1, odb.WorkflowRunning, "c"))
	var replacements []odb.PayloadReplacement
	for after := (odb.PayloadRef{}); ; {
		page, err := w.ReadPayloads(w.ctx(), after)
		if w.ok(err); len(page) == 0 {
			break
		}
		after = page[0].Ref // continues from every position
		replacements = append(replacements, odb.PayloadReplacement{
			Payload: odb.Payload{Ref: after, Data: bytes.ToUpper(page[0].Data)}, Old: sha256.Sum256(page[0].Data),
		})
	}
	w.changeRuns(runChange(2, 2, odb.WorkflowRunning, "d"))
	w.ok(w.ReplacePayloads(w.ctx(), replacements))
	w.runIs(1, "V1:A,B")
	w.runIs(2, "v2:d")
}

// concurrentWorkflows has two processes create and change overlapping sets of runs in opposite orders.
func concurrentWorkflows(t *testing.T, w *workflows) {
	const writers, each, versions = 4, 20, 3
	other, _ := w.again(t, w.Store).(odb.Workflows)
	var total atomic.Int64
	var work sync.WaitGroup
	for i := range writers {
		work.Go(func() {
			for version := range int64(versions) {
				var changes []odb.WorkflowChange
				for n := range each {
					changes = append(changes, runChange(i+[]int{n, each - 1 - n}[i%2], version+1, odb.WorkflowRunning, "e"))
					changes[n].FirstEvent = int(version)
				}
				applied, err := []odb.Workflows{w.Workflows, other}[i%2].ChangeWorkflowRuns(w.ctx(), changes)
				if err != nil {
					t.Error(err)
				}
				total.Add(int64(len(slices.DeleteFunc(applied, func(ok bool) bool { return !ok }))))
			}
		})
	}
	work.Wait()
	const want = (each + writers - 1) * versions
	if total.Load() != want {
		t.Errorf("%d changes were applied, want %d", total.Load(), want)
	}
	w.counts("wake", want, 0, want)
	w.runIs(writers, "v3:e,e,e")
}
