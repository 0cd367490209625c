package ftp_test

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/node/internal/connector/connectortest"
)

// mock is an FTP server with fixed replies, for what vsftpd does not do. A reply that starts with
// "data:" is sent on a data connection, followed by the reply "end COMMAND" or "end".
type mock struct {
	address string

	mu       sync.Mutex
	commands []string
}

// newMock responds by the whole command, or else by its verb.
func newMock(t *testing.T, replies map[string]string) *mock {
	t.Helper()
	m, data := new(mock), make(chan net.Conn, 1)
	_, dataPort, _ := net.SplitHostPort(connectortest.ServeConns(t, nil, func(conn net.Conn) {
		data <- conn
		_, _ = io.Copy(io.Discard, conn)
	}))
	var port int
	_, _ = fmt.Sscan(dataPort, &port)
	defaults := map[string]string{
		"USER": "331 password", "PASS": "230 welcome", "TYPE": "200 ok", "CWD": "250 ok", "PWD": `257 "/home"`, "NLST": "550 no such file",
		"PASV": fmt.Sprintf("227 ok (127,0,0,9,%d,%d)", port/256, port%256), // nothing listens at that address
	}
	m.address = connectortest.ServeConns(t, nil, func(conn net.Conn) {
		_, _ = io.WriteString(conn, "220 ready\r\n")
		for lines := bufio.NewScanner(conn); lines.Scan(); {
			m.mu.Lock()
			m.commands = append(m.commands, lines.Text())
			m.mu.Unlock()
			verb, _, _ := strings.Cut(lines.Text(), " ")
			reply := cmp.Or(replies[lines.Text()], replies[verb], defaults[verb], "502 not implemented")
			if slices.Contains([]string{"LIST", "MLSD", "NLST", "RETR", "STOR"}, verb) {
				transfer := <-data
				if verb == "STOR" {
					_, _ = io.WriteString(conn, "150 opening\r\n")
					_, _ = io.Copy(io.Discard, transfer)
				}
				if content, ok := strings.CutPrefix(reply, "data:"); ok {
					_, _ = io.WriteString(conn, "150 opening\r\n")
					_, _ = io.WriteString(transfer, content)
					reply = cmp.Or(replies["end "+lines.Text()], replies["end"], "226 done")
				}
				_ = transfer.Close()
			}
			_, _ = io.WriteString(conn, reply+"\r\n")
		}
	})
	return m
}

func (m *mock) received() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return strings.Join(m.commands, "\n")
}
