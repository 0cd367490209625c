package peer_test

import (
	"context"
	"crypto/tls"
	"io"
	"log/slog"
	"net"
	"net/http"
	"testing"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/peer"
)

// A frozen peer never closes its connection. The node's stop must not wait for that.
func TestSilentPeerDoesNotDelayShutdown(t *testing.T) {
	t.Parallel()
	a := authority(t)
	member := func(string) bool { return true }
	server, frozen := newBox(t, a, member), newBox(t, a, member)
	control := &http.Server{TLSConfig: &tls.Config{MinVersion: tls.VersionTLS13}}
	serving := make(chan struct{})
	peers := peer.NewServer(server.cfg, http.NotFoundHandler(), slog.New(slog.DiscardHandler))
	peers.Attach(control, peer.Service{Protocols: []string{cluster.RedisProtocol}, Serve: func(conn *tls.Conn) {
		close(serving)
		_, _ = io.Copy(io.Discard, conn)
	}})
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go control.Serve(tls.NewListener(l, control.TLSConfig))
	defer control.Close()
	conn, err := tls.Dial("tcp", l.Addr().String(), frozen.cfg.ClientTLS(server.id, cluster.RedisProtocol))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	<-serving

	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	if err := control.Shutdown(ctx); err != nil {
		t.Errorf("the shutdown waited for the peer: %v", err)
	}
}
