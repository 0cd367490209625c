package stats

import (
	"encoding/base64"
	"math"
	"math/bits"
	"time"
)

// Times are how long things took: how many fell into each bucket of a histogram. Those of
// several names or nodes add up. The zero value is empty.
type Times struct {
	from   int     // index of the first bucket that counts has
	counts []int64 // never changed while others may read them
}

// grow makes room for the buckets of from up to to.
func (t *Times) grow(from, to int) {
	if len(t.counts) == 0 {
		t.from, t.counts = from, make([]int64, to-from)
		return
	}
	from, to = min(from, t.from), max(to, t.from+len(t.counts))
	if to-from > len(t.counts) {
		wider := make([]int64, to-from)
		copy(wider[t.from-from:], t.counts)
		t.from, t.counts = from, wider
	}
}

// Add adds the counts of o.
func (t *Times) Add(o Times) {
	if len(o.counts) == 0 {
		return
	}
	t.grow(o.from, o.from+len(o.counts))
	into := t.counts[o.from-t.from:]
	for i, n := range o.counts {
		into[i] += n
	}
}

// since returns what t has more than before, which it was earlier.
func (t Times) since(before Times) Times {
	out := Times{t.from, make([]int64, len(t.counts))}
	copy(out.counts, t.counts)
	for i, n := range before.counts {
		out.counts[before.from+i-t.from] -= n
	}
	return out.trim()
}

// trim leaves out empty buckets at both ends.
func (t Times) trim() Times {
	for len(t.counts) > 0 && t.counts[0] == 0 {
		t.from, t.counts = t.from+1, t.counts[1:]
	}
	for len(t.counts) > 0 && t.counts[len(t.counts)-1] == 0 {
		t.counts = t.counts[:len(t.counts)-1]
	}
	if len(t.counts) == 0 {
		return Times{}
	}
	return t
}

// Quantiles returns the times that shares of all, which rise, did not pass: at most 1 % off.
func (t Times) Quantiles(shares ...float64) []time.Duration {
	out := make([]time.Duration, len(shares))
	var total, passed int64
	for _, n := range t.counts {
		total += n
	}
	next := 0
	for i, n := range t.counts {
		if n <= 0 {
			continue
		}
		for passed += n; next < len(shares) && passed >= int64(math.Ceil(shares[next]*float64(total))); next++ {
			out[next] = middleOf(t.from + i)
		}
	}
	return out
}

// IsZero reports whether nothing was counted.
func (t Times) IsZero() bool { return len(t.counts) == 0 }

// MarshalText writes the packed form in base64, for JSON.
func (t Times) MarshalText() ([]byte, error) {
	var w writer
	t.write(&w)
	return base64.RawStdEncoding.AppendEncode(nil, w.bytes()), nil
}

// UnmarshalText reads what MarshalText wrote.
func (t *Times) UnmarshalText(text []byte) error {
	raw, err := base64.RawStdEncoding.AppendDecode(nil, text)
	if err != nil {
		return err
	}
	r := reader{data: raw}
	*t = Times{}
	r.addTimes(t)
	return r.err
}

// After so many empty buckets the next ones are counted instead of told one by one.
const gap = 3

// write packs the counts.
func (t Times) write(w *writer) {
	t = t.trim()
	w.number(uint64(len(t.counts)))
	if len(t.counts) == 0 {
		return
	}
	w.number(uint64(t.from)) //nolint:gosec // not negative
	var g guess
	for i := 0; i < len(t.counts); i++ {
		n := countOf(t.counts[i])
		if g.zeroes >= gap {
			skipped := 0
			for ; n == 0; n = countOf(t.counts[i]) { // the last one is not empty
				skipped, i = skipped+1, i+1
			}
			w.rice(uint64(skipped), gapBits) //nolint:gosec // not negative
			w.rice(n-1, 0)
			g = guess{last: n}
			continue
		}
		expected := foreseen(g.last, g.before)
		code := fold(n, expected)
		w.rice(code, guessBits(g.off))
		g.learn(n, code)
	}
	w.align()
}

const gapBits = 4

// countOf keeps what is packed within bounds; counts that another node told may be anything.
func countOf(n int64) uint64 { return uint64(min(max(n, 0), 1<<45)) } //nolint:gosec // not negative

// addTimes adds packed counts to t.
func (r *reader) addTimes(t *Times) {
	size := r.count(bucketCount)
	if size == 0 {
		return
	}
	from := r.count(bucketCount - size)
	all := r.data
	t.grow(from, from+size)
	into := t.counts[from-t.from:][:size]
	var last, before, off uint64 // as guess has them, in registers
	zeroes := 0
	for i := 0; i < len(into); i++ {
		if r.filled < roomy {
			r.fill()
		}
		k := guessBits(off)
		if zeroes >= gap {
			k = gapBits
		}
		var code uint64
		if ones := uint(bits.TrailingZeros64(r.window)); ones < mostZeroes && ones+1+k <= r.filled { //nolint:gosec // at most 64
			code = uint64(ones)<<k | r.window>>(ones+1)&(1<<k-1)
			r.window >>= ones + 1 + k
			r.filled -= ones + 1 + k
		} else if code = r.rice(k); r.err != nil {
			return
		}
		if zeroes >= gap {
			i += int(min(code, bucketCount)) //nolint:gosec // small
			n := r.rice(0) + 1
			if i >= len(into) {
				r.fail()
				return
			}
			into[i] += int64(n) //nolint:gosec // below 2^56
			last, before, off, zeroes = n, 0, 0, 0
			continue
		}
		n := unfold(code, foreseen(last, before))
		into[i] += int64(n) //nolint:gosec // below 2^58
		before, last = last, n
		off += code - off/4
		if zeroes++; n > 0 {
			zeroes = 0
		}
	}
	r.align(all)
}
