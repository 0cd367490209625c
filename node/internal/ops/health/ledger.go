package health

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/node/internal/ops/autobackup"
	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/odb"
	"signalbox.internal/scheduler/outlook"
)

const (
	maxRunLookups = 20          // jobs whose last run is read in one evaluation
	maxWaiting    = 1000        // waiting runs that are read
	backupEvery   = time.Minute // how often a backup that no rule reports is read again
)

// Store is the part of the ODB that job and backup conditions read.
type Store interface {
	odb.Marks
	autobackup.StateReader
	ListMembers(ctx context.Context) ([]odb.Member, error)
	History(ctx context.Context, q odb.HistoryQuery) ([]odb.Revision, error)
	JobStates(ctx context.Context) ([]odb.JobState, error)
	ListRuns(ctx context.Context, q odb.RunQuery) ([]odb.Run, error)
	Progress(ctx context.Context) (odb.Progress, error)
}

// ledgerFacts is what an evaluation reads from the ODB.
type ledgerFacts struct {
	jobsKnown bool
	jobs      *outlook.Outlook // nil if there are none
	states    outlook.States
	failed    map[string]failedRun // by job ID
	undecided map[string][]odb.Run // runs with an unknown outcome, by job ID
	waiting   []odb.Run            // oldest first
	scheduled time.Time            // every run that was due up to here has been recorded

	backupKnown bool
	backedUp    bool
	backupDue   time.Time // the last backup, or else the creation of the cluster; zero if no backup is needed

	schedules        []backupapi.BackupSchedule
	schedulesUnknown bool

	signIns    signInFacts
	outcomes   outcomeFacts
	inputs     inputFacts
	keys       keyFacts
	workflows  workflowFacts
	failedRuns failedRunFacts
	upgrade    upgradeFacts
	removed    []removedBuffer
}

// failedRun is the last of a job's consecutive failures.
type failedRun struct {
	finished time.Time // zero if there is none
	reason   string

	state odb.JobState // when it was looked up
	read  time.Time
}

// outdated reports whether the run must be looked up again. Resuming a job resets its count of
// failures, so the count does not show whether a run has succeeded since.
func (r failedRun) outdated(s odb.JobState) bool {
	return r.state.Failures != s.Failures || !r.state.Since.Equal(s.Since) || s.Failures == 0 && !r.finished.IsZero()
}

// ledger reads the ODB, and retains what rarely changes.
type ledger struct {
	ledgerFacts
	revision int64 // of jobs
	backupAt time.Time

	removedAt time.Time // when removed was read
	edits     edits

	outcomeCount   recount[map[string]int64]
	failedRunCount recount[map[string]int64]
}

func (l *ledger) read(ctx context.Context, cfg *Config, snap *odb.Snapshot, rules ruleSet) ledgerFacts {
	readable := cfg.isODBReadable()
	if len(snap.List("job")) == 0 {
		l.jobsKnown, l.jobs = true, nil
	} else {
		l.jobsKnown = readable && l.readJobs(ctx, cfg.Store, snap) == nil
	}
	l.readBackupSchedules(ctx, cfg, snap, readable)
	l.signIns = readSignIns(ctx, cfg, readable)
	l.outcomes = l.readOutcomes(ctx, cfg, readable)
	l.inputs.read(ctx, cfg, readable)
	l.keys.read(ctx, cfg, rules, readable)
	l.workflows = readWorkflows(ctx, cfg, readable)
	l.failedRuns = l.readFailedRuns(ctx, cfg, readable)
	l.upgrade = readUpgrade(ctx, cfg, readable)
	l.readRemovedBuffers(ctx, cfg, snap, readable)
	overdue := !l.backupDue.IsZero() && rules.reports(backupAge(cfg.Cluster, l.backupDue, l.backedUp, cfg.Now()))
	if !l.backupKnown || overdue || time.Since(l.backupAt) > backupEvery {
		l.backupKnown = readable && l.readBackup(ctx, cfg) == nil
	}
	return l.ledgerFacts
}

func (l *ledger) readJobs(ctx context.Context, store Store, snap *odb.Snapshot) error {
	if l.jobs == nil || l.revision != snap.Revision() {
		l.jobs, l.revision = outlook.New(snap, l.jobs), snap.Revision()
	}
	states, err := store.JobStates(ctx)
	if err != nil {
		return err
	}
	progress, err := store.Progress(ctx)
	if err != nil {
		return err
	}
	l.states, l.scheduled = outlook.StatesOf(states), progress.Until
	l.waiting, err = store.ListRuns(ctx, odb.RunQuery{States: []odb.RunState{odb.RunPlanned}, Origin: odb.BySchedule, Oldest: true, Limit: maxWaiting})
	if err != nil {
		return err
	}
	l.readFailures(ctx, store, states)
	l.undecided, _, err = outlook.UndecidedRuns(ctx, store.ListRuns)
	return err
}

// readFailures looks up the last run of the jobs that are failing or were resumed. A job that it
// does not reach retains its previous result.
func (l *ledger) readFailures(ctx context.Context, store Store, states []odb.JobState) {
	states = slices.DeleteFunc(states, func(s odb.JobState) bool { return s.Failures == 0 && s.Since.IsZero() || s.Job == odb.AllJobs })
	slices.SortFunc(states, func(a, b odb.JobState) int { return l.failed[a.Job].read.Compare(l.failed[b.Job].read) })
	failed, lookups := map[string]failedRun{}, 0
	for _, s := range states {
		if failed[s.Job] = l.failed[s.Job]; lookups == maxRunLookups || !failed[s.Job].outdated(s) {
			continue
		}
		lookups++
		if last, err := lastFailure(ctx, store, s); err == nil {
			failed[s.Job] = last
		}
	}
	l.failed = failed
}

func lastFailure(ctx context.Context, store Store, s odb.JobState) (failedRun, error) {
	q := odb.RunQuery{Job: s.Job, States: []odb.RunState{odb.RunFailed, odb.RunTimedOut}, Limit: 1}
	if s.Failures == 0 {
		q.States = append(q.States, odb.RunDone)
	}
	last := failedRun{state: s, read: time.Now()}
	runs, err := store.ListRuns(ctx, q)
	if len(runs) > 0 && runs[0].State != odb.RunDone {
		last.finished, last.reason = runs[0].Finished, runs[0].Reason
	}
	return last, err
}

func (l *ledger) readBackup(ctx context.Context, cfg *Config) error {
	last, err := cfg.LastBackup(ctx)
	if err != nil {
		return err
	}
	l.backupAt, l.backedUp, l.backupDue = time.Now(), last != nil, time.Time{}
	if last != nil {
		l.backupDue = last.At
	} else if !cfg.Demo {
		for _, v := range cfg.Nodes.Views() {
			l.backupDue = instant.Earliest(l.backupDue, v.Joined)
		}
	}
	return nil
}
