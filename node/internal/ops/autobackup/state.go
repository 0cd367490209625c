package autobackup

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

const (
	kind = "backup"

	// These limits keep a state within the size of a mark.
	maxErrorBytes = 400
	maxUnverified = 40
)

// StateReader is the part of the ODB from which the state of schedules is read.
type StateReader interface {
	Mark(ctx context.Context, name string) (odb.Mark, error)
	ReadLease(ctx context.Context, name string) (odb.Lease, error)
}

// state is what the ODB stores about one schedule, in a mark. Only the holder of the lease writes
// it, except that a paused schedule, which never runs, is resumed without the lease.
type state struct {
	backupapi.BackupResults
	Running *backupapi.BackupRun `json:"running,omitempty"`
	Term    int64                `json:"term,omitempty"` // of the lease under which Running started

	Restore    string  `json:"restore,omitempty"`    // the schedule is paused unless this is the value of [record.RestoreID]
	Unverified []int64 `json:"unverified,omitempty"` // the stamps of files that failed runs may have left

	DefinitionVersion int64 `json:"version,omitempty"`  // with which Last was written
	Unpacked          int64 `json:"unpacked,omitempty"` // the total size of the parts of Last that a test restore stores
}

// schedule is a definition with its state.
type schedule struct {
	odb.Named[*odb.BackupSpec]
	state
	paused bool
}

func markOf(id string) smallstate.Mark { return smallstate.BackupSchedule.For(strings.ToLower(id)) }

// load reads the state of definitions. A run whose lease has expired is returned as a failure.
func load(ctx context.Context, store StateReader, defs ...odb.Named[*odb.BackupSpec]) ([]schedule, error) {
	if len(defs) == 0 {
		return nil, nil
	}
	restore, err := RestoreID(ctx, store)
	if err != nil {
		return nil, err
	}
	lease, err := smallstate.BackupLease.Read(ctx, store) // before the states, so that a run that has just finished does not look interrupted
	if err != nil {
		return nil, err
	}
	all := make([]schedule, len(defs))
	for i, def := range defs {
		s := schedule{Named: def}
		found, err := markOf(def.ID).Load(ctx, store, &s.state)
		switch {
		case smallstate.IsDamaged(err):
			return nil, fmt.Errorf("read the state of backup schedule %s: %w", def.Name, err)
		case err != nil:
			return nil, err
		case !found:
			s.Restore = restore
		}
		if s.paused = s.Restore != restore; s.paused { // the run in a restored state is the one that wrote the backup
			s.Restore, s.Running = restore, nil
		}
		if run := s.Running; run != nil && (lease.Term > s.Term || lease.Term == s.Term && lease.Left == 0) {
			s.interrupted(run)
		}
		all[i] = s
	}
	return all, nil
}

// interrupted records that the node of a run crashed or lost the lease.
func (s *schedule) interrupted(run *backupapi.BackupRun) {
	cause := fmt.Errorf("node %s failed or lost its connection to the ODB while %s", run.Node, run.Phase)
	switch run.Phase {
	case backupapi.BackupTesting:
		s.Test = &backupapi.RestoreTest{File: run.File, At: run.Started, Error: describe(cause)}
	case backupapi.BackupPruning: // the next run deletes the remaining files
	default:
		s.fail(cause, run.Started)
	}
	s.endRun()
}

// fail records a run that stored no verified backup.
func (s *state) fail(cause error, at time.Time) {
	s.Failures, s.FailedAt, s.Error = s.Failures+1, at, describe(cause)
	s.ErrorCause = ""
	if known := failure.Classify(cause); known != nil {
		s.ErrorCause = known.Code
	}
}

// endRun clears Running, and remembers its file if that may exist without having been verified.
func (s *state) endRun() {
	s.Unverified, s.Running = s.unverified(), nil
}

// unverified returns the stamps of the files that must not count as backups.
func (s *state) unverified() []int64 {
	if run := s.Running; run != nil && (run.Phase == backupapi.BackupWriting || run.Phase == backupapi.BackupVerifying) {
		if stamp, ok := stampOf(run.File); ok {
			return append(slices.Clip(s.Unverified), stamp)
		}
	}
	return s.Unverified
}

func (s *schedule) save(ctx context.Context, store odb.Marks) error {
	if err := markOf(s.ID).Save(ctx, store, s.state); err != nil {
		return fmt.Errorf("store the state of backup schedule %s: %w", s.Name, err)
	}
	return nil
}

// describe returns the text of an error as one line of limited length.
func describe(err error) string {
	line := strings.ReplaceAll(strings.ToValidUTF8(err.Error(), "?"), "\n", "; ")
	return textlimit.Bytes(strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, line), maxErrorBytes)
}

func (s *schedule) view(now time.Time) backupapi.BackupSchedule {
	var cause *base.Cause
	if s.paused {
		cause = base.NewCause(base.CauseRestoredSchedule)
	}
	return backupapi.BackupSchedule{
		Name: s.Name, Connection: s.S.Connection, Path: s.S.Path, Cron: s.S.Cron, Zone: s.S.Zone, Keep: s.S.Keep, Enabled: s.S.Enabled,
		Paused: s.paused, Cause: cause, Next: s.nextBackup(now), Running: s.Running, BackupResults: s.BackupResults,
	}
}

// Schedules returns the backup schedules of a configuration with their state, by name.
func Schedules(ctx context.Context, store StateReader, snap *odb.Snapshot, now time.Time) ([]backupapi.BackupSchedule, error) {
	all, err := load(ctx, store, odb.Each[*odb.BackupSpec](snap)...)
	views := make([]backupapi.BackupSchedule, len(all))
	for i := range all {
		views[i] = all[i].view(now)
	}
	return views, err
}

// RestoreID identifies the latest restore of an ODB; it is empty if there was none.
func RestoreID(ctx context.Context, store StateReader) (string, error) {
	id, err := smallstate.RestoreID.Read(ctx, store)
	return id.Value, err
}

// PauseAll pauses the schedules of an ODB that has just been restored, including deleted ones that
// a rollback could bring back. A test copy would otherwise delete the original cluster's files.
func PauseAll(ctx context.Context, store odb.Store) error {
	if err := smallstate.RestoreID.Write(ctx, store, odb.NewID()); err != nil {
		return fmt.Errorf("pause the backup schedules: %w", err)
	}
	snap, _ := store.Load(ctx) //nolint:errcheck // an unreadable configuration runs no schedule, and must not prevent a restore
	if snap == nil {
		return nil
	}
	for _, def := range snap.List(kind) {
		stored, err := markOf(def.ID).Read(ctx, store)
		if err == nil && stored.Value == "" { // without a state, it would count as created after the restore
			err = markOf(def.ID).Write(ctx, store, "{}")
		}
		if err != nil {
			return fmt.Errorf("pause backup schedule %s: %w", def.Name, err)
		}
	}
	return nil
}
