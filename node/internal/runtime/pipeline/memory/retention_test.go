package memory

import (
	"fmt"
	"testing"
	"time"
	"unsafe"
)

const week = 7 * 24 * time.Hour

// deliverAt completes a run that retains keys for a week, and returns the indexes that have passed.
func (r *rig) deliverAt(s *Store, now time.Time, batch []Record) []int {
	r.t.Helper()
	s.cfg.Now = func() time.Time { return now }
	a := s.Begin(r.service, fmt.Sprint(r.runs.Add(1)))
	a.ForgetBefore(now.Add(-week))
	passed := r.compare(a, batch)
	a.Confirm()
	r.must(a.Close(r.t.Context()))
	return passed
}

func TestKeysExpireAfterTheirLastChange(t *testing.T) {
	r := newRig(t)
	first, second := r.node(), r.node()
	start := time.Date(2027, 3, 1, 23, 59, 0, 0, time.UTC)
	r.deliverAt(first, start, records(1, 1, 2, 1, 3, 1))
	r.equal("a change", r.deliverAt(first, start.Add(week/2), records(1, 1, 2, 2)), []int{1})

	r.written.Store(0)
	r.equal("at the end of the retention", r.deliverAt(second, start.Add(week), records(1, 1, 2, 2, 3, 1)), []int{})
	r.equal("bytes written for unchanged keys", r.written.Load(), 0)

	later := start.Add(week + 24*time.Hour)
	r.equal("a day later", r.deliverAt(second, later, records(1, 1, 2, 2)), []int{0})
	counts, err := first.Counts(t.Context())
	r.must(err)
	r.equal("counts", counts, map[string]int{"stock": 2})
	r.equal("without a retention", r.deliver(first, records(1, 1, 2, 2, 3, 1)), []int{2})
}

func TestExpiredKeysMakeSpace(t *testing.T) {
	r := newRig(t)
	s, start := r.node(), time.Now()
	s.cfg.MaxKeys = 2
	r.equal("at the limit", r.deliverAt(s, start, records(1, 1, 2, 1, 3, 1)), []int{0, 1})
	r.equal("two weeks later", r.deliverAt(s, start.Add(2*week), records(3, 1, 4, 1)), []int{0, 1})
	r.equal("on another node", r.deliverAt(r.node(), start.Add(2*week), records(3, 1, 4, 1)), []int{})
}

func TestVisitsWrapAround(t *testing.T) {
	r := newRig(t)
	s := r.node()
	r.deliver(s, records(1, 1, 2, 1, 3, 1))
	s.journalOf(r.service.ID).visit = lastVisit - 2
	r.deliver(s, records(2, 2))
	a := s.Begin(r.service, "mirror")
	r.compare(a, records(1, 1))
	r.must(a.ForgetAbsent(t.Context()))
	r.must(a.Close(t.Context()))
	r.equal("after forgetting the absent keys", r.deliver(s, records(1, 1, 2, 2, 3, 1)), []int{1, 2})
	r.equal("bytes per key", unsafe.Sizeof(uint64(0))+unsafe.Sizeof(entry{}), 24)
}
