// Package instant chooses between points in time, of which the zero value means none. It does not
// parse or format them.
package instant

import "time"

// Earliest returns the earlier of two times. It is zero only if both are.
func Earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// Latest returns the later of two times.
func Latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
