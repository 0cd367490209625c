package ftp

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file/remote"
)

// pool limits the logins of a link. A download stays on its idle session between two reads, and
// is interrupted if another operation needs that login.
type pool struct {
	slots    chan struct{}   // one for each session in use
	progress remote.Progress // of all sessions

	mu     sync.Mutex
	idle   []*session
	closed bool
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
// new login if the server has closed an idle session.
func (l *link) do(ctx context.Context, d *download, op func(*session) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := l.acquire(ctx, l.pool.slots); err != nil {
		return err
	}
	s := l.pool.get(d)
	defer func() { l.pool.put(s) }()
	if s != nil {
		s.started = false
		err := s.run(ctx, op)
		if s.life.Err() == nil || s.started || s.stalled.Load() || ctx.Err() != nil {
			return l.result(ctx, s, err)
		}
	}
	s = l.newSession(ctx)
	err := s.run(ctx, (*session).login)
	if err != nil {
		s.close(err)
		return l.result(ctx, s, connector.AtStep(s.step, s.cause(err)))
	}
	return l.result(ctx, s, s.run(ctx, op))
}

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
