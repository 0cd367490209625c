package service

import (
	"bufio"
	"compress/gzip"
	"context"
	"io"
	"sync"
)

var copyBuffers = sync.Pool{New: func() any { return new([128 << 10]byte) }}

// Copy is like [io.Copy], but stops with the error of ctx when ctx is done.
func Copy(ctx context.Context, to io.Writer, from io.Reader) (int64, error) {
	buffer := copyBuffers.Get().(*[128 << 10]byte) //nolint:errcheck // the pool holds nothing else
	defer copyBuffers.Put(buffer)
	return io.CopyBuffer(struct{ io.Writer }{to}, readerFunc(func(p []byte) (int, error) {
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		return from.Read(p)
	}), buffer[:])
}

var gzipWriters = sync.Pool{New: func() any { return gzip.NewWriter(nil) }}

// Gzip compresses from into to. It stops with the error of ctx when ctx is done.
func Gzip(ctx context.Context, to io.Writer, from io.Reader) error {
	buffered := bufio.NewWriterSize(to, 32<<10) // the compressor writes a few hundred bytes at a time
	w := gzipWriters.Get().(*gzip.Writer)       //nolint:errcheck // the pool holds nothing else
	defer gzipWriters.Put(w)
	w.Reset(buffered)
	if _, err := Copy(ctx, w, from); err != nil {
		return err
	}
	if err := w.Close(); err != nil {
		return err
	}
	return buffered.Flush()
}

type readerFunc func([]byte) (int, error)

// Read implements [io.Reader].
func (f readerFunc) Read(p []byte) (int, error) { return f(p) }
