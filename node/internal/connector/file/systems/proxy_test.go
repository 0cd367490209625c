//go:build unix

package systems_test

import (
	"bufio"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
)

func testProxy(t *testing.T, s *site) {
	if kind := s.connector.Type(); kind != "sftp" && kind != "s3" {
		t.Skip("the type has no proxy setting")
	}
	closed := testkit.Port(t) // only the proxy leads from this port to the server
	var requests atomic.Int32
	proxy := connectortest.ServeConns(t, nil, func(client net.Conn) {
		requests.Add(1)
		r, err := http.ReadRequest(bufio.NewReader(client))
		if err != nil || r.Method != http.MethodConnect || r.Header.Get("Proxy-Authorization") != "Basic "+base64.StdEncoding.EncodeToString([]byte("ann:right")) {
			_, _ = io.WriteString(client, "HTTP/1.1 407 Login\r\nContent-Length: 0\r\n\r\n")
			return
		}
		if want := fmt.Sprintf("127.0.0.1:%d", closed); r.Host != want {
			t.Errorf("the tunnel leads to %s, want %s", r.Host, want)
		}
		server, err := new(net.Dialer).DialContext(t.Context(), "tcp", s.address)
		if err != nil {
			return
		}
		var greeting []byte
		if s.connector.Type() == "sftp" { // it can arrive together with the proxy's response
			greeting = make([]byte, len("SSH-2.0"))
			_, _ = io.ReadFull(server, greeting)
		}
		_, _ = io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n"+string(greeting))
		go func() { _, _ = io.Copy(server, client); _ = server.Close() }()
		_, _ = io.Copy(client, server)
	})
	via := func(password string) spec {
		rules := spec{"url": "http://" + proxy, "username": "ann", "password": password}
		s.hide(rules, "password")
		return spec{"proxy": rules, "connect_timeout": "1m"}
	}

	blocked := via("right")
	blocked["allow"] = nil
	s.connect(closed, blocked)
	if _, err := s.Ping(t.Context(), "c"); err == nil || strings.Contains(err.Error(), "connect to the proxy") || requests.Load() > 0 {
		t.Errorf("the address guard did not check the target: %v", err)
	}
	s.connect(closed, via("wrong-secret"))
	if _, err := s.Ping(t.Context(), "c"); err == nil || !strings.Contains(err.Error(), "407") || strings.Contains(err.Error()+s.Log.String(), "wrong-secret") {
		t.Errorf("ping with a wrong password: %v", err)
	}
	s.connect(closed, via("right"))
	s.want("file.write", `"path":"a","text":"content"`, `"size":7`)
	s.want("file.read", `"path":"a"`, `"text":"content"`)
}
