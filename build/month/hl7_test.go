//go:build linux

package month_test

import (
	"bufio"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire/messageapi"
)

// startLab starts an MLLP receiver that records "admit PATIENT RECEIVER", and returns its port.
func startLab(t *testing.T, l *ledger) int {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { listener.Close() })
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go serveLab(conn, l)
		}
	}()
	return listener.Addr().(*net.TCPAddr).Port
}

func serveLab(conn net.Conn, l *ledger) {
	defer conn.Close()
	for frames := bufio.NewReader(conn); ; {
		frame, err := frames.ReadString(0x1c)
		header := strings.Split(frame, "|")
		if err != nil || len(header) < 10 {
			return
		}
		receiver, controlID := header[4], header[9]
		ack := "AA|" + controlID
		if l.record("admit "+controlID, receiver) != none {
			ack = "AE|" + controlID + "|" + rejectionOf(controlID)
		}
		fmt.Fprintf(conn, "\vMSH|^~\\&|||||20270301||ACK|1|P|2.5\rMSA|%s\r\x1c\r", ack)
	}
}

func rejectionOf(no string) string { return "patient-" + no + "-unknown" }

// admit sends an admission to the HL7 relay until it is acknowledged, and returns the laboratory's entry.
func (s *site) admit(no string) string {
	s.must(poll(func() error {
		conn, err := net.Dial("tcp", s.adt)
		if err != nil {
			return err
		}
		defer conn.Close()
		conn.SetDeadline(time.Now().Add(testkit.Patience))
		fmt.Fprintf(conn, "\vMSH|^~\\&|HIS|N|||20270301||ADT^A01|%s|P|2.5\rPID|1||%[1]s\r\x1c\r", no)
		if reply, err := bufio.NewReader(conn).ReadString(0x1c); !strings.Contains(reply, "MSA|AA|"+no) {
			return fmt.Errorf("admission %s got %q: %w", no, reply, err)
		}
		return nil
	}))
	return "admit " + no + " LAB"
}

// rejectedAdmission is a failed message in the laboratory's queue.
func (s *site) rejectedAdmission() func() {
	no := s.number()
	s.inject("admit "+no, rejected)
	entry, failed := s.admit(no), messageapi.MessageQuery{Channel: "adt.queue.lab", Search: rejectionOf(no)}
	s.unresolved(failed)
	return func() {
		s.inject("admit "+no, none)
		s.expect(entry)
		s.resend(s.unresolved(failed))
	}
}
