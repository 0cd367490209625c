package health

import (
	"strings"
	"testing"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

func TestBackupScheduleFindings(t *testing.T) {
	t.Parallel()
	snap, err := odb.NewSnapshot(1, nil)
	if err != nil {
		t.Fatal(err)
	}
	enabled := func(results api.BackupResults) api.BackupSchedule {
		return api.BackupSchedule{Name: "nightly", Enabled: true, BackupResults: results}
	}
	for _, tc := range []struct {
		schedule api.BackupSchedule
		want     string // in the message and detail; empty if there is no finding
	}{
		{enabled(api.BackupResults{Last: &api.VerifiedBackup{}, Test: &api.RestoreTest{}}), ""},
		{api.BackupSchedule{Paused: true, BackupResults: api.BackupResults{Failures: 1}}, ""},
		{api.BackupSchedule{Enabled: true, Paused: true}, "is paused"},
		{enabled(api.BackupResults{Failures: 2, Error: "cause", Test: &api.RestoreTest{Error: "other"}}), "backup of schedule nightly failed. cause"},
		{enabled(api.BackupResults{Test: &api.RestoreTest{Error: "cause"}}), "test restore of backup schedule nightly failed. cause"},
		{enabled(api.BackupResults{Test: &api.RestoreTest{Error: "cause", Skipped: true}}), "was skipped. cause"},
		{enabled(api.BackupResults{Last: &api.VerifiedBackup{Warning: "cause"}}), "with a warning. cause"},
	} {
		e := newEvaluation("prod", snap)
		e.ledger.schedules = []api.BackupSchedule{tc.schedule}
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
	if e.observeBackupSchedules(); WhyUnchecked(e.gaps, api.ConditionBackupFailed, "backup/nightly") == "" {
		t.Error("without the ODB, the condition counts as checked, which would resolve its alerts")
	}
}
