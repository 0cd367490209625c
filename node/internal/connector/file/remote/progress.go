package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"
)

// Progress records when data last moved. The zero value is ready for concurrent use.
type Progress struct {
	mu      sync.Mutex
	last    time.Time
	waiting int // reads of local content in progress, for which the server is not to blame
}

// Touch records progress.
func (p *Progress) Touch() { p.wait(0) }

func (p *Progress) wait(delta int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.last, p.waiting = time.Now(), p.waiting+delta
}

// Recent reports whether data has moved within the last second.
func (p *Progress) Recent() bool { return p.idle() < time.Second }

func (p *Progress) idle() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.waiting > 0 {
		return 0
	}
	return time.Since(p.last)
}

// Watch calls stalled once no progress has been recorded in any of all for timeout, counted from
// now at the earliest. stop ends the watch.
func Watch(timeout time.Duration, stalled func(error), all ...*Progress) (stop func()) {
	var mu sync.Mutex
	var timer *time.Timer // nil after stop
	mu.Lock()
	defer mu.Unlock()
	timer = time.AfterFunc(timeout, func() {
		idle := timeout
		for _, p := range all {
			idle = min(idle, p.idle())
		}
		mu.Lock()
		defer mu.Unlock()
		switch {
		case timer == nil:
		case idle < timeout:
			timer.Reset(timeout - idle)
		default:
			stalled(Stalled(timeout))
		}
	})
	return func() {
		mu.Lock()
		defer mu.Unlock()
		if timer != nil {
			timer.Stop()
			timer = nil
		}
	}
}

// Stalled returns the error of a server that has made no progress for timeout.
func Stalled(timeout time.Duration) error {
	return fmt.Errorf("the server did not respond for %s (timeout)", timeout)
}

// Body is the content of an upload. It stops when its context is done, and reading it counts as
// progress.
type Body struct {
	stopped  func() error
	content  io.Reader
	progress *Progress
	err      error
}

// NewBody wraps the content of an upload.
func NewBody(ctx context.Context, content io.Reader, progress *Progress) *Body {
	return &Body{stopped: ctx.Err, content: content, progress: progress}
}

// Read implements [io.Reader].
func (b *Body) Read(p []byte) (n int, err error) {
	if err = b.stopped(); err == nil {
		b.progress.wait(1)
		n, err = b.content.Read(p)
		b.progress.wait(-1)
	}
	if err != nil && !errors.Is(err, io.EOF) {
		b.err = err
	}
	return n, err
}

// Err returns the error of reading the content, which says nothing about the server.
func (b *Body) Err() error { return b.err }
