package stats

import (
	"encoding/base64"
	"math"
	"math/bits"
	"time"
)

// Times is a histogram of durations. Histograms of different names or nodes can be added. The zero
// value is empty.
type Times struct {
	from   int     // bucket index of counts[0]
	counts []int64 // not modified once shared
}

// grow extends t to include the buckets [from, to).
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

// since returns t minus before, which is an earlier snapshot of the same histogram.
func (t Times) since(before Times) Times {
	out := Times{t.from, make([]int64, len(t.counts))}
	copy(out.counts, t.counts)
	for i, n := range before.counts {
		out.counts[before.from+i-t.from] -= n
	}
	return out.trim()
}

// trim drops empty buckets at both ends.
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

// Quantiles returns the durations at the given ascending quantiles, accurate to 1%.
func (t Times) Quantiles(quantiles ...float64) []time.Duration {
	out := make([]time.Duration, len(quantiles))
	var total, cumulative int64
	for _, n := range t.counts {
		total += n
	}
	next := 0
	for i, n := range t.counts {
		if n <= 0 {
			continue
		}
		for cumulative += n; next < len(quantiles) && cumulative >= int64(math.Ceil(quantiles[next]*float64(total))); next++ {
			out[next] = middleOf(t.from + i)
		}
	}
	return out
}

// IsZero reports whether nothing was counted.
func (t Times) IsZero() bool { return len(t.counts) == 0 }

// MarshalText returns the packed form in base64, for JSON.
func (t Times) MarshalText() ([]byte, error) {
	var w writer
	t.write(&w)
	return base64.RawStdEncoding.AppendEncode(nil, w.bytes()), nil
}

// UnmarshalText decodes the output of MarshalText.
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

// zeroRunThreshold is the number of consecutive empty buckets after which further ones are
// run-length encoded.
const zeroRunThreshold = 3

// write encodes the histogram to w; [reader.addTimes] decodes it.
func (t Times) write(w *writer) {
	t = t.trim()
	w.writeUvarint(uint64(len(t.counts)))
	if len(t.counts) == 0 {
		return
	}
	w.writeUvarint(uint64(t.from))
	var g predictor
	for i := 0; i < len(t.counts); i++ {
		n := clampCount(t.counts[i])
		if g.zeroes >= zeroRunThreshold {
			skipped := 0
			for ; n == 0; n = clampCount(t.counts[i]) { // the last one is not empty
				skipped, i = skipped+1, i+1
			}
			w.writeRice(uint64(skipped), zeroRunBits)
			w.writeRice(n-1, 0)
			g = predictor{last: n}
			continue
		}
		expected := predict(g.last, g.prev)
		code := zigzagEncode(n, expected)
		w.writeRice(code, riceParameter(g.deviation))
		g.update(n, code)
	}
	w.align()
}

// zeroRunBits is the number of remainder bits in the Rice code for a run of empty buckets.
const zeroRunBits = 4

// clampCount limits n to the encodable range. Counts from another node may be invalid.
func clampCount(n int64) uint64 { return uint64(min(max(n, 0), 1<<45)) }

// addTimes decodes a histogram that [Times.write] encoded, and adds its counts to t.
func (r *reader) addTimes(t *Times) {
	size := r.readBoundedInt(bucketCount)
	if size == 0 {
		return
	}
	from := r.readBoundedInt(bucketCount - size)
	all := r.data
	t.grow(from, from+size)
	into := t.counts[from-t.from:][:size]
	var last, prev, deviation uint64 // the predictor's fields, as locals for speed
	zeroes := 0
	for i := 0; i < len(into); i++ {
		if r.bitCount < refillBits {
			r.fill()
		}
		k := riceParameter(deviation)
		if zeroes >= zeroRunThreshold {
			k = zeroRunBits
		}
		var code uint64
		if quotient := uint(bits.TrailingZeros64(r.bitBuf)); quotient < maxUnary && quotient+1+k <= r.bitCount {
			code = uint64(quotient)<<k | r.bitBuf>>(quotient+1)&(1<<k-1)
			r.bitBuf >>= quotient + 1 + k
			r.bitCount -= quotient + 1 + k
		} else {
			code = r.readRice(k)
			if r.err != nil {
				return
			}
		}
		if zeroes >= zeroRunThreshold {
			i += int(min(code, bucketCount))
			n := r.readRice(0) + 1
			if i >= len(into) {
				r.fail()
				return
			}
			into[i] += int64(n)
			last, prev, deviation, zeroes = n, 0, 0, 0
			continue
		}
		n := zigzagDecode(code, predict(last, prev))
		into[i] += int64(n)
		prev, last = last, n
		deviation += code - deviation/4
		zeroes++
		if n > 0 {
			zeroes = 0
		}
	}
	r.align(all)
}
