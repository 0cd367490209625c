package winservice

import (
	"errors"
	"os"
	"path/filepath"
	"sync"

	"signalbox.internal/odb/hostfs"
)

// maxLog is the size limit of the log and of its predecessor, in bytes.
const maxLog = 10 << 20

// LogPath returns the path of the service's log in a data directory.
func LogPath(dir string) string { return filepath.Join(dir, "service.log") }

// Log appends to the file at [LogPath]. When that is full, its content moves to service.log.1. It
// is safe for concurrent use.
type Log struct {
	Dir string

	mu   sync.Mutex
	file *os.File // nil until it can be opened
}

// Write implements io.Writer. After an error, the next call tries again.
func (l *Log) Write(line []byte) (n int, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.file == nil {
		if l.file, err = os.OpenFile(LogPath(l.Dir), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600); err != nil {
			return 0, err
		}
	}
	info, err := l.file.Stat()
	if err == nil && info.Size()+int64(len(line)) > maxLog {
		err = rotate(LogPath(l.Dir))
	}
	if err != nil {
		return 0, err
	}
	return l.file.Write(line)
}

// rotate copies and truncates, because Windows cannot rename a file that a viewer has open.
func rotate(path string) error {
	if content, err := os.ReadFile(path); err == nil {
		_ = os.WriteFile(path+".1", content, 0o600) // on a full disk, the newest lines matter most
	}
	return hostfs.Retry(func() error { return os.Truncate(path, 0) })
}

// Close closes the file.
func (l *Log) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.file.Close(); !errors.Is(err, os.ErrInvalid) {
		return err
	}
	return nil
}
