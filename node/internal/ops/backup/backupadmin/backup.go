// Package backupadmin handles the admin operations for backups and their schedules.
package backupadmin

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/backupapi"
)

// Backups creates and verifies backups of the cluster.
type Backups interface {
	// Backup streams the whole cluster to w, encrypted with the passphrase. It returns an Invalid
	// error for a weak passphrase before it writes anything.
	Backup(ctx context.Context, passphrase, by string, w io.Writer) (backupapi.Backup, error)
	// InspectBackup reads a whole backup and describes it. It returns an Invalid error if the file is
	// damaged or not a backup, or if the passphrase is wrong.
	InspectBackup(ctx context.Context, passphrase string, r io.Reader) (backupapi.InspectedBackup, error)
}

// Handlers has what the operations need.
type Handlers struct {
	Backups   Backups
	Schedules Schedules
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(backupapi.BackupOp, h.backup),
		endpoint.Handle(backupapi.InspectBackup, h.inspect),
		endpoint.Handle(backupapi.ListBackupSchedules, h.listSchedules),
		endpoint.Handle(backupapi.RunBackup, h.run),
		endpoint.Handle(backupapi.ResumeBackup, h.resume),
		endpoint.Handle(backupapi.ListBackupFiles, h.listFiles),
		endpoint.Handle(backupapi.DownloadBackup, h.download),
	}
}

// lock allows one backup at a time, because each needs much memory and reads the whole ODB.
// conflict is the message for a caller who must wait.
func (h Handlers) lock(conflict string) (unlock func(), err error) {
	exclusive := h.Schedules.Exclusive()
	if !exclusive.TryLock() {
		p := endpoint.Reject(http.StatusConflict, api.CodeConflict, "%s", conflict)
		p.RetryAfter = time.Minute
		return nil, p
	}
	return exclusive.Unlock, nil
}

// backup streams an encrypted backup. A failure before the first bytes is an ordinary error response.
// A later one is reported in a trailer, and the file is truncated.
func (h Handlers) backup(c *endpoint.Call, in wire.Body[backupapi.BackupRequest]) (wire.Raw, error) {
	unlock, err := h.lock("another backup is in progress on this node")
	if err != nil {
		return wire.Raw{}, err
	}
	defer unlock()
	out := bufio.NewWriterSize(backupStream{c}, 64<<10)
	done, err := h.Backups.Backup(c.Context(), in.Body.Passphrase, c.Caller.Account, out)
	if err == nil {
		err = out.Flush()
	}
	if err != nil {
		return wire.Raw{}, err
	}
	trailer, err := endpoint.Marshal(done)
	if err != nil {
		return wire.Raw{}, err
	}
	c.Writer.Header().Set(backupapi.BackupDone, strings.TrimSpace(string(trailer)))
	c.Audit("cluster backed up", "of_revision", done.Revision)
	return wire.Raw{}, nil
}

// backupStream starts the response with its first bytes.
type backupStream struct{ c *endpoint.Call }

// Write implements io.Writer.
func (s backupStream) Write(b []byte) (int, error) {
	if s.c.BeginStream() {
		s.c.Writer.Header().Set("Trailer", backupapi.BackupDone+", "+backupapi.BackupFailed)
		s.c.Writer.WriteHeader(s.c.Status)
	}
	return s.c.WriteChunk(b) // a stalled client must not hold the ODB's snapshot open
}

func (h Handlers) inspect(c *endpoint.Call, in backupapi.InspectBackupInput) (backupapi.InspectedBackup, error) {
	passphrase, err := url.PathUnescape(in.Passphrase)
	if err != nil || passphrase == "" {
		return backupapi.InspectedBackup{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "the header %s is missing or not percent-encoded", backupapi.PassphraseHeader)
	}
	unlock, err := h.lock("another backup is being created or inspected on this node")
	if err != nil {
		return backupapi.InspectedBackup{}, err
	}
	defer unlock()
	return h.Backups.InspectBackup(c.Context(), passphrase, c.Upload(in.Body))
}
