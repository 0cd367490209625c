package sql

import "math/bits"

// minRowRange is the smallest range for a table whose rows are never combined.
const minRowRange = 8

// rejectionDensity estimates how many records of a table are accepted between two rejected ones.
type rejectionDensity struct {
	average int // of the recent distances
	current int // since the last rejection
}

// rangeSearch chooses the ranges of records that a [skippingWrite] attempts. A failure undoes its range,
// so a range has about half the distance between two rejections.
type rangeSearch struct {
	count      int
	maxSingles int // see [rangeWriter]
	density    *rejectionDensity

	from     int             // the first record that is neither written nor rejected
	failedTo int             // the end of the last combined range that has failed
	suspect  *rejectedRecord // it has failed after the records before it, which must be written again
}

func (s *rangeSearch) finished() bool { return s.from == s.count }

// next returns the end of the next range, and whether to combine its rows. A combined range has several
// records, and only an uncombined one identifies a rejected record.
func (s *rangeSearch) next() (to int, combine bool) {
	size := floorPowerOfTwo(max(s.density.average, s.density.current) / 2)
	switch failed := s.failedTo - s.from; {
	case s.maxSingles == 0 && s.suspect != nil:
		return s.suspect.Record, false
	case s.maxSingles == 0:
		return min(s.from+max(size, minRowRange), s.count), false
	case s.suspect != nil:
		return s.suspect.Record, s.suspect.Record-s.from >= minCombinedRows
	case failed > s.maxSingles:
		size = floorPowerOfTwo(failed / 2)
	case failed > 0:
		return s.failedTo, false
	}
	to = min(s.from+max(size, s.maxSingles), s.count)
	return to, size >= s.maxSingles && to-s.from > 1
}

// accept notes that the records before to are written.
func (s *rangeSearch) accept(to int) {
	s.density.current += to - s.from
	s.from = to
}

// fail notes that a combined range has failed. Its records may still succeed one by one.
func (s *rangeSearch) fail(to int) {
	s.failedTo, s.suspect = to, nil
}

// reject skips the next record.
func (s *rangeSearch) reject() {
	d := s.density
	d.average, d.current = (d.average+d.current+1)/2, 0
	s.from++
	s.failedTo, s.suspect = 0, nil
}

// floorPowerOfTwo is at least 1.
func floorPowerOfTwo(n int) int {
	return 1 << (bits.Len(uint(max(n, 1))) - 1)
}
