package connectortest

import (
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
)

// Forgetful is a proxy that, once told, forgets its connections without a word, as NAT boxes
// do: it closes none, passes nothing on, and serves new ones.
type Forgetful struct {
	Address string

	target string
	era    atomic.Int32
	conns  atomic.Int32
}

// NewForgetful starts a proxy on 127.0.0.1 before a host and port, until the test ends.
func NewForgetful(t testing.TB, target string) *Forgetful {
	t.Helper()
	p := &Forgetful{target: target}
	p.Address = ServeConns(t, nil, p.serve)
	return p
}

// Forget makes the proxy forget the connections that there are.
func (p *Forgetful) Forget() { p.era.Add(1) }

// Served returns how many connections there have been.
func (p *Forgetful) Served() int { return int(p.conns.Load()) }

func (p *Forgetful) serve(near net.Conn) {
	p.conns.Add(1)
	born := p.era.Load()
	far, err := net.Dial("tcp", p.target) //nolint:noctx // a server of the test's own
	if err != nil {
		return
	}
	var both sync.WaitGroup
	pass := func(to, from net.Conn) {
		defer func() { _ = to.Close() }()
		_, _ = io.Copy(writerFunc(func(b []byte) (int, error) {
			if p.era.Load() != born {
				return len(b), nil
			}
			return to.Write(b)
		}), from)
	}
	both.Go(func() { pass(far, near) })
	both.Go(func() { pass(near, far) })
	both.Wait()
}

type writerFunc func([]byte) (int, error)

// Write implements io.Writer.
func (f writerFunc) Write(b []byte) (int, error) { return f(b) }
