package health

import "time"

// recount reuses a count from the ODB for a time that grows with the rows that it has read. Small
// counts are always current, and large ones use a constant share of a core.
type recount[T any] struct {
	value T
	until time.Time
}

// maxRecountDelay is the longest time for which a count is reused.
const maxRecountDelay = 30 * time.Second

// get returns the last value, or that of read, which also returns how long it may be reused. A failure is not reused.
func (r *recount[T]) get(read func() (T, time.Duration, error)) (T, error) {
	if time.Now().Before(r.until) {
		return r.value, nil
	}
	value, reuse, err := read()
	if err == nil {
		r.value = value
		r.until = time.Now().Add(min(reuse, maxRecountDelay))
	}
	return value, err
}
