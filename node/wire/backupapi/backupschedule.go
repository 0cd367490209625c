package backupapi

import (
	"time"

	"signalbox.internal/node/api/base"
)

// The values of [BackupRun.Phase], in the order in which they occur.
const (
	BackupWriting   = "writing"
	BackupVerifying = "verifying"
	BackupTesting   = "testing"
	BackupPruning   = "pruning"
)

// BackupSchedule is a definition of the kind backup with its current state.
type BackupSchedule struct {
	Name       string    `json:"name"`
	Connection string    `json:"connection"`
	Path       string    `json:"path,omitempty"`
	Cron       string    `json:"cron"`
	Zone       string    `json:"zone"`
	Keep       int       `json:"keep"`
	Enabled    bool      `json:"enabled"`
	Paused     bool      `json:"paused,omitempty" jsonschema:"the cluster was restored from a backup, and the schedule has not been resumed"`
	Next       time.Time `json:"next,omitzero" jsonschema:"when the next backup or retry is due; absent if the schedule is disabled or paused"`

	Running *BackupRun `json:"running,omitempty" jsonschema:"the backup or test restore in progress"`
	BackupResults

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"why it is paused: restored_schedule"`
}

// BackupResults are the latest results of a backup schedule.
type BackupResults struct {
	Last     *VerifiedBackup `json:"last,omitempty" jsonschema:"the newest verified backup"`
	Test     *RestoreTest    `json:"test,omitempty" jsonschema:"the latest test restore"`
	Failures int             `json:"failures,omitempty" jsonschema:"number of consecutive runs that stored no verified backup"`
	FailedAt time.Time       `json:"failed_at,omitzero" jsonschema:"when the latest of those runs failed"`
	Error    string          `json:"error,omitempty" jsonschema:"why that run failed"`

	ErrorCause string `json:"error_cause,omitempty" jsonschema:"the code of that error's cause, if it is of a known type"`
}

// BackupRun is a scheduled backup or test restore in progress.
type BackupRun struct {
	Node    string    `json:"node"`
	Started time.Time `json:"started"`
	Phase   string    `json:"phase" jsonschema:"writing, verifying, testing or pruning"`
	File    string    `json:"file" jsonschema:"name of the file that is being written or tested"`
}

// VerifiedBackup is a file that a schedule has written and read back.
type VerifiedBackup struct {
	File     string    `json:"file"`
	At       time.Time `json:"at" jsonschema:"when it was verified"`
	Node     string    `json:"node"`
	Revision int64     `json:"revision"`
	Bytes    int64     `json:"bytes"`
	SHA256   string    `json:"sha256" jsonschema:"of the file"`
	Warning  string    `json:"warning,omitempty" jsonschema:"a problem that left the file in place: service code is missing from it, or older files could not be deleted"`

	Local bool `json:"local,omitempty" jsonschema:"the file is on the same file system as that node's data directory"`
}

// RestoreTest is the result of restoring a backup into a temporary directory.
type RestoreTest struct {
	File    string    `json:"file"`
	At      time.Time `json:"at"`
	Error   string    `json:"error,omitempty" jsonschema:"why the test failed or was skipped; absent if it passed"`
	Skipped bool      `json:"skipped,omitempty" jsonschema:"the node had too little disk space for the test"`
}

// BackupFile is a file of a backup schedule at its destination.
type BackupFile struct {
	Name       string    `json:"name"`
	MadeAt     time.Time `json:"made_at"`
	Bytes      int64     `json:"bytes"`
	Unverified bool      `json:"unverified,omitempty" jsonschema:"the file is still being verified, or its run failed; do not restore it"`
}
