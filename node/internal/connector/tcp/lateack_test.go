package tcp_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/tcp"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
)

// failures collects the failed messages of late rejections.
type failures chan string

func (f failures) Take(e *trace.Exchange) { f <- fmt.Sprintf("%s %s", e.Fault.Message, e.Input) }

func (f failures) expect(t *testing.T, parts ...string) {
	t.Helper()
	testkit.Eventually(t, "a failed message is reported", func() bool { return len(f) > 0 })
	got := <-f
	for _, part := range parts {
		if !strings.Contains(got, part) {
			t.Errorf("the failed message is %s, want %s", got, part)
		}
	}
}

func connectReporting(t *testing.T, address, settings string) (*connectortest.Box, failures) {
	t.Helper()
	f := make(failures, 1000)
	return connectWith(t, tcp.Config{Tracer: trace.New(f)}, address, settings), f
}

func TestRejectionAfterTheCallHasReturned(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ settings, application, code string }{
		"default":                {"", "AL", "AE"},
		"not requested":          {"", "", "AR"},
		"connection per message": {`"connection_per_message":true`, "AL", "AE"},
		"after error_wait":       {`"application_ack":true,"error_wait":"10ms"`, "ER", "AE"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			returned := make(chan struct{})
			address, _ := serveMLLP(t, func(c net.Conn, id string) {
				_, _ = io.WriteString(c, ack("CA", id))
				<-returned
				_, _ = io.WriteString(c, ack(tc.code, id+"|no bed"))
			})
			b, failed := connectReporting(t, address, `,"tcp":{`+tc.settings+"}")
			b.Must("tcp.hl7", hl7Args("M1", "AL", tc.application))
			close(returned)
			failed.expect(t, `message "M1": `+tc.code+` "no bed"`, `"10":"M1"`)
		})
	}
}

// The server rejects each message only after it has read the next one.
func TestLateRejectionIsNotTheNextReply(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ named, next string }{
		"other ID": {"1", "2"}, "no ID": {"", "2"}, "same ID": {"1", "1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var mu sync.Mutex
			var first net.Conn
			address := connectortest.ServeConns(t, nil, func(c net.Conn) {
				for in := bufio.NewReader(c); ; {
					message, err := in.ReadString(0x1c)
					if err != nil {
						<-t.Context().Done()
						return
					}
					mu.Lock()
					if first == nil {
						first = c
					} else {
						_, _ = io.WriteString(first, ack("AE", tc.named))
					}
					mu.Unlock()
					_, _ = io.WriteString(c, ack("CA", strings.Split(message, "|")[9]))
				}
			})
			b, failed := connectReporting(t, address, "")
			b.Must("tcp.hl7", hl7Args("1", "AL", "AL"))
			b.Must("tcp.hl7", hl7Args(tc.next, "AL", "ER"))
			failed.expect(t, `"10":"1"`, `"16":"AL"`)
		})
	}
}

func TestRejectionAfterTheNextMessageHasTimedOut(t *testing.T) {
	t.Parallel()
	address := connectortest.ServeConns(t, nil, func(c net.Conn) {
		_, _ = bufio.NewReader(c).ReadString(0x1c)
		_, _ = io.WriteString(c, ack("CA", "1"))
		_, _ = io.Copy(io.Discard, c) // until the second call gives up
		_, _ = io.WriteString(c, ack("AE", "1"))
	})
	b, failed := connectReporting(t, address, `,"timeout":"3s"`)
	b.Must("tcp.hl7", hl7Args("1", "AL", "AL"))
	b.Refused("tcp.hl7", hl7Args("2", "AL", "AL"), service.CodeOutgoing, "did not respond")
	failed.expect(t, `message "1": AE`)
}

func TestEachLateRejectionOfAStreamIsReported(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	address, connections := serveMLLP(t, func(c net.Conn, id string) {
		_, _ = io.WriteString(c, ack("CA", id))
		_, _ = io.WriteString(c, ack(id[:2], id))
	})
	b, failed := connectReporting(t, address, "")
	for i := range 300 {
		b.Must("tcp.hl7", hl7Args(fmt.Sprint("AA", i), "AL", "AL"))
		b.Must("tcp.hl7", hl7Args(fmt.Sprint("AE", i), "AL", "AL"))
	}
	for i := range 300 {
		failed.expect(t, fmt.Sprintf(`message "AE%d"`, i))
	}
	if n := connections.Load(); n != 1 {
		t.Errorf("%d connections, want 1", n)
	}
}

// The server reads one message per connection.
func TestMessagesWithoutAReplyArriveInOrder(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	received := make(chan string, 200)
	address := connectortest.ServeConns(t, nil, func(c net.Conn) {
		defer c.Close()
		if message, err := bufio.NewReader(c).ReadString(0x1c); err == nil {
			received <- strings.Split(message, "|")[9]
		}
	})
	b := connect(t, address, "")
	for i := 0; i < cap(received); i += 2 {
		b.Must("tcp.hl7", hl7Args(fmt.Sprint(i), "NE", "NE"))
		b.Must("tcp.send", fmt.Sprintf(`{"connection":"peer","text":"|||||||||%d|"}`, i+1))
	}
	testkit.Eventually(t, "all messages arrive", func() bool { return len(received) == cap(received) })
	for i := range cap(received) {
		if got := <-received; got != fmt.Sprint(i) {
			t.Fatalf("got message %s, want %d", got, i)
		}
	}
}
