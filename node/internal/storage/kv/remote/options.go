package remote

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/gomodule/redigo/redis"
)

// Options configures the connection to an external server.
type Options struct {
	Addresses      []string // host:port of the server, or of any known Sentinels or Cluster nodes
	Master         string   // the master's name in Sentinel; empty without Sentinels
	User, Password string   // optional
	// SentinelUser and SentinelPassword are for the Sentinels.
	SentinelUser, SentinelPassword string
	Database                       int
	TLS                            *tls.Config // nil disables TLS
	ConnectTimeout                 time.Duration
	Prefix                         string // prefix of every key; health probes use it too
}

// dial connects to one server.
func (o Options) dial(ctx context.Context, address string) (redis.Conn, error) {
	conn, err := redis.DialContext(ctx, "tcp", address, append(o.dialOptions(), redis.DialUsername(o.User), redis.DialPassword(o.Password), redis.DialDatabase(o.Database))...)
	if err != nil {
		return nil, connectError{address, err}
	}
	// The name is optional: some hosted servers forbid CLIENT.
	if _, err := redis.DoContext(conn, ctx, "CLIENT", "SETNAME", "signalbox"); err != nil && !errors.As(err, new(redis.Error)) {
		return nil, errors.Join(connectError{address, err}, conn.Close())
	}
	return conn, nil
}

// dialOptions returns the timeout and TLS options that servers and Sentinels share.
func (o Options) dialOptions() []redis.DialOption {
	return []redis.DialOption{
		redis.DialContextFunc((&net.Dialer{Timeout: o.ConnectTimeout}).DialContext), redis.DialTLSHandshakeTimeout(o.ConnectTimeout),
		redis.DialReadTimeout(callTimeout), redis.DialWriteTimeout(callTimeout), redis.DialUseTLS(o.TLS != nil), redis.DialTLSConfig(o.TLS),
	}
}

// connectError is a failure to connect to a server. It implies that no command was sent.
type connectError struct {
	address string
	cause   error
}

func (e connectError) Error() string {
	return fmt.Sprintf("connect to Redis at %s: %v", e.address, e.cause)
}
func (e connectError) Unwrap() error { return e.cause }

// Location returns the server's location for display.
func (o Options) Location() string {
	if o.Master != "" {
		return o.Master + " of " + strings.Join(o.Addresses, ", ")
	}
	return strings.Join(o.Addresses, ", ")
}
