package deploy

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/transfer"
)

const (
	spare     = 20             // archives that are not in use and are kept, for roll-backs
	restStays = 24 * time.Hour // a file that is not whole, after its last byte
)

// Cache keeps archives of packages in a folder, each in a file named by its
// hash, in front of the ODB: a node that starts without its ODB has its code, and
// one that starts with it has not to fetch it. What is read is checked by its
// hash, so a damaged file counts as missing. Any number of goroutines may use it.
type Cache struct {
	dir   string
	store odb.Packages
	log   *slog.Logger

	// Peers names the other nodes of the cluster, which are asked for an archive when
	// the ODB cannot give it, or lacks it; nil asks nobody. Set before use.
	Peers func(hash string) []transfer.Source

	arriving *transfer.Folder
}

// NewCache returns the cache in dir, which it makes with the first archive; with an
// empty dir it keeps nothing.
func NewCache(dir string, store odb.Packages, log *slog.Logger) *Cache {
	return &Cache{
		dir: dir, store: store, arriving: transfer.NewFolder(dir, odb.MaxArchive),
		log: cmp.Or(log, slog.Default()).With("component", "package cache"),
	}
}

// File returns where an archive is if the folder has it, for another node.
func (c *Cache) File(hash string) string {
	if c.dir == "" || !odb.IsHash(hash) {
		return ""
	}
	return filepath.Join(c.dir, hash)
}

// Archive returns the archive whose SHA-256 is hash: from the folder, or from the
// ODB, or when that is away or lacks it from another node.
func (c *Cache) Archive(ctx context.Context, hash string) ([]byte, error) {
	if archive, ok := c.read(ctx, hash); ok {
		return archive, nil
	}
	pkg, err := c.store.Package(ctx, hash)
	lacks := odb.KindOf(err) == odb.Unavailable || odb.KindOf(err) == odb.NotFound
	if lacks && c.Peers != nil && c.File(hash) != "" {
		if c.arriving.Fetch(ctx, hash, c.Peers(hash)...) == nil {
			if archive, ok := c.read(ctx, hash); ok {
				return archive, nil
			}
		}
	}
	if err != nil {
		return nil, err
	}
	if !fits(pkg.Archive, hash) {
		return nil, odb.Errorf(odb.Internal, "fetch package", pkg.Name, "the archive %.12s in the ODB is corrupt", hash)
	}
	c.add(ctx, hash, pkg.Archive)
	return pkg.Archive, nil
}

// add stores an archive. If that fails, the archive is fetched again when it is needed.
func (c *Cache) add(ctx context.Context, hash string, archive []byte) {
	if c.dir == "" {
		return
	}
	err := atomicfile.MkdirAll(c.dir)
	if err == nil {
		err = atomicfile.Write(filepath.Join(c.dir, hash), archive)
	}
	if err != nil {
		c.log.DebugContext(ctx, "cannot cache package archive", "hash", hash, "error", err)
	}
}

// read returns an archive of the folder that is whole.
func (c *Cache) read(ctx context.Context, hash string) ([]byte, bool) {
	path := c.File(hash)
	if path == "" {
		return nil, false
	}
	archive, err := os.ReadFile(path)
	switch {
	case err == nil && fits(archive, hash):
		return archive, true
	case err == nil:
		err = errors.Join(errors.New("the file is truncated or corrupt"), hostfs.Remove(path))
	case errors.Is(err, fs.ErrNotExist):
		return nil, false
	}
	c.log.WarnContext(ctx, "cannot use cached package archive; loading it from the ODB", "hash", hash, "error", err)
	return nil, false
}

func fits(archive []byte, hash string) bool {
	sum := sha256.Sum256(archive)
	return hex.EncodeToString(sum[:]) == hash
}

// Keep makes sure that the archives are in the folder and on the disk, and removes
// others but for the youngest few. It goes on after an error and returns all of
// them. One Keep at a time.
func (c *Cache) Keep(ctx context.Context, hashes map[string]bool) error {
	var errs []error
	for hash := range hashes {
		info, err := os.Stat(filepath.Join(c.dir, hash))
		if err != nil || info.Size() == 0 {
			_, err = c.Archive(ctx, hash)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("store package %.12s: %w", hash, err))
		}
	}
	return errors.Join(append(errs, c.prune(hashes))...)
}

// prune removes what is not in use, but for the youngest few.
func (c *Cache) prune(used map[string]bool) error {
	entries, err := os.ReadDir(c.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("prune packages: %w", err)
	}
	var idle []fs.FileInfo
	var old []string
	for _, e := range entries {
		info, err := e.Info()
		switch {
		case err != nil: // somebody was faster
		case !odb.IsHash(e.Name()):
			if time.Since(info.ModTime()) > restStays {
				old = append(old, e.Name())
			}
		case !used[e.Name()]:
			idle = append(idle, info)
		}
	}
	slices.SortFunc(idle, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	for _, info := range idle[min(spare, len(idle)):] {
		old = append(old, info.Name())
	}
	var errs []error
	for _, name := range old {
		if err := hostfs.Remove(filepath.Join(c.dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			errs = append(errs, fmt.Errorf("prune packages: %w", err))
		}
	}
	return errors.Join(errs...)
}
