package admin

import (
	"bufio"
	"net/http"
	"net/url"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
)

// backupTime limits the duration of a backup.
const backupTime = 12 * time.Hour

// backup answers with an encrypted backup. What is wrong before its first bytes
// is a problem; later it is told in a trailer, and the file has no end.
func (a *API) backup(c *endpoint.Call) (any, error) {
	in, err := decode[api.BackupRequest](c)
	if err != nil {
		return nil, err
	}
	if !a.backing.TryLock() { // one costs the memory and the read of a whole ODB
		p := endpoint.Reject(http.StatusConflict, api.CodeConflict, "another backup is in progress on this node")
		p.RetryAfter = time.Minute
		return nil, p
	}
	defer a.backing.Unlock()
	out := bufio.NewWriterSize(backupStream{c}, 64<<10)
	done, err := a.cfg.Backups.Backup(c.Context(), in.Passphrase, c.Caller.Account, out)
	if err == nil {
		err = out.Flush()
	}
	if err != nil {
		return nil, err
	}
	trailer, err := endpoint.Marshal(done)
	if err != nil {
		return nil, err
	}
	c.Writer.Header().Set(api.BackupDone, strings.TrimSpace(string(trailer)))
	c.Audit("cluster backed up", "of_revision", done.Revision)
	return wire.Raw{}, nil
}

// backupStream writes the answer, and begins it with the first bytes.
type backupStream struct{ c *endpoint.Call }

// Write implements io.Writer.
func (s backupStream) Write(b []byte) (int, error) {
	if !s.c.Streaming {
		s.c.Streaming = true
		h := s.c.Writer.Header()
		h.Set("Content-Type", s.c.Route.Media)
		h.Set("Trailer", api.BackupDone+", "+api.BackupFailed)
		s.c.Writer.WriteHeader(s.c.Status)
	}
	return s.c.WriteChunk(b)
}

// maxBackup is the largest backup that is inspected.
const maxBackup = 1 << 40

// inspectBackup reads the backup in the body and tells what is in it; nothing of
// it is kept.
func (a *API) inspectBackup(c *endpoint.Call) (any, error) {
	passphrase, err := url.PathUnescape(c.Header.Get(api.PassphraseHeader))
	if err != nil || passphrase == "" {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "the header %s is missing or not percent-encoded", api.PassphraseHeader)
	}
	if !a.backing.TryLock() {
		p := endpoint.Reject(http.StatusConflict, api.CodeConflict, "another backup is being created or inspected on this node")
		p.RetryAfter = time.Minute
		return nil, p
	}
	defer a.backing.Unlock()
	return a.cfg.Backups.InspectBackup(c.Context(), passphrase, c.Upload(c.Body))
}
