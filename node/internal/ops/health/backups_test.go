package health

import (
	"strings"
	"testing"

	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
)

func TestBackupScheduleFindings(t *testing.T) {
	t.Parallel()
	snap, err := odb.NewSnapshot(1, nil)
	if err != nil {
		t.Fatal(err)
	}
	enabled := func(results backupapi.BackupResults) backupapi.BackupSchedule {
		return backupapi.BackupSchedule{Name: "nightly", Enabled: true, BackupResults: results}
	}
	for _, tc := range []struct {
		schedule backupapi.BackupSchedule
		want     string // in the message and detail; empty if there is no finding
	}{
		{enabled(backupapi.BackupResults{Last: &backupapi.VerifiedBackup{}, Test: &backupapi.RestoreTest{}}), ""},
		{backupapi.BackupSchedule{Paused: true, BackupResults: backupapi.BackupResults{Failures: 1}}, ""},
		{backupapi.BackupSchedule{Enabled: true, Paused: true}, "is paused"},
		{enabled(backupapi.BackupResults{Failures: 2, Error: "cause", Test: &backupapi.RestoreTest{Error: "other"}}), "backup of schedule nightly failed. cause"},
		{enabled(backupapi.BackupResults{Test: &backupapi.RestoreTest{Error: "cause"}}), "test restore of backup schedule nightly failed. cause"},
		{enabled(backupapi.BackupResults{Test: &backupapi.RestoreTest{Error: "cause", Skipped: true}}), "was skipped. cause"},
		{enabled(backupapi.BackupResults{Last: &backupapi.VerifiedBackup{Warning: "cause"}}), "with a warning. cause"},
	} {
		e := newEvaluation("prod", snap)
		e.ledger.schedules = []backupapi.BackupSchedule{tc.schedule}
		e.observeBackupSchedules()
		got := ""
		for _, f := range e.findings {
			got += f.Message + " " + f.Detail
		}
		if !strings.Contains(got, tc.want) || tc.want == "" && got != "" {
			t.Errorf("%+v: got %q, want %q", tc.schedule, got, tc.want)
		}
	}

	e := newEvaluation("prod", snap)
	e.ledger.schedulesUnknown = true
	if e.observeBackupSchedules(); WhyUnchecked(e.gaps, healthapi.ConditionBackupFailed, "backup/nightly") == "" {
		t.Error("without the ODB, the condition counts as checked, which would resolve its alerts")
	}
}
