package connectortest

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
)

// Peer starts another system that speaks HTTP on the loopback interface, until the
// test ends.
func Peer(t testing.TB, handle http.HandlerFunc) *httptest.Server {
	t.Helper()
	s := httptest.NewServer(handle)
	t.Cleanup(s.Close)
	return s
}

// HTTPSpec is a definition of an HTTP connection to a peer; extra are further fields,
// each after a comma.
func HTTPSpec(url, extra string) string {
	return fmt.Sprintf(`{"type":"http","url":%q,"allow":["127.0.0.0/8"]%s}`, url, extra)
}

// Echo answers with what it was asked.
func Echo(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(map[string]any{
		"method": r.Method, "uri": r.RequestURI, "host": r.Host, "header": r.Header, "body": string(body), "length": r.ContentLength,
	})
}

// ServeConns hands each connection to serve until the test ends, over TLS when conf is set. It
// returns where: a host and port.
func ServeConns(t testing.TB, conf *tls.Config, serve func(net.Conn)) (address string) {
	t.Helper()
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address = l.Addr().String()
	if conf != nil {
		l = tls.NewListener(l, conf)
	}
	var conns sync.WaitGroup
	ended, end := context.WithCancel(context.Background())
	conns.Go(func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			conns.Go(func() {
				defer context.AfterFunc(ended, func() { _ = c.Close() })()
				defer func() { _ = c.Close() }()
				serve(c)
			})
		}
	})
	t.Cleanup(func() { _ = l.Close(); end(); conns.Wait() })
	return address
}
