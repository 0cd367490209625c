package upstream

import "sync"

// Line is a cancellation handle for one forwarded request. Pass it to [Pool.Forward] in [Options]; another
// goroutine can then abort the request with [Line.Cut]. The zero value is ready to use. A Line must not be
// copied.
type Line struct {
	mu    sync.Mutex
	abort func() // interrupts the exchange's current step
	cause error
}

// Cut aborts the request that is forwarded with l, immediately or as soon as forwarding starts.
// [Result].Err then wraps cause. Only the first call has an effect.
func (l *Line) Cut(cause error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cause != nil {
		return
	}
	l.cause = cause
	if l.abort != nil {
		l.abort()
	}
}

// setAbort sets the function that interrupts the request when it is canceled ([Line.Cut]); nil clears
// it. If the request is already canceled, setAbort calls abort and returns the cause.
func (l *Line) setAbort(abort func()) error {
	if l == nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.abort = abort
	if l.cause != nil && abort != nil {
		abort()
	}
	return l.cause
}
