package autobackup

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/platform/diskspace"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// A file is named signalbox-CLUSTER-TIME-SCHEDULE.sbx. Its stamp is that time in Unix seconds.
const (
	stampLayout   = "20060102T150405Z"
	clusterDigits = 16
)

// stampOf returns the stamp in the name of a file of any schedule.
func stampOf(name string) (int64, bool) {
	fields := strings.Split(name, "-")
	if len(fields) != 4 {
		return 0, false
	}
	at, err := time.Parse(stampLayout, fields[2])
	return at.Unix(), err == nil
}

// destination is the folder of a schedule on an open connection.
type destination struct {
	system         file.System
	connection     string
	folder         string
	prefix, suffix string // of the schedule's file names
	release        func()
}

// ownFile is a file that the schedule has created.
type ownFile struct {
	file.Info
	stamp   int64
	partial bool // the temporary file of an upload
}

// open opens the destination of a schedule. The caller must release it.
func (m *Manager) open(s *schedule) (*destination, error) {
	system, release, err := m.cfg.Files(s.S.Connection)
	if err != nil {
		return nil, readable(err)
	}
	id := sha256.Sum256([]byte(s.ID))
	return &destination{
		system: system, release: release, connection: s.S.Connection, folder: file.EncodeName(path.Clean(s.S.Path)),
		prefix: fmt.Sprintf("signalbox-%.*s-", clusterDigits, m.cfg.Cluster), suffix: fmt.Sprintf("-%x.sbx", id[:4]),
	}, nil
}

func (d *destination) name(stamp int64) string {
	return d.prefix + time.Unix(stamp, 0).UTC().Format(stampLayout) + d.suffix
}

// owns returns the stamp of a name that is exactly one of the schedule's.
func (d *destination) owns(name string) (int64, bool) {
	stamp, ok := stampOf(name)
	return stamp, ok && d.name(stamp) == name
}

// list returns the schedule's own files, newest first.
func (d *destination) list(ctx context.Context) ([]ownFile, error) {
	entries, err := d.system.List(ctx, d.folder)
	if err != nil && !isMissing(err) {
		return nil, d.failed("list", d.folder, err)
	}
	var own []ownFile
	for _, entry := range entries {
		name, partial := file.UploadedAs(entry.Name)
		if !partial {
			name = entry.Name
		}
		if stamp, ok := d.owns(name); ok && !entry.Folder && !entry.Link {
			own = append(own, ownFile{entry, stamp, partial})
		}
	}
	slices.SortFunc(own, func(a, b ownFile) int { return cmp.Compare(b.stamp, a.stamp) })
	return own, nil
}

// read passes the content of a file to use, up to wherever the server ends it.
func (d *destination) read(ctx context.Context, name string, use func(content io.Reader, size int64) error) error {
	f, err := d.system.Open(ctx, path.Join(d.folder, name))
	if err != nil {
		return readable(err)
	}
	defer f.Close() //nolint:errcheck // only read
	defer context.AfterFunc(ctx, func() { _ = f.Close() })()
	return readable(use(io.NewSectionReader(f, 0, math.MaxInt64), f.Info().Size))
}

// remove deletes a file, unless it is already gone.
func (d *destination) remove(ctx context.Context, name string) error {
	if err := d.system.Remove(ctx, path.Join(d.folder, name)); err != nil && !isMissing(err) {
		return d.failed("delete", name, err)
	}
	return nil
}

func (d *destination) failed(verb, name string, err error) error {
	return fmt.Errorf("cannot %s %s on connection %s: %w", verb, name, d.connection, readable(err))
}

// isMissing distinguishes a missing file from a connection whose own folder is missing.
func isMissing(err error) bool {
	_, ofConnection := errors.AsType[*service.Error](err)
	return errors.Is(err, fs.ErrNotExist) && !ofConnection
}

// readable reduces the error of a connection to its cause and its message, which contains no credentials.
func readable(err error) error {
	if e, ok := errors.AsType[*service.Error](err); ok {
		return failure.New(e.Message, connector.Classify(err))
	}
	return err
}

// isLocal reports whether a schedule's folder is on the same file system as the data directory.
func (m *Manager) isLocal(s *schedule) bool {
	to, ok := odb.Find[*odb.OutgoingSpec](m.snap.Load(), "outgoing", s.S.Connection)
	if !ok || to.Type != "folder" {
		return false
	}
	root := filepath.FromSlash(to.Folder.Root)
	return !filepath.IsAbs(root) || diskspace.Same(filepath.Join(root, filepath.FromSlash(s.S.Path)), m.cfg.Dir)
}
