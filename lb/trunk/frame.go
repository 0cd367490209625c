package trunk

import "encoding/binary"

// frameType is the type of a frame. A frame header holds the stream ID, the type and a size.
type frameType byte

const (
	frameOpen       frameType = iota // opens the stream
	frameData                        // carries data; the header's size field is the length
	frameCredit                      // flow control: the size field is how many more bytes the recipient may send
	frameCloseWrite                  // no more data follows
	frameClose                       // closes the stream in both directions
)

const (
	headerSize   = 8        // length of a frame header, in bytes
	maxFrameData = 32 << 10 // limits a frame's data, so that no stream monopolizes the connection
)

// appendHeader appends an encoded frame header to b.
func appendHeader(b []byte, typ frameType, streamID uint32, size int) []byte {
	return binary.BigEndian.AppendUint64(b, uint64(streamID)<<32|uint64(typ)<<24|uint64(size)) // size is at most maxWindow
}

// parseHeader decodes the frame header at the start of b.
func parseHeader(b []byte) (typ frameType, streamID uint32, size int) {
	header := binary.BigEndian.Uint64(b)
	return frameType(header >> 24), uint32(header >> 32), int(header & (1<<24 - 1))
}
