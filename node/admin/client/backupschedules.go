package client

import (
	"context"
	"io"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/backupapi"
)

// BackupSchedule is an alias for [api.BackupSchedule].
type BackupSchedule = api.BackupSchedule

// BackupFile is an alias for [api.BackupFile].
type BackupFile = api.BackupFile

// BackupSchedules lists the backup schedules with their state.
func (c *Client) BackupSchedules(ctx context.Context) ([]BackupSchedule, error) {
	return items(Call(ctx, c, backupapi.ListBackupSchedules, wire.None{}))
}

// RunBackup starts a backup of a schedule. [Client.BackupSchedules] shows its progress and result.
func (c *Client) RunBackup(ctx context.Context, name string) (BackupSchedule, error) {
	return Call(ctx, c, backupapi.RunBackup, wire.Name{Name: name})
}

// ResumeBackup resumes a schedule that a restore has paused.
func (c *Client) ResumeBackup(ctx context.Context, name string) (BackupSchedule, error) {
	return Call(ctx, c, backupapi.ResumeBackup, wire.Name{Name: name})
}

// BackupFiles lists the files of a schedule at its destination, newest first.
func (c *Client) BackupFiles(ctx context.Context, name string) ([]BackupFile, error) {
	return items(Call(ctx, c, backupapi.ListBackupFiles, wire.Name{Name: name}))
}

// DownloadBackup writes a file of a schedule to w. After an error, what was written is incomplete.
func (c *Client) DownloadBackup(ctx context.Context, name, file string, w io.Writer) error {
	req, err := requestFor(backupapi.DownloadBackup, backupapi.DownloadBackupInput{Name: name, File: file})
	if err != nil {
		return err
	}
	resp, err := c.send(ctx, req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	return orCanceled(ctx, copyBackup(w, resp))
}
