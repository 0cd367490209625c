package file

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"sync"

	"signalbox.internal/node/internal/platform/diskspace"
	"signalbox.internal/node/service"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
)

// staged names a file in the [staging] folder of a node.
type staged struct {
	Node string `json:"node,omitempty"`
	Copy string `json:"copy,omitempty"` // random
}

// staging is the folder in which a channel's downloads survive a restart of the node.
type staging struct {
	dir string   // empty if there is none
	own sync.Map // the names of the files that this source has found or written
}

func (s *staging) open(dir string) {
	s.dir = dir
	entries, _ := os.ReadDir(dir) // it is created by the first download
	for _, e := range entries {
		s.own.Store(e.Name(), nil)
	}
}

// capacity returns how many bytes fit without using the space that the spool leaves to the ODB.
func (s *staging) capacity() (int64, error) {
	if err := atomicfile.MkdirAll(s.dir); err != nil {
		return 0, err
	}
	disk := diskspace.Of(s.dir)
	if disk.Total() == 0 {
		return math.MaxInt64 - 1, nil
	}
	return disk.Free - min(256<<20, disk.Total()/20), nil
}

// write stores a file completely and durably, or not at all.
func (s *staging) write(ctx context.Context, name string, from io.Reader, capacity int64) error {
	f, err := atomicfile.Create(filepath.Join(s.dir, name))
	if err != nil {
		return err
	}
	defer f.Discard()
	if n, err := service.Copy(ctx, f, io.LimitReader(from, capacity+1)); err != nil {
		return err
	} else if n > capacity {
		return noSpace(n, capacity)
	}
	s.own.Store(name, nil)
	return f.Commit()
}

func noSpace(size, capacity int64) error {
	return fmt.Errorf("it needs at least %d bytes, but the node's disk has space for only %d; free up space", size, max(capacity, 0))
}

// read returns nil if the file does not exist.
func (s *staging) read(name string) (*localCopy, error) {
	if s.dir == "" || name == "" {
		return nil, nil
	}
	f, err := hostfs.Open(filepath.Join(s.dir, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return &localCopy{io.NewSectionReader(f, 0, info.Size()), func() { _ = f.Close() }}, nil
}

// sweep deletes the files that are not needed. It is best effort.
func (s *staging) sweep(needed func(name string) bool) {
	for key := range s.own.Range {
		if name, ok := key.(string); ok && !needed(name) {
			if err := hostfs.Remove(filepath.Join(s.dir, name)); err == nil || errors.Is(err, fs.ErrNotExist) {
				s.own.Delete(name)
			}
		}
	}
}

// downloader returns the function that downloads a file of a listed size. If the file cannot be
// staged, it is left on a server that is known to remove files, and read as usual from others.
func (p *poller) downloader(size int64, removes bool) (func(context.Context, *claim) error, error) {
	if p.staging.dir == "" {
		return p.download, nil
	}
	capacity, err := p.staging.capacity()
	if err == nil && size > capacity {
		err = noSpace(size, capacity)
	}
	if err != nil && removes {
		return nil, fmt.Errorf("the server allows only one download, and the node cannot store it: %w", err)
	} else if err != nil {
		return p.download, nil //nolint:nilerr // the server retains the file
	}
	stage := func(ctx context.Context, c *claim, from io.Reader) error {
		if err := p.staging.write(ctx, c.staged.Copy, io.LimitReader(from, p.copyLimit()+1), capacity); err != nil {
			return err
		}
		local, err := p.staging.read(c.staged.Copy)
		if local == nil {
			return cmp.Or(err, errors.New("another program has deleted the local copy"))
		}
		p.attach(c, local)
		return nil
	}
	return func(ctx context.Context, c *claim) error { return p.transfer(ctx, c, stage) }, nil
}
