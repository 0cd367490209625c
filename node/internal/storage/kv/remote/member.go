package remote

import (
	"context"
	"net"
	"time"

	"github.com/gomodule/redigo/redis"
)

// NewNodeClient returns a client for the embedded Redis of another Signalbox node. dial opens a
// connection to that node.
func NewNodeClient(dial func(ctx context.Context) (net.Conn, error)) *Single {
	return newSingle(func(ctx context.Context) (redis.Conn, error) {
		conn, err := dial(ctx)
		if err != nil {
			return nil, err
		}
		return redis.NewConn(conn, callTimeout, callTimeout), nil
	})
}

// RoundTrip sends one command on conn and returns its reply.
func RoundTrip(ctx context.Context, conn net.Conn, command ...string) (any, error) {
	replies, err := pipeline(ctx, redis.NewConn(conn, time.Second, time.Second), [][]string{command})
	if err != nil {
		return nil, err
	}
	return replies[0], nil
}
