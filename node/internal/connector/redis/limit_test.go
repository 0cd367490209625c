package redis

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	redigo "github.com/gomodule/redigo/redis"
)

// recorded is a connection that only returns what a server has sent.
type recorded struct {
	net.Conn
	from io.Reader
}

func (r recorded) Read(p []byte) (int, error)    { return r.from.Read(p) }
func (recorded) SetReadDeadline(time.Time) error { return nil }
func (recorded) Close() error                    { return nil }

func receive(from io.Reader) (any, error) {
	return redigo.NewConn(&replyLimit{Conn: recorded{from: from}, left: 4096}, 0, 0).Receive()
}

func limitCases() map[string]error {
	return map[string]error{
		"*3\r\n$4\r\n*9\r\n\r\n*0\r\n*2\r\n$-1\r\n:1\r\n":  nil,
		"*40\r\n" + strings.Repeat("*1\r\n$0\r\n\r\n", 40): nil,
		strings.Repeat("*1\r\n", maxDepth) + ":1\r\n":      nil,
		strings.Repeat("*2\r\n", maxDepth+1):               errTooLarge,
		strings.Repeat("*1\r\n", maxDepth+1) + ":1\r\n":    errTooLarge,
		strings.Repeat("*2\r\n:1\r\n", maxDepth+1):         errTooLarge,
		"$999999999999\r\n":                                errTooLarge,
		"*999999999999\r\n":                                errTooLarge,
		strings.Repeat("*200\r\n", 3):                      errTooLarge,
		"+" + strings.Repeat("x", 5000):                    errTooLarge,
		"$99999999999999999999\r\n":                        errProtocol,
		"HTTP/1.1 400 Bad Request\r\n":                     errProtocol,
	}
}

func TestLimitChecksFraming(t *testing.T) {
	t.Parallel()
	for reply, want := range limitCases() {
		for _, from := range []io.Reader{strings.NewReader(reply), iotest.OneByteReader(strings.NewReader(reply))} {
			if _, err := receive(from); !errors.Is(err, want) {
				t.Errorf("%.40q: error = %v, want %v", reply, err, want)
			}
		}
	}
}

func FuzzReply(f *testing.F) {
	for reply := range limitCases() {
		f.Add([]byte(reply))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if reply, err := receive(bytes.NewReader(data)); err == nil && !json.Valid(appendReply(nil, reply, false)) {
			t.Errorf("%q becomes invalid JSON", data)
		}
	})
}
