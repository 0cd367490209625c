package trace

import "context"

// Peer describes the remote system of an outgoing connection. It contains no credentials, and
// does not change once a span refers to it.
type Peer struct {
	Host     string // empty for local files
	Port     int    // 0: unknown, or the database's default
	Driver   string // of a database, such as "postgres"
	Database string
}

// SetPeer records the remote system that a span calls.
func (e *Exchange) SetPeer(span int, p *Peer) {
	if e == nil || span == Root {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.ended {
		e.spans[span].Peer = p
	}
}

// SetMethod records the HTTP method of the request that is sent within the span of ctx.
func SetMethod(ctx context.Context, method string) {
	p, ok := ctx.Value(placeKey{}).(*place)
	if !ok || p.span == Root {
		return
	}
	e := p.exchange
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.ended {
		e.spans[p.span].Method = method
	}
}
