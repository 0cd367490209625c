package peer

import (
	"crypto/tls"
	"maps"
	"sync"

	"signalbox.internal/cluster"
)

// conns are the connections of members that are open, each with how it was judged.
type conns struct {
	mu     sync.Mutex
	open   map[*tls.Conn]cluster.PeerConfig
	closed bool
}

// add returns false after closeAll.
func (c *conns) add(conn *tls.Conn, trust cluster.PeerConfig) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return false
	}
	if c.open == nil {
		c.open = map[*tls.Conn]cluster.PeerConfig{}
	}
	c.open[conn] = trust
	return true
}

func (c *conns) remove(conn *tls.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.open, conn)
}

// expel ends those whose other side would not be let in any more.
func (c *conns) expel() {
	c.mu.Lock()
	all := maps.Clone(c.open)
	c.mu.Unlock()
	for conn, trust := range all {
		id, err := cluster.IDOf(conn.ConnectionState().PeerCertificates[0].PublicKey) // it was shown, or nobody had let it in
		if err != nil || !trust.Member(id) {
			_ = conn.NetConn().Close() // at once: a farewell could be held up
		}
	}
}

// closeAll closes the connections without waiting for their peers, and rejects further ones.
func (c *conns) closeAll() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	for conn := range c.open {
		_ = conn.NetConn().Close()
	}
}
