package pgp

import (
	"context"
	"errors"
	"io"
	"sync"
)

const (
	// maxExpansion limits the ratio of content to message. Deflate cannot exceed 1,032, so only bzip2
	// and nested compression reach it.
	maxExpansion = 1100
	minExpanded  = 16 << 20 // any message may expand to this size
	maxOverhead  = 1 << 20  // bytes of each layer that are not content: keys, signatures, padding
)

// layer reads one level of a message: the file, its decrypted form or a decompressed form. It
// enforces the limits while the library parses or skips packets.
type layer struct {
	ctx      context.Context //nolint:containedctx // for Read
	from     io.Reader
	failure  *firstError
	left     int64 // bytes in total
	exceeded error // the error beyond left
	overhead int64
	inData   bool // the bytes belong to the next layer, or to the content
}

// Read implements [io.Reader].
func (l *layer) Read(p []byte) (int, error) {
	switch {
	case l.ctx.Err() != nil:
		return 0, l.failure.set(l.ctx.Err())
	case l.left < 0:
		return 0, l.failure.set(l.exceeded)
	case l.overhead > maxOverhead:
		return 0, l.failure.set(tooLarge("the PGP message has more than %d bytes of headers, keys, signatures or padding", maxOverhead))
	}
	n, err := l.from.Read(p)
	l.left -= int64(n)
	if !l.inData {
		l.overhead += int64(n)
	}
	return n, err
}

// firstError retains a failure that is not damage, because the library replaces the errors of its readers.
type firstError struct {
	mu  sync.Mutex
	err error
}

func (f *firstError) set(err error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.err == nil {
		f.err = err
	}
	return err
}

func (f *firstError) get() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.err
}

// watched records the errors of a reader other than its end.
type watched struct {
	from    io.Reader
	failure *firstError
}

// Read implements [io.Reader].
func (w watched) Read(p []byte) (int, error) {
	n, err := w.from.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		err = w.failure.set(&ReadError{err})
	}
	return n, err
}

// ReadError is a failure to read the input, as opposed to a fault in its content.
type ReadError struct{ Err error }

// Error implements error.
func (e *ReadError) Error() string { return "read the PGP message: " + e.Err.Error() }

// Unwrap returns the cause.
func (e *ReadError) Unwrap() error { return e.Err }
