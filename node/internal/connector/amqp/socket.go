package amqp

import (
	"bufio"
	"crypto/tls"
	"encoding/binary"
	"io"
	"net"
	"sync/atomic"
)

// socket is the network connection as the library sees it. It closes after a failed read, because
// the library's own shutdown waits for writers, which a frozen broker blocks indefinitely.
type socket struct {
	net.Conn
	frames *frameReader
	cause  atomic.Pointer[error] // why it closed
}

func newSocket(conn net.Conn, maxBody int64) *socket {
	return &socket{Conn: conn, frames: newFrameReader(conn, maxBody)}
}

// Read implements [io.Reader].
func (s *socket) Read(p []byte) (int, error) {
	n, err := s.frames.Read(p)
	if err != nil {
		s.abort(err)
	}
	return n, err
}

// Close closes the connection without waiting to send a TLS alert.
func (s *socket) Close() error {
	s.abort(net.ErrClosed)
	return nil
}

func (s *socket) abort(cause error) {
	s.cause.CompareAndSwap(nil, &cause)
	conn := s.Conn
	if secured, ok := conn.(*tls.Conn); ok {
		conn = secured.NetConn()
	}
	_ = conn.Close()
}

// The layout of a frame: type (1 byte), channel (2), payload size (4), payload, end marker (1). The
// payload of a content header starts with class (2), weight (2) and body size (8).
const (
	frameStart        = 7
	contentHeaderType = 2
	bodySizeAt        = frameStart + 4
)

// frameReader bounds the memory of incoming messages. It lowers the size in a content header to
// one byte above the limit; the library then delivers that much and discards the remaining frames.
type frameReader struct {
	from  *bufio.Reader
	limit uint64
	left  int64 // unread bytes of the current frame
}

func newFrameReader(from io.Reader, maxBody int64) *frameReader {
	return &frameReader{from: bufio.NewReaderSize(from, 32<<10), limit: uint64(max(maxBody, 0))}
}

// Read implements [io.Reader].
func (r *frameReader) Read(p []byte) (int, error) {
	if r.left == 0 {
		head, err := r.from.Peek(frameStart)
		if err != nil {
			return 0, err
		}
		size := int64(binary.BigEndian.Uint32(head[3:]))
		if head[0] == contentHeaderType && frameStart+size >= bodySizeAt+8 {
			if head, err = r.from.Peek(bodySizeAt + 8); err != nil {
				return 0, err
			}
			binary.BigEndian.PutUint64(head[bodySizeAt:], min(binary.BigEndian.Uint64(head[bodySizeAt:]), r.limit+1))
		}
		r.left = frameStart + size + 1
	}
	n, err := r.from.Read(p[:min(int64(len(p)), r.left)])
	r.left -= int64(n)
	return n, err
}
