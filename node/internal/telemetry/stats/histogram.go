package stats

import (
	"math"
	"math/bits"
	"sync/atomic"
	"time"
)

// A histogram has forty buckets for each doubling of the time, from 1,024 ns on, so that the
// middle of a bucket is at most 1 % off. What is shorter is in the first one, what takes
// longer than five hours in the last.
const (
	perDoubling   = 40
	firstDoubling = 10 // 2^10 ns
	doublings     = 34
	bucketCount   = 1 + perDoubling*doublings
	fractionBits  = 10 // of a time, after its first bit, decide where in a doubling it is
)

// borders are the first fractions of the buckets of a doubling, and the end; places has the
// bucket of each fraction.
var borders, places = func() (from [perDoubling + 1]uint64, of [1 << fractionBits]uint8) {
	for i := range from {
		from[i] = uint64(math.Ceil((math.Exp2(float64(i)/perDoubling) - 1) * (1 << fractionBits)))
	}
	for i := range uint8(perDoubling) {
		for f := from[i]; f < from[i+1]; f++ {
			of[f] = i
		}
	}
	return from, of
}()

// bucketOf returns the index of the bucket that took falls into.
func bucketOf(took time.Duration) int {
	if took < 1<<firstDoubling {
		return 0
	}
	doubling := bits.Len64(uint64(took)) - 1
	fraction := uint64(took) >> (doubling - fractionBits) & (1<<fractionBits - 1)
	return min(1+(doubling-firstDoubling)*perDoubling+int(places[fraction]), bucketCount-1)
}

// borderOf returns where a bucket begins; the one before ends there.
func borderOf(i int) time.Duration {
	if i == 0 {
		return 0
	}
	doubling, place := (i-1)/perDoubling+firstDoubling, (i-1)%perDoubling
	return time.Duration((1<<fractionBits | borders[place]) << (doubling - fractionBits)) //nolint:gosec // below 2^45
}

// middleOf returns the time that stands for all in a bucket: as far from its beginning as from
// its end, as a share of either.
func middleOf(i int) time.Duration {
	from, to := float64(borderOf(i)), float64(borderOf(i+1))
	return time.Duration(2 * from * to / (from + to))
}

// live is a histogram that any number of goroutines count into. A doubling takes memory once
// something is in it.
type live struct {
	pages [doublings]atomic.Pointer[[perDoubling]atomic.Int64]
	short atomic.Int64 // the first bucket
}

func (l *live) count(took time.Duration) {
	i := bucketOf(took) - 1
	if i < 0 {
		l.short.Add(1)
		return
	}
	p := l.pages[i/perDoubling].Load()
	if p == nil {
		l.pages[i/perDoubling].CompareAndSwap(nil, new([perDoubling]atomic.Int64))
		p = l.pages[i/perDoubling].Load()
	}
	p[i%perDoubling].Add(1)
}

// read returns what was counted.
func (l *live) read() (t Times) {
	first, last := -1, -1
	for i := range l.pages {
		if l.pages[i].Load() != nil {
			if last = i; first < 0 {
				first = i
			}
		}
	}
	short := l.short.Load()
	if short > 0 {
		t.grow(0, 1)
	}
	if first >= 0 {
		t.grow(1+first*perDoubling, 1+(last+1)*perDoubling)
	}
	if short > 0 {
		t.counts[0] = short
	}
	for i := first; i >= 0 && i <= last; i++ {
		if p := l.pages[i].Load(); p != nil {
			at := t.counts[1+i*perDoubling-t.from:]
			for j := range p {
				at[j] = p[j].Load()
			}
		}
	}
	return t
}
