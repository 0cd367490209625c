package backupadmin

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"sync"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/odb"
)

// Schedules runs the definitions of the kind backup.
type Schedules interface {
	List(ctx context.Context) ([]backupapi.BackupSchedule, error)
	// Start returns once the backup has started. It returns a Conflict if the schedule is paused or another run is in progress.
	Start(ctx context.Context, name, by string) (backupapi.BackupSchedule, error)
	Resume(ctx context.Context, name string) (backupapi.BackupSchedule, error)
	Files(ctx context.Context, name string) ([]backupapi.BackupFile, error)
	// Read passes a file of the schedule to use, with its reported size.
	Read(ctx context.Context, name, file string, use func(content io.Reader, size int64) error) error
	// Exclusive returns the lock that allows one backup at a time on this node.
	Exclusive() *sync.Mutex
}

// schedule returns the normalized name of a schedule, and sets it as the subject of the audit entry.
func schedule(c *endpoint.Call, name string) string {
	name = odb.CleanName(name)
	if name != "" {
		c.About("backup", name)
	}
	return name
}

func (h Handlers) listSchedules(c *endpoint.Call, _ wire.None) (api.List[backupapi.BackupSchedule], error) {
	items, err := h.Schedules.List(c.Context())
	return api.List[backupapi.BackupSchedule]{Items: items}, err
}

func (h Handlers) run(c *endpoint.Call, in wire.Name) (backupapi.BackupSchedule, error) {
	return h.Schedules.Start(c.Context(), schedule(c, in.Name), c.Caller.Account)
}

func (h Handlers) resume(c *endpoint.Call, in wire.Name) (backupapi.BackupSchedule, error) {
	return h.Schedules.Resume(c.Context(), schedule(c, in.Name))
}

func (h Handlers) listFiles(c *endpoint.Call, in wire.Name) (api.List[backupapi.BackupFile], error) {
	items, err := h.Schedules.Files(c.Context(), schedule(c, in.Name))
	return api.List[backupapi.BackupFile]{Items: items}, err
}

// download withholds the last byte until the file is known to end there, so that a client
// detects every failure by a short response.
func (h Handlers) download(c *endpoint.Call, in backupapi.DownloadBackupInput) (wire.Raw, error) {
	return wire.Raw{}, h.Schedules.Read(c.Context(), schedule(c, in.Name), in.File, func(content io.Reader, size int64) error {
		out := sizedStream{c, size}
		sent, err := io.Copy(out, io.LimitReader(content, size-1))
		if err != nil {
			return err
		}
		end, err := io.ReadAll(io.LimitReader(content, 2))
		if err != nil {
			return err
		}
		if sent+int64(len(end)) != size {
			return fmt.Errorf("it does not have the %d bytes that the server reports", size)
		}
		_, err = out.Write(end)
		return err
	})
}

// sizedStream is like [backupStream], but announces its length instead of trailers.
type sizedStream struct {
	c    *endpoint.Call
	size int64
}

// Write implements io.Writer.
func (s sizedStream) Write(b []byte) (int, error) {
	if s.c.BeginStream() {
		s.c.Writer.Header().Set("Content-Length", strconv.FormatInt(s.size, 10))
	}
	return s.c.WriteChunk(b)
}
