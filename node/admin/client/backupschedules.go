package client

import (
	"context"
	"io"

	"signalbox.internal/node/wire/backupapi"
)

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
