package protocols_test

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/library/hl7"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
)

// ward is the Go service "ward". The patient's name in PID-5 selects what it does.
type ward struct {
	repaired         atomic.Bool
	entered, release chan struct{}

	mu       sync.Mutex
	admitted []string
}

func (w *ward) handle(ctx *sdk.Ctx, m *hl7.Message) (*hl7.Message, error) {
	name, err := m.Get("PID-5")
	switch {
	case err != nil:
		return nil, err
	case name == "Unknown":
		return nil, service.Errorf(422, "ward.unknown", "no such patient")
	case name == "Broken" && !w.repaired.Load():
		return nil, io.ErrUnexpectedEOF
	case name == "Echo":
		return m, nil
	case name == "Query":
		reply, err := m.Ack("AA", "", time.Now())
		reply.Segments = append(reply.Segments, hl7.Segment{Name: "PID", Fields: hl7.Fields{5: "Müller", 6: ctx.TCP().Subject}})
		return &reply, err
	case name == "Slow":
		w.entered <- struct{}{}
		select {
		case <-w.release:
		case <-ctx.Done():
			return nil, context.Canceled
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.admitted = append(w.admitted, name+"@"+strings.Split(ctx.TCP().Remote, ":")[0])
	return nil, nil
}

// await waits until exactly these patients were admitted, in this order.
func (w *ward) await(t *testing.T, names ...string) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		w.mu.Lock()
		defer w.mu.Unlock()
		if got, want := strings.Join(w.admitted, " "), strings.Join(names, "@127.0.0.1 ")+"@127.0.0.1"; got != want {
			return fmt.Errorf("admitted %s, want %s", got, want)
		}
		return nil
	})
}

func startWard(t *testing.T, o nodetest.Options) (*nodetest.Node, *ward) {
	t.Helper()
	w := &ward{entered: make(chan struct{}, 1), release: make(chan struct{})}
	s, err := sdk.Func("ward", w.handle)
	module, err := sdk.NewModule("ward", []service.Service{s}, err)
	if err != nil {
		t.Fatal(err)
	}
	o.Compiled = []service.Module{module}
	return nodetest.Start(t, o), w
}

// channelYAML defines a TCP channel; both settings are appended to a flow mapping.
func channelYAML(name, address, tcp, settings string) string {
	return fmt.Sprintf("kind: channel\nname: %s\nspec: {transport: tcp, tcp: {listen: %q%s}, %s}", name, address, tcp, cmp.Or(settings, "body: hl7, service: ward"))
}

// listen creates a channel and returns its address.
func listen(t *testing.T, n *nodetest.Node, name, tcp, settings string) string {
	t.Helper()
	address := testkit.Address(t)
	n.Apply(channelYAML(name, address, tcp, settings))
	return address
}

// peer is a sender.
type peer struct {
	net.Conn
	t  *testing.T
	in *bufio.Reader
}

// dial waits until the address accepts a connection.
func dial(t *testing.T, address string) *peer {
	t.Helper()
	var c net.Conn
	testkit.Succeeds(t, func() (err error) {
		c, err = net.Dial("tcp", address)
		return err
	})
	return newPeer(t, c)
}

func newPeer(t *testing.T, c net.Conn) *peer {
	t.Cleanup(func() { _ = c.Close() })
	_ = c.SetDeadline(time.Now().Add(testkit.Patience))
	return &peer{c, t, bufio.NewReader(c)}
}

func (p *peer) send(data ...string) {
	p.t.Helper()
	if _, err := io.WriteString(p, strings.Join(data, "")); err != nil {
		p.t.Fatal(err)
	}
}

// expect reads the next MLLP frame, which must contain all parts.
func (p *peer) expect(parts ...string) string {
	p.t.Helper()
	got, err := p.in.ReadString(0x1c)
	if err == nil {
		_, err = p.in.Discard(1)
	}
	for _, part := range parts {
		if err != nil || !strings.Contains(got, part) {
			p.t.Fatalf("got %q, %v; want %q", got, err, part)
		}
	}
	return got
}

// expectClosed requires that the connection ends without further data.
func (p *peer) expectClosed() {
	p.t.Helper()
	if rest, err := io.ReadAll(p.in); len(rest) > 0 || os.IsTimeout(err) {
		p.t.Fatalf("got %q, %v; want the connection to be closed", rest, err)
	}
}

// admit returns the frame of a message. more continues the header after MSH-12.
func admit(id, name string, more ...string) string {
	return "\x0bMSH|^~\\&|HIS|NORTH|LAB|SOUTH|20260301||ADT^A01|" + id + "|P|2.5" + strings.Join(more, "") + "\rPID|1||4711||" + name + "\r\x1c\r"
}

// unresolvedMessages waits for so many failed messages, and returns them by their error code.
func unresolvedMessages(t *testing.T, n *nodetest.Node, want int) map[string][]messageapi.Message {
	t.Helper()
	var byCode map[string][]messageapi.Message
	testkit.Succeeds(t, func() error {
		page, err := n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Unresolved: true})
		if err != nil || len(page.Items) != want {
			return fmt.Errorf("want %d messages, got %+v: %w", want, page.Items, err)
		}
		byCode = map[string][]messageapi.Message{}
		for _, m := range page.Items {
			byCode[m.Code] = append(byCode[m.Code], m)
		}
		return nil
	})
	return byCode
}

func resend(t *testing.T, n *nodetest.Node, m messageapi.Message, outcome string) {
	t.Helper()
	out, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{m.ID}}))
	if err != nil || len(out.Items) != 1 || out.Items[0].Outcome != outcome {
		t.Fatalf("resend of %s: got %+v, %v; want %s", m.Code, out.Items, err, outcome)
	}
}
