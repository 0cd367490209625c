package autobackup

import (
	"context"
	"maps"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/lease"
)

const day = 24 * time.Hour

func TestOneNodeRunsEachBackup(t *testing.T) {
	inCluster(t, `"cron":"0 3 * * *","zone":"Europe/Warsaw"`, func(r *rig) {
		r.addNode("b")
		r.addNode("c")
		r.archiver.duration.Store(int64(time.Minute)) // longer than the lease's TTL
		if s := r.after(time.Hour); s.Last != nil || s.Next.UTC().Hour() != 2 {
			r.t.Fatalf("before the first run: %+v", s)
		}
		first := r.after(2 * time.Hour).Last
		if s := r.after(2 * day); s.Last.Node != first.Node {
			r.t.Errorf("the schedule moved from node %s to %s", first.Node, s.Last.Node)
		}
		r.wantCounts(3, 1)
	})
}

func TestOutvotedNodeLeavesBackupsToOthers(t *testing.T) {
	inCluster(t, `"cron":"0 3 * * *"`, func(r *rig) {
		r.outvoted.Store(true)
		if s := r.after(day); s.Last != nil || s.Failures > 0 {
			r.t.Fatalf("without another node: %+v", s)
		}
		r.addNode("b")
		if s := r.after(time.Hour); s.Last == nil || s.Last.Node != "b" {
			r.t.Errorf("with another node: %+v", s)
		}
	})
}

func TestMissedRunsAreCaughtUpOnce(t *testing.T) {
	inCluster(t, `"cron":"@hourly"`, func(r *rig) {
		r.stopping.Store(true)
		r.after(210 * time.Minute)
		r.stopping.Store(false)
		r.after(10 * time.Minute)
		r.wantCounts(1, 1)
	})
}

func TestFailedBackupIsRetried(t *testing.T) {
	inCluster(t, `"cron":"0 3 * * *"`, func(r *rig) {
		r.vault.set(faults{down: true})
		if s := r.after(3*time.Hour + 8*time.Minute); s.Failures != 4 || s.Next.Sub(s.FailedAt) != 8*time.Minute {
			r.t.Errorf("got %d failures and a retry after %s, want 4 and 8m", s.Failures, s.Next.Sub(s.FailedAt))
		}
		r.vault.set(faults{})
		if s := r.after(8 * time.Minute); s.Failures != 0 || s.Last == nil || time.Until(s.Next) < 23*time.Hour {
			r.t.Errorf("after the recovery: %+v", s)
		}
	})
}

func TestNewestFileIsRestoredWeekly(t *testing.T) {
	inCluster(t, `"cron":"@monthly"`, func(r *rig) {
		name := r.run().Last.File
		r.after(7*day - time.Minute)
		r.wantCounts(1, 1)
		r.vault.put(name, []byte("decayed"))
		if s := r.after(2 * time.Minute); !strings.Contains(s.Test.Error, "cannot restore "+name) {
			r.t.Errorf("the test of a damaged file: %+v", s.Test)
		}
		r.after(retestAfter)
		r.wantCounts(1, 3)
		r.define(`"cron":"@monthly","path":"elsewhere"`)
		r.after(day)
		r.wantCounts(1, 3)
	})
}

func TestAnotherNodeTakesOver(t *testing.T) {
	for name, tc := range map[string]struct {
		interrupt func(*rig)
		failures  int
	}{
		"stop":       {func(*rig) {}, 0},
		"lost lease": {func(r *rig) { r.check(r.store.ReleaseLease(r.t.Context(), odb.Lease{Term: 1})) }, 1},
	} {
		t.Run(name, func(t *testing.T) {
			inCluster(t, `"cron":"0 3 * * *"`, func(r *rig) {
				r.archiver.duration.Store(int64(time.Hour))
				if s := r.after(3*time.Hour + time.Second); s.Running == nil || s.Running.Phase != backupapi.BackupWriting {
					r.t.Fatalf("no backup is running: %+v", s)
				}
				r.archiver.duration.Store(0)
				tc.interrupt(r)
				r.after(2 * time.Second)
				r.stopping.Store(true)
				if s := r.after(time.Second); s.Running != nil || s.Failures != tc.failures {
					r.t.Errorf("after the interruption: %+v, want %d failures", s, tc.failures)
				}
				r.addNode("b")
				s := r.after(2 * time.Minute)
				if r.wantFiles(s.Last.File); s.Last.Node != "b" || s.Failures != 0 {
					r.t.Errorf("after the takeover: %+v", s)
				}
			})
		})
	}
}

