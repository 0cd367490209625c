package autobackup

import (
	"fmt"
	"testing"
	"time"

	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/odb"
)

// Retention depends on the stored files, not on a node's uptime or name.
func TestDailyRestartsUnderNewNames(t *testing.T) {
	inCluster(t, `"cron":"0 3 * * *","keep":2,"path":"in/a/folder"`, func(r *rig) {
		var files []string
		for i := range 4 {
			files = append(files, "in/a/folder/"+r.after(4*time.Hour).Last.File)
			r.stopping.Store(true)
			r.after(20 * time.Hour)
			r.testNode = r.addNode(fmt.Sprint("node-", i))
		}
		r.wantFiles(files[2:]...)
		r.wantCounts(4, 1)
	})
}

func TestFailingBackupsDeleteNothing(t *testing.T) {
	inCluster(t, `"cron":"0 3 * * *","keep":2`, func(r *rig) {
		first, second := r.after(day).Last.File, r.after(day).Last.File
		r.vault.set(faults{cutUpload: true})
		if s := r.after(3 * day); s.Failures < 3 {
			r.t.Errorf("got %d failures, want one for each retry", s.Failures)
		}
		r.wantFiles(first, second)
	})
}

func TestEditingStartsNoBackup(t *testing.T) {
	inCluster(t, `"cron":"0 3 * * *"`, func(r *rig) {
		r.after(12 * time.Hour)
		r.define(`"cron":"0 6 * * *"`) // between the last backup and now
		r.after(time.Hour)
		r.wantCounts(1, 1)
		r.define(manual + `"cron":"0 6 * * *"`)
		r.after(day)
		r.define(`"cron":"0 6 * * *"`)
		r.after(time.Hour)
		r.wantCounts(1, 1)
		r.after(day)
		r.wantCounts(2, 1)
	})
}

// In New York, 02:30 does not exist on 2 April 2000, and 01:30 occurs twice on 29 October 2000.
func TestOneBackupOnADayWithAClockChange(t *testing.T) {
	for cron, date := range map[string]time.Time{
		"30 2 * * *": time.Date(2000, 4, 2, 0, 0, 0, 0, time.UTC),
		"30 1 * * *": time.Date(2000, 10, 29, 0, 0, 0, 0, time.UTC),
	} {
		s := &schedule{}
		s.S, s.Updated = &odb.BackupSpec{Cron: cron, Zone: "America/New_York", Enabled: true}, date
		first := s.nextBackup(date)
		s.Last = &backupapi.VerifiedBackup{At: first.Add(time.Minute)}
		if second := s.nextBackup(s.Last.At); first.Sub(date) > 12*time.Hour || second.Sub(first) < 22*time.Hour || second.Sub(first) > 25*time.Hour {
			t.Errorf("%s: the backups after %s are at %s and %s", cron, date, first, second)
		}
	}
}
