package datadir

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/cluster/clock"
	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/sqldb/volume"
)

// lookEvery is how often the room of a folder is looked at.
const lookEvery = 2 * time.Second

// Folder is the folder of a node that runs, on a disk that may be full or read-only: the
// node starts and serves all the same, says why, and writes what it could not when it can.
type Folder struct {
	dir     string
	log     *slog.Logger
	release func() error

	mu   sync.Mutex
	held map[string][]byte // files by name that could not be written
	why  string            // the folder takes no files because of that; empty: it does
}

// Open takes a folder for the node of this process, makes what is missing in it and
// removes what an earlier life of the node has left half written.
func Open(dir string, log *slog.Logger) (*Folder, error) {
	f := &Folder{dir: dir, log: log.With("component", "folder"), held: map[string][]byte{}}
	for _, d := range All(dir) {
		if err := os.MkdirAll(d, 0o700); err != nil { // who needs it says so
			f.log.Warn("cannot create data directory", "error", err)
		}
	}
	var err error
	if f.release, err = Lock(dir); err != nil {
		return nil, err
	}
	f.tidy()
	return f, nil
}

// Close lets go of the folder.
func (f *Folder) Close() error { return f.release() }

// Disk tells on which file system the folder is, and how much room that has; empty where
// nobody knows.
func (f *Folder) Disk() string {
	v, err := volume.Of(f.dir)
	if err != nil {
		return ""
	}
	return v.String()
}

// Write replaces a file; where there is no room for a second one, in its place.
func (f *Folder) Write(name string, content []byte) error {
	path := filepath.Join(f.dir, name)
	err := cluster.WritePrivate(path, content)
	if err != nil && (overwrite(path, content) == nil || name == Info && f.reusePIDFile(content)) {
		return nil
	}
	return err
}

// overwrite puts content into a file that is there, with blanks up to its old size: a
// full disk takes that. It is for short texts, which end with a line break.
func overwrite(path string, content []byte) error {
	old, err := os.Stat(path)
	if err != nil {
		return err
	}
	for int64(len(content)) < old.Size() {
		content = append(content, '\n')
	}
	file, err := os.OpenFile(path, os.O_WRONLY, 0) //nolint:gosec // a file of the node's own folder
	if err != nil {
		return err
	}
	_, err = file.Write(content)
	return errors.Join(err, file.Close())
}

// Keep writes a file, now or as soon as that is possible.
func (f *Folder) Keep(name string, content []byte) {
	err := f.Write(name, content)
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.held, name)
	if err != nil {
		f.held[name] = content
		f.log.Warn("cannot write file; holding it in memory until it can be written", "file", name, "error", err)
	}
}

// Floor is where the node's clock finds the newest time that the node has seen.
func (f *Folder) Floor() clock.Floor {
	floor := clock.Floor{File: filepath.Join(f.dir, Clock), Write: func(content []byte) { f.Keep(Clock, content) }}
	replicas, _ := fs.Glob(os.DirFS(f.dir), "replica*") // the pattern is valid
	for _, name := range append([]string{".", Data, Run, Logs}, replicas...) {
		floor.Folders = append(floor.Folders, filepath.Join(f.dir, name))
	}
	return floor
}

// Run watches the folder until ctx ends.
func (f *Folder) Run(ctx context.Context) error {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for {
		f.look()
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// look finds out whether the folder takes files, when that is in doubt.
func (f *Folder) look() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.why == "" && len(f.held) == 0 && !volume.Tight(f.dir) {
		return
	}
	if err := volume.Try(f.dir); err != nil {
		why := volume.Why(f.dir, err)
		if why == "" {
			why = f.dir + " is not writable: " + err.Error()
		}
		if f.why == "" {
			f.log.Warn("data directory is not writable; still serving requests", "why", why, "error", err)
		}
		f.why = why
		return
	}
	if f.why != "" {
		f.log.Info("data directory is writable again")
	}
	f.why = ""
	for name, content := range f.held {
		if err := f.Write(name, content); err == nil {
			delete(f.held, name)
		}
	}
}

// Problems tells of a folder that takes no files.
func (f *Folder) Problems() []odb.Problem {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.why == "" {
		return nil
	}
	return []odb.Problem{{Reason: f.why}}
}

// half is the name of a file that was being written: that of the whole one, a dash and
// digits.
var half = regexp.MustCompile(`^\.(secrets|new|try|.+\.(key|keys|crt|token|moved|json|sealed|toml))-\d+$`)

// tidy removes files that an earlier life of the node was writing when it was killed:
// keys may be in them. The folder is locked by now, so nobody writes.
func (f *Folder) tidy() {
	for _, sub := range []string{".", Keys, Data, Run, Packages} {
		entries, err := os.ReadDir(filepath.Join(f.dir, sub))
		if err != nil {
			continue // there is none yet
		}
		for _, e := range entries {
			if !half.MatchString(e.Name()) || !e.Type().IsRegular() {
				continue
			}
			if err := hostfs.Remove(filepath.Join(f.dir, sub, e.Name())); err != nil {
				f.log.Warn("cannot remove partial file from previous run", "file", filepath.Join(sub, e.Name()), "error", err)
			}
		}
	}
}
