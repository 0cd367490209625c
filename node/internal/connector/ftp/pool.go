package ftp

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file/remote"
)

// pool limits the logins of a link. A download stays on its idle session between two reads, and
// is interrupted if another operation needs that login.
type pool struct {
	slots    chan struct{}   // one for each session in use
	progress remote.Progress // of all sessions

	mu        sync.Mutex
	idle      []*session
	suspended int // slots that the server's limit of connections makes unusable
	closed    bool
}

func newPool(size int) *pool { return &pool{slots: make(chan struct{}, size)} }

// get returns the session of a download, or else one without a download. After nil, the caller
// may log in. The caller has a slot.
func (p *pool) get(d *download) *session {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = slices.DeleteFunc(p.idle, func(s *session) bool { return s.life.Err() != nil })
	for _, owner := range []*download{d, nil} {
		if i := slices.IndexFunc(p.idle, func(s *session) bool { return s.download == owner }); i >= 0 {
			s := p.idle[i]
			p.idle = slices.Delete(p.idle, i, i+1)
			return s
		}
	}
	if len(p.idle)+len(p.slots) > cap(p.slots) && len(p.idle) > 0 {
		p.idle[0].close(errClosed)
		p.idle = slices.Delete(p.idle, 0, 1)
	}
	return nil
}

// put returns a session, which can be nil, and its slot.
func (p *pool) put(s *session) {
	p.mu.Lock()
	defer p.mu.Unlock()
	<-p.slots
	switch {
	case s == nil || s.life.Err() != nil:
	case p.closed && s.download == nil:
		s.quit()
	default:
		p.idle = append(p.idle, s)
	}
}

// suspendSlot keeps the caller's slot occupied for a minute, so that operations wait for the logins
// that the server has accepted. It reports false, and does nothing, if there are none.
func (p *pool) suspendSlot() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if others := len(p.slots) - p.suspended - 1 + len(p.idle); others <= 0 || p.suspended+1 == cap(p.slots) {
		return false
	}
	p.suspended++
	time.AfterFunc(time.Minute, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.suspended--
		<-p.slots
	})
	return true
}

// drop closes the idle sessions that have this download, or none if it is nil.
func (p *pool) drop(d *download) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = slices.DeleteFunc(p.idle, func(s *session) bool {
		if s.download == d {
			s.quit()
		}
		return s.download == d
	})
}

// close leaves downloads open, because a blob can outlive its link.
func (p *pool) close() {
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	p.drop(nil)
}

// acquire waits for a slot for as long as other operations make progress.
func (l *link) acquire(ctx context.Context, slots chan<- struct{}) error {
	wait, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer remote.Watch(l.spec.Timeout.Std(), cancel, &l.pool.progress)()
	select {
	case slots <- struct{}{}:
		return nil
	case <-wait.Done():
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return connector.Unavailable(l.host.Name(), false, fmt.Errorf("all %d connections are in use (ftp.max_open), and %w", l.spec.FTP.MaxOpen, context.Cause(wait)))
}

// do runs op on a session. op starts with a command that changes nothing, and is repeated after a
// new login if the server has closed an idle session, or if it needs other commands.
func (l *link) do(ctx context.Context, d *download, op func(*session) error) error {
	for {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := l.acquire(ctx, l.pool.slots); err != nil {
			return err
		}
		s, err := l.attempt(ctx, l.pool.get(d), op)
		if !s.overLimit || !l.pool.suspendSlot() {
			l.pool.put(s)
			return l.result(ctx, s, err)
		}
	}
}

// attempt runs op on an idle session, which can be nil, or on a new one. It returns the last session.
func (l *link) attempt(ctx context.Context, s *session, op func(*session) error) (_ *session, err error) {
	if s != nil {
		s.started = false
		err = s.run(ctx, op)
		repeatable := s.life.Err() != nil && (!s.started || s.needsFallback())
		if !repeatable || s.stalled.Load() || ctx.Err() != nil {
			return s, err
		}
	}
	for {
		noEPSV := s != nil && (s.retryPASV || s.retryLIST && s.noEPSV)
		s = l.newSession(ctx)
		s.noEPSV = s.noEPSV || noEPSV
		if err = s.run(ctx, (*session).login); err != nil {
			s.close(err)
			return s, connector.AtStep(s.step, s.cause(err))
		}
		err = s.run(ctx, op)
		if !s.needsFallback() || s.stalled.Load() || ctx.Err() != nil {
			return s, err
		}
	}
}

// needsFallback reports whether the last operation can succeed on a new session with older commands.
func (s *session) needsFallback() bool { return s.retryPASV || s.retryLIST }

// result converts the error of an operation.
func (l *link) result(ctx context.Context, s *session, err error) error {
	if local, ok := errors.AsType[*localError](err); ok {
		return local.err
	}
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	case s.life.Err() != nil:
		return connector.Unavailable(l.host.Name(), s.started, s.describe(s.cause(err)))
	case code(err) != 0:
		return fmt.Errorf("the server responded: %w", s.describe(err))
	}
	return err
}

// localError is an error that is not the server's, although it has ended the session.
type localError struct{ err error }

// Error implements error.
func (e *localError) Error() string { return e.err.Error() }
