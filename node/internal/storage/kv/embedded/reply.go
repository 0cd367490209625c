package embedded

import (
	"bytes"
	"strconv"
)

// Error is Redis' refusal of a command. It begins with a word in capitals that tells its
// kind, such as ERR, WRONGTYPE or OOM.
type Error string

// Error implements error.
func (e Error) Error() string { return string(e) }

// parse reads a reply in the protocol of Redis (RESP 2) that is whole, as a command left it,
// and returns what follows it: nil, int64, string, []any or an [Error].
func parse(b []byte) (reply any, rest []byte) {
	line, rest, whole := bytes.Cut(b, []byte("\r\n"))
	if !whole || len(line) == 0 {
		return Error("ERR the reply is truncated"), nil
	}
	text := string(line[1:])
	switch line[0] {
	case '+':
		return text, rest
	case '-':
		return Error(text), rest
	}
	n, err := strconv.ParseInt(text, 10, 64)
	switch {
	case err != nil:
		return Error("ERR expected a number in the reply"), nil
	case line[0] == ':':
		return n, rest
	case n < 0:
		return nil, rest
	case line[0] == '$':
		return string(rest[:n]), rest[n+2:]
	}
	list := make([]any, n)
	for i := range list {
		list[i], rest = parse(rest)
	}
	return list, rest
}
