package httpproxy

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"

	"signalbox.internal/odb"
)

// maxHeader limits a proxy's response to CONNECT, in bytes.
const maxHeader = 64 << 10

// Tunnel opens TCP connections through an HTTP proxy, for protocols other than HTTP.
type Tunnel struct {
	Rules  odb.ProxyRules
	Allow  []netip.Prefix
	Open   func(odb.Secret) (string, error) // returns the proxy's password
	Dialer *net.Dialer                      // enforces the address guard; its timeout covers all of Dial
}

// Dial connects to address, directly if the rules name no proxy. ctx bounds only the connecting.
func (t Tunnel) Dial(ctx context.Context, address string) (net.Conn, error) {
	if t.Rules.URL == "" {
		return t.Dialer.DialContext(ctx, "tcp", address)
	}
	if t.Dialer.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, t.Dialer.Timeout)
		defer cancel()
	}
	proxy, err := proxyURL(t.Rules, t.Open)
	if err != nil {
		return nil, err
	}
	host, _, _ := net.SplitHostPort(address)
	if err := newGuard(t.Rules, t.Allow).check(ctx, host); err != nil {
		return nil, err
	}
	port := cmp.Or(proxy.Port(), map[string]string{"http": "80", "https": "443"}[proxy.Scheme])
	conn, err := t.Dialer.DialContext(ctx, "tcp", net.JoinHostPort(proxy.Hostname(), port))
	if err != nil {
		return nil, fmt.Errorf("connect to the proxy: %w", err)
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	tunnel, err := connect(conn, proxy, address)
	if !stop() {
		err = ctx.Err()
	}
	if err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("open a tunnel to %s: %w; the proxy must allow CONNECT to this host and port", address, err)
	}
	return tunnel, nil
}

func connect(conn net.Conn, proxy *url.URL, address string) (net.Conn, error) {
	if proxy.Scheme == "https" {
		conn = tls.Client(conn, &tls.Config{ServerName: proxy.Hostname(), MinVersion: tls.VersionTLS12})
	}
	request := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: address}, Host: address, Header: http.Header{}}
	if proxy.User != nil {
		password, _ := proxy.User.Password()
		request.Header.Set("Proxy-Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(proxy.User.Username()+":"+password)))
	}
	if err := request.Write(conn); err != nil {
		return nil, err
	}
	received := bufio.NewReader(io.LimitReader(conn, maxHeader))
	response, err := http.ReadResponse(received, request) //nolint:bodyclose // the body is the tunnel
	if err != nil {
		return nil, fmt.Errorf("read the proxy's response: %w", err)
	}
	if response.StatusCode != http.StatusOK {
		return nil, &RefusedError{response.StatusCode}
	}
	return tunneled{conn, io.MultiReader(io.LimitReader(received, int64(received.Buffered())), conn)}, nil
}

// tunneled first returns the bytes that arrived with the proxy's response, such as a greeting.
type tunneled struct {
	net.Conn
	reader io.Reader
}

// Read implements [net.Conn].
func (c tunneled) Read(p []byte) (int, error) { return c.reader.Read(p) }
