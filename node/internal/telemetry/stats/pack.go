package stats

import (
	"encoding/binary"
	"errors"
	"math/bits"
)

// errPacked says that packed figures are cut off or were never packed by this program.
var errPacked = errors.New("the encoded statistics are corrupt")

// writer packs numbers and texts. Bits are written from the lowest of a byte on.
type writer struct {
	out    []byte
	window uint64 // bits that do not fill a byte yet
	filled uint
}

func (w *writer) bytes() []byte { return w.out }

func (w *writer) number(n uint64) { w.out = binary.AppendUvarint(w.out, n) }

func (w *writer) text(s string) {
	w.number(uint64(len(s)))
	w.out = append(w.out, s...)
}

// bits adds the lowest n bits of v, at most 56.
func (w *writer) bits(v uint64, n uint) {
	w.window |= v << w.filled
	for w.filled += n; w.filled >= 8; w.filled -= 8 {
		w.out = append(w.out, byte(w.window))
		w.window >>= 8
	}
}

// align fills up the last byte.
func (w *writer) align() { w.bits(0, (8-w.filled)%8) }

// reader reads what a writer packed. After the first error it returns zeroes.
type reader struct {
	data   []byte
	window uint64
	filled uint
	err    error
}

func (r *reader) fail() { r.data, r.window, r.filled, r.err = nil, 0, 0, errPacked }

func (r *reader) number() uint64 {
	n, size := binary.Uvarint(r.data)
	if size <= 0 {
		r.fail()
		return 0
	}
	r.data = r.data[size:]
	return n
}

// count reads a number that must not be above most.
func (r *reader) count(most int) int {
	n := r.number()
	if n > uint64(most) { //nolint:gosec // not negative
		r.fail()
		return 0
	}
	return int(n) //nolint:gosec // at most most
}

func (r *reader) text() []byte {
	n := r.number()
	if n > uint64(len(r.data)) {
		r.fail()
		return nil
	}
	s := r.data[:n]
	r.data = r.data[n:]
	return s
}

// fill has at least 56 bits in the window, with zeroes after the end of the data.
func (r *reader) fill() {
	if len(r.data) >= 8 {
		r.window |= binary.LittleEndian.Uint64(r.data) << r.filled
		n := (63 - r.filled) / 8
		r.data = r.data[n:]
		r.filled += n * 8
		return
	}
	for r.filled <= 56 && len(r.data) > 0 {
		r.window |= uint64(r.data[0]) << r.filled
		r.data, r.filled = r.data[1:], r.filled+8
	}
}

// take drops n bits that were looked at.
func (r *reader) take(n uint) {
	if n > r.filled {
		r.fail()
		return
	}
	r.window >>= n
	r.filled -= n
}

// align gives back the whole bytes that were not used.
func (r *reader) align(all []byte) {
	if r.err == nil {
		r.data = all[len(all)-len(r.data)-int(r.filled/8):] //nolint:gosec // at most 8
		r.window, r.filled = 0, 0
	}
}

// A count is written as its distance from what its neighbours suggest, in Rice's code: the
// quotient by 2^k in zeroes and a one, then k bits. What is far off follows mostZeroes in full.
const mostZeroes = 20

// guess foresees counts from those before. Writer and reader keep the same.
type guess struct {
	last, before uint64
	off          uint64 // four times how far guesses were off lately
	zeroes       int
}

func foreseen(last, before uint64) uint64 { return (3*last + before + 2) / 4 }

func guessBits(off uint64) uint { return uint(bits.Len64(off / 8)) } //nolint:gosec // at most 64

// roomy is how many bits nearly all codes fit into.
const roomy = 32

func (g *guess) learn(n, code uint64) {
	g.before, g.last = g.last, n
	g.off += code - g.off/4
	if g.zeroes++; n > 0 {
		g.zeroes = 0
	}
}

// fold numbers the counts from the expected one outwards.
func fold(n, expected uint64) uint64 {
	switch {
	case n > 2*expected:
		return n
	case n > expected:
		return 2*(n-expected) - 1
	default:
		return 2 * (expected - n)
	}
}

func unfold(code, expected uint64) uint64 {
	switch {
	case code > 2*expected:
		return code
	case code%2 == 1:
		return expected + (code+1)/2
	default:
		return expected - code/2
	}
}

func (w *writer) rice(code uint64, k uint) {
	if zeroes := code >> k; zeroes < mostZeroes {
		w.bits(1<<zeroes, uint(zeroes)+1) //nolint:gosec // below mostZeroes
		w.bits(code&(1<<k-1), k)
		return
	}
	size := uint(bits.Len64(code)) //nolint:gosec // at most 64
	w.bits(1<<mostZeroes, mostZeroes+1)
	w.bits(uint64(size), 6)
	w.bits(code, size)
}

func (r *reader) rice(k uint) uint64 {
	r.fill()
	zeroes := uint(bits.TrailingZeros64(r.window)) //nolint:gosec // at most 64
	if zeroes < mostZeroes && zeroes+1+k <= r.filled {
		code := uint64(zeroes)<<k | r.window>>(zeroes+1)&(1<<k-1)
		r.take(zeroes + 1 + k)
		return code
	}
	if zeroes > mostZeroes {
		r.fail()
		return 0
	}
	r.take(zeroes + 1)
	if zeroes < mostZeroes { // the rest was not in the window yet
		return uint64(zeroes)<<k | r.some(k)
	}
	return r.some(uint(r.some(6)))
}

// some reads n bits, at most 56.
func (r *reader) some(n uint) uint64 {
	if n > 56 {
		r.fail()
		return 0
	}
	r.fill()
	v := r.window & (1<<n - 1)
	r.take(n)
	return v
}
