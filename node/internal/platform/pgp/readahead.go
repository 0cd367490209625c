package pgp

import (
	"io"
)

const (
	chunkSize   = 64 << 10
	chunksAhead = 4
)

// readAhead reads on another goroutine, so that decryption, decompression and hashing overlap.
type readAhead struct {
	filled  chan []byte
	free    chan []byte
	stopped chan struct{}
	err     error // set before filled is closed
	chunk   []byte
	unread  []byte
}

// startReadAhead owns from until stop has returned.
func startReadAhead(from io.Reader) *readAhead {
	r := &readAhead{filled: make(chan []byte, chunksAhead), free: make(chan []byte, chunksAhead), stopped: make(chan struct{})}
	for range chunksAhead {
		r.free <- nil // allocated when needed
	}
	go func() {
		defer close(r.filled)
		defer recoverDamage(&r.err)
		for r.err == nil {
			select {
			case chunk := <-r.free:
				r.fill(chunk, from)
			case <-r.stopped:
				r.err = io.ErrClosedPipe
			}
		}
	}()
	return r
}

// fill does not use io.ReadFull, whose error for a short last chunk is also that of a truncated message.
func (r *readAhead) fill(chunk []byte, from io.Reader) {
	if chunk == nil {
		chunk = make([]byte, chunkSize)
	}
	size := 0
	for size < chunkSize && r.err == nil {
		var n int
		n, r.err = from.Read(chunk[size:chunkSize])
		size += n
	}
	r.filled <- chunk[:size]
}

// Read implements [io.Reader].
func (r *readAhead) Read(p []byte) (int, error) {
	for len(r.unread) == 0 {
		if r.chunk != nil {
			r.free <- r.chunk
		}
		var more bool
		if r.chunk, more = <-r.filled; !more {
			return 0, r.err
		}
		r.unread = r.chunk
	}
	n := copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}

// stop waits until the goroutine has exited.
func (r *readAhead) stop() {
	close(r.stopped)
	for range r.filled { //nolint:revive // drains the channel
	}
}

// recoverDamage turns a panic of the library into an error, so that no message can stop the node.
func recoverDamage(err *error) {
	if recover() != nil {
		*err = damaged()
	}
}
