package admin

import (
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

func backupLock(schedules BackupSchedules) *sync.Mutex {
	if schedules == nil {
		return new(sync.Mutex)
	}
	return schedules.Exclusive()
}

func (a *API) backupScheduleRoutes() []route {
	get, post, one := http.MethodGet, http.MethodPost, "/backups/{name}"
	return []route{
		{
			method: get, path: "/backups", role: odb.Admin, id: "listBackupSchedules", answer: api.List[api.BackupSchedule]{}, handle: a.withSchedules(a.listBackupSchedules),
			summary: "List the backup schedules with their run in progress and their latest results.",
		},
		{
			method: post, path: one + "/run", effect: mutating, role: odb.Admin, id: "runBackup", status: http.StatusAccepted, answer: api.BackupSchedule{}, handle: a.withSchedules(a.runBackup),
			summary: "Start a scheduled backup now, including its verification and retention. Poll GET /backups for the result.",
		},
		{
			method: post, path: one + "/resume", effect: destructive, role: odb.Admin, id: "resumeBackup", answer: api.BackupSchedule{}, handle: a.withSchedules(a.resumeBackup),
			summary: "Resume a backup schedule that a restore has paused. It then deletes old files again, including those of the original cluster.",
		},
		{
			method: get, path: one + "/files", role: odb.Admin, id: "listBackupFiles", answer: api.List[api.BackupFile]{}, handle: a.withSchedules(a.listBackupFiles),
			summary: "List the files of a backup schedule at its destination, newest first. Returns 424 if the destination fails.",
		},
		{
			method: get, path: one + "/files/{file}", role: odb.Admin, id: "downloadBackup", audited: true, timeout: backupTime, media: "application/octet-stream", handle: a.withSchedules(a.downloadBackup),
			summary: "Download a file of a backup schedule. A response that is shorter than its Content-Length has failed.",
		},
	}
}

// withSchedules passes the name of the schedule to a handler.
func (a *API) withSchedules(handle func(c *endpoint.Call, name string) (any, error)) handler {
	return func(c *endpoint.Call) (any, error) {
		if a.cfg.BackupSchedules == nil {
			return nil, endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "this node does not run backup schedules")
		}
		name := odb.CleanName(c.Param("name"))
		if name != "" {
			c.About("backup", name)
		}
		return handle(c, name)
	}
}

func (a *API) listBackupSchedules(c *endpoint.Call, _ string) (any, error) {
	items, err := a.cfg.BackupSchedules.List(c.Context())
	return orError(api.List[api.BackupSchedule]{Items: items}, err)
}

func (a *API) runBackup(c *endpoint.Call, name string) (any, error) {
	return orError(a.cfg.BackupSchedules.Start(c.Context(), name, c.Caller.Account))
}

func (a *API) resumeBackup(c *endpoint.Call, name string) (any, error) {
	return orError(a.cfg.BackupSchedules.Resume(c.Context(), name))
}

func (a *API) listBackupFiles(c *endpoint.Call, name string) (any, error) {
	items, err := a.cfg.BackupSchedules.Files(c.Context(), name)
	return orError(api.List[api.BackupFile]{Items: items}, err)
}

// downloadBackup withholds the last byte until the file is known to end there, so that a client
// detects every failure by a short response.
func (a *API) downloadBackup(c *endpoint.Call, name string) (any, error) {
	return wire.Raw{}, a.cfg.BackupSchedules.Read(c.Context(), name, c.Param("file"), func(content io.Reader, size int64) error {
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

// sizedStream is a [backupStream] that announces its length instead of trailers.
type sizedStream struct {
	c    *endpoint.Call
	size int64
}

// Write implements io.Writer.
func (s sizedStream) Write(b []byte) (int, error) {
	if !s.c.Streaming {
		s.c.Streaming = true
		s.c.Writer.Header().Set("Content-Type", s.c.Route.Media)
		s.c.Writer.Header().Set("Content-Length", strconv.FormatInt(s.size, 10))
	}
	return backupStream{s.c}.Write(b)
}
