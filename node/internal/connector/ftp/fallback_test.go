package ftp_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
)

const oneFile = "data:-rw-r--r-- 1 0 0 3 Jan 02 2024 a\r\n"

func TestAnnouncedFeatureIsRejected(t *testing.T) {
	t.Parallel()
	for command, feature := range map[string]string{"OPTS UTF8": "UTF8", "MLSD": "MLST type*;size*;modify*;"} {
		m := newMock(t, map[string]string{"FEAT": "211-features\r\n " + feature + "\r\n211 end", "OPTS": "500 unknown", "MLSD": "500 unknown", "LIST": oneFile})
		b := connect(t, m.address, plain)
		b.want("file.list", `"path":"."`, `"name":"a"`)
		b.want("file.list", `"path":"."`, `"name":"a"`)
		if n := strings.Count(m.received(), command); n != 1 {
			t.Errorf("%s was sent %d times:\n%s", command, n, m.received())
		}
	}
}

// Operations wait for the login that the server has accepted.
func TestServerLimitsLogins(t *testing.T) {
	t.Parallel()
	m := newMock(t, map[string]string{"LIST": oneFile})
	const calls = 4
	var connections atomic.Int32
	rejected := make(chan struct{})
	address := connectortest.ServeConns(t, nil, func(client net.Conn) {
		if n := connections.Add(1); n > 1 {
			_, _ = io.WriteString(client, "220 ready\r\n530 Sorry, the maximum number of clients (1) for this user are already connected.\r\n")
			_, _ = io.Copy(io.Discard, client)
			if n == calls {
				close(rejected)
			}
			return
		}
		if server, err := new(net.Dialer).DialContext(t.Context(), "tcp", m.address); err == nil {
			go func() { _, _ = io.Copy(client, server) }()
			for lines := bufio.NewScanner(client); lines.Scan(); {
				if strings.Contains(lines.Text(), "busy") { // the login is in use until the others have been rejected
					select {
					case <-rejected:
					case <-t.Context().Done():
					}
				}
				_, _ = io.WriteString(server, lines.Text()+"\r\n")
			}
			_ = server.Close()
		}
	})
	b := connect(t, address, plain+`,"timeout":"1m"`)
	b.want("file.list", `"path":"."`, `"name":"a"`)
	var calling sync.WaitGroup
	for range calls {
		calling.Go(func() {
			if _, err := b.system.List(t.Context(), "busy"); err != nil {
				t.Error(err)
			}
		})
	}
	calling.Wait()
	connect(t, address, plain).Refused("file.list", `{"connection":"c"}`, "outgoing_failed", "lower ftp.max_open")
}

func TestLegacyCiphers(t *testing.T) {
	t.Parallel()
	// Go offers this suite only on request.
	const ciphers = "ssl_ciphers=ECDHE-ECDSA-AES128-SHA256"
	for mode, setting := range map[string]string{"starttls": testservers.ExplicitTLS, "required": testservers.ImplicitTLS} {
		s := testservers.VSFTPD(t, setting, ciphers)
		rules := fmt.Sprintf(`,"tls":{"mode":%q,"ca":%q,"max_version":"1.2"`, mode, s.CA)
		connect(t, s.Address(), rules+"}").Refused("file.list", `{"connection":"c"}`, "outgoing_failed", "tls.legacy=true")
		b := connect(t, s.Address(), rules+`,"legacy":true}`)
		b.want("file.write", `"path":"a","text":"content"`, `"size":7`)
		b.want("file.read", `"path":"a"`, `"text":"content"`)
	}
}

// A server can run out of space after it has received everything.
func TestRejectedDirectUploadIsRemoved(t *testing.T) {
	t.Parallel()
	m := newMock(t, map[string]string{"STOR": "552 quota exceeded", "LIST": oneFile, "DELE": "250 ok"})
	b := connect(t, m.address, plain+`,"upload":{"direct":true}`)
	testkit.Succeeds(t, func() error { // the removal has a short time limit
		b.Refused("file.write", `{"connection":"c","path":"a","text":"abc"}`, "file_failed", "quota exceeded")
		if !strings.Contains(m.received(), "DELE") {
			return fmt.Errorf("the server received:\n%s", m.received())
		}
		return nil
	})
}
