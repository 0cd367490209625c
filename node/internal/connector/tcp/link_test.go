package tcp_test

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/tcp"
	"signalbox.internal/node/service"
)

// connect defines the connection "peer" with further settings.
func connect(t *testing.T, address, settings string) *connectortest.Box {
	t.Helper()
	return connectWith(t, tcp.Config{}, address, settings)
}

func connectWith(t *testing.T, cfg tcp.Config, address, settings string) *connectortest.Box {
	t.Helper()
	c := tcp.New(cfg)
	if err := connector.Declare([]connector.Connector{c}); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(settings, `"tls"`) {
		settings += `,"tls":{"mode":"none"}`
	}
	_, port, _ := net.SplitHostPort(address)
	b := connectortest.New(t, c)
	b.Put(connectortest.Specs{"peer": `{"type":"tcp","host":"127.0.0.1","allow":["127.0.0.1"],"ping_every":"0s","port":` + port + settings + "}"})
	return b
}

// serveMLLP calls respond with the control ID of each message, and counts the connections.
func serveMLLP(t *testing.T, respond func(c net.Conn, id string)) (address string, connections *atomic.Int64) {
	t.Helper()
	connections = new(atomic.Int64)
	return connectortest.ServeConns(t, nil, func(c net.Conn) {
		connections.Add(1)
		for in := bufio.NewReader(c); ; {
			message, err := in.ReadString(0x1c)
			if err != nil {
				return
			}
			respond(c, strings.Split(message, "|")[9])
		}
	}), connections
}

func ack(code, id string) string { return "\x0bMSH|^~\\&\rMSA|" + code + "|" + id + "\r\x1c\r" }

func hl7Args(id, accept, application string) string {
	return fmt.Sprintf(`{"connection":"peer","message":{"segments":[{"MSH":{"9":"ADT","10":%q,"15":%q,"16":%q}}]}}`, id, accept, application)
}

func TestAcknowledgements(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ reply, want string }{
		"accepted":         {ack("AA", "1"), `"code":"AA"`},
		"after another":    {ack("AE", "0") + ack("CA", "1"), `"code":"CA"`},
		"negative":         {ack("AE", "1|no bed"), `AE "no bed"`},
		"reason in ERR":    {ack("AR", "1\rERR|||207^database down"), `AR "database down"`},
		"negative, no ID":  {ack("AR", ""), `AR ""`},
		"positive, no ID":  {ack("AA", ""), `acknowledged "" in MSA-2`},
		"wrong ID":         {ack("AA", "2"), `acknowledged "2" in MSA-2, but not the control ID "1"`},
		"no MSA":           {"\x0bMSH|^~\\&\r\x1c\r", "no acknowledgement code"},
		"not HL7":          {"\x0bOK\x1c\r", "not valid HL7"},
		"too large":        {ack("AA", "1|"+strings.Repeat("x", 200)), "exceeds tcp.max_reply"},
		"closed midway":    {"\x0bMSH", "middle of a frame"},
		"closed, no reply": {"", "no reply"},
	} {
		address, _ := serveMLLP(t, func(c net.Conn, _ string) {
			_, _ = io.WriteString(c, tc.reply)
			_ = c.Close()
		})
		got, err := connect(t, address, `,"tcp":{"max_reply":100}`).Do(t.Context(), "tcp.hl7", hl7Args("1", "", ""))
		if err != nil {
			got = err.Message
		}
		if !strings.Contains(got, tc.want) || (err == nil) != strings.HasPrefix(tc.want, `"code"`) {
			t.Errorf("%s: got %s, %v; want %s", name, got, err, tc.want)
		}
	}
}

// The retry has the same control ID, so only a new connection can keep the late AA from matching it.
func TestLateAcknowledgement(t *testing.T) {
	t.Parallel()
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	gaveUp := make(chan struct{})
	var calls atomic.Int64
	address, _ := serveMLLP(t, func(c net.Conn, id string) {
		code := "AE"
		if calls.Add(1) == 1 {
			giveUp()
			<-gaveUp
			code = "AA"
		}
		_, _ = io.WriteString(c, ack(code, id))
	})
	b := connect(t, address, "")
	if _, err := b.Do(ctx, "tcp.hl7", hl7Args("1", "", "")); err == nil {
		t.Error("the first call succeeded")
	}
	close(gaveUp)
	b.Refused("tcp.hl7", hl7Args("1", "", ""), service.CodeOutgoing, "AE")
}

