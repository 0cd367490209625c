package tcp

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"
)

// parkTime is how long a port stays open for the next version of its channel.
const parkTime = 10 * time.Second

// ports opens the ports of channels, and holds them while a channel restarts.
type ports struct {
	listen func(ctx context.Context, address string) (net.Listener, error)

	mu     sync.Mutex
	parked map[string]*parkedPort // by address
}

type parkedPort struct {
	net.Listener
	expiry *time.Timer
}

// open returns the parked listener of an address, or a new one.
func (p *ports) open(ctx context.Context, address string) (net.Listener, error) {
	if port := p.take(address); port != nil && port.expiry.Stop() {
		return port.Listener, setDeadline(port.Listener, time.Time{})
	}
	return p.listen(ctx, address)
}

func (p *ports) take(address string) *parkedPort {
	p.mu.Lock()
	defer p.mu.Unlock()
	defer delete(p.parked, address)
	return p.parked[address]
}

// park closes a listener after parkTime, unless open has returned it by then.
func (p *ports) park(address string, l net.Listener) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.parked[address] = &parkedPort{l, time.AfterFunc(parkTime, func() { _ = l.Close() })}
}

func setDeadline(l net.Listener, t time.Time) error {
	if d, ok := l.(interface{ SetDeadline(t time.Time) error }); ok {
		return d.SetDeadline(t)
	}
	return errors.ErrUnsupported
}
