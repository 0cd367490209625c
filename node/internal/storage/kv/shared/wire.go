package shared

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strconv"

	"signalbox.internal/node/internal/storage/kv/embedded"
)

// Bounds of a command that another node sends.
const (
	mostWords = 1 << 20
	mostWord  = 512 << 20 // that of Redis
)

var errNoCommand = errors.New("not a Redis command")

// readCommand reads a command in the protocol of Redis: an array of texts.
func readCommand(from *bufio.Reader) ([]string, error) {
	n, err := readNumber(from, '*', mostWords)
	if err != nil {
		return nil, err
	}
	var words []string
	for range n {
		length, err := readNumber(from, '$', mostWord)
		if err != nil {
			return nil, err
		}
		word, err := io.ReadAll(io.LimitReader(from, int64(length)+2)) // it grows with what is there
		if err != nil {
			return nil, fmt.Errorf("read command: %w", err)
		}
		if len(word) < length+2 {
			return nil, io.ErrUnexpectedEOF
		}
		words = append(words, string(word[:length]))
	}
	if len(words) == 0 {
		return nil, errNoCommand
	}
	return words, nil
}

func readNumber(from *bufio.Reader, sign byte, most int) (int, error) {
	line, err := from.ReadSlice('\n')
	if err != nil {
		return 0, err
	}
	if len(line) < 4 || line[0] != sign {
		return 0, errNoCommand
	}
	n, err := strconv.Atoi(string(line[1 : len(line)-2]))
	if err != nil || n < 0 || n > most {
		return 0, errNoCommand
	}
	return n, nil
}

// appendReply adds a reply in the protocol of Redis to b.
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
		for _, one := range r {
			b = appendReply(b, one)
		}
		return b
	}
	return fmt.Appendf(b, "-ERR a %T is not a valid reply\r\n", reply)
}
