package stats

import (
	"math/bits"
	"slices"
	"time"
)

// Nodes of version 1.0 exchange histograms with eight buckets per doubling, from 1 to 2^27
// microseconds.
const (
	legacyPerDoubling = 8
	legacyBuckets     = legacyPerDoubling*27 + 1
)

// ToLegacy converts list, in place, to a form that all released versions understand. It adds legacy
// buckets and drops scopes other than Service and Channel, which version 1.0 would treat as
// channels.
func ToLegacy(list []Series) []Series {
	list = slices.DeleteFunc(list, func(s Series) bool { return s.Scope != Service && s.Scope != Channel })
	for i := range list {
		list[i].Total.Buckets = list[i].Total.Times.toLegacy()
		list[i].Recent.Buckets = list[i].Recent.Times.toLegacy()
	}
	return list
}

// ToLegacy returns r with the legacy buckets that version 1.0 needs.
func (r Recent) ToLegacy() Recent {
	r.Buckets = r.Times.toLegacy()
	return r
}

// toLegacy converts t to version 1.0 histogram buckets: counts by bucket index.
func (t Times) toLegacy() map[int]int64 {
	if t.IsZero() {
		return nil
	}
	out := map[int]int64{}
	for i, n := range t.counts {
		if n > 0 {
			out[legacyBucket(middleOf(t.from+i))] += n
		}
	}
	return out
}

// legacyBucket returns the index of the version 1.0 histogram bucket that contains a duration.
func legacyBucket(took time.Duration) int {
	us := uint64(took.Microseconds())
	if us < legacyPerDoubling {
		return int(us)
	}
	doubling := bits.Len64(us) - 1
	place := us >> (doubling - 3) & (legacyPerDoubling - 1)
	return min((doubling-2)*legacyPerDoubling+int(place), legacyBuckets-1)
}

// timesFromLegacy converts version 1.0 histogram buckets to [Times], placing each count at its bucket's
// midpoint.
func timesFromLegacy(buckets map[int]int64) (t Times) {
	for i, n := range buckets {
		if i < 0 || i >= legacyBuckets || n <= 0 {
			continue // input from another node may be invalid
		}
		us := 2*i + 1 // twice the midpoint
		if i >= legacyPerDoubling {
			us = (2*(legacyPerDoubling+i%legacyPerDoubling) + 1) << (i/legacyPerDoubling - 1)
		}
		at := bucketOf(time.Duration(us) * time.Microsecond / 2)
		t.grow(at, at+1)
		t.counts[at-t.from] += n
	}
	return t
}
