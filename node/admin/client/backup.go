package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/backupapi"
)

// Backup writes a backup of the whole cluster, encrypted to the passphrase, to w.
// Unless it returns no error, what was written is no backup.
func (c *Client) Backup(ctx context.Context, passphrase string, w io.Writer) (backupapi.Backup, error) {
	req, err := requestFor(backupapi.BackupOp, wire.WithBody(backupapi.BackupRequest{Passphrase: passphrase}))
	if err != nil {
		return backupapi.Backup{}, err
	}
	resp, err := c.send(ctx, req)
	if err != nil {
		return backupapi.Backup{}, err
	}
	defer resp.Body.Close()
	var b backupapi.Backup
	if err = copyBackup(w, resp); err == nil {
		b, err = readBackup(resp.Trailer)
	}
	return b, orCanceled(ctx, err)
}

// copyBackup writes the body of a successful response to w, or returns the response's problem.
func copyBackup(w io.Writer, resp *http.Response) error {
	if resp.StatusCode != http.StatusOK {
		raw, err := io.ReadAll(io.LimitReader(resp.Body, 1<<20))
		if err != nil {
			return fmt.Errorf("read backup error response: %w", err)
		}
		return readProblem(resp, raw)
	}
	if _, err := io.Copy(w, resp.Body); err != nil {
		return fmt.Errorf("read backup: %w", err)
	}
	return nil
}

// orCanceled replaces the error of a canceled download with the cause of the cancellation. The
// node's report that the client disconnected can arrive before the connection is fully closed.
func orCanceled(ctx context.Context, err error) error {
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("read backup: %w", context.Cause(ctx))
	}
	return err
}

// readBackup reads what comes after the last byte.
func readBackup(trailer http.Header) (backupapi.Backup, error) {
	if why := trailer.Get(backupapi.BackupFailed); why != "" {
		return backupapi.Backup{}, fmt.Errorf("the node could not complete the backup: %s", why)
	}
	var b backupapi.Backup
	if text := trailer.Get(backupapi.BackupDone); text == "" || json.Unmarshal([]byte(text), &b) != nil {
		return backupapi.Backup{}, errors.New("read backup: the download is truncated")
	}
	return b, nil
}

// InspectBackup reads a backup to its end on a node and tells what is in it. What
// is none, is damaged, or is not opened by the passphrase is invalid. Role admin.
func (c *Client) InspectBackup(ctx context.Context, passphrase string, file io.Reader) (backupapi.InspectedBackup, error) {
	return c.Call(ctx, backupapi.InspectBackup, backupapi.InspectBackupInput{Passphrase: url.PathEscape(passphrase), Body: file})
}
