package stats

import (
	"math/bits"
	"slices"
	"time"
)

// Nodes of version 1.0 tell their times, and understand them, in eight buckets a doubling,
// of microseconds from 1 to 2^27.
const (
	releasedPerDoubling = 8
	releasedBuckets     = releasedPerDoubling*27 + 1
)

// ForAll returns series as nodes of each released version understand them: they take all that
// is no service for a channel.
func ForAll(list []Series) []Series {
	list = slices.DeleteFunc(list, func(s Series) bool { return s.Scope != Service && s.Scope != Channel })
	for i := range list {
		list[i].Total.Buckets = list[i].Total.Times.released()
		list[i].Recent.Buckets = list[i].Recent.Times.released()
	}
	return list
}

// ForAll returns r as nodes of each released version understand it.
func (r Recent) ForAll() Recent {
	r.Buckets = r.Times.released()
	return r
}

func (t Times) released() map[int]int64 {
	if t.IsZero() {
		return nil
	}
	out := map[int]int64{}
	for i, n := range t.counts {
		if n > 0 {
			out[releasedBucket(middleOf(t.from+i))] += n
		}
	}
	return out
}

func releasedBucket(took time.Duration) int {
	us := uint64(took.Microseconds()) //nolint:gosec // not negative
	if us < releasedPerDoubling {
		return int(us) //nolint:gosec // small
	}
	doubling := bits.Len64(us) - 1
	place := us >> (doubling - 3) & (releasedPerDoubling - 1)
	return min((doubling-2)*releasedPerDoubling+int(place), releasedBuckets-1) //nolint:gosec // small
}

// timesOf puts counts of such buckets into the middle of each.
func timesOf(buckets map[int]int64) (t Times) {
	for i, n := range buckets {
		if i < 0 || i >= releasedBuckets || n <= 0 {
			continue // they may be another node's
		}
		us := 2*i + 1 // twice the middle
		if i >= releasedPerDoubling {
			us = (2*(releasedPerDoubling+i%releasedPerDoubling) + 1) << (i/releasedPerDoubling - 1)
		}
		at := bucketOf(time.Duration(us) * time.Microsecond / 2)
		t.grow(at, at+1)
		t.counts[at-t.from] += n
	}
	return t
}