func TestSilentServer(t *testing.T) {
	t.Parallel()
	address, _ := serveMLLP(t, func(net.Conn, string) {})
	connect(t, address, `,"timeout":"50ms"`).Refused("tcp.hl7", hl7Args("1", "", ""), service.CodeOutgoing, "")
	b := connect(t, address, "")
	if got := b.Must("tcp.hl7", hl7Args("1", "NE", "NE")); got != `{"code":"","text":""}` {
		t.Errorf("without acknowledgements: %s", got)
	}
	b.Refused("tcp.hl7", hl7Args("1", "ER", "NE"), service.CodeArguments, "only after an error")
	b.Refused("tcp.hl7", hl7Args("", "", ""), service.CodeArguments, "MSH-10")
	b.Refused("tcp.send", `{"connection":"peer","text":"a\u001c\r"}`, service.CodeArguments, "0B and 1C")
	b.Refused("tcp.request", `{"connection":"peer"}`, service.CodeArguments, "text and base64")
}

func TestConnectionReuse(t *testing.T) {
	t.Parallel()
	closed := make(chan struct{})
	address, connections := serveMLLP(t, func(c net.Conn, id string) {
		_, _ = io.WriteString(c, ack("AA", id))
		if id == "last" {
			_ = c.(*net.TCPConn).CloseWrite()
			_, _ = io.Copy(io.Discard, c) // until the client has noticed
			close(closed)
		}
	})
	b := connect(t, address, `,"tcp":{"ack_mode":"original"}`)
	b.Must("tcp.hl7", hl7Args("1", "NE", "NE"))
	b.Must("outgoing.ping", `{"connection":"peer"}`)
	b.Must("tcp.hl7", hl7Args("last", "", ""))
	<-closed
	b.Must("tcp.hl7", hl7Args("3", "", ""))
	if n := connections.Load(); n != 2 {
		t.Errorf("%d connections, want 2", n)
	}
}

// The server echoes every frame, including those of tcp.send.
func TestRequest(t *testing.T) {
	t.Parallel()
	address := connectortest.ServeConns(t, nil, func(c net.Conn) { _, _ = io.Copy(c, c) })
	for _, framing := range []string{`"mllp"`, `"line"`, `"length","length_bytes":2`} {
		b := connect(t, address, `,"tcp":{"charset":"latin1","framing":`+framing+"}")
		b.Must("tcp.send", `{"connection":"peer","text":"unasked"}`)
		for _, value := range []string{`"text":"Köln"`, `"base64":"/wA="`} {
			if got := b.Must("tcp.request", `{"connection":"peer",`+value+"}"); got != "{"+value+"}" {
				t.Errorf("%s: got %s, want %s", framing, got, value)
			}
		}
	}
}

func TestPingNamesTheStep(t *testing.T) {
	t.Parallel()
	server := testkit.Issue(t, nil, testkit.Wanted{Hosts: []string{"127.0.0.1"}})
	config := &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{{Certificate: [][]byte{server.Leaf.Raw}, PrivateKey: server.Key}}}
	untrusted := connectortest.ServeConns(t, config, func(c net.Conn) { _, _ = io.Copy(io.Discard, c) })
	for want, b := range map[string]*connectortest.Box{
		"TCP failed":        connect(t, testkit.Address(t), ""),
		"TLS failed":        connect(t, untrusted, `,"tls":{"mode":"required"}`),
		"permission failed": connect(t, connectortest.ServeConns(t, nil, func(c net.Conn) { _ = c.Close() }), ""),
	} {
		testkit.Eventually(t, want, func() bool { return strings.Contains(b.Must("outgoing.ping", `{"connection":"peer"}`), want) })
	}
}

func TestUnframedAcknowledgement(t *testing.T) {
	t.Parallel()
	address, _ := serveMLLP(t, func(c net.Conn, id string) { _, _ = io.WriteString(c, strings.Trim(ack("AA", id), "\x0b\x1c\r")) })
	b := connect(t, address, `,"timeout":"300ms"`)
	testkit.Eventually(t, "the timeout names the framing", func() bool { // on a loaded host, the reply can be late
		_, err := b.Do(t.Context(), "tcp.hl7", hl7Args("1", "", ""))
		return err != nil && strings.Contains(err.Message, "MLLP start byte")
	})
}
