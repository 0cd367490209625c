package sftp

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"sync"
	"sync/atomic"

	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/connector/file/remote"
)

// target is a path on the server none of whose parents is a link.
type target struct {
	path   string
	info   fs.FileInfo // of the path itself, also if that is a link; nil if it does not exist
	absent error       // why info is nil
}

// resolve checks every element of a path below the connection's folder, in one round trip.
func (s *session) resolve(name string) (target, error) {
	name = file.DecodeName(name)
	if !remote.Inside(name) {
		return target{}, remote.ErrOutside
	}
	if name == "." {
		info, err := s.rootInfo()
		return target{path: s.root, info: info}, err
	}
	var elements []*target
	var lookups sync.WaitGroup
	for ; name != "."; name = path.Dir(name) {
		t := &target{path: path.Join(s.root, name)}
		elements = append(elements, t)
		lookups.Go(func() { t.info, t.absent = s.client.Lstat(t.path) })
	}
	lookups.Wait()
	for _, parent := range slices.Backward(elements[1:]) {
		if parent.info != nil && isLink(parent.info) {
			return target{}, remote.ErrLink
		}
		if parent.info != nil && !mayBeFolder(parent.info) {
			return target{}, remote.ErrNotFolder
		}
	}
	t := *elements[0]
	var err error
	if t.info != nil {
		t.info, err = s.typed(t.path, t.info)
	}
	return t, err
}

// existing resolves a path that must exist and must not be a link.
func (s *session) existing(name string) (target, error) {
	t, err := s.resolve(name)
	switch {
	case err != nil:
		return t, err
	case t.info != nil && isLink(t.info):
		return t, remote.ErrLink
	}
	return t, t.absent
}

func isLink(info fs.FileInfo) bool { return info.Mode()&fs.ModeSymlink != 0 }

func infoOf(name string, i fs.FileInfo) file.Info {
	return remote.Info(name, i.Size(), i.ModTime(), i.IsDir())
}

// listingLimit is a context that ends when a listing is too large. The library consults it
// before each page, and would otherwise collect pages without end.
type listingLimit struct {
	context.Context
	check func()
}

// Done implements [context.Context].
func (l listingLimit) Done() <-chan struct{} {
	l.check()
	return l.Context.Done()
}

func (s *session) readFolder(ctx context.Context, folder string) ([]fs.FileInfo, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	start := s.listed.Load()
	entries, err := s.client.ReadDirContext(listingLimit{ctx, func() { //nolint:contextcheck // it wraps ctx
		if s.listed.Load()-start > remote.MaxListingSize {
			cancel(remote.ErrListing)
		}
	}}, folder)
	if len(entries) > remote.MaxEntries {
		return nil, remote.ErrListing
	}
	return entries, cmp.Or(context.Cause(ctx), err)
}

// List implements [file.System], as the methods below do. It omits links and special files.
func (l *link) List(ctx context.Context, folder string) ([]file.Info, error) {
	var entries []fs.FileInfo
	err := l.do(ctx, func(s *session) error {
		t, err := s.existing(folder)
		if err != nil {
			return err
		}
		if !t.info.IsDir() {
			return remote.ErrNotFolder
		}
		if entries, err = s.readFolder(ctx, t.path); err != nil {
			return err
		}
		return s.addTypes(t.path, entries)
	})
	if err != nil {
		return nil, err
	}
	var all []file.Info
	for _, e := range entries {
		if remote.Plain(e.Name()) && (e.Mode().IsRegular() || e.IsDir()) {
			all = append(all, infoOf(path.Join(folder, file.EncodeName(e.Name())), e))
		}
	}
	return all, nil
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

func (l *link) Rename(ctx context.Context, from, to string) error {
	return l.move(ctx, from, to, func(s *session, from string, to target) error {
		if to.info != nil { // some servers would overwrite it
			return fs.ErrExist
		}
		err := s.client.Rename(from, to.path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // the protocol has no code for an existing file
			if _, absent := s.client.Lstat(to.path); absent == nil {
				return fs.ErrExist
			}
		}
		return err
	})
}

// Replace is atomic only on servers with OpenSSH's posix-rename extension.
func (l *link) Replace(ctx context.Context, from, to string) error {
	return l.move(ctx, from, to, func(s *session, from string, to target) error {
		if _, ok := s.client.HasExtension("posix-rename@openssh.com"); ok {
			return s.client.PosixRename(from, to.path)
		}
		if from == to.path {
			return nil
		}
		if to.info != nil {
			if err := s.client.Remove(to.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
		}
		return s.client.Rename(from, to.path)
	})
}

func (l *link) move(ctx context.Context, from, to string, rename func(s *session, from string, to target) error) error {
	var sent atomic.Bool
	err := l.do(ctx, func(s *session) error {
		source, err := s.existing(from)
		if err != nil {
			return err
		}
		destination, err := s.resolve(to)
		if err != nil {
			return err
		}
		sent.Store(s.Life.Err() == nil)
		if err = rename(s, source.path, destination); err != nil { // some servers report a lost race as a general failure
			if _, absent := s.client.Lstat(source.path); errors.Is(absent, fs.ErrNotExist) {
				return absent
			}
		}
		return err
	})
	return remote.Recover(ctx, err, func(ctx context.Context) bool { return sent.Load() && remote.Moved(ctx, l, from, to) })
}

func (l *link) Remove(ctx context.Context, name string) error {
	var sent atomic.Bool
	err := l.do(ctx, func(s *session) error {
		t, err := s.resolve(name)
		if err != nil || t.absent != nil {
			return cmp.Or(err, t.absent)
		}
		if sent.Store(true); !t.info.IsDir() {
			return s.client.Remove(t.path)
		}
		if err = s.client.RemoveDirectory(t.path); err != nil {
			if entries, _ := s.readFolder(ctx, t.path); len(entries) > 0 {
				return remote.ErrNotEmpty
			}
		}
		return err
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
		created := s.client.Mkdir(t.path)
		if created == nil {
			return nil
		}
		if t, err = s.existing(name); err != nil { // unless another node was faster
			return created
		}
	}
	if err == nil && !t.info.IsDir() {
		return remote.ErrNotFolder
	}
	return err
}
