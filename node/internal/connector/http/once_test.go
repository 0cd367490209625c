package http_test

import (
	"bufio"
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
)

// serverTLS is what a server with a certificate of its own shows; clients skip verification.
func serverTLS(t *testing.T, protocol string) *tls.Config {
	t.Helper()
	return &tls.Config{Certificates: shown(t, nil), NextProtos: []string{protocol}}
}

// A far side that reads requests and dies before it answers gets as many as were
// asked for, whatever net/http would do by itself.
func TestEachAttemptIsOneRequest(t *testing.T) {
	t.Parallel()
	const key = `,"headers":{"Idempotency-Key":"k"}`
	tests := map[string]struct {
		args     string
		attempts int32
	}{
		"GET":               {``, 3},
		"GET once":          {`,"retry":false`, 1},
		"GET with a body":   {`,"method":"GET","text":"b","retry":false`, 1},
		"HEAD once":         {`,"method":"HEAD","retry":false`, 1},
		"OPTIONS once":      {`,"method":"OPTIONS","retry":false`, 1},
		"DELETE once":       {`,"method":"DELETE","retry":false`, 1},
		"PUT":               {`,"method":"PUT","text":"b"`, 3},
		"keyed POST":        {`,"text":"b","retry":true` + key, 3},
		"keyed POST once":   {`,"text":"b","retry":false` + key, 1},
		"empty POST, keyed": {`,"method":"POST"` + key, 1},
	}
	for _, scheme := range []string{"http", "https"} {
		for name, tc := range tests {
			t.Run(scheme+" "+name, func(t *testing.T) {
				t.Parallel()
				var asked atomic.Int32
				var conf *tls.Config
				if scheme == "https" {
					conf = serverTLS(t, "http/1.1")
				}
				address := connectortest.ServeConns(t, conf, func(c net.Conn) {
					for r := bufio.NewReader(c); ; {
						req, err := http.ReadRequest(r)
						if err != nil {
							return
						}
						io.Copy(io.Discard, req.Body)
						if asked.Add(1) > 1 {
							if len(req.TransferEncoding) > 0 || req.Method == http.MethodPost && req.ContentLength < 0 {
								t.Errorf("the request is written as %+v", req)
							}
							return
						}
						io.WriteString(c, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
					}
				})
				b := httpBox(t, scheme+"://"+address, `,"retries":2,"tls":{"skip_verify":true}`)
				t.Cleanup(func() { b.Close() })
				b.request(``)
				err := b.Refused("http.request", `{"connection":"crm"`+tc.args+`}`, service.CodeOutgoing, "")
				if got := asked.Load() - 1; got != tc.attempts || connectortest.Detail(err, "attempts") != strconv.Itoa(int(tc.attempts)) {
					t.Errorf("%d requests, attempts %s; want %d", got, connectortest.Detail(err, "attempts"), tc.attempts)
				}
			})
		}
	}
}

// A ping on a connection that was closed while it was idle is no bad news.
func TestPingOnAClosedConnection(t *testing.T) {
	t.Parallel()
	url, asked := resetting(t)
	b := httpBox(t, url, "")
	t.Cleanup(func() { b.Close() })
	b.request(``)
	var err error
	n := untilReset(t, asked, func() bool {
		_, err = b.Ping(context.Background(), "crm")
		return err == nil
	})
	if err != nil || n != 2 {
		t.Errorf("Ping() = %v after %d requests, want success after 2", err, n)
	}
}

func TestPingOfAServerWithoutHEAD(t *testing.T) {
	t.Parallel()
	for status, isUp := range map[int]bool{http.StatusNotImplemented: true, http.StatusBadGateway: false} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }))
		t.Cleanup(server.Close)
		b := httpBox(t, server.URL, "")
		t.Cleanup(func() { b.Close() })
		if _, err := b.Ping(t.Context(), "crm"); (err == nil) != isUp {
			t.Errorf("status %d: got %v", status, err)
		}
	}
}

// refuser speaks HTTP/2, answers the first request and refuses all others.
func refuser(t *testing.T, asked *atomic.Int32, refuse func(*http2.Framer, uint32) error) func(net.Conn) {
	return func(c net.Conn) {
		if _, err := io.ReadFull(c, make([]byte, len(http2.ClientPreface))); err != nil {
			return
		}
		f := http2.NewFramer(c, c)
		f.WriteSettings()
		for {
			frame, err := f.ReadFrame()
			if err != nil {
				return
			}
			switch frame := frame.(type) {
			case *http2.PingFrame:
				if !frame.IsAck() {
					f.WritePing(true, frame.Data)
				}
			case *http2.HeadersFrame:
				if asked.Add(1) > 1 {
					err = refuse(f, frame.StreamID)
					break
				}
				var head strings.Builder
				hpack.NewEncoder(&head).WriteField(hpack.HeaderField{Name: ":status", Value: "200"})
				err = f.WriteHeaders(http2.HeadersFrameParam{StreamID: frame.StreamID, BlockFragment: []byte(head.String()), EndHeaders: true, EndStream: true})
			}
			if err != nil {
				t.Log(err)
				return
			}
		}
	}
}

