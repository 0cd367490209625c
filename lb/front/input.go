package front

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"time"
)

// inputBufferSize is the initial size of the input buffer. The buffer grows only for large request
// headers.
const inputBufferSize = 4 << 10

// inputPool holds input buffers for reuse.
var inputPool = sync.Pool{New: func() any { return new([inputBufferSize]byte) }}

// input buffers the bytes received from a client.
type input struct {
	buf     []byte // nil while released
	r, w    int    // buf[r:w] is unread
	peek    [1]byte
	hasPeek bool // peek holds a byte that was read without a buffer
}

// buffered returns the unread bytes in the buffer.
func (in *input) buffered() []byte { return in.buf[in.r:in.w] }

// release returns the buffer to the pool, unless it contains unread bytes.
func (in *input) release() {
	if in.r < in.w || in.buf == nil {
		return
	}
	if len(in.buf) == inputBufferSize {
		inputPool.Put((*[inputBufferSize]byte)(in.buf))
	}
	in.buf, in.r, in.w = nil, 0, 0
}

// takeBuffered returns a copy of all unread input and releases the buffer.
func (in *input) takeBuffered() []byte {
	all := append([]byte(nil), in.buffered()...)
	if in.hasPeek {
		all = append(all, in.peek[0])
	}
	in.r, in.hasPeek = in.w, false
	in.release()
	return all
}

// ensureSpace acquires, compacts or grows the buffer so that it has free space at the end.
func (in *input) ensureSpace() {
	switch {
	case in.buf == nil:
		in.buf = inputPool.Get().(*[inputBufferSize]byte)[:]
	case in.r == in.w:
		in.r, in.w = 0, 0
	case in.w < len(in.buf):
	case in.r > 0:
		in.w = copy(in.buf, in.buf[in.r:in.w])
		in.r = 0
	default:
		grown := make([]byte, 2*len(in.buf))
		copy(grown, in.buf)
		if len(in.buf) == inputBufferSize {
			inputPool.Put((*[inputBufferSize]byte)(in.buf))
		}
		in.buf = grown
	}
}

// fill reads more bytes from nc.
func (in *input) fill(nc net.Conn) error {
	in.ensureSpace()
	if in.hasPeek {
		in.hasPeek = false
		in.buf[in.w] = in.peek[0]
		in.w++
		return nil
	}
	n, err := nc.Read(in.buf[in.w:])
	in.w += n
	if n > 0 {
		return nil
	}
	if err == nil {
		err = io.ErrNoProgress
	}
	return err
}

// readHead reads a request head (request line and headers) through the terminating empty line. It
// skips one empty line before the request line, and fails as soon as the input cannot become a
// valid request.
func (c *conn) readHead() (string, error) {
	in, limits := &c.in, &c.srv.Limits
	line, seen, lines := 0, 0, 0 // start of the current line; bytes scanned; lines read
	start := time.Time{}
	for {
		buffered := in.buffered()
		end := bytes.IndexByte(buffered[seen:], '\n')
		if end < 0 {
			if reqErr := checkPartialHead(buffered, line, limits); reqErr != nil {
				return "", reqErr
			}
			seen = len(buffered)
			if start.IsZero() {
				start = time.Now()
			}
			c.armReadDeadline(start.Add(limits.headerTimeout()), 0)
			if err := in.fill(c.net); err != nil {
				return "", headReadError(err, len(buffered))
			}
			continue
		}
		end += seen
		switch {
		case end == 0 || buffered[end-1] != '\r':
			return "", errLineEnding
		case end-1 > line:
			lines++
		case lines > 0:
			text := string(buffered[:end+1])
			in.r += end + 1
			return text, checkHeadSize(len(text), limits)
		case c.sawBlankLine:
			return "", errRequestLine
		default:
			c.sawBlankLine = true
			in.r += end + 1
			line, seen = 0, 0
			continue
		}
		line, seen = end+1, end+1
	}
}

// checkHeadSize returns errHeaderTooLarge if a request line and headers of n bytes exceed the
// limit.
func checkHeadSize(n int, limits *Limits) error {
	if n > limits.maxHeaderBytes() {
		return errHeaderTooLarge
	}
	return nil
}

// headReadError converts a timeout or EOF in the middle of the request headers to a requestError.
// Other errors are returned unchanged.
func headReadError(err error, bytesReceived int) error {
	switch {
	case bytesReceived > 0 && isTimeout(err):
		return errHeaderTimeout
	case bytesReceived > 0 && errors.Is(err, io.EOF):
		return errIncomplete
	}
	return err
}

func isTimeout(err error) bool { return errors.Is(err, os.ErrDeadlineExceeded) }

// checkPartialHead returns an error if the incomplete request head in buffered is already too large
// or malformed. lastLineStart is an offset in buffered.
func checkPartialHead(buffered []byte, lastLineStart int, limits *Limits) *requestError {
	switch {
	case len(buffered) == 0:
		return nil
	case len(buffered) > limits.maxHeaderBytes():
		return errHeaderTooLarge
	case lastLineStart == 0 && len(buffered) > maxTargetLen+64:
		return errTargetTooLong
	case lastLineStart == 0 && byteClasses[buffered[0]]&classToken == 0 && buffered[0] != '\r':
		return errRequestLine
	case lastLineStart == 0:
		return nil
	}
	first, _, _ := bytes.Cut(buffered, []byte("\r\n"))
	_, _, _, reqErr := parseRequestLine(string(first))
	return reqErr
}
