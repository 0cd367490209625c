package protocols_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
)

// newSlowReceiver processes only the first message of each connection. A control ID that starts with a code gets that reply.
func newSlowReceiver(t *testing.T, n *nodetest.Node) *byteReceiver {
	t.Helper()
	r := &byteReceiver{t: t}
	_, port, _ := net.SplitHostPort(connectortest.ServeConns(t, nil, func(c net.Conn) {
		defer c.Close()
		frame, err := bufio.NewReader(c).ReadString(0x1c)
		if err != nil {
			return
		}
		message := frame[1 : len(frame)-1]
		id := controlID(message)
		code, _, replies := strings.Cut(id, "-")
		if !replies {
			<-time.After(100 * time.Millisecond) // its processing time
		}
		r.record(message)
		if replies {
			_, _ = io.WriteString(c, mllpFrame("MSH|^~\\&\rMSA|"+code+"|"+id+"|no such patient"))
			_, _ = io.Copy(io.Discard, c)
		}
	}))
	n.Apply("{kind: outgoing, name: lab, spec: {type: tcp, host: 127.0.0.1, allow: [127.0.0.1], tls: {mode: none}, port: " + port + "}}")
	return r
}

func requesting(id, acknowledgements string) string {
	return fmt.Sprintf("MSH|^~\\&|HIS||||2026||ADT^A01|%s|P|2.5|||%s\rPID|1||\r", id, acknowledgements)
}

func TestHL7TargetWithoutAcknowledgements(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	lab := newSlowReceiver(t, n)
	messages := []string{
		requesting("1", "NE|NE"), requesting("2", "NE|NE"), requesting("AA-3", "|"), requesting("4", "NE|NE"), requesting("5", "ER|NE"),
		requesting("CR-6", "ER|NE"), requesting("7", "NE|ER"), requesting("CA-8", "SU|NE"),
	}
	saveFileImport(t, n, "hl7", "{name: lab, connection: lab, queue: true, hl7: {on_no_ack: wait}}", strings.Join(messages, ""))
	lab.expect(messages...)
	if got := fmt.Sprintf("%+v", onlyUnresolved(t, n)); !strings.Contains(got, "rejected the message with CR") {
		t.Errorf("got %s, want the receiver's rejection", got)
	}
}

func TestPruneRetainsBacklogOfTarget(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	received := make(chan struct{}, 1)
	_, port, _ := net.SplitHostPort(connectortest.ServeConns(t, nil, func(c net.Conn) {
		defer c.Close()
		if _, err := bufio.NewReader(c).ReadString(0x1c); err == nil {
			select {
			case received <- struct{}{}:
			default:
			}
		}
	}))
	n.Apply("{kind: outgoing, name: lab, spec: {type: tcp, host: 127.0.0.1, allow: [127.0.0.1], tls: {mode: none}, port: " + port + "}}")
	saveFileImport(t, n, "hl7", "{name: lab, connection: lab, queue: true, hl7: {}}", requesting("1", "|")+requesting("2", "|"))
	select {
	case <-received:
	case <-time.After(time.Minute):
		t.Fatal("the queue has delivered nothing")
	}

	const other = "{kind: channel, name: other, spec: {method: GET, path: /other, service: import.run}}"
	_, err := n.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "a.yaml", Text: other}}, Prune: true}))
	if err == nil || !strings.Contains(err.Error(), "would orphan") {
		t.Errorf("got %v, want a rejection that names the backlog", err)
	}
}
