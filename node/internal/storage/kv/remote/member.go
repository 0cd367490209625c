package remote

import (
	"context"
	"net"
	"time"

	"github.com/gomodule/redigo/redis"
)

// NewMember returns one for the data of another node of the cluster, to which dial connects.
func NewMember(dial func(ctx context.Context) (net.Conn, error)) *Single {
	return newSingle(func(ctx context.Context) (redis.Conn, error) {
		conn, err := dial(ctx)
		if err != nil {
			return nil, err
		}
		return redis.NewConn(conn, patience, patience), nil
	})
}

// Ask puts one command on a connection, and returns its reply.
func Ask(ctx context.Context, conn net.Conn, command ...string) (any, error) {
	replies, err := pipeline(ctx, redis.NewConn(conn, time.Second, time.Second), [][]string{command})
	if err != nil {
		return nil, err
	}
	return replies[0], nil
}
