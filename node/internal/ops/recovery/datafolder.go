package recovery

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/connector/sql"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/diskspace"
	"signalbox.internal/odb"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
)

const (
	sqliteMagic = "SQLite format 3\x00"
	// claimFile holds the ID of the last backup that has read a folder. No database's name starts with a dot.
	claimFile = ".last-backup"
)

// dataFolder is the data_folder of this node.
type dataFolder struct{ cfg config.Config }

// export adds the folder's databases to the archive of a backup. One that cannot be copied becomes an omission, so
// an error means that the archive is unusable.
func (f dataFolder) export(ctx context.Context, to *databaseArchive, backupID string) error {
	names, err := f.list()
	if err != nil {
		return to.omit(fmt.Sprintf("node %s cannot list its data_folder: %v", f.cfg.Name, err))
	}
	if len(names) == 0 || !f.claim(backupID) {
		return nil
	}
	for _, name := range names {
		if err := f.exportDatabase(ctx, to, name); err != nil {
			return err
		}
	}
	return nil
}

// list returns the names of the SQLite databases, except for the ODB. It includes the files that it cannot read.
func (f dataFolder) list() (names []string, err error) {
	entries, err := os.ReadDir(f.cfg.DataFolder)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, entry := range entries {
		path := filepath.Join(f.cfg.DataFolder, entry.Name())
		if !strings.HasPrefix(entry.Name(), ".") && !f.isODB(path) && mayBeSQLite(path) {
			names = append(names, entry.Name())
		}
	}
	return names, err
}

func (f dataFolder) isODB(path string) bool {
	dsn, err := odb.ParseDSN(f.cfg.ODB)
	if err != nil {
		return false
	}
	own, ownErr := os.Stat(dsn.File)
	other, otherErr := os.Stat(path)
	return ownErr == nil && otherErr == nil && os.SameFile(own, other)
}

func mayBeSQLite(path string) bool {
	info, err := os.Stat(path) // follows a link, as a connection does
	if err == nil && !info.Mode().IsRegular() {
		return false
	}
	file, err := hostfs.Open(path)
	if err != nil {
		return !errors.Is(err, fs.ErrNotExist)
	}
	defer file.Close() //nolint:errcheck // nothing was written
	magic, err := io.ReadAll(io.LimitReader(file, int64(len(sqliteMagic))))
	return err != nil || string(magic) == sqliteMagic
}

// claim returns false if a node that shares the folder has already exported it for this backup. Host names and
// paths cannot show that, because they repeat in containers and cloned images.
func (f dataFolder) claim(backupID string) bool {
	path := filepath.Join(f.cfg.DataFolder, claimFile)
	if last, _ := hostfs.ReadFile(path); string(last) == backupID {
		return false
	}
	_ = atomicfile.Write(path, []byte(backupID)) // otherwise the backup has the databases twice
	return true
}

func (f dataFolder) exportDatabase(ctx context.Context, to *databaseArchive, name string) error {
	path, err := f.copyDatabase(ctx, name)
	if path != "" {
		defer hostfs.Remove(path) //nolint:errcheck // the next start removes it
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if err != nil {
		return to.omit(fmt.Sprintf("node %s cannot copy %s: %v", f.cfg.Name, name, err))
	}
	file, err := hostfs.Open(path)
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // nothing was written
	info, err := file.Stat()
	if err != nil {
		return err
	}
	return to.add(&tar.Header{Name: f.cfg.Name + "/" + name, Size: info.Size(), Mode: 0o600}, file)
}

// copyDatabase returns the path of a consistent copy, so that a slow destination holds no transaction open.
// The caller removes it, also after an error.
func (f dataFolder) copyDatabase(ctx context.Context, name string) (path string, err error) {
	source, dir := filepath.Join(f.cfg.DataFolder, name), filepath.Join(f.cfg.Dir, datadir.BackupCopies)
	info, err := os.Stat(source)
	if err != nil {
		return "", err
	}
	if err := checkSpace(diskspace.Of(f.cfg.Dir), info.Size()); err != nil {
		return "", err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	file, err := os.CreateTemp(dir, "")
	if err != nil {
		return "", err
	}
	if err := file.Close(); err != nil {
		return file.Name(), err
	}
	return file.Name(), sql.CopySQLite(ctx, source, file.Name())
}
