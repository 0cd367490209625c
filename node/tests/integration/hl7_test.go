package integration_test

import (
	"bufio"
	"fmt"
	"net"
	"strings"
	"time"

	"signalbox.internal/build/testkit"
)

// deployMLLP returns a function that sends a message and checks its acknowledgement.
func (s *site) deployMLLP(name string) func(kind, segments, code, reason string) {
	address := testkit.Address(s.t)
	s.deploy(name, "127.0.0.1:2575", address)
	var conn net.Conn
	testkit.Succeeds(s.t, func() (err error) {
		conn, err = new(net.Dialer).DialContext(s.t.Context(), "tcp", address)
		return err
	})
	s.t.Cleanup(func() { conn.Close() })
	s.must(conn.SetDeadline(time.Now().Add(time.Minute)))
	replies, id, last := bufio.NewReader(conn), 0, ""
	return func(kind, segments, code, reason string) {
		if segments != last { // otherwise, it is a retransmission
			id, last = id+1, segments
		}
		fmt.Fprintf(conn, "\vMSH|^~\\&|A|B|C|D|20270301||%s|%d|P|2.5\r%s\r\x1c\r", kind, id, segments)
		if reply, err := replies.ReadString(0x1c); !strings.Contains(reply, fmt.Sprintf("MSA|%s|%d", code, id)) || !strings.Contains(reply, reason) {
			s.t.Fatalf("%q: got %q, %v; want %s %s", segments, reply, err, code, reason)
		}
	}
}
