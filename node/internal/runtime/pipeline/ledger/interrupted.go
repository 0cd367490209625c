package ledger

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/messageapi"
)

// A file's message ID has its modification time, which a copy of the folder rounds or replaces. A file without a run is
// therefore compared with the unfinished run of its name.

// coarsestFileTime is the resolution of modification times in zip archives and on FAT.
const coarsestFileTime = 2 * time.Second

// fileRun is the latest run of a file name.
type fileRun struct {
	header
	key string
}

// recognizeFile stores an alias if an attempt's file is a copy of an interrupted one. It returns the call's error.
func (l *Ledger) recognizeFile(ctx context.Context, a *attempt) error {
	if a.control.File == nil || a.file == "" {
		return nil
	}
	a.Checksum = a.control.File.Checksum(ctx)
	if l.cfg.ODBDown() || a.control.Repeat {
		return nil
	}
	runs, err := l.unfinishedFiles(ctx, a)
	if err != nil {
		return unavailable(err)
	}
	found, _ := runs.Load(a.file)
	run, ok := found.(fileRun)
	if !ok {
		return nil
	}
	continues, err := l.continues(ctx, a, run)
	if err != nil {
		return err
	}
	if continues {
		if err := l.storeAlias(ctx, a, a.key, run.key); err != nil {
			return unavailable(err)
		}
	}
	runs.Delete(a.file)
	return nil
}

// unfinishedFiles returns a [fileRun] for each file name of the attempt's channel whose latest run is not done. Only the
// end of a source interrupts a file, so they are read once for each open source.
func (l *Ledger) unfinishedFiles(ctx context.Context, a *attempt) (*sync.Map, error) {
	cursor := progressCursor(a.integration)
	cached, _ := a.control.File.Session.Load(cursor.Name())
	if runs, ok := cached.(*sync.Map); ok {
		return runs, nil
	}
	runs, updated := &sync.Map{}, map[string]time.Time{}
	err := l.eachHeaderPage(ctx, cursor, func(page map[string]*header) error {
		for key, h := range page {
			if h.File == "" || h.FileChannel != a.channelID || h.Updated.Before(updated[h.File]) {
				continue
			}
			updated[h.File] = h.Updated
			if h.Done {
				runs.Delete(h.File)
			} else {
				runs.Store(h.File, fileRun{*h, key})
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	a.control.File.Session.Store(cursor.Name(), runs)
	return runs, nil
}

// continues reports whether an attempt's file is a copy of that of an unfinished run. It returns the call's error.
func (l *Ledger) continues(ctx context.Context, a *attempt, run fileRun) (bool, error) {
	now, then := parseFileID(a.FileMessage), parseFileID(run.FileMessage)
	compared := a.Checksum != "" && run.Checksum != ""
	if compared && a.Checksum != run.Checksum || !compared && now.size != then.size {
		return false, nil
	}
	switch known, err := l.hasOwnRun(ctx, a); {
	case err != nil:
		return false, unavailable(err)
	case known:
		return false, nil
	case now.isRoundedFrom(then), a.control.Resend != nil:
		return true, nil
	}
	switch {
	case l.hasFailed(ctx, &run.header): // its file has moved to the failed folder, so this one was delivered again
		return false, nil
	case compared, !run.hasMarks():
		return compared, nil
	}
	return false, service.Errorf(http.StatusBadRequest, "file_failed",
		"%s has the name and size of a file whose run was interrupted at %s, but another modification time, and their contents cannot be compared; "+
			"resend it to continue that run, or discard it and deliver it under another name to process every record",
		a.file, run.Updated.UTC().Format(time.RFC3339))
}

// hasOwnRun reports whether an attempt's file has a header or an alias.
func (l *Ledger) hasOwnRun(ctx context.Context, a *attempt) (bool, error) {
	for _, key := range []string{a.key, a.fileKey()} {
		if found, err := l.read(ctx, progressCursor(a.integration), headerID(key), &header{}); found || err != nil {
			return found, err
		}
	}
	return false, nil
}

// hasFailed reports whether the message log shows that a run's file has used its attempts. Without the log, the run
// counts as interrupted, which repeats nothing.
func (l *Ledger) hasFailed(ctx context.Context, h *header) bool {
	found, err := l.cfg.Messages().List(ctx, messageapi.MessageQuery{CID: h.CID, Service: h.Service}, content.Permission{})
	return err == nil && slices.ContainsFunc(found.Items, func(m messageapi.Message) bool {
		isFile := m.Records == "" && m.DeadLetter == ""
		return isFile && (m.State == messageapi.MessageFailed || m.State == messageapi.MessageResolved)
	})
}

// fileID is what a file's message ID, NAME/SIZE/TIME, says about it.
type fileID struct {
	size     int64
	modified time.Time
}

// parseFileID leaves out what the ID lacks.
func parseFileID(id string) (f fileID) {
	if parts := strings.Split(id, "/"); len(parts) >= 3 {
		f.size, _ = strconv.ParseInt(parts[1], 10, 64)
		f.modified, _ = time.Parse(time.RFC3339Nano, parts[2])
	}
	return f
}

// isRoundedFrom reports whether f differs from an original only in that its time has whole seconds.
func (f fileID) isRoundedFrom(original fileID) bool {
	lostFraction := f.modified.Nanosecond() == 0 && original.modified.Nanosecond() != 0
	return f.size == original.size && lostFraction && f.modified.Sub(original.modified).Abs() < coarsestFileTime
}
