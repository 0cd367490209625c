package messagelog

import (
	"log/slog"
	"sync"
	"time"

	"signalbox.internal/odb/sqldb/volume"
)

// writeStatus holds the error of the last write, if it failed.
type writeStatus struct {
	mu             sync.Mutex
	err            error
	diskUnwritable bool      // the disk is full or read-only
	since          time.Time // when writes started to fail
}

// set records the result of a write, and logs when writing starts to fail or recovers.
func (s *writeStatus) set(log *slog.Logger, dir string, err error) {
	unwritable := err != nil && volume.Why(dir, err) != ""
	s.mu.Lock()
	defer s.mu.Unlock()
	s.diskUnwritable = unwritable
	switch {
	case err != nil && s.err == nil:
		s.since = time.Now()
		log.Warn("cannot store messages; retrying", "error", err)
	case err == nil && s.err != nil:
		log.Info("resumed storing messages", "after", time.Since(s.since).Round(time.Second).String())
	}
	s.err = err
}

// healthy reports whether the last write succeeded.
func (s *writeStatus) healthy() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err == nil
}
