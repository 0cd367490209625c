package redis

import (
	"errors"
	"net"
	"strconv"
)

const (
	// maxDepth is how deeply the arrays of a reply may be nested.
	maxDepth = 32
	// elementCost is what each element of an array counts toward the limit besides its content.
	elementCost = 16
	// maxHeader is the length of the longest line that declares a size.
	maxHeader = 22
)

var (
	errTooLarge = errors.New("the reply is too large")
	errProtocol = errors.New("the reply is not in the Redis protocol")
)

// replyLimit checks replies before the client parses them, because the client allocates whatever
// size a reply declares, and recurses without limit.
type replyLimit struct {
	net.Conn
	left int64 // bytes until the limit

	kind    byte    // first byte of the current line; 0 between lines
	header  []byte  // the rest of a line that declares a size
	content int64   // bytes of a bulk string that are still to come
	open    []int64 // for each enclosing array, its elements that have not started
}

// Read implements [net.Conn].
func (r *replyLimit) Read(p []byte) (int, error) {
	n, err := r.Conn.Read(p)
	if invalid := r.scan(p[:n]); invalid != nil {
		return 0, invalid
	}
	return n, err
}

func (r *replyLimit) scan(data []byte) error {
	for len(data) > 0 {
		if r.content > 0 {
			n := min(r.content, int64(len(data)))
			r.content, data = r.content-n, data[n:]
			continue
		}
		c := data[0]
		data = data[1:]
		if r.left--; r.left < 0 {
			return errTooLarge
		}
		switch {
		case r.kind == 0 && c != '+' && c != '-' && c != ':' && c != '$' && c != '*':
			return errProtocol
		case r.kind == 0:
			r.kind, r.header = c, r.header[:0]
		case c == '\n':
			if err := r.endLine(); err != nil {
				return err
			}
		case (r.kind == '$' || r.kind == '*') && c != '\r':
			if r.header = append(r.header, c); len(r.header) > maxHeader {
				return errProtocol
			}
		}
	}
	return nil
}

func (r *replyLimit) endLine() error {
	kind, size := r.kind, int64(-1)
	r.kind = 0
	if kind == '$' || kind == '*' {
		var err error
		if size, err = strconv.ParseInt(string(r.header), 10, 64); err != nil {
			return errProtocol
		}
	}
	if last := len(r.open) - 1; last >= 0 {
		r.open[last]--
	}
	switch {
	case size > r.left || kind == '*' && size > r.left/elementCost:
		return errTooLarge
	case kind == '$' && size >= 0:
		r.left, r.content = r.left-size, size+2
	case size > 0 && len(r.open) == maxDepth:
		return errTooLarge
	case size > 0:
		r.left, r.open = r.left-size*elementCost, append(r.open, size)
		return nil
	}
	for len(r.open) > 0 && r.open[len(r.open)-1] == 0 {
		r.open = r.open[:len(r.open)-1]
	}
	return nil
}
