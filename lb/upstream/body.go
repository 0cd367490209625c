package upstream

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// mostExtra is how long a chunk's first line may be: a size, and extensions that nobody uses.
const mostExtra = 1 << 10

// fixed hands on a body of a known length. One that fits is read whole before the client
// hears of the answer, so that a cut one is no answer.
func (x *exchange) fixed(a *answer) error {
	c, left := x.c, a.length
	for left <= int64(len(c.buf)) && int64(c.w-c.r) < left {
		if err := c.fill(); err != nil {
			return fmt.Errorf("read response body: %w", err)
		}
	}
	x.begin(a)
	for left > 0 {
		if c.r == c.w {
			if err := c.fill(); err != nil {
				return fmt.Errorf("read response body, %d bytes remaining: %w", left, err)
			}
		}
		b := c.take(left)
		left -= int64(len(b))
		if err := x.write(b); err != nil {
			return err
		}
	}
	return nil
}

// chunked hands on a body that comes in chunks, each as soon as it is there, and the
// fields after it.
func (x *exchange) chunked(a *answer) error {
	x.begin(a)
	for {
		size, err := x.chunkSize()
		if err != nil {
			return err
		}
		if size == 0 {
			return x.trailer(a)
		}
		for size > 0 {
			if err := x.more(1); err != nil {
				return err
			}
			b := x.c.take(size)
			size -= int64(len(b))
			if err := x.write(b); err != nil {
				return err
			}
		}
		if err := x.more(2); err != nil {
			return err
		}
		if string(x.c.take(2)) != "\r\n" {
			return fmt.Errorf("%w: a chunk exceeds its declared size", ErrAnswer)
		}
	}
}

// more waits until so many bytes have been read. Before it waits, the client gets what
// there is.
func (x *exchange) more(n int) error {
	for x.c.w-x.c.r < n {
		if err := x.flush(); err != nil {
			return err
		}
		if err := x.c.fill(); err != nil {
			return fmt.Errorf("read response body: %w", err)
		}
	}
	return nil
}

// chunkSize reads the line before a chunk.
func (x *exchange) chunkSize() (int64, error) {
	for n := 1; ; n++ {
		if err := x.more(n); err != nil {
			return 0, err
		}
		if x.c.buf[x.c.r+n-1] != '\n' {
			if n == mostExtra {
				return 0, fmt.Errorf("%w: a chunk size line is too long", ErrAnswer)
			}
			continue
		}
		return parseChunkSize(x.c.take(int64(n)))
	}
}

// parseChunkSize reads "1a0;extension=x" with its line end. Extensions are dropped.
func parseChunkSize(line []byte) (int64, error) {
	text, ended := strings.CutSuffix(string(line), "\r\n")
	digits, extra, _ := strings.Cut(text, ";")
	if extra != "" {
		digits = strings.TrimRight(digits, " \t")
	}
	size, err := strconv.ParseUint(digits, 16, 60) // takes neither sign nor prefix, and _ only with base 0
	if !ended || err != nil || digits[0] == '+' || !httpguts.ValidHeaderFieldValue(text) {
		return 0, fmt.Errorf("%w: invalid chunk size line %.40q", ErrAnswer, line)
	}
	return int64(size), nil //nolint:gosec // of 60 bits
}

// trailer reads the fields after the last chunk and gives those to the client that may
// stand there.
func (x *exchange) trailer(a *answer) error {
	if err := x.more(2); err != nil {
		return err
	}
	block, err := x.c.block()
	if err != nil {
		return fmt.Errorf("read response trailers: %w", err)
	}
	for rest := string(block); rest != ""; {
		var line string
		line, rest = nextLine(rest)
		name, value, err := parseField(line)
		if err != nil {
			return err
		}
		if noTrailer(name) {
			continue
		}
		if !httpguts.HeaderValuesContainsToken(a.trailer, name) {
			name = http.TrailerPrefix + name
		}
		h := x.w.Header()
		h[name] = append(h[name], value)
	}
	return nil
}

// write gives a part of the body to the client.
func (x *exchange) write(b []byte) error {
	n, err := x.w.Write(b)
	x.res.Out += int64(n)
	x.held = true
	if err != nil {
		return fmt.Errorf("%w: write response: %w", ErrClient, err)
	}
	return nil
}

// flush sends the client what it has been given so far.
func (x *exchange) flush() error {
	if !x.held {
		return nil
	}
	x.held = false
	if err := http.NewResponseController(x.w).Flush(); err != nil {
		return fmt.Errorf("%w: send response: %w", ErrClient, err)
	}
	return nil
}
