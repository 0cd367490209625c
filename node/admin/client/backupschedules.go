package client

import (
	"context"
	"io"
	"net/http"

	"signalbox.internal/node/api"
)

// BackupSchedule is an alias for [api.BackupSchedule].
type BackupSchedule = api.BackupSchedule

// BackupFile is an alias for [api.BackupFile].
type BackupFile = api.BackupFile

// BackupSchedules lists the backup schedules with their state.
func (c *Client) BackupSchedules(ctx context.Context) ([]BackupSchedule, error) {
	var out api.List[BackupSchedule]
	err := c.get(ctx, path("backups"), nil, &out)
	return out.Items, err
}

// RunBackup starts a backup of a schedule. [Client.BackupSchedules] shows its progress and result.
func (c *Client) RunBackup(ctx context.Context, name string) (out BackupSchedule, err error) {
	err = c.call(ctx, request{method: http.MethodPost, path: path("backups", name, "run")}, &out)
	return out, err
}

// ResumeBackup resumes a schedule that a restore has paused.
func (c *Client) ResumeBackup(ctx context.Context, name string) (out BackupSchedule, err error) {
	err = c.call(ctx, request{method: http.MethodPost, path: path("backups", name, "resume")}, &out)
	return out, err
}

// BackupFiles lists the files of a schedule at its destination, newest first.
func (c *Client) BackupFiles(ctx context.Context, name string) ([]BackupFile, error) {
	var out api.List[BackupFile]
	err := c.get(ctx, path("backups", name, "files"), nil, &out)
	return out.Items, err
}

// DownloadBackup writes a file of a schedule to w. After an error, what was written is incomplete.
func (c *Client) DownloadBackup(ctx context.Context, name, file string, w io.Writer) error {
	resp, err := c.send(ctx, request{method: http.MethodGet, path: path("backups", name, "files", file)})
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	return orCanceled(ctx, copyBackup(w, resp))
}
