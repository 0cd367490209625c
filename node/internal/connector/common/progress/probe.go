package progress

import (
	"math"
	"net"
	"sync"
)

// minReceived is how many bytes must arrive to count as progress. Heartbeats stay below it.
const minReceived = 4 << 10

// Unlimited is the reply limit of a probe for which all received data counts.
const Unlimited = math.MaxInt64

// sample is the state of a socket at one moment.
type sample struct {
	sent, received int64 // bytes
	writing        bool  // a write has not returned
}

type source interface{ sample() sample }

// Probe detects whether a transfer progresses. It is not safe for concurrent use.
type Probe struct {
	source     source
	last       sample
	replyLimit int64 // received bytes that can still count
}

// NewProbe observes a connection that [Host] has opened, with or without TLS. Received data counts until
// replyLimit bytes have arrived. Pass 0 if it may be the replies to other calls.
func NewProbe(conn net.Conn, replyLimit int64) Probe { return newProbe(socketOf(conn), replyLimit) }

func newProbe(s source, replyLimit int64) Probe {
	return Probe{source: s, last: s.sample(), replyLimit: replyLimit}
}

// Moved reports progress since the previous call. Sent data counts only while a write waits for the
// network, so the heartbeats and small messages of a shared connection do not hide a stalled call.
func (p *Probe) Moved() bool {
	if p.source == nil {
		return false
	}
	now := p.source.sample()
	moved := now.sent > p.last.sent && (now.writing || p.last.writing)
	p.last.sent, p.last.writing = now.sent, now.writing
	if received := now.received - p.last.received; received >= minReceived && p.replyLimit > 0 {
		p.last.received = now.received
		p.replyLimit -= received
		moved = true
	}
	return moved
}

// Group is the connections of a client that selects among them itself. The zero value is ready for
// concurrent use.
type Group struct {
	mu      sync.Mutex
	sockets map[*socket]struct{}
}

// Add includes a connection that [Host] has opened, until remove is called.
func (g *Group) Add(conn net.Conn) (remove func()) {
	s := socketOf(conn)
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.sockets == nil {
		g.sockets = map[*socket]struct{}{}
	}
	g.sockets[s] = struct{}{}
	return func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		delete(g.sockets, s)
	}
}

// Probe observes what the group sends.
func (g *Group) Probe() Probe { return newProbe(g, 0) }

func (g *Group) sample() (sum sample) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for s := range g.sockets {
		one := s.sample()
		sum.sent += one.sent
		sum.writing = sum.writing || one.writing
	}
	return sum
}
