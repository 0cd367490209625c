package sftp

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"

	"github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"

	"signalbox.internal/node/internal/connector/file/remote"
)

// closingChannel is an SSH channel whose writer learns of the end before its reader does.
type closingChannel struct {
	ssh.Channel
	conn   net.Conn
	closed bool
}

func (c *closingChannel) Read(p []byte) (int, error) { return c.conn.Read(p) }

func (c *closingChannel) Write(p []byte) (int, error) {
	if c.closed {
		return 0, io.EOF
	}
	return c.conn.Write(p)
}

func TestLostConnectionIsNotTheEndOfAFile(t *testing.T) {
	t.Parallel()
	near, far := net.Pipe()
	server := sftp.NewRequestServer(far, sftp.InMemHandler())
	go server.Serve()
	defer server.Close()
	life, end := context.WithCancelCause(t.Context())
	channel := &closingChannel{conn: near}
	p := &pipe{channel: channel, session: &session{Session: &remote.Session{Life: life, End: end}}}
	client, err := sftp.NewClientPipe(p, p)
	if err != nil {
		t.Fatal(err)
	}
	f, err := client.Create("/orders.csv")
	if err == nil {
		_, err = f.Write([]byte("1\n2\n"))
	}
	if err != nil {
		t.Fatal(err)
	}
	if n, err := readFull(f, make([]byte, 8), 0); n != 4 || err != nil {
		t.Fatalf("while connected: got %d bytes and %v, want the whole file", n, err)
	}

	channel.closed = true
	if n, err := readFull(f, make([]byte, 2), 2); !errors.Is(err, remote.ErrLost) {
		t.Errorf("got %d bytes and %v, want a lost connection", n, err)
	}
}
