package ftp

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"path"

	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/connector/file/remote"
)

// explain decides what a denied command on a file means.
func (s *session) explain(name string, err error) error {
	if !denied(err) {
		return err
	}
	if _, absent := s.stat(name); absent != nil {
		return absent
	}
	return s.permission(err)
}

func (s *session) permission(err error) error {
	if !denied(err) {
		return err
	}
	return file.Denied(s.describe(err).Error())
}

// Rename implements [file.System], as the methods below do. Most servers overwrite, so it checks
// the name first, which can race with another client.
func (l *link) Rename(ctx context.Context, from, to string) error {
	sent := false
	err := l.do(ctx, nil, func(s *session) error {
		if _, err := s.stat(to); err == nil {
			return fs.ErrExist
		} else if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return s.explain(from, s.rename(from, to, &sent))
	})
	return remote.Recover(ctx, err, func(ctx context.Context) bool { return sent && remote.Moved(ctx, l, from, to) })
}

// Replace deletes the existing file first on servers that do not overwrite.
func (l *link) Replace(ctx context.Context, from, to string) error {
	aside := path.Join(path.Dir(to), "."+rand.Text()+".part")
	var sent, movedAside, completed bool
	err := l.do(ctx, nil, func(s *session) error {
		err := s.rename(from, to, &sent)
		if !denied(err) {
			return err
		}
		sent = false
		if _, absent := s.stat(to); absent != nil || from == to {
			return s.explain(from, err)
		}
		// Only a source that can be renamed justifies deleting the target.
		if s.rename(from, aside, &movedAside) != nil {
			return s.explain(from, err)
		}
		if err = s.remove(to, new(bool)); err == nil {
			err = s.rename(aside, to, &completed)
		}
		if denied(err) || errors.Is(err, fs.ErrPermission) {
			completed = false
		}
		if err != nil {
			_ = s.rename(aside, from, new(bool))
		}
		return s.permission(err)
	})
	return remote.Recover(ctx, err, func(ctx context.Context) bool {
		if !movedAside {
			return sent && remote.Moved(ctx, l, from, to)
		}
		if completed && remote.Moved(ctx, l, aside, to) {
			return true
		}
		_ = l.Rename(ctx, aside, from) // it would be hidden from listings
		return false
	})
}

// rename sets sent when the server may have received the request.
func (s *session) rename(from, to string, sent *bool) error {
	source, err := s.locate(from)
	if err != nil {
		return err
	}
	target, err := s.locate(to)
	if err != nil {
		return err
	}
	s.link.times.forget(from)
	s.link.times.forget(to)
	*sent = true
	return s.conn.Rename(source, target)
}

func (l *link) Remove(ctx context.Context, name string) error {
	sent := false
	err := l.do(ctx, nil, func(s *session) error { return s.remove(name, &sent) })
	return remote.Recover(ctx, err, func(ctx context.Context) bool { return sent && remote.Absent(ctx, l, name) })
}

func (s *session) remove(name string, sent *bool) error {
	wire, err := s.locate(name)
	if err != nil {
		return err
	}
	s.link.times.forget(name)
	*sent = true
	if err = s.conn.Delete(wire); !denied(err) {
		return err
	}
	if err = s.conn.RemoveDir(wire); denied(err) && s.enter(name) == nil {
		if entries, _ := s.entries(name, "", anyName); len(entries) > 0 {
			return remote.ErrNotEmpty
		}
	}
	return s.explain(name, err)
}

func (l *link) MakeFolder(ctx context.Context, name string) error {
	if name == "." {
		return nil
	}
	return l.do(ctx, nil, func(s *session) error { return s.makeFolder(name) })
}

func (s *session) makeFolder(name string) error {
	if err := s.enter(name); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := s.makeFolder(path.Dir(name)); err != nil {
		return err
	}
	wire, err := s.absolute(name)
	if err == nil {
		err = s.conn.MakeDir(wire)
	}
	if code(err) == 0 {
		return err
	}
	switch info, absent := s.stat(name); {
	case absent != nil:
		return s.permission(err)
	case !info.Folder:
		return remote.ErrNotFolder
	}
	return nil // another node was faster
}
