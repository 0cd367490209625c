package peer

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"time"

	"signalbox.internal/cluster"
)

const (
	standingTime = 3 * time.Second
	wasRemoved   = "removed"
)

// Standing answers nodes whether they were removed from the cluster. One that was off
// meanwhile may know no other way: neither the database's password nor the authority need be
// those that it has.
func Standing(removed func(id string) bool) Service {
	return Service{Protocols: []string{cluster.StandingProtocol}, Anybody: true, Serve: func(conn *tls.Conn) {
		defer conn.Close() //nolint:errcheck // all was said
		if err := conn.SetDeadline(time.Now().Add(standingTime)); err != nil {
			return
		}
		id, err := cluster.IDOf(conn.ConnectionState().PeerCertificates[0].PublicKey)
		if err == nil && removed(id) {
			_, _ = io.WriteString(conn, wasRemoved) // it asks again
		}
	}}
}

// wasRemoved asks a node whether this one was removed. Who answers is known by its key.
func (c *Client) wasRemoved(ctx context.Context, t Target) bool {
	ctx, cancel := context.WithTimeout(ctx, standingTime)
	defer cancel()
	config := c.cfg.ClientTLS(t.ID, cluster.StandingProtocol)
	config.VerifyConnection = func(s tls.ConnectionState) error {
		if id, err := cluster.IDOf(s.PeerCertificates[0].PublicKey); err != nil || id != t.ID {
			return errors.New("a different node responded")
		}
		return nil
	}
	conn, err := (&tls.Dialer{NetDialer: &net.Dialer{}, Config: config}).DialContext(ctx, "tcp", t.Control)
	if err != nil {
		return false
	}
	defer conn.Close() //nolint:errcheck // only read
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	answer, _ := io.ReadAll(io.LimitReader(conn, int64(len(wasRemoved)))) //nolint:errcheck // half an answer is none
	return string(answer) == wasRemoved
}
