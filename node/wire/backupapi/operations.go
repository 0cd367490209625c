// Package backupapi declares the admin operations for backups and their schedules.
package backupapi

import (
	"io"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

const (
	transferTimeout = 12 * time.Hour
	maxBackup       = 1 << 40 // the largest backup that is inspected
)

// BackupOp is POST /backup.
var BackupOp = wire.Op[wire.Body[BackupRequest], wire.Raw]{
	ID:      "backup",
	Method:  http.MethodPost,
	Path:    "/backup",
	Role:    odb.Admin,
	Effect:  wire.ReadOnly,
	Media:   "application/octet-stream",
	Timeout: transferTimeout,
	Summary: "Download a backup of the whole cluster (the ODB with its history, keys and settings), encrypted with the passphrase using age. The X-Backup trailer confirms that it is complete and describes its contents; X-Backup-Error reports a failure.",
}

// InspectBackupInput is the input of [InspectBackup].
type InspectBackupInput struct {
	Passphrase string    `header:"X-Passphrase" required:"handler" help:"the passphrase, percent-encoded"`
	Body       io.Reader `body:"application/octet-stream"`
}

// InspectBackup is POST /backup/inspect. It lets a node verify a backup, because a page cannot read the
// trailer of a download. The passphrase is in a header, so that the body is the unmodified file.
var InspectBackup = wire.Op[InspectBackupInput, InspectedBackup]{
	ID:      "inspectBackup",
	Method:  http.MethodPost,
	Path:    "/backup/inspect",
	Role:    odb.Admin,
	Effect:  wire.ReadOnly,
	MaxBody: maxBackup,
	Timeout: transferTimeout,
	Summary: "Verify the backup in the request body and describe its contents. Nothing is stored.",
}

// ListBackupSchedules is GET /backups.
var ListBackupSchedules = wire.Op[wire.None, api.List[BackupSchedule]]{
	ID:      "listBackupSchedules",
	Method:  http.MethodGet,
	Path:    "/backups",
	Role:    odb.Admin,
	Summary: "List the backup schedules with their run in progress and their latest results.",
}

// RunBackup is POST /backups/{name}/run.
var RunBackup = wire.Op[wire.Name, BackupSchedule]{
	ID:      "runBackup",
	Method:  http.MethodPost,
	Path:    "/backups/{name}/run",
	Role:    odb.Admin,
	Effect:  wire.Mutating,
	Status:  http.StatusAccepted,
	Summary: "Start a scheduled backup now, including its verification and retention. Poll GET /backups for the result.",
}

// ResumeBackup is POST /backups/{name}/resume.
var ResumeBackup = wire.Op[wire.Name, BackupSchedule]{
	ID:      "resumeBackup",
	Method:  http.MethodPost,
	Path:    "/backups/{name}/resume",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Summary: "Resume a backup schedule that a restore has paused. It then deletes old files again, including those of the original cluster.",
}

// ListBackupFiles is GET /backups/{name}/files.
var ListBackupFiles = wire.Op[wire.Name, api.List[BackupFile]]{
	ID:      "listBackupFiles",
	Method:  http.MethodGet,
	Path:    "/backups/{name}/files",
	Role:    odb.Admin,
	Summary: "List the files of a backup schedule at its destination, newest first. Returns 424 if the destination fails.",
}

// DownloadBackupInput is the input of [DownloadBackup].
type DownloadBackupInput struct {
	Name string `path:"name"`
	File string `path:"file"`
}

// DownloadBackup is GET /backups/{name}/files/{file}.
var DownloadBackup = wire.Op[DownloadBackupInput, wire.Raw]{
	ID:      "downloadBackup",
	Method:  http.MethodGet,
	Path:    "/backups/{name}/files/{file}",
	Role:    odb.Admin,
	Media:   "application/octet-stream",
	Timeout: transferTimeout,
	Audit:   wire.AuditReads,
	Summary: "Download a file of a backup schedule. A response that is shorter than its Content-Length has failed.",
}
