package peer

import (
	"crypto/tls"
	"maps"
	"sync"

	"signalbox.internal/cluster"
)

// conns are the connections of members that are open, each with how it was judged.
type conns struct {
	mu   sync.Mutex
	open map[*tls.Conn]cluster.PeerConfig
}

func (c *conns) add(conn *tls.Conn, trust cluster.PeerConfig) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.open == nil {
		c.open = map[*tls.Conn]cluster.PeerConfig{}
	}
	c.open[conn] = trust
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
