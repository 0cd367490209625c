package rolling

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
)

// binaryProtocol is the ALPN name under which members fetch binaries from a node's control port.
// The client sends a SHA-256 in hex. The node responds with the size in 8 bytes, which is 0 if it
// lacks the binary, and the content. It is separate from the peer routes, which witnesses must not
// reach.
const binaryProtocol = "signalbox-binary/1"

// stallTimeout is how long a transfer may make no progress.
const stallTimeout = 30 * time.Second

// Service returns the handler that sends stored binaries to the nodes and witnesses that isMember
// accepts.
func (m *Member) Service(isMember func(id string) bool) peer.Service {
	return peer.Service{Protocols: []string{binaryProtocol}, Member: isMember, Serve: func(conn *tls.Conn) {
		defer conn.Close() //nolint:errcheck // the client detects a truncated binary
		if err := m.send(stallConn{conn}); err != nil {
			m.cfg.Log.Debug("cannot send binary", "error", err)
		}
	}}
}

func (m *Member) send(conn io.ReadWriter) error {
	var hash [2 * sha256.Size]byte
	if _, err := io.ReadFull(conn, hash[:]); err != nil {
		return err
	}
	stored, missing := m.cfg.Binaries.Describe(string(hash[:]))
	if err := binary.Write(conn, binary.BigEndian, stored.Size); err != nil || missing != nil {
		return err
	}
	file, err := os.Open(m.cfg.Binaries.Path(stored.SHA256))
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // only read
	_, err = io.Copy(conn, file)
	return err
}

// FetchFrom returns a [MemberConfig.Fetch] that tries the other nodes in turn.
func FetchFrom(trust func() cluster.PeerConfig, nodes func() []member.View) func(context.Context, string, func(io.Reader) error) error {
	return func(ctx context.Context, hash string, receive func(io.Reader) error) error {
		failure := errors.New("no other node has the binary; upload it again")
		for _, v := range nodes() {
			if v.Local || v.State == cluster.Down {
				continue
			}
			dialer := tls.Dialer{NetDialer: &net.Dialer{Timeout: 5 * time.Second}, Config: trust().ClientTLS(v.ID, binaryProtocol)}
			conn, err := dialer.DialContext(ctx, "tcp", v.Control)
			if err == nil {
				err = fetch(ctx, conn, hash, receive)
			}
			if err == nil || odb.KindOf(err) == odb.Conflict { // such as a full disk, which no other source solves
				return err
			}
			if !errors.Is(err, errNoBinary) {
				failure = fmt.Errorf("fetch the binary from %s: %w", v.Name, err)
			}
		}
		return failure
	}
}

var errNoBinary = errors.New("the node does not have the binary")

func fetch(ctx context.Context, raw net.Conn, hash string, receive func(io.Reader) error) error {
	defer raw.Close() //nolint:errcheck // only read
	defer context.AfterFunc(ctx, func() { _ = raw.Close() })()
	conn := stallConn{raw}
	if _, err := conn.Write([]byte(hash)); err != nil {
		return err
	}
	var size int64
	if err := binary.Read(conn, binary.BigEndian, &size); err != nil {
		return err
	}
	if size <= 0 {
		return errNoBinary
	}
	return receive(io.LimitReader(conn, size))
}

// stallConn applies stallTimeout to each read and write.
type stallConn struct{ net.Conn }

// Read implements io.Reader.
func (c stallConn) Read(b []byte) (int, error) {
	_ = c.SetReadDeadline(time.Now().Add(stallTimeout)) // a closed connection fails below
	return c.Conn.Read(b)
}

// Write implements io.Writer.
func (c stallConn) Write(b []byte) (int, error) {
	_ = c.SetWriteDeadline(time.Now().Add(stallTimeout)) // as above
	return c.Conn.Write(b)
}
