package shared

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strconv"

	"signalbox.internal/node/internal/storage/kv/embedded"
)

// Limits on a command from another node.
const (
	maxArgs    = 1 << 20
	maxArgSize = 512 << 20 // the same as in Redis
)

var errNotACommand = errors.New("not a Redis command")

// readCommand reads a RESP command, which is an array of bulk strings.
func readCommand(from *bufio.Reader) ([]string, error) {
	n, err := readLength(from, '*', maxArgs)
	if err != nil {
		return nil, err
	}
	var args []string
	for range n {
		length, err := readLength(from, '$', maxArgSize)
		if err != nil {
			return nil, err
		}
		arg, err := io.ReadAll(io.LimitReader(from, int64(length)+2)) // allocates only for bytes that arrive
		if err != nil {
			return nil, fmt.Errorf("read command: %w", err)
		}
		if len(arg) < length+2 {
			return nil, io.ErrUnexpectedEOF
		}
		args = append(args, string(arg[:length]))
	}
	if len(args) == 0 {
		return nil, errNotACommand
	}
	return args, nil
}

// readLength reads a RESP length line that starts with marker. The length must be between 0 and
// limit.
func readLength(from *bufio.Reader, marker byte, limit int) (int, error) {
	line, err := from.ReadSlice('\n')
	if err != nil {
		return 0, err
	}
	if len(line) < 4 || line[0] != marker {
		return 0, errNotACommand
	}
	n, err := strconv.Atoi(string(line[1 : len(line)-2]))
	if err != nil || n < 0 || n > limit {
		return 0, errNotACommand
	}
	return n, nil
}

// appendReply appends the RESP encoding of reply to b.
func appendReply(b []byte, reply any) []byte {
	switch r := reply.(type) {
	case nil:
		return append(b, "$-1\r\n"...)
	case int64:
		return fmt.Appendf(b, ":%d\r\n", r)
	case embedded.Error:
		return fmt.Appendf(b, "-%s\r\n", string(r))
	case string:
		b = append(strconv.AppendInt(append(b, '$'), int64(len(r)), 10), "\r\n"...)
		return append(append(b, r...), "\r\n"...)
	case []any:
		b = append(strconv.AppendInt(append(b, '*'), int64(len(r)), 10), "\r\n"...)
		for _, item := range r {
			b = appendReply(b, item)
		}
		return b
	}
	return fmt.Appendf(b, "-ERR a %T is not a valid reply\r\n", reply)
}
