package recovery

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
)

// unfinished is what a restore leaves for the next one, should it be killed.
type unfinished struct {
	Part   string `json:"part"`   // SHA-256 of the ODB's part: which backup it is
	ODB    string `json:"odb"`    // where it goes, without credentials
	File   string `json:"file"`   // database file that the restore has made; empty: there was one, or it is a server's
	Filled bool   `json:"filled"` // the ODB is whole

	again bool // there was one before this
	group bool // the nodes keep the ODB themselves: it is whole when the node is
}

func (u unfinished) write(dir string) error {
	text, err := json.Marshal(u)
	if err != nil {
		return fmt.Errorf("record the restore: %w", err)
	}
	return cluster.WritePrivate(filepath.Join(dir, datadir.Restore), append(text, '\n'))
}

// NoRestore refuses a folder that a restore was killed in.
func NoRestore(dir string) error {
	_, err := os.Stat(filepath.Join(dir, datadir.Restore))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return odb.Errorf(odb.Conflict, "use directory", dir,
		"the directory contains an interrupted restore; run the restore again, or remove the directory (and the restored tables, if it used a database server)")
}

// begin looks at what is in the folder, clears away what an interrupted restore
// has left, and notes that this one goes on.
func (r *restorer) begin() error {
	dir := r.settings.Dir
	dsn, err := odb.ParseDSN(r.settings.ODB)
	if err != nil {
		return err
	}
	part := r.sum.Parts[slices.IndexFunc(r.sum.Parts, func(p backup.Part) bool { return p.Name == partODB })]
	now := unfinished{Part: part.SHA256, ODB: dsn.Where(), group: dsn.Kind == odb.Replicated}
	text, err := os.ReadFile(filepath.Join(dir, datadir.Restore))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if err := r.noKeys(); err != nil {
			return err
		}
	case err != nil:
		return err
	default:
		var before unfinished
		if err := json.Unmarshal(text, &before); err != nil {
			return fmt.Errorf("its %s cannot be read; remove the directory: %w", datadir.Restore, err)
		}
		now.again = true
		if before.Filled && before.Part == now.Part && before.ODB == now.ODB {
			now.Filled, now.File = true, before.File
		} else if err := removeDatabase(before.File); err != nil {
			return err
		}
	}
	if _, err := os.Stat(dsn.File); dsn.File != "" && errors.Is(err, fs.ErrNotExist) {
		now.File = dsn.File
	}
	if now.File != "" {
		r.made.file(databaseFiles(now.File)...)
	}
	r.begun = now
	r.made.file(filepath.Join(dir, datadir.Restore))
	return now.write(dir)
}

// noKeys refuses a folder that has keys of something else.
func (r *restorer) noKeys() error {
	for _, p := range keyParts() {
		path := filepath.Join(r.settings.Dir, p.file)
		if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("%s already exists, possibly from an interrupted init; choose another directory with --dir, or remove this one", path)
		}
	}
	return nil
}

// databaseFiles are the files of a SQLite database.
func databaseFiles(file string) []string {
	return []string{file, file + "-wal", file + "-shm"}
}

func removeDatabase(file string) error {
	if file == "" {
		return nil
	}
	for _, f := range databaseFiles(file) {
		if err := hostfs.Remove(f); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// leftovers are the files and folders that a restore makes, and takes away again
// when it fails.
type leftovers struct {
	paths []string
	group string // folder of a replica, with all that is in it; empty: there is none

	unlock func() error // releases the data directory; set before its lock files are noted
}

// folder makes a folder that is not there yet, with those above it.
func (l *leftovers) folder(path string) error {
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := l.folder(filepath.Dir(path)); err != nil {
		return err
	}
	if err := os.Mkdir(path, 0o700); err != nil {
		return err
	}
	l.paths = append(l.paths, path)
	return nil
}

// file notes files that are made next.
func (l *leftovers) file(paths ...string) { l.paths = append(l.paths, paths...) }

// undo removes what was made, the last first. A folder that others have put
// something into stays, and so does a lock file where an open one cannot go.
func (l *leftovers) undo() error {
	var errs []error
	if l.group != "" {
		errs = append(errs, hostfs.RemoveAll(l.group))
	}
	for _, path := range slices.Backward(l.paths) {
		isLock := slices.Contains(datadir.LockFiles(filepath.Dir(path)), path)
		if isLock && l.unlock != nil && runtime.GOOS == "windows" {
			_ = l.unlock() // an open file cannot be deleted
		}
		err := hostfs.Remove(path)
		if info, lerr := os.Lstat(path); err != nil && lerr == nil && !info.IsDir() && !isLock {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}
