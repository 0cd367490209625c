package embedded

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
)

// Position identifies the last write that a replica has.
type Position struct {
	Term   int64 `json:"term"`   // the lease term of the primary that made the write
	Number int64 `json:"number"` // the write's sequence number
}

// After reports whether p is newer than o.
func (p Position) After(o Position) bool {
	return p.Term > o.Term || p.Term == o.Term && p.Number > o.Number
}

// record is the unit of the log and of replication: one atomic write to a single key, or a heartbeat if it has
// no commands. The first heartbeat marks the end of the snapshot. In a heartbeat, newKey has a different
// meaning: it asks the follower not to take over (see [Data.RequestPromises]).
type record struct {
	Position
	timeMS   int64 // when it was written, in Unix ms
	newKey   bool  // the key did not exist before
	commands [][]string
}

// Sizes of a frame, in bytes. A frame is a record preceded by its length and checksum.
const (
	frameHeaderSize = 8
	maxFrameSize    = 1 << 30
)

var (
	castagnoli = crc32.MakeTable(crc32.Castagnoli)
	errTorn    = errors.New("the record is incomplete")
)

// appendFrame appends the encoding of r to b.
func appendFrame(b []byte, r record) []byte {
	start := len(b)
	b = append(b, make([]byte, frameHeaderSize)...)
	newKey := uint64(0)
	if r.newKey {
		newKey = 1
	}
	for _, n := range []uint64{uint64(r.Term), uint64(r.Number), uint64(r.timeMS), newKey, uint64(len(r.commands))} { // none is negative
		b = binary.AppendUvarint(b, n)
	}
	for _, command := range r.commands {
		b = binary.AppendUvarint(b, uint64(len(command)))
		for _, arg := range command {
			b = binary.AppendUvarint(b, uint64(len(arg)))
			b = append(b, arg...)
		}
	}
	payload := b[start+frameHeaderSize:]
	binary.LittleEndian.PutUint32(b[start:], uint32(len(payload))) // records are far below 4 GiB
	binary.LittleEndian.PutUint32(b[start+4:], crc32.Checksum(payload, castagnoli))
	return b
}

// readFrame reads the next record and returns its encoded size. The error is io.EOF at the end of
// the input, and errTorn for an incomplete or corrupt record.
func readFrame(from io.Reader) (r record, size int64, err error) {
	var head [frameHeaderSize]byte
	if _, err := io.ReadFull(from, head[:]); err != nil {
		return r, 0, eofAsTorn(err)
	}
	length := binary.LittleEndian.Uint32(head[:])
	if length > maxFrameSize {
		return r, 0, errTorn
	}
	payload, err := io.ReadAll(io.LimitReader(from, int64(length))) // allocates only for bytes that arrive
	if err != nil {
		return r, 0, fmt.Errorf("read record: %w", err)
	}
	if len(payload) < int(length) || crc32.Checksum(payload, castagnoli) != binary.LittleEndian.Uint32(head[4:]) {
		return r, 0, errTorn
	}
	r, err = parseRecord(payload)
	return r, frameHeaderSize + int64(length), err
}

// eofAsTorn converts io.ErrUnexpectedEOF to errTorn, the error for an incomplete record.
func eofAsTorn(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return errTorn
	}
	return err
}

// decoder reads consecutive varints and strings. It sets malformed if one is missing or invalid.
type decoder struct {
	rest      []byte
	malformed bool
}

// readUvarint reads a varint.
func (dec *decoder) readUvarint() int64 {
	n, size := binary.Uvarint(dec.rest)
	if size <= 0 || n > 1<<62 {
		dec.malformed, dec.rest = true, nil
		return 0
	}
	dec.rest = dec.rest[size:]
	return int64(n)
}

// readString reads a length-prefixed string.
func (dec *decoder) readString() string {
	n := dec.readUvarint()
	if n > int64(len(dec.rest)) {
		dec.malformed, dec.rest = true, nil
		return ""
	}
	text := string(dec.rest[:n])
	dec.rest = dec.rest[n:]
	return text
}

// parseRecord decodes the payload of a frame. It returns errTorn if the payload is malformed.
func parseRecord(payload []byte) (record, error) {
	dec := decoder{rest: payload}
	r := record{Position: Position{Term: dec.readUvarint(), Number: dec.readUvarint()}, timeMS: dec.readUvarint(), newKey: dec.readUvarint() == 1}
	for n := dec.readUvarint(); n > 0 && !dec.malformed; n-- {
		var command []string
		for left := dec.readUvarint(); left > 0 && !dec.malformed; left-- {
			command = append(command, dec.readString())
		}
		r.commands = append(r.commands, command)
	}
	for _, command := range r.commands {
		if len(command) < 2 || command[1] != r.commands[0][1] {
			dec.malformed = true
		}
	}
	if dec.malformed || len(dec.rest) > 0 {
		return r, errTorn
	}
	return r, nil
}
