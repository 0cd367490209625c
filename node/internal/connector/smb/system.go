package smb

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/cloudsoda/go-smb2"

	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/connector/file/remote"
	"signalbox.internal/odb/backoff"
)

var errName = fmt.Errorf(`%w: a name on a share must be valid UTF-8, contain no control characters and none of \ : * ? " < > |, and not end with a dot or space`, fs.ErrInvalid)

// validName rejects what Windows rejects or reinterprets. A colon would select a stream of another file.
func validName(name string) bool {
	return utf8.ValidString(name) && strings.TrimRight(name, ". ") == name &&
		!strings.ContainsFunc(name, func(r rune) bool { return r < ' ' || strings.ContainsRune(`\:*?"<>|`, r) })
}

// target is a path in the share none of whose parents is a link that the server reveals.
type target struct {
	path   string
	info   fs.FileInfo // of the path itself, also if that is a link; nil if it is absent
	absent error       // why info is nil
}

// resolve checks every element of a path below the connection's folder, because the library and the
// server follow links.
func (s *session) resolve(name string) (t target, err error) {
	name = file.DecodeName(name)
	if !remote.Inside(name) {
		return t, remote.ErrOutside
	}
	t.path = s.root
	if name == "." {
		t.info, err = s.rootInfo()
		return t, err
	}
	for element := range strings.SplitSeq(name, "/") {
		switch {
		case !validName(element):
			return t, errName
		case t.info != nil && isLink(t.info):
			return t, linkError(t.info)
		case t.info != nil && !t.info.IsDir():
			return t, remote.ErrNotFolder
		}
		t.path = path.Join(t.path, element)
		if errors.Is(t.absent, fs.ErrNotExist) {
			continue
		}
		if t.info, err = s.share.Lstat(t.path); endsSession(err) {
			return t, err
		}
		if t.absent = explain(err); err != nil && !errors.Is(t.absent, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) {
			return t, err
		}
	}
	return t, nil
}

// existing resolves a path that must exist and must not be a link.
func (s *session) existing(name string) (target, error) {
	t, err := s.resolve(name)
	switch {
	case err != nil:
		return t, err
	case t.info != nil && isLink(t.info):
		return t, linkError(t.info)
	}
	return t, t.absent
}

func isDFSLink(info fs.FileInfo) bool {
	stat, ok := info.(*smb2.FileStat)
	return ok && stat.ReparsePointTag == smb2.IOReparseTagDFS
}

// isLink includes junctions and special files.
func isLink(info fs.FileInfo) bool {
	return isDFSLink(info) || !info.IsDir() && !info.Mode().IsRegular()
}

func linkError(info fs.FileInfo) error {
	if isDFSLink(info) {
		return errDFS
	}
	return remote.ErrLink
}

func infoOf(name string, i fs.FileInfo) file.Info {
	return remote.Info(name, i.Size(), i.ModTime(), i.IsDir())
}

// whenFree repeats op for a second while the file is open elsewhere, as in a virus scanner.
func (s *session) whenFree(op func() error) error {
	err := op()
	for pause := 10 * time.Millisecond; status(err) == statusSharingViolation && pause < time.Second && backoff.Sleep(s.Life, pause); pause *= 2 {
		err = op()
	}
	return err
}

// List implements [file.System], as the methods below do. It omits links and special files.
func (l *link) List(ctx context.Context, folder string) ([]file.Info, error) {
	var all []file.Info
	err := l.do(ctx, func(s *session) error {
		t, err := s.existing(folder)
		if err != nil {
			return err
		}
		if !t.info.IsDir() {
			return remote.ErrNotFolder
		}
		return s.readFolder(ctx, t.path, func(e fs.FileInfo) {
			if remote.Plain(e.Name()) && !isLink(e) {
				all = append(all, infoOf(path.Join(folder, file.EncodeName(e.Name())), e))
			}
		})
	})
	if err != nil {
		return nil, err
	}
	return all, nil
}

func (s *session) readFolder(ctx context.Context, folder string, visit func(fs.FileInfo)) error {
	f, err := s.share.Open(folder)
	if err != nil {
		return err
	}
	defer f.Close() //nolint:errcheck // only read
	for count, size := 0, 0; ctx.Err() == nil; {
		page, err := f.Readdir(1000)
		if errors.Is(err, io.EOF) || count == 0 && status(err) == statusNoSuchFile { // the root of a volume has no "."
			return nil
		}
		if err != nil {
			return err
		}
		for _, e := range page {
			if count, size = count+1, size+len(e.Name()); count > remote.MaxEntries || size > remote.MaxListingSize {
				return remote.ErrListing
			}
			visit(e)
		}
	}
	return ctx.Err()
}

func (l *link) Stat(ctx context.Context, name string) (file.Info, error) {
	var t target
	err := l.do(ctx, func(s *session) (err error) {
		t, err = s.existing(name)
		return err
	})
	if err != nil {
		return file.Info{}, err
	}
	return infoOf(name, t.info), nil
}

// Rename checks the name first, because the library always replaces. This can race with another client.
func (l *link) Rename(ctx context.Context, from, to string) error {
	return l.move(ctx, from, to, false)
}

func (l *link) Replace(ctx context.Context, from, to string) error {
	return l.move(ctx, from, to, true)
}

func (l *link) move(ctx context.Context, from, to string, replace bool) error {
	var sent atomic.Bool
	err := l.do(ctx, func(s *session) error {
		source, err := s.existing(from)
		if err != nil {
			return err
		}
		return s.whenFree(func() error {
			switch destination, err := s.resolve(to); {
			case err != nil:
				return err
			case !replace && destination.info != nil:
				return fs.ErrExist
			case !replace && !errors.Is(destination.absent, fs.ErrNotExist):
				return destination.absent
			case from == to:
				return nil
			default:
				sent.Store(s.Life.Err() == nil)
				return s.share.Rename(source.path, destination.path)
			}
		})
	})
	return remote.Recover(ctx, err, func(ctx context.Context) bool { return sent.Load() && remote.Moved(ctx, l, from, to) })
}

func (l *link) Remove(ctx context.Context, name string) error {
	var sent atomic.Bool
	err := l.do(ctx, func(s *session) error {
		t, err := s.resolve(name)
		switch {
		case err != nil:
			return err
		case t.absent != nil:
			return t.absent
		}
		sent.Store(true)
		return s.whenFree(func() error { return s.share.Remove(t.path) })
	})
	return remote.Recover(ctx, err, func(ctx context.Context) bool { return sent.Load() && remote.Absent(ctx, l, name) })
}

func (l *link) MakeFolder(ctx context.Context, name string) error {
	if name == "." {
		return nil
	}
	return l.do(ctx, func(s *session) error { return s.makeFolder(name) })
}

func (s *session) makeFolder(name string) error {
	t, err := s.existing(name)
	if errors.Is(err, fs.ErrNotExist) && name != "." {
		if err := s.makeFolder(path.Dir(name)); err != nil {
			return err
		}
		if err = s.share.Mkdir(t.path, 0o777); !errors.Is(err, fs.ErrExist) {
			return err
		}
		t, err = s.existing(name) // another client was faster
	}
	if err == nil && !t.info.IsDir() {
		return remote.ErrNotFolder
	}
	return err
}
