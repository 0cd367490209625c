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

// sender sends a body that does not fit into one write, while the answer may come already.
type sender struct {
	c       *conn
	r       *http.Request
	ours    []Field
	whole   atomic.Bool // the client has sent all of it
	short   atomic.Bool // the client has not, and that has ended the exchange
	stopped atomic.Bool // the exchange has ended before
	done    chan struct{}
	sent    int64 // good after done
	err     error // good after done
}

// run sends all. If the client does not, it ends the connection: the server must not take
// a part for the whole. One that takes no more may have answered.
func (s *sender) run() {
	defer close(s.done)
	if s.err = s.send(); errors.Is(s.err, ErrClient) && !s.stopped.Load() {
		s.short.Store(true)
		s.c.cut()
	}
}

// through says whether the sender has ended.
func (s *sender) through() bool {
	select {
	case <-s.done:
		return true
	default:
		return false
	}
}

func (s *sender) send() error {
	const before, after = 8, 2 // for the lines around a chunk
	buf := make([]byte, small)
	for !s.whole.Load() {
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
		s.whole.Store(ended)
		out := part[:n]
		if s.r.ContentLength < 0 {
			out = chunk(buf, before, n)
			if ended {
				if out, err = s.appendLast(out); err != nil {
					return err
				}
			}
		}
		if _, err := s.c.Write(out); err != nil {
			return fmt.Errorf("send request body: %w", err)
		}
		if len(buf) == small && n == len(part) { // there is more, and it comes fast
			mem, _ := rooms.Get().(*[room]byte)
			defer rooms.Put(mem)
			buf = mem[:]
		}
	}
	return nil
}

// chunk puts the size before the n bytes at buf[from:], and the line end behind them.
func chunk(buf []byte, from, n int) []byte {
	if n == 0 {
		return buf[:0]
	}
	var line [8]byte
	size := append(strconv.AppendInt(line[:0], int64(n), 16), "\r\n"...)
	copy(buf[from-len(size):], size)
	copy(buf[from+n:], "\r\n")
	return buf[from-len(size) : from+n+2]
}

// appendLast ends a body of chunks, with the fields that follow it.
func (s *sender) appendLast(b []byte) ([]byte, error) {
	b = append(b, "0\r\n"...)
	for _, name := range trailerNames(s.r.Trailer, s.ours) {
		for _, v := range s.r.Trailer[name] {
			if !httpguts.ValidHeaderFieldValue(v) {
				return nil, fmt.Errorf("%w: request trailer %s contains a control character", ErrClient, name)
			}
			b = appendField(b, name, v)
		}
	}
	return append(b, "\r\n"...), nil
}
