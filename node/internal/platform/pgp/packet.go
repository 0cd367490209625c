package pgp

import (
	"bufio"

	"github.com/ProtonMail/go-crypto/openpgp/packet"
	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/zlib"
)

// The starts of GnuPG's compressed packets, which have no length.
const (
	zipStart  = "\xa3\x01"
	zlibStart = "\xa3\x02"
)

// nextPacket is like [packet.Read], but leaves what follows compressed data without a length in
// from. The library would discard it, even if it is a second message.
func nextPacket(from *bufio.Reader) (packet.Packet, error) {
	start, err := from.Peek(len(zipStart))
	if len(start) == 0 {
		return nil, err
	}
	switch string(start) {
	case zipStart:
		_, _ = from.Discard(len(start)) // they are buffered
		return &packet.Compressed{Body: flate.NewReader(from)}, nil
	case zlibStart:
		_, _ = from.Discard(len(start))
		body, err := zlib.NewReader(from)
		return &packet.Compressed{Body: body}, err
	}
	return packet.Read(from)
}
