package autobackup

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

const (
	kind        = "backup"
	leaseName   = "backups"
	markRestore = "backups_restored" // its value identifies the latest restore of this ODB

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
	api.BackupResults
	Running *api.BackupRun `json:"running,omitempty"`
	Term    int64          `json:"term,omitempty"` // of the lease under which Running started

	Restore    string  `json:"restore,omitempty"`    // the schedule is paused unless this is the value of markRestore
	Unverified []int64 `json:"unverified,omitempty"` // the stamps of files that failed runs may have left

	DefinitionVersion int64 `json:"version,omitempty"`  // with which Last was written
	Unpacked          int64 `json:"unpacked,omitempty"` // the total size of the parts of Last
}

// schedule is a definition with its state.
type schedule struct {
	odb.Named[*odb.BackupSpec]
	state
	paused bool
}

func markOf(id string) string { return "backup_" + strings.ToLower(id) }

// readMark returns the value of a mark, or "" if it was never set.
func readMark(ctx context.Context, store StateReader, name string) (string, error) {
	mark, err := store.Mark(ctx, name)
	if odb.KindOf(err) == odb.NotFound {
		return "", nil
	}
	return mark.Value, err
}

// load reads the state of definitions. A run whose lease has expired is returned as a failure.
func load(ctx context.Context, store StateReader, defs ...odb.Named[*odb.BackupSpec]) ([]schedule, error) {
	if len(defs) == 0 {
		return nil, nil
	}
	restore, err := readMark(ctx, store, markRestore)
	if err != nil {
		return nil, err
	}
	lease, err := store.ReadLease(ctx, leaseName) // before the states, so that a run that has just finished does not look interrupted
	if err != nil {
		return nil, err
	}
	all := make([]schedule, len(defs))
	for i, def := range defs {
		text, err := readMark(ctx, store, markOf(def.ID))
		if err != nil {
			return nil, err
		}
		s := schedule{Named: def}
		if text == "" {
			s.Restore = restore
		} else if err := json.Unmarshal([]byte(text), &s.state); err != nil {
			return nil, fmt.Errorf("read the state of backup schedule %s: %w", def.Name, err)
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
func (s *schedule) interrupted(run *api.BackupRun) {
	cause := fmt.Errorf("node %s failed or lost its connection to the ODB while %s", run.Node, run.Phase)
	switch run.Phase {
	case api.BackupTesting:
		s.Test = &api.RestoreTest{File: run.File, At: run.Started, Error: describe(cause)}
	case api.BackupPruning: // the next run deletes the remaining files
	default:
		s.fail(cause, run.Started)
	}
	s.endRun()
}

// fail records a run that stored no verified backup.
func (s *state) fail(cause error, at time.Time) {
	s.Failures, s.FailedAt, s.Error = s.Failures+1, at, describe(cause)
}

// endRun clears Running, and remembers its file if that may exist without having been verified.
func (s *state) endRun() {
	s.Unverified, s.Running = s.unverified(), nil
}

// unverified returns the stamps of the files that must not count as backups.
func (s *state) unverified() []int64 {
	if run := s.Running; run != nil && (run.Phase == api.BackupWriting || run.Phase == api.BackupVerifying) {
		if stamp, ok := stampOf(run.File); ok {
			return append(slices.Clip(s.Unverified), stamp)
		}
	}
	return s.Unverified
}

func (s *schedule) save(ctx context.Context, store odb.Marks) error {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(s.state)
	if err == nil {
		err = store.SetMark(ctx, markOf(s.ID), strings.TrimSpace(text.String()))
	}
	if err != nil {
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

func (s *schedule) view(now time.Time) api.BackupSchedule {
	return api.BackupSchedule{
		Name: s.Name, Connection: s.S.Connection, Path: s.S.Path, Cron: s.S.Cron, Zone: s.S.Zone, Keep: s.S.Keep, Enabled: s.S.Enabled,
		Paused: s.paused, Next: s.nextBackup(now), Running: s.Running, BackupResults: s.BackupResults,
	}
}

// Schedules returns the backup schedules of a configuration with their state, by name.
func Schedules(ctx context.Context, store StateReader, snap *odb.Snapshot, now time.Time) ([]api.BackupSchedule, error) {
	all, err := load(ctx, store, odb.Each[*odb.BackupSpec](snap)...)
	views := make([]api.BackupSchedule, len(all))
	for i := range all {
		views[i] = all[i].view(now)
	}
	return views, err
}

// RestoreID identifies the latest restore of an ODB; it is empty if there was none.
func RestoreID(ctx context.Context, store StateReader) (string, error) {
	return readMark(ctx, store, markRestore)
}

// PauseAll pauses the schedules of an ODB that has just been restored, including deleted ones that
// a rollback could bring back. A test copy would otherwise delete the original cluster's files.
func PauseAll(ctx context.Context, store odb.Store) error {
	if err := store.SetMark(ctx, markRestore, odb.NewID()); err != nil {
		return fmt.Errorf("pause the backup schedules: %w", err)
	}
	snap, _ := store.Load(ctx) //nolint:errcheck // an unreadable configuration runs no schedule, and must not prevent a restore
	if snap == nil {
		return nil
	}
	for _, def := range snap.List(kind) {
		text, err := readMark(ctx, store, markOf(def.ID))
		if err == nil && text == "" { // without a state, it would count as created after the restore
			err = store.SetMark(ctx, markOf(def.ID), "{}")
		}
		if err != nil {
			return fmt.Errorf("pause backup schedule %s: %w", def.Name, err)
		}
	}
	return nil
}
