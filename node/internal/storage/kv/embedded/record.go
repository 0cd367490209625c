package embedded

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
)

// Position tells how new a copy of the data is: by the last write that it has.
type Position struct {
	Term   int64 `json:"term"`   // of the lease of whoever did it
	Number int64 `json:"number"` // how many came before it
}

// After reports whether a copy at p is newer than one at o.
func (p Position) After(o Position) bool {
	return p.Term > o.Term || p.Term == o.Term && p.Number > o.Number
}

// record is what was written to one key at a time.
type record struct {
	Position
	at       int64 // in ms since 1970
	fresh    bool  // there was no such key before
	commands [][]string
}

// A frame is a record between its length, its checksum and the next one. One without
// commands says that a copy is whole; it is fresh where the follower is relied on.
const (
	frameHead = 8
	mostFrame = 1 << 30
)

var (
	castagnoli = crc32.MakeTable(crc32.Castagnoli)
	errTorn    = errors.New("the record is incomplete")
)

// appendFrame adds a record to b.
func appendFrame(b []byte, r record) []byte {
	start := len(b)
	b = append(b, make([]byte, frameHead)...)
	fresh := uint64(0)
	if r.fresh {
		fresh = 1
	}
	for _, n := range []uint64{uint64(r.Term), uint64(r.Number), uint64(r.at), fresh, uint64(len(r.commands))} { //nolint:gosec // none is negative
		b = binary.AppendUvarint(b, n)
	}
	for _, command := range r.commands {
		b = binary.AppendUvarint(b, uint64(len(command)))
		for _, word := range command {
			b = binary.AppendUvarint(b, uint64(len(word)))
			b = append(b, word...)
		}
	}
	payload := b[start+frameHead:]
	binary.LittleEndian.PutUint32(b[start:], uint32(len(payload))) //nolint:gosec // a record is far shorter
	binary.LittleEndian.PutUint32(b[start+4:], crc32.Checksum(payload, castagnoli))
	return b
}

// readFrame reads the next record, and tells how many bytes it took. The error is io.EOF
// where nothing follows, and errTorn where what follows is no whole record.
func readFrame(from io.Reader) (r record, size int64, err error) {
	var head [frameHead]byte
	if _, err := io.ReadFull(from, head[:]); err != nil {
		return r, 0, torn(err)
	}
	length := binary.LittleEndian.Uint32(head[:])
	if length > mostFrame {
		return r, 0, errTorn
	}
	payload, err := io.ReadAll(io.LimitReader(from, int64(length))) // it grows with what is there
	if err != nil {
		return r, 0, fmt.Errorf("read record: %w", err)
	}
	if len(payload) < int(length) || crc32.Checksum(payload, castagnoli) != binary.LittleEndian.Uint32(head[4:]) {
		return r, 0, errTorn
	}
	r, err = parseRecord(payload)
	return r, frameHead + int64(length), err
}

// torn tells the end of a file in the middle of something from other errors.
func torn(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return errTorn
	}
	return err
}

// words reads numbers and texts one after the other; bad says that one was missing.
type words struct {
	rest []byte
	bad  bool
}

func (w *words) number() int64 {
	n, size := binary.Uvarint(w.rest)
	if size <= 0 || n > 1<<62 {
		w.bad, w.rest = true, nil
		return 0
	}
	w.rest = w.rest[size:]
	return int64(n) //nolint:gosec // it was checked
}

func (w *words) text() string {
	n := w.number()
	if n > int64(len(w.rest)) {
		w.bad, w.rest = true, nil
		return ""
	}
	text := string(w.rest[:n])
	w.rest = w.rest[n:]
	return text
}

func parseRecord(payload []byte) (record, error) {
	w := words{rest: payload}
	r := record{Position: Position{Term: w.number(), Number: w.number()}, at: w.number(), fresh: w.number() == 1}
	for n := w.number(); n > 0 && !w.bad; n-- {
		var command []string
		for left := w.number(); left > 0 && !w.bad; left-- {
			command = append(command, w.text())
		}
		r.commands = append(r.commands, command)
	}
	for _, command := range r.commands {
		if len(command) < 2 || command[1] != r.commands[0][1] {
			w.bad = true
		}
	}
	if w.bad || len(w.rest) > 0 {
		return r, errTorn
	}
	return r, nil
}
