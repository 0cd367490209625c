package imap

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/emersion/go-imap/v2"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb/backoff"
)

const (
	batchKey   = "imap_batch"
	batchSize  = 100 // so that the command stays within the line limit of servers
	minBacklog = 20  // with less mail waiting, each one is disposed of at once
	flushEvery = 5 * time.Second

	cursorWait  = 5 * time.Second
	cursorRetry = time.Minute // how long batches are suspended after the cursor has failed
)

// batch is processed mail that is not yet moved, flagged or deleted. Those commands can take time
// in proportion to the folder's size, so a backlog needs fewer of them than it has mails.
type batch struct {
	uids      []imap.UID
	stored    bool // the cursor may have a [batchRecord]
	suspended time.Time
	failure   atomic.Pointer[error] // of a periodic flush; not guarded by the source's mutex
}

// batchRecord is a batch in the cursor, which keeps another node from processing its mail again.
type batchRecord struct {
	Folder   string     `json:"folder"`
	Validity uint32     `json:"validity"`
	UIDs     []imap.UID `json:"uids"`
}

// finish records a processed mail in the batch, or disposes of it together with the batch.
func (s *source) finish(ctx context.Context, uid imap.UID) error {
	s.link.unsettled.Store(s.channel.ID+s.idOf(uid), connector.Done)
	s.saving.Lock()
	defer s.saving.Unlock()
	s.mu.Lock()
	waiting := len(s.queue)
	s.mu.Unlock()
	b := &s.batch
	b.uids = append(b.uids, uid)
	if waiting >= minBacklog && len(b.uids) < batchSize && s.storeBatch(ctx) {
		return nil
	}
	return s.flushLocked(ctx)
}

// storeBatch reports whether the cursor now has the batch. The channel also works without the ODB.
func (s *source) storeBatch(ctx context.Context) bool {
	b := &s.batch
	if s.channel.Cursor == nil || time.Since(b.suspended) < cursorRetry {
		return false
	}
	var text []byte
	var err error
	if len(b.uids) > 0 {
		text, err = json.Marshal(batchRecord{s.folderID, s.validity, b.uids})
	}
	if err == nil {
		ctx, cancel := context.WithTimeout(ctx, s.cursorWait())
		defer cancel()
		err = s.channel.Cursor.Save(ctx, map[string][]byte{batchKey: text})
	}
	b.stored = err != nil || text != nil
	if err != nil {
		b.suspended = time.Now()
	}
	return err == nil
}

// cursorWait leaves time for the server's commands.
func (s *source) cursorWait() time.Duration { return min(cursorWait, s.link.spec.Timeout.Std()/2) }

func (s *source) flush(ctx context.Context) error {
	s.saving.Lock()
	defer s.saving.Unlock()
	return s.flushLocked(ctx)
}

func (s *source) flushLocked(ctx context.Context) error {
	b := &s.batch
	if len(b.uids) > 0 {
		if err := s.session.do(ctx, func() error { return s.dispose(b.uids, connector.Done) }); err != nil {
			return err
		}
		b.uids = nil
		s.signal() // to resume IDLE
	}
	if b.stored {
		s.storeBatch(ctx) // resumeBatch also handles an outdated record
	}
	return nil
}

// flushPeriodically limits how long processed mail stays in the folder while the service is slow.
func (s *source) flushPeriodically() {
	for backoff.Sleep(s.life, flushEvery) {
		if err := s.flush(s.life); err != nil {
			s.batch.failure.Store(&err)
			return
		}
	}
}

// resumeBatch disposes of the mail in the batch of an earlier source.
func (s *source) resumeBatch(ctx context.Context) error {
	if s.channel.Cursor == nil {
		return nil
	}
	loading, cancel := context.WithTimeout(ctx, s.cursorWait())
	defer cancel()
	entries, err := s.channel.Cursor.Load(loading)
	if err != nil {
		s.link.host.Log().Warn("cannot read which mail was processed; if a node has just failed, some may be delivered again", "channel", s.channel.Name, "error", err)
		s.batch.stored, s.batch.suspended = true, time.Now()
		return nil
	}
	var record batchRecord
	s.batch.stored = len(entries[batchKey]) > 0
	if json.Unmarshal(entries[batchKey], &record) == nil && record.Folder == s.folderID && record.Validity == s.validity {
		err = s.session.do(ctx, func() error {
			found, err := s.session.search(s.criteria, 0) // without the mail that is already disposed of
			s.batch.uids = slices.DeleteFunc(found, func(uid imap.UID) bool { return !slices.Contains(record.UIDs, uid) })
			return err
		})
		if err != nil {
			return fmt.Errorf("search the folder: %w", err)
		}
	}
	return s.flush(ctx)
}
