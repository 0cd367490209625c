package embedded

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"signalbox.internal/odb/hostfs"
)

// damagedSuffix and a timestamp are appended to the name of a damaged log that is set aside.
const damagedSuffix = ".damaged-"

// isInterruptedWrite reports whether the tail of a log, read from its first invalid frame, looks
// like the result of a crash during an append: an incomplete frame, or zeros.
func isInterruptedWrite(tail io.Reader) (bool, error) {
	rest, err := io.ReadAll(tail)
	if err != nil {
		return false, err
	}
	written := len(bytes.TrimRight(rest, "\x00"))
	if written < frameHeaderSize {
		return true, nil
	}
	if length := binary.LittleEndian.Uint32(rest); length > maxFrameSize || int(length) <= written-frameHeaderSize {
		return false, nil
	}
	// A corrupt length also points beyond the end, but then the log still ends with a valid payload.
	for at := 0; at+frameHeaderSize < len(rest); at++ {
		payload := rest[at+frameHeaderSize:]
		if at > 0 && int64(binary.LittleEndian.Uint32(rest[at:])) != int64(len(payload)) {
			continue
		}
		if crc32.Checksum(payload, castagnoli) == binary.LittleEndian.Uint32(rest[at+4:]) {
			return false, nil
		}
	}
	return true, nil
}

// findDamaged adds to l.damagedPaths the damaged log files that earlier runs have renamed.
func (l *logFile) findDamaged() {
	dir, name := filepath.Split(l.path)
	entries, _ := os.ReadDir(filepath.Clean(dir)) //nolint:errcheck // opening the log reports an unreadable directory
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), name+damagedSuffix) {
			l.damagedPaths = append(l.damagedPaths, dir+e.Name())
		}
	}
}

// setAsideIfDamaged renames the log file if it is damaged, so that a rewrite does not overwrite it.
func (l *logFile) setAsideIfDamaged(now time.Time) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.damaged {
		return nil
	}
	to := l.path + damagedSuffix + now.UTC().Format("20060102T150405.000Z")
	if err := hostfs.Rename(l.path, to); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	l.damaged, l.damagedPaths = false, append(l.damagedPaths, to)
	return nil
}

// DamageError returns an error if the current log file, or an earlier one, could not be read
// completely. The error persists across restarts until the preserved copy of the damaged file is
// deleted.
func (d *Data) DamageError() error {
	l := d.file
	if l == nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	const effect = "records after the damage were not loaded, and are lost unless another node has them"
	if l.damaged {
		return fmt.Errorf("%s is damaged: %s; the next write preserves it under another name and starts a new log", l.path, effect)
	}
	l.damagedPaths = slices.DeleteFunc(l.damagedPaths, func(path string) bool {
		_, err := os.Stat(path)
		return errors.Is(err, os.ErrNotExist)
	})
	if len(l.damagedPaths) == 0 {
		return nil
	}
	return fmt.Errorf("%s was damaged: %s; check the disk and the data, then delete the preserved copy to clear this problem: %s",
		l.path, effect, strings.Join(l.damagedPaths, ", "))
}

// CurrentLogDamaged reports whether the current log file is damaged. Unlike [Data.DamageError], it
// ignores preserved copies of earlier logs.
func (d *Data) CurrentLogDamaged() bool {
	if d.file == nil {
		return false
	}
	d.file.mu.Lock()
	defer d.file.mu.Unlock()
	return d.file.damaged
}
