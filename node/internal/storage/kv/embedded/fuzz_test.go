package embedded

import (
	"bytes"
	"strings"
	"testing"
	"time"
)

// No command panics, whatever its arguments.
func FuzzDo(f *testing.F) {
	for _, seed := range []string{"SET k v EX 10 GET", "ZADD k NX GT CH INCR 1 a", "LPOS k a RANK -1 COUNT 0", "ZRANGE k (1 -inf BYSCORE REV LIMIT 0 -1", "GETEX k PXAT 1", "LINSERT k BEFORE a b"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		d, err := Open(Config{Now: func() time.Time { return time.UnixMilli(1) }})
		if err != nil {
			t.Fatal(err)
		}
		for _, kind := range []string{"", "SET k 1", "RPUSH k a b", "HSET k a 1", "SADD k a", "ZADD k 1 a"} {
			d.Do("DEL", "k")
			if kind != "" {
				d.Do(strings.Fields(kind)...)
			}
			if words := strings.Split(text, " "); len(words) > 1 {
				d.Do(words...)
			}
		}
	})
}

// readFrame accepts arbitrary input from disk or from another node.
func FuzzReadFrame(f *testing.F) {
	f.Add(appendFrame(nil, record{Position: Position{1, 2}, timeMS: 3, newKey: true, commands: [][]string{{"SET", "k", "v"}, {"DEL", "k"}}}))
	f.Add(appendFrame(nil, record{}))
	f.Fuzz(func(t *testing.T, b []byte) {
		r, size, err := readFrame(bytes.NewReader(b))
		if again := appendFrame(nil, r); err == nil && !bytes.Equal(again, b[:size]) && len(again) == int(size) {
			t.Errorf("%v became other bytes", r)
		}
	})
}
