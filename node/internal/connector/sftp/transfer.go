package sftp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/pkg/sftp"

	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/connector/file/remote"
)

// Reads and writes keep 2 MiB in flight, which is the window of an SSH channel.
const (
	blockSize     = 512 << 10
	blocksAhead   = 4
	writesAhead   = 64 // packets of 32 KiB
	closeWaitTime = 2 * time.Second
)

func (l *link) Read(ctx context.Context, name string, offset, length int64) ([]byte, error) {
	return remote.Read(ctx, l, name, offset, length)
}

func (l *link) Open(ctx context.Context, name string) (file.Reader, error) {
	s, err := l.Get(ctx)
	if err != nil {
		return nil, err
	}
	var t target
	opened := make(chan *sftp.File, 1)
	release := func() {
		wait, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeWaitTime)
		defer cancel()
		_ = s.run(wait, new(remote.Progress), func() error {
			if f := <-opened; f != nil {
				return f.Close()
			}
			return nil
		})
	}
	var f *sftp.File
	err = s.run(ctx, new(remote.Progress), func() (err error) {
		defer func() { opened <- f }()
		if t, err = s.existing(name); err != nil {
			return err
		}
		if !t.info.Mode().IsRegular() { // a pipe would block the server
			return remote.ErrNotFile
		}
		if f, err = s.client.Open(t.path); err != nil {
			return err
		}
		// The name may have been replaced since it was resolved. Some servers report no size for a handle.
		if info, err := f.Stat(); err == nil && info.Size() > 0 {
			t.info = info
		}
		return nil
	})
	if err != nil {
		go release() // the file can still open after ctx has ended
		return nil, err
	}
	l.AddReaders(1)
	return remote.NewReader(ctx, remote.Content{
		Info: infoOf(name, t.info), BlockSize: blockSize, Ahead: blocksAhead,
		Fetch: func(ctx context.Context, p []byte, offset int64) (int, error) {
			var n int
			err := s.run(ctx, new(remote.Progress), func() (err error) {
				if n, err = readFull(f, p, offset); err == nil && n < len(p) && offset+int64(n) < t.info.Size() && changed(f, t.info) {
					return remote.ErrChanged
				}
				return err
			})
			if err != nil {
				return 0, err
			}
			return n, nil
		},
		Release: func() { release(); l.AddReaders(-1) },
	}), nil
}

// readFull fills p, unless the server reports the end of the file. It continues after short reads,
// which the library mistakes for that.
func readFull(f *sftp.File, p []byte, offset int64) (n int, err error) {
	const packetSize = 32 << 10 // the library completes reads up to this size
	if len(p) > packetSize {
		if n, err = f.ReadAt(p, offset); errors.Is(err, io.EOF) {
			err = nil
		}
	}
	for err == nil && n < len(p) {
		var more int
		more, err = f.ReadAt(p[n:min(len(p), n+packetSize)], offset+int64(n))
		n += more
	}
	if errors.Is(err, io.EOF) {
		return n, nil
	}
	return n, err
}

// changed tells a file that was truncated from one whose reported size is too high.
func changed(f *sftp.File, opened os.FileInfo) bool {
	now, err := f.Stat()
	return err == nil && (!now.ModTime().Equal(opened.ModTime()) || now.Size() > 0 && now.Size() != opened.Size())
}

func (l *link) Create(ctx context.Context, name string, body io.Reader) error {
	return l.upload(ctx, name, body, false, false)
}

// Put implements [file.Uploader].
func (l *link) Put(ctx context.Context, name string, body io.Reader, replace bool) error {
	return l.upload(ctx, name, body, true, replace)
}

// upload writes a file. direct means that its recipient uses it under this name.
func (l *link) upload(ctx context.Context, name string, body io.Reader, direct, replace bool) error {
	s, err := l.Get(ctx)
	if err != nil {
		return err
	}
	var progress remote.Progress
	return s.run(ctx, &progress, func() error {
		f, err := s.create(name, direct, replace)
		if err != nil {
			return err
		}
		_, err = f.ReadFromWithConcurrency(remote.NewBody(ctx, body, &progress), writesAhead)
		if version, _ := s.client.HasExtension("fsync@openssh.com"); err == nil && version == "1" {
			if err = f.Sync(); unavailable(err) { // the server's configuration can deny the request
				err = nil
			}
		}
		if err != nil && direct && s.client.Remove(f.Name()) != nil { // closing the file would declare it complete
			s.End(fmt.Errorf("the upload of %s was aborted, and the server may have a part of it: %w", name, quoted(err)))
			return err
		}
		return cmp.Or(err, f.Close())
	})
}

func (s *session) create(name string, direct, replace bool) (*sftp.File, error) {
	const flags = os.O_WRONLY | os.O_CREATE | os.O_TRUNC
	t, err := s.resolve(name)
	switch {
	case err != nil:
		return nil, err
	case t.info != nil && (!replace || !t.info.Mode().IsRegular()):
		return nil, os.ErrExist
	case !direct || replace || errors.Is(t.absent, os.ErrNotExist): // not every server supports O_EXCL
		return s.client.OpenFile(t.path, flags)
	}
	f, err := s.client.OpenFile(t.path, flags|os.O_EXCL)
	switch {
	case hasStatus(err, uint32(sftp.ErrSSHFxOpUnsupported)):
		return s.client.OpenFile(t.path, flags)
	case hasStatus(err, uint32(sftp.ErrSSHFxFailure)): // the protocol has no code for an existing file
		return nil, fmt.Errorf("%w; the file may already exist, and replace: true would overwrite it", quoted(err))
	}
	return f, err
}
