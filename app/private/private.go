// Package private reads and replaces the app's own files, which nobody but their owner may
// read: after a crash there is the old file or the new one, and one that cannot be read is
// set aside, never overwritten.
package private

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
)

// MaxFile is the largest file of its own that the app reads.
const MaxFile = 16 << 20

// Write replaces a file in one step with one that only its owner may read;
// after a crash there is the old file or the new one.
func Write(path string, content []byte) error {
	if err := atomicfile.Write(path, content); err != nil {
		return fmt.Errorf("write %s: %w", filepath.Base(path), err)
	}
	return nil
}

// Store replaces a file of the app's own folder in one step with v as JSON; only its
// owner may read it.
func Store(path string, v any) error {
	text, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return fmt.Errorf("write %s: %w", filepath.Base(path), err)
	}
	return Write(path, append(text, '\n'))
}

// Load reads a file of the app's own folder strictly into v; a missing one is an
// fs.ErrNotExist.
func Load(path string, v any) error {
	f, err := os.Open(path) //nolint:gosec // a file of the app's own folder
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	text, err := io.ReadAll(io.LimitReader(f, MaxFile+1))
	if err != nil {
		return err
	}
	if len(text) > MaxFile {
		return errors.New("the file is too large")
	}
	return Decode(text, v)
}

// Decode decodes one JSON value without unknown fields and nothing after it.
func Decode(text []byte, v any) error {
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(v); err != nil {
		return err
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return errors.New("unexpected trailing data")
	}
	return nil
}

// SetAside moves a file that cannot be read out of the way, so that nothing in it is
// lost, and returns a text for the user.
func SetAside(path string, now time.Time, cause error) (string, error) {
	for i := range 100 {
		aside := fmt.Sprintf("%s.broken-%s", path, now.UTC().Format("20060102T150405Z"))
		if i > 0 {
			aside += fmt.Sprintf("-%d", i)
		}
		if _, err := os.Lstat(aside); !errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := hostfs.Rename(path, aside); err != nil {
			return "", fmt.Errorf("move %s aside: %w", filepath.Base(path), err)
		}
		return fmt.Sprintf("%s could not be read (%v). The file was preserved as %s.", filepath.Base(path), cause, aside), nil
	}
	return "", fmt.Errorf("move %s aside: too many corrupt copies already exist", filepath.Base(path))
}
