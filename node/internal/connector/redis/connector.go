// Package redis is the connector for outgoing definitions of type "redis". It runs commands and
// pipelines on one server; it does not follow the redirects of Redis Cluster or ask a Sentinel.
package redis

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	redigo "github.com/gomodule/redigo/redis"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/progress"
	"signalbox.internal/node/internal/connector/pool"
	"signalbox.internal/odb"
)

// Connector opens Redis connections.
type Connector struct{}

// Type implements [connector.Connector].
func (Connector) Type() string { return "redis" }

// Transport implements [connector.Connector].
func (Connector) Transport() string { return "" }

// Open implements [connector.Connector].
func (Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	allowed, err := allowlistOf(spec.Redis.Commands)
	if err != nil {
		return nil, err
	}
	l := &link{spec: spec, host: h, allowed: allowed}
	l.pool = pool.New(h.Name(), spec.Redis.MaxOpen, spec.Timeout.Std(), l.connect)
	return l, nil
}

type link struct {
	spec    *odb.OutgoingSpec
	host    connector.Host
	allowed allowlist
	pool    *pool.Pool[*conn]
}

// Ping implements [connector.Link].
func (l *link) Ping(ctx context.Context) error {
	return l.pool.Test(ctx, func(c *conn) error {
		err := c.ping()
		if reply, ok := errors.AsType[redigo.Error](err); ok && strings.HasPrefix(string(reply), "NOPERM") {
			return connector.AtStep(connector.StepPermission, fmt.Errorf("%w; grant +ping to the user", err))
		}
		return connector.AtStep(connector.StepLogin, explainGreeting(err))
	})
}

// Close implements [connector.Link].
func (l *link) Close() error {
	l.pool.Prune(0)
	return nil
}

func (l *link) connect(ctx context.Context) (*conn, error) {
	return connector.Login(ctx, l.host, func() (*conn, error) { return l.dial(ctx) })
}

func (l *link) dial(ctx context.Context) (*conn, error) {
	var password string
	if !l.spec.Password.IsZero() {
		var err error
		if password, err = l.host.Secret("/password", l.spec.Password); err != nil {
			return nil, connector.AtStep(connector.StepLogin, err)
		}
	}
	socket, err := connector.Dial(ctx, progress.Host(l.host), l.spec, connector.Address(l.spec, 6379, 6379))
	if err != nil {
		return nil, err
	}
	c := &conn{socket: socket, limit: &replyLimit{Conn: socket, left: greetingLimit}, hidden: connector.Hide(password)}
	c.client = redigo.NewConn(c.limit, 0, 0)
	defer context.AfterFunc(ctx, c.Close)()
	if err := pool.Explain(ctx, l.login(c, password)); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

func (l *link) login(c *conn, password string) (err error) {
	switch {
	case l.spec.Username != "":
		_, err = c.client.Do("AUTH", l.spec.Username, password)
	case password != "":
		_, err = c.client.Do("AUTH", password)
	}
	// Before version 6, Redis responds with "ERR invalid password".
	if reply, ok := errors.AsType[redigo.Error](err); ok && (strings.HasPrefix(string(reply), "WRONGPASS") || strings.Contains(string(reply), "invalid password")) {
		return connector.LoginRejected(errors.New(c.hidden.Clean(err.Error())))
	}
	if err != nil {
		return connector.AtStep(connector.StepLogin, errors.New(c.hidden.Clean(explainGreeting(err).Error())))
	}
	if l.spec.Redis.Database != 0 {
		if _, err = c.client.Do("SELECT", l.spec.Redis.Database); err != nil {
			return connector.AtStep(connector.StepPermission, fmt.Errorf("select database %d: %w", l.spec.Redis.Database, explainGreeting(err)))
		}
	}
	return nil
}

// explainGreeting adds advice to the failure of a connection's first command.
func explainGreeting(err error) error {
	_, network := errors.AsType[*net.OpError](err)
	if network || errors.Is(err, io.EOF) || errors.Is(err, errProtocol) {
		return fmt.Errorf("%w; check the port and tls.mode, and whether the server requires a client certificate", err)
	}
	return err
}

// greetingLimit bounds the replies to the connector's own commands.
const greetingLimit = 4 << 10

// conn is one connection to the server.
type conn struct {
	socket net.Conn
	limit  *replyLimit
	client redigo.Conn
	hidden connector.Redactor
}

func (c *conn) ping() error {
	c.limit.left = greetingLimit
	_, err := c.client.Do("PING")
	return err
}

// Reusable implements [pool.Conn]. The server may have closed an idle connection, and a command
// that fails on it cannot be repeated safely.
func (c *conn) Reusable(idle time.Duration) bool { return idle < time.Second || c.ping() == nil }

// Close implements [pool.Conn].
func (c *conn) Close() { pool.Abort(c.socket) }