func TestHTTP2SendsNothingAgainByItself(t *testing.T) {
	t.Parallel()
	reset := func(code http2.ErrCode) func(*http2.Framer, uint32) error {
		return func(f *http2.Framer, id uint32) error { return f.WriteRSTStream(id, code) }
	}
	leave := func(f *http2.Framer, id uint32) error { return f.WriteGoAway(id-1, http2.ErrCodeNo, nil) }
	for name, tc := range map[string]struct {
		refuse   func(*http2.Framer, uint32) error
		args     string
		attempts int32
		sent     bool
	}{
		"refused GET":             {reset(http2.ErrCodeRefusedStream), ``, 3, true},
		"refused GET, once":       {reset(http2.ErrCodeRefusedStream), `,"retry":false`, 1, true},
		"refused POST":            {reset(http2.ErrCodeRefusedStream), `,"text":"b"`, 3, false},
		"refused POST, once":      {reset(http2.ErrCodeRefusedStream), `,"text":"b","retry":false`, 1, false},
		"broken POST":             {reset(http2.ErrCodeProtocol), `,"text":"b"`, 1, true},
		"broken GET, once":        {reset(http2.ErrCodeProtocol), `,"retry":false`, 1, true},
		"POST, server leaves":     {leave, `,"text":"b"`, 3, false},
		"GET once, server leaves": {leave, `,"retry":false`, 1, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var asked atomic.Int32
			b := httpBox(t, "https://"+connectortest.ServeConns(t, serverTLS(t, "h2"), refuser(t, &asked, tc.refuse)), `,"retries":2,"tls":{"skip_verify":true}`)
			t.Cleanup(func() { b.Close() })
			b.request(``)
			err := b.Refused("http.request", `{"connection":"crm"`+tc.args+`}`, service.CodeOutgoing, "")
			if got := asked.Load() - 1; got != tc.attempts || connectortest.Detail(err, "attempts") != strconv.Itoa(int(tc.attempts)) || connectortest.Detail(err, "sent") != strconv.FormatBool(tc.sent) {
				t.Errorf("%d requests; %v %v; want %d", got, err, err.Details, tc.attempts)
			}
		})
	}
}

// A balancer, a NAT box or a VPN that loses its state must not take a partner down
// for longer than it takes to notice.
func TestForgottenConnectionsAreGivenUp(t *testing.T) {
	t.Parallel()
	for _, protocol := range []string{"HTTP/1.1", "HTTP/2.0"} {
		t.Run(protocol, func(t *testing.T) {
			t.Parallel()
			far := tlsPeer(t, nil, &tls.Config{})
			if protocol == "HTTP/1.1" {
				far = connectortest.Peer(t, func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, "over "+r.Proto) })
			}
			scheme, target, _ := strings.Cut(far.URL, "://")
			proxy := connectortest.NewForgetful(t, target)
			b := httpBox(t, scheme+"://"+proxy.Address, `,"retries":0,"timeout":"500ms","connect_timeout":"300ms","breaker":{"failures":0},"tls":{"skip_verify":true}`)
			t.Cleanup(func() { b.Close() })
			// On a slow machine the short timeouts also end healthy calls and close healthy connections.
			failed := 0
			call := func() error {
				got, err := b.Do(context.Background(), "http.request", `{"connection":"crm"}`)
				if err != nil {
					failed++
					return err
				}
				if !strings.Contains(got, protocol) {
					t.Fatalf("answer = %s", got)
				}
				return nil
			}
			var before int
			testkit.Eventually(t, "a call on a dropped connection times out", func() bool {
				testkit.Succeeds(t, call)
				before = proxy.Served()
				proxy.Forget()
				_, err := b.Do(context.Background(), "http.request", `{"connection":"crm"}`)
				return err != nil && err.Code == service.CodeTimeout && strings.Contains(err.Message, "no response")
			})
			failed = 1
			testkit.Succeeds(t, call)
			if opened := proxy.Served() - before; opened == 0 || testkit.In(testkit.Bench) && (failed > 4 || opened > 1) {
				t.Errorf("%d calls failed and %d connections were opened, want at most 4 and exactly 1", failed, opened)
			}
		})
	}
}
