package ftp

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"time"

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
		Fetch: func(ctx context.Context, p []byte, offset int64) (n int, err error) {
			err = l.do(ctx, d, func(s *session) (err error) {
				n, err = s.fetch(d, p, offset)
				return err
			})
			return n, err
		},
	}), nil
}

// rejectLink looks at the listing of a file in the current folder, because SIZE follows links.
func (s *session) rejectLink(name string) error {
	wire, err := s.absolute(name)
	if err != nil || s.conn.IsTimePreciseInList() || !s.conn.IsGetTimeSupported() { // stat has seen its type
		return err
	}
	e, err := s.entry(path.Dir(name), wire)
	if e != nil && e.link {
		return remote.ErrLink
	}
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, file.ErrIncomplete) { // the user may download but not list
		return nil
	}
	return err
}

// fetch fills p, unless the file ends. If a transfer that was already in progress cannot continue,
// it closes the session without marking the operation as started, so that it is repeated on a new one.
func (s *session) fetch(d *download, p []byte, offset int64) (int, error) {
	if s.download == nil {
		if err := s.retrieve(d, offset); err != nil {
			return 0, err
		}
	}
	if s.offset != offset { // servers respond inconsistently to an aborted transfer
		s.close(errClosed)
		return 0, errClosed
	}
	n, err := s.receive(p)
	if err == nil && n < len(p) && s.offset < d.Size {
		err = s.confirmEnd(d)
	}
	return n, err
}

// receive reads from the transfer in progress, and completes it if it ends before p is full.
func (s *session) receive(p []byte) (int, error) {
	n, err := io.ReadFull(s.response, p)
	s.offset += int64(n)
	if err == nil {
		return n, nil
	}
	if errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.EOF) {
		reply := s.response.Close()
		if reply == nil && !s.control.failed { // the server has sent the whole file
			s.download, s.response, s.started = nil, nil, true
			return n, nil
		}
		err = errLost
		if code(reply) != 0 {
			err = fmt.Errorf("the server aborted the download: %w", reply)
		}
	}
	s.close(err)
	return 0, err
}

// confirmEnd asks for the rest of a file that is shorter than the server reports. Only a closed
// socket marks the end of a transfer, so a firewall may have truncated it.
func (s *session) confirmEnd(d *download) error {
	end := s.offset
	err := s.retrieve(d, end)
	if errors.Is(err, fs.ErrNotExist) { // the server has removed it as completely downloaded
		return nil
	}
	if err == nil {
		var n int
		if n, err = s.receive(make([]byte, 1)); n == 0 {
			return err
		}
		s.close(errClosed)
	} else if code(err) == 0 && !errors.Is(err, fs.ErrPermission) || unusable(err) {
		return err
	}
	return &localError{fmt.Errorf("the download ended after %d of %d bytes, so it was truncated or %w", end, d.Size, remote.ErrChanged)}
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
	if s.response, err = s.conn.RetrFrom(wire, uint64(offset)); err != nil {
		return s.explain(d.Path, err)
	}
	s.download, s.offset = d, offset
	return nil
}

func (l *link) Create(ctx context.Context, name string, body io.Reader) error {
	_, err := l.upload(ctx, name, body, true)
	return err
}

// Put implements [file.Uploader]. FTP cannot create a file exclusively, so it asks for its size.
func (l *link) Put(ctx context.Context, name string, body io.Reader, replace bool) error {
	partial, err := l.upload(ctx, name, body, replace)
	if err != nil && partial {
		cleanup, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Second) // the server may be frozen
		defer cancel()
		_ = l.Remove(cleanup, name) // a drop box denies it
	}
	return err
}

// upload stores a file. partial reports that the server has received only a part of it.
func (l *link) upload(ctx context.Context, name string, body io.Reader, overwrite bool) (partial bool, err error) {
	if err := l.acquire(ctx, l.uploads); err != nil {
		return false, err
	}
	defer func() { <-l.uploads }()
	err = l.do(ctx, nil, func(s *session) error {
		wire, err := s.locate(name)
		if err != nil {
			return err
		}
		if !overwrite {
			if _, err := s.conn.FileSize(wire); err == nil {
				return fs.ErrExist
			}
		}
		content := remote.NewBody(ctx, body, &s.progress)
		stored := &storedBody{content: content, session: s}
		err = s.conn.Stor(wire, stored)
		partial = stored.started && (!stored.ended || code(err) != 0) // without a reply, the file may be complete
		if content.Err() != nil {
			return &localError{content.Err()}
		}
		if err != nil && code(err) == 0 {
			s.close(err)
		}
		return s.permission(err)
	})
	return partial, err
}

// storedBody resets the data connection if the content cannot be read. The server would take a
// normal close for the end of the file.
type storedBody struct {
	content        io.Reader
	session        *session
	started, ended bool
}

// Read implements [io.Reader].
func (b *storedBody) Read(p []byte) (int, error) {
	n, err := b.content.Read(p)
	if b.started, b.ended = true, errors.Is(err, io.EOF); err != nil && !b.ended {
		b.session.data.reset()
	}
	return n, err
}
