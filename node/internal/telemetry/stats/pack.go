package stats

import (
	"encoding/binary"
	"errors"
	"math/bits"
)

// errCorrupt means that packed statistics are truncated or not in this format.
var errCorrupt = errors.New("the encoded statistics are corrupt")

// writer encodes varints, strings and bit fields. Bits fill each byte from the least significant
// end.
type writer struct {
	out      []byte
	bitBuf   uint64 // bits that do not fill a byte yet
	bitCount uint
}

func (w *writer) bytes() []byte { return w.out }

// writeUvarint writes n as a varint.
func (w *writer) writeUvarint(n uint64) { w.out = binary.AppendUvarint(w.out, n) }

// writeString writes s, prefixed with its length.
func (w *writer) writeString(s string) {
	w.writeUvarint(uint64(len(s)))
	w.out = append(w.out, s...)
}

// writeBits writes the low n bits of v. n is at most 56.
func (w *writer) writeBits(v uint64, n uint) {
	w.bitBuf |= v << w.bitCount
	for w.bitCount += n; w.bitCount >= 8; w.bitCount -= 8 {
		w.out = append(w.out, byte(w.bitBuf))
		w.bitBuf >>= 8
	}
}

// align pads the last byte with zeroes.
func (w *writer) align() { w.writeBits(0, (8-w.bitCount)%8) }

// reader decodes a writer's output. After the first error it returns zeroes.
type reader struct {
	data     []byte
	bitBuf   uint64 // bits that were loaded from data but not consumed yet
	bitCount uint
	err      error
}

// fail marks the data as corrupt and discards the unread rest.
func (r *reader) fail() { r.data, r.bitBuf, r.bitCount, r.err = nil, 0, 0, errCorrupt }

// readUvarint reads a varint.
func (r *reader) readUvarint() uint64 {
	n, size := binary.Uvarint(r.data)
	if size <= 0 {
		r.fail()
		return 0
	}
	r.data = r.data[size:]
	return n
}

// readBoundedInt reads a varint and fails if it exceeds limit.
func (r *reader) readBoundedInt(limit int) int {
	n := r.readUvarint()
	if n > uint64(limit) {
		r.fail()
		return 0
	}
	return int(n)
}

// readString reads a length-prefixed string.
func (r *reader) readString() []byte {
	n := r.readUvarint()
	if n > uint64(len(r.data)) {
		r.fail()
		return nil
	}
	s := r.data[:n]
	r.data = r.data[n:]
	return s
}

// fill loads at least 56 bits into r.bitBuf. Bits past the end of the data are zero.
func (r *reader) fill() {
	if len(r.data) >= 8 {
		r.bitBuf |= binary.LittleEndian.Uint64(r.data) << r.bitCount
		n := (63 - r.bitCount) / 8
		r.data = r.data[n:]
		r.bitCount += n * 8
		return
	}
	for r.bitCount <= 56 && len(r.data) > 0 {
		r.bitBuf |= uint64(r.data[0]) << r.bitCount
		r.data, r.bitCount = r.data[1:], r.bitCount+8
	}
}

// skipBits consumes n bits of r.bitBuf.
func (r *reader) skipBits(n uint) {
	if n > r.bitCount {
		r.fail()
		return
	}
	r.bitBuf >>= n
	r.bitCount -= n
}

// align switches from reading bits back to reading bytes. Whole bytes that are buffered but unread are
// restored from original, the data as it was before the bits were read.
func (r *reader) align(original []byte) {
	if r.err == nil {
		r.data = original[len(original)-len(r.data)-int(r.bitCount/8):]
		r.bitBuf, r.bitCount = 0, 0
	}
}

// maxUnary bounds the unary part of a Rice code. A count is encoded as its distance from a
// prediction: the quotient by 2^k as zeroes followed by a one, then k bits of remainder. A larger
// quotient is escaped as maxUnary zeroes followed by the full value.
const maxUnary = 20

// predictor predicts a histogram bucket's count from the previous two buckets. The encoder and the
// decoder maintain the same state.
type predictor struct {
	last, prev uint64 // counts of the previous bucket and of the one before it
	deviation  uint64 // four times the moving average of the prediction error
	zeroes     int    // length of the current run of empty buckets
}

// predict returns the expected count of a bucket: a weighted average of the previous two counts.
func predict(last, prev uint64) uint64 { return (3*last + prev + 2) / 4 }

// riceParameter returns the number of remainder bits of a Rice code, given [predictor]'s deviation.
func riceParameter(deviation uint64) uint { return uint(bits.Len64(deviation / 8)) }

// refillBits is the number of buffered bits below which [reader.addTimes] calls [reader.fill]. Nearly
// all codes are shorter.
const refillBits = 32

// update advances the predictor past a bucket whose count n was encoded as code.
func (p *predictor) update(n, code uint64) {
	p.prev, p.last = p.last, n
	p.deviation += code - p.deviation/4
	p.zeroes++
	if n > 0 {
		p.zeroes = 0
	}
}

// zigzagEncode encodes n by its distance from expected, so that close values get small codes.
func zigzagEncode(n, expected uint64) uint64 {
	switch {
	case n > 2*expected:
		return n
	case n > expected:
		return 2*(n-expected) - 1
	default:
		return 2 * (expected - n)
	}
}

// zigzagDecode is the inverse of [zigzagEncode].
func zigzagDecode(code, expected uint64) uint64 {
	switch {
	case code > 2*expected:
		return code
	case code%2 == 1:
		return expected + (code+1)/2
	default:
		return expected - code/2
	}
}

// writeRice writes code as a Rice code with k remainder bits; see [maxUnary].
func (w *writer) writeRice(code uint64, k uint) {
	if zeroes := code >> k; zeroes < maxUnary {
		w.writeBits(1<<zeroes, uint(zeroes)+1)
		w.writeBits(code&(1<<k-1), k)
		return
	}
	size := uint(bits.Len64(code))
	w.writeBits(1<<maxUnary, maxUnary+1)
	w.writeBits(uint64(size), 6)
	w.writeBits(code, size)
}

// readRice reads a Rice code with k remainder bits; see [maxUnary].
func (r *reader) readRice(k uint) uint64 {
	r.fill()
	zeroes := uint(bits.TrailingZeros64(r.bitBuf))
	if zeroes < maxUnary && zeroes+1+k <= r.bitCount {
		code := uint64(zeroes)<<k | r.bitBuf>>(zeroes+1)&(1<<k-1)
		r.skipBits(zeroes + 1 + k)
		return code
	}
	if zeroes > maxUnary {
		r.fail()
		return 0
	}
	r.skipBits(zeroes + 1)
	if zeroes < maxUnary { // the remainder was not in r.bitBuf yet
		return uint64(zeroes)<<k | r.readBits(k)
	}
	return r.readBits(uint(r.readBits(6)))
}

// readBits reads n bits. n is at most 56.
func (r *reader) readBits(n uint) uint64 {
	if n > 56 {
		r.fail()
		return 0
	}
	r.fill()
	v := r.bitBuf & (1<<n - 1)
	r.skipBits(n)
	return v
}
