package ftp

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"strings"
	"time"

	"github.com/jlaffaye/ftp"

	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/connector/file/remote"
)

// absolute returns a path as it is sent. Being absolute, it cannot be mistaken for an option or
// a home folder.
func (s *session) absolute(name string) (string, error) {
	raw, err := s.link.names.encode(name)
	if err == nil && !remote.Inside(raw) {
		err = remote.ErrOutside
	}
	return path.Join(s.root, raw), err
}

// enter changes to a folder, and verifies that no link has led out of the connection's folder.
func (s *session) enter(folder string) error {
	wire, err := s.absolute(folder)
	if err != nil {
		return err
	}
	err = s.conn.ChangeDir(wire)
	s.started = s.started || err == nil || denied(err)
	switch {
	case denied(err) && folder == ".":
		return s.folderError(err)
	case denied(err):
		return fs.ErrNotExist
	case err != nil || folder == ".":
		return err
	}
	current, err := s.currentFolder()
	if err == nil && !strings.HasPrefix(current+"/", strings.TrimSuffix(s.root, "/")+"/") {
		return remote.ErrLink
	}
	return err
}

// locate enters the parent of a file and returns the file's path as it is sent.
func (s *session) locate(name string) (string, error) {
	wire, err := s.absolute(name)
	if err != nil {
		return "", err
	}
	return wire, s.enter(path.Dir(name))
}

// entries lists the current folder, or the files in it that match an argument.
func (s *session) entries(argument string) ([]*ftp.Entry, error) {
	s.tap.start()
	defer func() { s.tap.active = false }()
	entries, err := s.conn.List(argument)
	if code(err) == ftp.StatusFileActionIgnored || denied(err) && strings.Contains(strings.ToLower(err.Error()), "no files") {
		return nil, nil // how some servers report an empty folder
	}
	if denied(err) {
		return nil, fs.ErrPermission
	}
	if len(entries) > remote.MaxEntries {
		return nil, remote.ErrListing
	}
	for _, e := range entries {
		if s.tap.special[e.Name] {
			e.Type = ftp.EntryTypeLink
		}
	}
	return entries, err
}

// entry finds a name in the current folder; nil if it is not listed. It lists the whole folder only
// if listing the name finds nothing, as with a link on vsftpd.
func (s *session) entry(wire string) (*ftp.Entry, error) {
	name, arguments := path.Base(wire), []string{""}
	if !strings.ContainsAny(name, `*?[]{}\`) {
		arguments = []string{"./" + name, ""}
	}
	if strings.HasPrefix(name, ".") {
		arguments = append(arguments, "-a")
	}
	for _, argument := range arguments {
		entries, err := s.entries(argument)
		if err != nil && (argument == "" || !errors.Is(err, fs.ErrPermission)) {
			return nil, err
		}
		for _, e := range entries {
			if strings.TrimPrefix(e.Name, "./") == name {
				return e, nil
			}
		}
	}
	return nil, nil
}

// List implements [file.System]. It omits links.
func (l *link) List(ctx context.Context, folder string) (all []file.Info, err error) {
	err = l.do(ctx, nil, func(s *session) error {
		if err := s.enter(folder); err != nil {
			if info, absent := s.stat(folder); errors.Is(err, fs.ErrNotExist) && absent == nil && !info.Folder {
				return remote.ErrNotFolder
			}
			return err
		}
		entries, err := s.entries("")
		if err != nil {
			return err
		}
		for _, e := range entries {
			if name := l.names.decode(e.Name); e.Type != ftp.EntryTypeLink && remote.Plain(e.Name) && remote.Plain(name) {
				all = append(all, infoOf(path.Join(folder, name), e))
			}
		}
		if !s.conn.IsTimePreciseInList() && s.conn.IsGetTimeSupported() {
			return s.refineTimes(folder, all)
		}
		return nil
	})
	return all, err
}

func infoOf(name string, e *ftp.Entry) file.Info {
	return remote.Info(name, int64(e.Size), e.Time, e.Type == ftp.EntryTypeFolder) //nolint:gosec // an overflow becomes 0
}

// Stat implements [file.System].
func (l *link) Stat(ctx context.Context, name string) (info file.Info, err error) {
	err = l.do(ctx, nil, func(s *session) (err error) {
		info, err = s.stat(name)
		return err
	})
	if err == nil {
		l.times.correct(info)
	}
	return info, err
}

func (s *session) stat(name string) (file.Info, error) {
	wire, err := s.locate(name)
	if err != nil || name == "." {
		return remote.Info(name, 0, time.Time{}, true), err
	}
	e, err := s.describeFile(wire)
	switch {
	case e == nil && (err == nil || denied(err)): // it can be a folder
		return remote.Info(name, 0, time.Time{}, true), s.enter(name)
	case err != nil:
		return file.Info{}, err
	case e.Type == ftp.EntryTypeLink:
		return file.Info{}, remote.ErrLink
	}
	return infoOf(name, e), nil
}

// describeFile uses the same source for the time as List does. The file's folder is the current one.
func (s *session) describeFile(wire string) (*ftp.Entry, error) {
	if s.conn.IsTimePreciseInList() {
		s.tap.start()
		e, err := s.conn.GetEntry(wire)
		if s.tap.active = false; err == nil && len(s.tap.special) > 0 {
			e.Type = ftp.EntryTypeLink
		}
		return e, err
	}
	if !s.conn.IsGetTimeSupported() {
		return s.entry(wire)
	}
	size, err := s.conn.FileSize(wire)
	e := &ftp.Entry{Size: uint64(max(size, 0))}
	if unsupported(err) {
		e, err = s.entry(wire)
	}
	if err == nil && e != nil {
		e.Time, err = s.conn.GetTime(wire)
	}
	if err != nil {
		return nil, err
	}
	return e, nil
}
