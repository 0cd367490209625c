package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/odb"
)

// BackupRequest is an alias for [api.BackupRequest].
type BackupRequest = api.BackupRequest

// Backup is an alias for [api.Backup].
type Backup = api.Backup

// BackupPart is an alias for [api.BackupPart].
type BackupPart = api.BackupPart

// InspectedBackup is an alias for [api.InspectedBackup].
type InspectedBackup = api.InspectedBackup

// MissingPackage is an alias for [api.MissingPackage].
type MissingPackage = api.MissingPackage

// NewMissing calls [api.NewMissing].
func NewMissing(lost []odb.Package) []MissingPackage { return api.NewMissing(lost) }

// PassphraseHeader equals [api.PassphraseHeader].
const PassphraseHeader = api.PassphraseHeader

// LastBackup is an alias for [api.LastBackup].
type LastBackup = api.LastBackup

// These constants are documented in package [api].
const (
	BackupDone   = api.BackupDone
	BackupFailed = api.BackupFailed
)

// Backup writes a backup of the whole cluster, encrypted to the passphrase, to w.
// Unless it returns no error, what was written is no backup.
func (c *Client) Backup(ctx context.Context, passphrase string, w io.Writer) (Backup, error) {
	req, err := requestFor(backupapi.Backup, wire.Body[BackupRequest]{Body: BackupRequest{Passphrase: passphrase}})
	if err != nil {
		return Backup{}, err
	}
	resp, err := c.send(ctx, req)
	if err != nil {
		return Backup{}, err
	}
	defer resp.Body.Close()
	var b Backup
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
func readBackup(trailer http.Header) (Backup, error) {
	if why := trailer.Get(BackupFailed); why != "" {
		return Backup{}, fmt.Errorf("the node could not complete the backup: %s", why)
	}
	var b Backup
	if text := trailer.Get(BackupDone); text == "" || json.Unmarshal([]byte(text), &b) != nil {
		return Backup{}, errors.New("read backup: the download is truncated")
	}
	return b, nil
}

// InspectBackup reads a backup to its end on a node and tells what is in it. What
// is none, is damaged, or is not opened by the passphrase is invalid. Role admin.
func (c *Client) InspectBackup(ctx context.Context, passphrase string, file io.Reader) (InspectedBackup, error) {
	return Call(ctx, c, backupapi.InspectBackup, backupapi.InspectBackupInput{Passphrase: url.PathEscape(passphrase), Body: file})
}
