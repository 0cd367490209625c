package remote

import (
	"context"
	"errors"
	"sync"
	"time"

	"signalbox.internal/node/internal/connector"
)

// The reasons for which a [Session] ends, besides a timeout.
var (
	ErrClosed = errors.New("the connection was closed")
	ErrLost   = errors.New("the connection to the server was lost")
)

// Session is the lifetime of a connection that concurrent operations share.
type Session struct {
	Life      context.Context // the protocol closes its socket when this ends
	End       context.CancelCauseFunc
	Transfers Progress // of all operations, because one waits behind the data of the others

	name    string
	timeout time.Duration
}

// Run runs op, and ends the session if op stalls. Ending it would fail other operations, so op
// continues in the background if ctx ends. The caller must then not read what op writes.
func (s *Session) Run(ctx context.Context, own *Progress, op func() error) error {
	done := make(chan error, 1)
	go func() {
		defer Watch(s.timeout, s.End, own, &s.Transfers)()
		done <- op()
	}()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case err := <-done:
		if err != nil && s.Life.Err() != nil {
			return connector.Unavailable(s.name, true, context.Cause(s.Life)) //nolint:contextcheck // it reads the cause
		}
		if _, unusable := errors.AsType[*connector.StepError](err); unusable {
			return connector.Unavailable(s.name, false, err)
		}
		return err
	}
}

// Shared holds the one connection of a link, and replaces it when it has ended. S is the
// protocol's state. Set the exported fields before its first use.
type Shared[S any] struct {
	Name    string // of the definition
	Timeout time.Duration
	Login   func(*Session) (S, error) // never runs concurrently

	mu      sync.Mutex
	current *login[S]
	readers int // open files, which keep the connection open after Close
	closed  bool
}

type login[S any] struct {
	Session
	ready chan struct{} // closed when state and err are set
	state S
	err   error
}

// over reports whether the session has ended and its login has returned.
func (l *login[S]) over() bool {
	select {
	case <-l.ready:
		return l.Life.Err() != nil
	default:
		return false
	}
}

// Get returns the open connection. Concurrent callers share one login.
func (s *Shared[S]) Get(ctx context.Context) (none S, err error) {
	if err := ctx.Err(); err != nil {
		return none, err
	}
	s.mu.Lock()
	if s.current == nil || s.current.over() {
		s.current = s.connect(ctx)
	}
	l := s.current
	s.mu.Unlock()
	select {
	case <-ctx.Done():
		return none, ctx.Err()
	case <-l.ready:
	}
	if l.err != nil {
		return none, connector.Unavailable(s.Name, false, l.err)
	}
	return l.state, nil
}

// connect starts a login that outlives ctx.
func (s *Shared[S]) connect(ctx context.Context) *login[S] {
	life, end := context.WithCancelCause(context.WithoutCancel(ctx))
	l := &login[S]{Session: Session{Life: life, End: end, name: s.Name, timeout: s.Timeout}, ready: make(chan struct{})}
	go func() {
		defer close(l.ready)
		defer Watch(s.Timeout, end)()
		if l.state, l.err = s.Login(&l.Session); l.err == nil {
			return
		}
		if cause := context.Cause(life); cause != nil && !errors.Is(cause, ErrLost) {
			l.err = connector.AtStep(stepOf(l.err), cause)
		}
		end(l.err)
	}()
	return l
}

func stepOf(err error) connector.Step {
	if failed, ok := errors.AsType[*connector.StepError](err); ok {
		return failed.Step
	}
	return connector.StepLogin
}

// Transferring implements [file.Transferring].
func (s *Shared[S]) Transferring() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.current != nil && s.current.Life.Err() == nil && s.current.Transfers.Recent()
}

// Close ends the connection once no file is open.
func (s *Shared[S]) Close() error {
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()
	s.AddReaders(0)
	return nil
}

// AddReaders counts the open files.
func (s *Shared[S]) AddReaders(delta int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.readers += delta; s.closed && s.readers == 0 && s.current != nil {
		s.current.End(ErrClosed)
	}
}
