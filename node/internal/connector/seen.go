package connector

import "signalbox.internal/node/service"

// Seen is the error of a call that also tells how the far side is. Other errors of
// operations tell nothing of it.
type Seen struct {
	Err  *service.Error
	Down bool // the far side cannot be used; else it answered as it should

	// Answered means that the call has its result: the error only counts, and the
	// service sees the result.
	Answered bool
}

// Error implements error.
func (s *Seen) Error() string { return s.Err.Error() }

// Unwrap returns the error that the service sees.
func (s *Seen) Unwrap() error { return s.Err }
