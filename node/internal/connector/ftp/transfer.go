package ftp

import (
	"context"
	"errors"
	"io"
	"io/fs"

	"github.com/jlaffaye/ftp"

	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/connector/file/remote"
)

const blockSize = 1 << 20

// download is an open file. Its transfer starts with the first read, and starts again at another
// offset after a seek or an interruption.
type download struct{ file.Info }

func (l *link) Read(ctx context.Context, name string, offset, length int64) ([]byte, error) {
	return remote.Read(ctx, l, name, offset, length)
}

func (l *link) Open(ctx context.Context, name string) (file.Reader, error) {
	d := new(download)
	err := l.do(ctx, nil, func(s *session) (err error) {
		if d.Info, err = s.stat(name); err != nil {
			return err
		}
		if d.Folder {
			return remote.ErrNotFile
		}
		return s.rejectLink(name)
	})
	if err != nil {
		return nil, err
	}
	return remote.NewReader(ctx, remote.Content{
		Info: d.Info, BlockSize: blockSize, Release: func() { l.pool.drop(d) },
		Fetch: func(ctx context.Context, p []byte, offset int64) error {
			return l.do(ctx, d, func(s *session) error { return s.fetch(d, p, offset) })
		},
	}), nil
}

// rejectLink looks at the listing of a file in the current folder, because SIZE follows links.
func (s *session) rejectLink(name string) error {
	wire, err := s.absolute(name)
	if err != nil || s.conn.IsTimePreciseInList() || !s.conn.IsGetTimeSupported() { // stat has seen its type
		return err
	}
	e, err := s.entry(wire)
	if e != nil && e.Type == ftp.EntryTypeLink {
		return remote.ErrLink
	}
	if errors.Is(err, fs.ErrPermission) { // the user may download but not list
		return nil
	}
	return err
}

// fetch fills p. If a transfer that was already in progress cannot continue, it closes the session
// without marking the operation as started, so that it is repeated on a new one.
func (s *session) fetch(d *download, p []byte, offset int64) error {
	if s.download == nil {
		if err := s.retrieve(d, offset); err != nil {
			return err
		}
	}
	if s.offset != offset { // servers respond inconsistently to an aborted transfer
		s.close(errClosed)
		return errClosed
	}
	if _, err := io.ReadFull(s.response, p); err != nil {
		if s.started && (errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.EOF)) {
			if s.response.Close() == nil && !s.control.failed { // the server has sent the whole file
				s.download = nil
				return remote.ErrChanged
			}
			err = errLost
		}
		s.close(err)
		return err
	}
	if s.offset += int64(len(p)); s.offset == d.Size {
		s.started = true
		if n, err := s.response.Read(make([]byte, 1)); n > 0 || !errors.Is(err, io.EOF) || s.response.Close() != nil {
			s.close(errClosed) // the file has grown; the requested bytes are complete
		}
		s.download, s.response = nil, nil
	}
	return nil
}

func (s *session) retrieve(d *download, offset int64) error {
	now, err := s.stat(d.Path)
	if err != nil {
		return err
	}
	if now.Size != d.Size || !now.Modified.Equal(d.Modified) {
		return remote.ErrChanged
	}
	wire, err := s.absolute(d.Path)
	if err != nil {
		return err
	}
	if s.response, err = s.conn.RetrFrom(wire, uint64(offset)); err != nil { //nolint:gosec // offsets are not negative
		return s.explain(d.Path, err)
	}
	s.download, s.offset = d, offset
	return nil
}

func (l *link) Create(ctx context.Context, name string, body io.Reader) error {
	if err := l.acquire(ctx, l.uploads); err != nil {
		return err
	}
	defer func() { <-l.uploads }()
	return l.do(ctx, nil, func(s *session) error {
		wire, err := s.locate(name)
		if err != nil {
			return err
		}
		content := remote.NewBody(ctx, body, &s.progress)
		err = s.conn.Stor(wire, content)
		if content.Err() != nil {
			return &localError{content.Err()}
		}
		if err != nil && code(err) == 0 {
			s.close(err)
		}
		return s.permission(err)
	})
}
