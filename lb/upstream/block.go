package upstream

import (
	"bytes"
	"fmt"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// block reads lines up to an empty one, which it takes away, and returns them; the bytes
// are good until the next read. After an error of time it can be called again.
func (c *conn) block() ([]byte, error) {
	line, seen := 0, 0 // where the last line begins, and how far it has been looked at
	for {
		i := bytes.IndexByte(c.buf[c.r+seen:c.w], '\n')
		if i < 0 {
			seen = c.w - c.r
			if err := c.fill(); err != nil {
				return nil, err
			}
			continue
		}
		end := seen + i // of the line feed
		if end == line || c.buf[c.r+end-1] != '\r' {
			return nil, fmt.Errorf("%w: a line ends without a carriage return", ErrAnswer)
		}
		if end == line+1 {
			b := c.buf[c.r : c.r+line]
			c.r += end + 1
			return b, nil
		}
		line, seen = end+1, end+1
	}
}

// nextLine cuts the first line off a block.
func nextLine(text string) (line, rest string) {
	end := strings.IndexByte(text, '\n')
	return text[:end-1], text[end+1:]
}

// parseField reads a line of a header; the name becomes canonical.
func parseField(line string) (name, value string, err error) {
	colon := strings.IndexByte(line, ':')
	if colon < 1 {
		return "", "", fmt.Errorf("%w: malformed header line %.40q", ErrAnswer, line)
	}
	name, ok := canonical(line[:colon])
	if !ok {
		return "", "", fmt.Errorf("%w: invalid header name %.40q", ErrAnswer, line[:colon])
	}
	value = strings.Trim(line[colon+1:], " \t")
	if !httpguts.ValidHeaderFieldValue(value) {
		return "", "", fmt.Errorf("%w: header %s contains a control character", ErrAnswer, name)
	}
	return name, value, nil
}