// A keeper that loses its lease cancels the work first, and [lease.Held.Valid] afterwards.
func TestNothingIsStoredWhileTheLeaseIsBeingLost(t *testing.T) {
	inCluster(t, manual+`"keep":1`, func(r *rig) {
		r.archiver.duration.Store(int64(time.Hour))
		ctx, stop := context.WithCancel(r.t.Context())
		r.check(lease.New(lease.Config{Store: r.store, Name: "backups", Log: r.log, Work: func(ctx context.Context, held *lease.Held) {
			defer stop()
			ctx, cancel := context.WithTimeoutCause(ctx, time.Second, lease.ErrLost)
			defer cancel()
			r.handle(ctx, held, request{id: r.def.ID, by: "ada", started: func(error) {}})
		}}).Run(ctx))
		if s := r.after(0); s.Failures != 1 {
			r.t.Errorf("got %+v, want one interrupted run", s)
		}
	})
}

func TestStartConflicts(t *testing.T) {
	inCluster(t, manual+`"keep":1`, func(r *rig) {
		wantConflict := func(what string, n *testNode) {
			if _, err := n.Start(r.t.Context(), "nightly", "ada"); odb.KindOf(err) != odb.Conflict {
				r.t.Errorf("%s: %v, want Conflict", what, err)
			}
		}
		r.Exclusive().Lock()
		wantConflict("during a manual backup", r.testNode)
		r.Exclusive().Unlock()
		r.archiver.duration.Store(int64(time.Minute))
		r.run()
		wantConflict("on the same node", r.testNode)
		wantConflict("on another node", r.addNode("b"))
		r.after(time.Minute)
		r.wantCounts(1, 1)
	})
}

func TestRestoredScheduleIsPaused(t *testing.T) {
	for name, ranBefore := range map[string]bool{"from its own backup": true, "before its first run": false} {
		t.Run(name, func(t *testing.T) {
			inCluster(t, `"cron":"0 3 * * *"`, func(r *rig) {
				if ranBefore { // a backup contains the state of the run that wrote it
					r.archiver.duration.Store(int64(2 * time.Second))
					r.run()
					marks := maps.Clone(r.store.marks)
					r.after(time.Minute)
					r.store.mu.Lock()
					r.store.marks = marks
					r.store.mu.Unlock()
				}
				r.check(PauseAll(r.t.Context(), r.store))
				files := r.vault.names()
				r.define(`"cron":"0 4 * * *"`)
				if s := r.after(day); !s.Paused || !s.Next.IsZero() || s.Running != nil || s.Failures != 0 {
					r.t.Errorf("after the restore: %+v", s)
				}
				if _, err := r.Start(r.t.Context(), "nightly", "ada"); odb.KindOf(err) != odb.Conflict {
					r.t.Errorf("manual run: %v, want Conflict", err)
				}
				r.wantFiles(files...)
				_, err := r.Resume(r.t.Context(), "nightly")
				r.check(err)
				r.wantFiles(append(files, r.after(time.Minute).Last.File)...)

				r.def.ID = odb.NewID()
				if r.define(`"keep":1`); r.after(0).Paused {
					r.t.Error("a schedule that was created after the restore is paused")
				}
			})
		})
	}
}
