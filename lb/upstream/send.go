package upstream

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync/atomic"

	"golang.org/x/net/http/httpguts"
)

// bodySender streams a request body while the response may already be arriving.
type bodySender struct {
	c            *conn
	r            *http.Request
	overrides    []Field     // Options.Header
	bodyRead     atomic.Bool // the whole body has been read from the client
	clientFailed atomic.Bool // an incomplete body aborted the exchange
	stopped      atomic.Bool // the exchange finished first
	done         chan struct{}
	sent         int64 // body bytes read; valid once done is closed
	err          error // valid once done is closed
}

// run sends the request body. If reading it from the client fails, run aborts the server connection
// so that the server cannot mistake a partial body for a complete one. A write error does not abort
// the connection, because the server may already have responded.
func (s *bodySender) run() {
	defer close(s.done)
	if s.err = s.send(); errors.Is(s.err, ErrClient) && !s.stopped.Load() {
		s.clientFailed.Store(true)
		s.c.abort()
	}
}

// hangUp is [conn.hangUp] after the last byte of the body.
func (s *bodySender) hangUp() {
	<-s.done
	s.c.hangUp()
}

// isDone reports whether run has returned.
func (s *bodySender) isDone() bool {
	select {
	case <-s.done:
		return true
	default:
		return false
	}
}

// send copies the request body from the client to the server, using chunked encoding if its length
// is unknown.
func (s *bodySender) send() error {
	const before, after = 8, 2 // space for the chunk framing
	buf := make([]byte, smallBufSize)
	for !s.bodyRead.Load() {
		part := buf[before : len(buf)-after]
		left := s.r.ContentLength - s.sent
		if left >= 0 {
			part = part[:min(int64(len(part)), left)]
		}
		n, err := s.r.Body.Read(part)
		s.sent += int64(n)
		ended := errors.Is(err, io.EOF) || s.sent == s.r.ContentLength
		switch {
		case err != nil && !ended:
			return fmt.Errorf("%w: read request body: %w", ErrClient, err)
		case ended && s.r.ContentLength > s.sent:
			return fmt.Errorf("%w: the request body is %d bytes shorter than declared", ErrClient, s.r.ContentLength-s.sent)
		}
		s.bodyRead.Store(ended)
		out := part[:n]
		if s.r.ContentLength < 0 {
			out = frameChunk(buf, before, n)
			if ended {
				if out, err = s.appendLastChunk(out); err != nil {
					return err
				}
			}
		}
		if _, err := s.c.Write(out); err != nil {
			return fmt.Errorf("send request body: %w", err)
		}
		if len(buf) == smallBufSize && n == len(part) { // the body is arriving quickly
			mem, _ := bufPool.Get().(*[bufSize]byte)
			defer bufPool.Put(mem)
			buf = mem[:]
		}
	}
	return nil
}

// frameChunk adds the chunk size line before the n bytes at buf[offset:] and CR LF after them, in
// place, and returns the resulting chunk.
func frameChunk(buf []byte, offset, n int) []byte {
	if n == 0 {
		return buf[:0]
	}
	var line [8]byte
	size := append(strconv.AppendInt(line[:0], int64(n), 16), "\r\n"...)
	copy(buf[offset-len(size):], size)
	copy(buf[offset+n:], "\r\n")
	return buf[offset-len(size) : offset+n+2]
}

// appendLastChunk appends the terminating chunk and the trailers.
func (s *bodySender) appendLastChunk(b []byte) ([]byte, error) {
	b = append(b, "0\r\n"...)
	for _, name := range trailerNames(s.r.Trailer, s.overrides) {
		for _, v := range s.r.Trailer[name] {
			if !httpguts.ValidHeaderFieldValue(v) {
				return nil, fmt.Errorf("%w: request trailer %s contains a control character", ErrClient, name)
			}
			b = appendField(b, name, v)
		}
	}
	return append(b, "\r\n"...), nil
}
