package rolling

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/internal/runtime/drain"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/restartapi"
	"signalbox.internal/node/wire/upgradeapi"
)

const exportRun = "1 run of job export to orders.export"

func beginExport(work *drain.Tracker) *service.Task {
	return work.Work.Begin(&service.Task{Kind: base.WorkJob, Name: "export", Service: "orders.export", Detail: "run-4711"})
}

func TestRestartWithRunningWork(t *testing.T) {
	t.Parallel()
	busy := &base.RunningWork{Count: 1, Items: []base.WorkItem{{Kind: base.WorkJob, Name: "export", Service: "orders.export", Count: 1}}}
	for name, tc := range map[string]struct {
		work      *base.RunningWork
		interrupt bool
		failure   string
	}{
		"it stops":      {work: busy, failure: "two: it still had running work after 1s: " + exportRun + "; it was not restarted"},
		"it interrupts": {work: busy, interrupt: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			store, _ := newStore(t)
			f, ended := newFleet("one", "two"), make(chan restartapi.RollingRestart, 1)
			f.change("two", func(n *nodeapi.Node) { n.Work = tc.work })
			in := restartapi.BeginRestart{Nodes: []string{"two"}, TimeoutSeconds: 60, Interrupt: tc.interrupt}
			if tc.failure != "" {
				in.TimeoutSeconds = 1
			}
			begun := time.Now()
			if _, err := f.on(t, "one", store, ended).Begin(t.Context(), in, "ann"); err != nil {
				t.Fatal(err)
			}
			got := await(t, ended)
			n, _ := seenBy{f, "one"}.Look(t.Context(), "id-two")
			if got.Error != tc.failure || n.Started.After(begun) != (tc.failure == "") || !isOnline(n.Rotation) {
				t.Errorf("it ended as %+v, with the node %+v", got, n)
			}
			if step := got.Nodes[0]; step.Work.Equal(busy) != (tc.failure != "") {
				t.Errorf("the step is %+v", step)
			}
		})
	}
}

func TestInterruptedNodeHasTimeToCancelItsWork(t *testing.T) {
	t.Parallel()
	d := &driver{Restarts: New(Config{Drain: 30 * time.Second})}
	d.now.TimeoutSeconds = 10
	waiting := d.restartLimit()
	d.now.Interrupt = true
	if interrupted := d.restartLimit(); waiting != 10*time.Second || interrupted != 40*time.Second {
		t.Errorf("the limits are %s, and %s with interrupt", waiting, interrupted)
	}
}

type countingHandover struct {
	fleet *fleet
	calls atomic.Int64
}

func (*countingHandover) CanHandOver() bool   { return true }
func (*countingHandover) SwitchError() string { return "" }

func (h *countingHandover) Replace(context.Context, time.Duration) error {
	h.calls.Add(1)
	h.fleet.restart("one")
	return nil
}

func TestSingleNodeWaitsForWorkInRotation(t *testing.T) {
	t.Parallel()
	store, _ := newStore(t)
	f, work := newFleet("one"), new(drain.Tracker)
	handover := &countingHandover{fleet: f}
	r := New(Config{
		Node: "one", Store: store, Cluster: seenBy{f, "one"}, Active: func() bool { return true }, Handover: handover, Work: work,
		Ended: func(restartapi.RollingRestart) {}, Log: slog.New(slog.DiscardHandler),
	})
	restart := func(seconds int64) restartapi.RollingRestart {
		if _, err := r.Begin(t.Context(), restartapi.BeginRestart{TimeoutSeconds: seconds}, "ann"); err != nil {
			t.Fatal(err)
		}
		if err := r.carryOn(t.Context()); err != nil {
			t.Fatal(err)
		}
		got, _ := r.State(t.Context())
		return got
	}
	task := beginExport(work)
	if got := restart(1); !strings.Contains(got.Error, exportRun+";") || got.Nodes[0].Drained || handover.calls.Load() != 0 || work.Held() {
		t.Fatalf("it ended as %+v, after %d handovers", got, handover.calls.Load())
	}
	go func() {
		defer task.End()
		testkit.Eventually(t, "the node starts no work", work.Held)
	}()
	if got := restart(60); got.State != restartapi.RestartDone || handover.calls.Load() != 1 || work.Held() {
		t.Errorf("it ended as %+v, after %d handovers", got, handover.calls.Load())
	}
}

func (c *simCluster) awaitWork(name string) (step upgradeapi.UpgradeStep) {
	c.t.Helper()
	c.await(func(u upgradeapi.ClusterUpgrade) bool {
		for _, step = range u.Members {
			if step.Name == name && step.Work != nil && step.Error == "" {
				return true
			}
		}
		return false
	})
	return step
}

func TestUpgradeWaitsForRunningWork(t *testing.T) {
	simulate(t, func(t *testing.T, c *simCluster) {
		work := &c.member("c").work
		task := beginExport(work)
		c.begin("2.0.0")
		step := c.awaitWork("c")
		expectText(t, step.Work.Describe(), exportRun)
		<-time.After(stepTimeout - 2*time.Second) // simulated time; the switch then needs its own timeout
		if got := c.member("c").running()[0]; got != oldVersion || !work.Held() {
			t.Errorf("c runs %s; held: %t", got, work.Held())
		}
		task.End()
		c.expectEnd(upgradeapi.ClusterUpgradeDone, "", "2.0.0")
		if work.Held() {
			t.Error("c starts no work after the upgrade")
		}
	})
}

func TestUpgradeRollsBackForRunningWork(t *testing.T) {
	simulate(t, func(t *testing.T, c *simCluster) {
		b, stuck := &c.member("b").work, &c.member("c").work
		beginExport(stuck)
		c.begin("2.0.0")
		c.awaitWork("c")
		task := beginExport(b) // on the new binary
		if step := c.awaitWork("b"); step.State != upgradeapi.MemberReverting || c.member("b").running()[0] != "2.0.0" {
			t.Errorf("the rollback does not wait: %+v", step)
		}
		task.End()
		c.expectEnd(upgradeapi.ClusterUpgradeRolledBack, "c: timed out after 1m0s while switching: waiting for running work: "+exportRun, oldVersion)
		if u := c.await(upgradeapi.ClusterUpgrade.Over); strings.Contains(u.Error, "4711") || stuck.Held() || strings.Contains(c.history("serves"), "c serves 2") {
			t.Errorf("error: %s; held: %t; history: %s", u.Error, stuck.Held(), c.history("serves"))
		}

		binary, err := c.upload(binstore.Platform, "2.0.0")
		if err == nil {
			_, err = c.member("a").api().Begin(t.Context(), upgradeapi.BeginClusterUpgrade{Binaries: []string{binary.SHA256}, TimeoutSeconds: 60, Interrupt: true}, "ada")
		}
		if err != nil {
			t.Fatal(err)
		}
		c.expectEnd(upgradeapi.ClusterUpgradeDone, "", "2.0.0")
	})
}

func TestRollbackOutlastsRunningWork(t *testing.T) {
	simulate(t, func(t *testing.T, c *simCluster) {
		beginExport(&c.member("c").work)
		c.begin("2.0.0")
		c.awaitWork("c")
		beginExport(&c.member("b").work)
		c.expectEnd(upgradeapi.ClusterUpgradeRolledBack, exportRun, oldVersion)
	})
}
