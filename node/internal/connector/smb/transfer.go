package smb

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"sync"
	"time"

	"github.com/cloudsoda/go-smb2"
	"golang.org/x/sync/errgroup"

	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/connector/file/remote"
)

// Reads and writes keep several requests in flight.
const (
	blockSize     = 1 << 20
	blocksAhead   = 3
	closeWaitTime = 2 * time.Second
)

func (l *link) Read(ctx context.Context, name string, offset, length int64) ([]byte, error) {
	return remote.Read(ctx, l, name, offset, length)
}

// download is an open file. The library's Close must not overlap with its other methods.
type download struct {
	mu   sync.RWMutex
	file *smb2.File // nil unless it is open
	info fs.FileInfo
	done bool
}

// Open returns a reader. Until that is closed, the file cannot be moved or deleted.
func (l *link) Open(ctx context.Context, name string) (file.Reader, error) {
	s, err := l.Get(ctx)
	if err != nil {
		return nil, err
	}
	d := new(download)
	release := func() {
		wait, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeWaitTime)
		defer cancel()
		_ = s.run(wait, new(remote.Progress), d.close)
	}
	if err := s.run(ctx, new(remote.Progress), func() error { return d.open(s, name) }); err != nil {
		go release() // the file can still open after ctx has ended
		return nil, err
	}
	l.AddReaders(1)
	return remote.NewReader(ctx, remote.Content{
		Info: infoOf(name, d.info), BlockSize: blockSize, Ahead: blocksAhead,
		Fetch: func(ctx context.Context, p []byte, offset int64) (int, error) {
			var n int
			if err := s.run(ctx, new(remote.Progress), func() (err error) { n, err = d.fill(p, offset); return err }); err != nil {
				return 0, err
			}
			return n, nil
		},
		Release: func() { release(); l.AddReaders(-1) },
	}), nil
}

func (d *download) open(s *session, name string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	t, err := s.existing(name)
	switch {
	case err != nil || d.done:
		return err
	case t.info.IsDir():
		return remote.ErrNotFile
	}
	if err := s.whenFree(func() (err error) { d.file, err = s.share.Open(t.path); return err }); err != nil {
		return err
	}
	d.info, err = d.file.Stat() // the name may have been replaced since it was resolved
	return err
}

// fill fills p, unless the server reports the end of the file. It continues after short reads,
// which the library mistakes for that.
func (d *download) fill(p []byte, offset int64) (n int, err error) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	if d.file == nil {
		return 0, fs.ErrClosed
	}
	for more := 1; err == nil && more > 0 && n < len(p); n += more {
		more, err = d.file.ReadAt(p[n:], offset+int64(n))
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return 0, err
	}
	if n < len(p) && offset+int64(n) < d.info.Size() { // SMB reports exact sizes
		return 0, remote.ErrChanged
	}
	return n, nil
}

func (d *download) close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	f := d.file
	d.file, d.done = nil, true
	if f == nil {
		return nil
	}
	return f.Close()
}

func (l *link) Create(ctx context.Context, name string, body io.Reader) error {
	return l.Put(ctx, name, body, false)
}

// Put implements [file.Uploader].
func (l *link) Put(ctx context.Context, name string, body io.Reader, replace bool) error {
	s, err := l.Get(ctx)
	if err != nil {
		return err
	}
	flags := os.O_WRONLY | os.O_CREATE | os.O_EXCL
	if replace {
		flags = os.O_WRONLY | os.O_CREATE | os.O_TRUNC
	}
	var progress remote.Progress
	return s.run(ctx, &progress, func() error {
		t, err := s.resolve(name)
		if err != nil {
			return err
		}
		if t.info != nil && (isLink(t.info) || t.info.IsDir()) {
			return fs.ErrExist
		}
		f, err := s.share.OpenFile(t.path, flags, 0o666)
		if err != nil {
			return err
		}
		if err = s.send(f, remote.NewBody(ctx, body, &progress)); err == nil {
			err = f.Sync()
		}
		if err = cmp.Or(err, f.Close()); err != nil && s.share.Remove(t.path) != nil && !endsSession(err) {
			return fmt.Errorf("%s; a part of the file remains on the server", explain(err).Error())
		}
		return err
	})
}

// send writes body in concurrent blocks.
func (s *session) send(f *smb2.File, body io.Reader) error {
	const firstBlock = 64 << 10 // so that a small file needs no large buffer
	writes, failed := errgroup.WithContext(s.Life)
	free := make(chan []byte, blocksAhead+1)
	for range cap(free) {
		free <- nil
	}
	var readErr error
	for offset, size := int64(0), firstBlock; readErr == nil && failed.Err() == nil; size = blockSize {
		block, at, n := <-free, offset, 0
		if len(block) < size {
			block = make([]byte, size)
		}
		for readErr == nil && n < len(block) { // io.ReadFull would hide a truncated source
			var more int
			more, readErr = body.Read(block[n:])
			n += more
		}
		offset += int64(n)
		writes.Go(func() (err error) {
			defer func() { free <- block }()
			defer recovered(s.Session, &err)
			_, err = f.WriteAt(block[:n], at)
			return err
		})
	}
	if err := writes.Wait(); err != nil || errors.Is(readErr, io.EOF) {
		return err
	}
	return cmp.Or(readErr, s.Life.Err())
}
