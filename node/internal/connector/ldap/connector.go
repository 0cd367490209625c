// Package ldap is the connector for outgoing definitions of type "ldap". It searches and changes
// a directory and checks passwords. It never follows a referral.
package ldap

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	ber "github.com/go-asn1-ber/asn1-ber"
	goldap "github.com/go-ldap/ldap/v3"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/progress"
	"signalbox.internal/node/internal/connector/pool"
	"signalbox.internal/odb"
)

// Connector opens LDAP connections.
type Connector struct{}

// Type implements [connector.Connector].
func (Connector) Type() string { return "ldap" }

// Transport implements [connector.Connector].
func (Connector) Transport() string { return "" }

// Open implements [connector.Connector].
func (Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	if _, err := goldap.ParseDN(spec.LDAP.BaseDN); err != nil {
		return nil, fmt.Errorf("ldap.base_dn is not a distinguished name: %w", err)
	}
	l := &link{spec: spec, host: h, binary: binaryAttributes(spec.LDAP.BinaryAttributes)}
	l.pool = pool.New(h.Name(), spec.LDAP.MaxOpen, spec.Timeout.Std(), l.connect)
	return l, nil
}

type link struct {
	spec   *odb.OutgoingSpec
	host   connector.Host
	binary map[string]bool // by attribute name in lower case
	pool   *pool.Pool[*conn]
}

// Ping implements [connector.Link]. It reads the base entry, or the root DSE if there is none.
func (l *link) Ping(ctx context.Context) error {
	return l.pool.Test(ctx, func(c *conn) error {
		base := l.spec.LDAP.BaseDN
		found, err := c.client.Search(&goldap.SearchRequest{BaseDN: base, Scope: goldap.ScopeBaseObject, Filter: everything, Attributes: []string{noAttributes}})
		if _, responded := resultOf(err); err != nil && !responded {
			return connector.AtStep(connector.StepLogin, c.explainGreeting(err))
		}
		if err == nil && (base == "" || len(found.Entries) > 0) {
			return nil
		}
		cause := "the server returned no entry"
		if err != nil {
			cause = c.describe(err)
		}
		return connector.AtStep(connector.StepPermission, fmt.Errorf("cannot read %q: %s; check ldap.base_dn and the user's permissions", base, cause))
	})
}

// Close implements [connector.Link].
func (l *link) Close() error {
	l.pool.Prune(0)
	return nil
}

func (l *link) connect(ctx context.Context) (*conn, error) {
	return connector.Login(ctx, l.host, func() (*conn, error) { return l.tryHosts(ctx) })
}

// tryHosts tries the hosts in order. A rejected login ends the search, because repeating it could
// lock the account.
func (l *link) tryHosts(ctx context.Context) (c *conn, err error) {
	var password string
	if !l.spec.Password.IsZero() {
		if password, err = l.host.Secret("/password", l.spec.Password); err != nil {
			return nil, connector.AtStep(connector.StepLogin, err)
		}
	}
	if l.spec.Username != "" && password == "" {
		return nil, connector.AtStep(connector.StepLogin, errors.New("the password is empty; for anonymous access, remove the username"))
	}
	var first error
	for _, host := range slices.Concat([]string{l.spec.Host}, l.spec.LDAP.FallbackHosts) {
		if c, err = l.connectTo(ctx, host, password); err == nil || connector.IsLoginRejected(err) {
			return c, err
		}
		if first == nil {
			first = err
		} else {
			first = fmt.Errorf("%w; %s: %w", first, host, err)
		}
	}
	return nil, first
}

func (l *link) connectTo(ctx context.Context, host, password string) (c *conn, err error) {
	spec := *l.spec
	spec.Host = host
	address := connector.Address(&spec, 389, 636)
	socket, err := connector.Dial(ctx, progress.Host(l.host), &spec, address)
	if err != nil {
		return nil, err
	}
	if limit := spec.ConnectTimeout.Std(); limit > 0 { // so that a frozen server leaves time for the next
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, limit)
		defer cancel()
	}
	plain := socket
	defer context.AfterFunc(ctx, func() { pool.Abort(plain) })()
	if spec.TLS.Mode == odb.TLSStart {
		if socket, err = l.startTLS(ctx, plain, address); err != nil {
			pool.Abort(plain)
			return nil, pool.Explain(ctx, connector.AtStep(connector.StepTLS, err))
		}
	}
	c = &conn{socket: socket, limit: newLimit(socket), hidden: connector.Hide(password)}
	c.client = goldap.NewConn(c.limit, spec.TLS.Mode != odb.TLSNone)
	c.client.Start()
	if spec.Username == "" {
		return c, nil
	}
	if err = c.client.Bind(spec.Username, password); err == nil {
		return c, nil
	}
	c.Close()
	if code, responded := resultOf(err); responded {
		if !unavailable(code) {
			return nil, connector.LoginRejected(errors.New(c.describe(err)))
		}
		return nil, connector.AtStep(connector.StepLogin, errors.New(c.describe(err)))
	}
	return nil, pool.Explain(ctx, connector.AtStep(connector.StepLogin, c.explainGreeting(err)))
}

// startTLSRequest is message 1 with the extended request 1.3.6.1.4.1.1466.20037 (RFC 4511, 4.14).
const startTLSRequest = "\x30\x1d\x02\x01\x01\x77\x18\x80\x161.3.6.1.4.1.1466.20037"

// startTLS upgrades a connection before the client uses it. The client's own method would put TLS
// between itself and the [responseLimit].
func (l *link) startTLS(ctx context.Context, plain net.Conn, address string) (net.Conn, error) {
	config, err := connector.TLSConfig(l.host, l.spec, address)
	if err != nil {
		return nil, err
	}
	var response *ber.Packet
	if _, err = plain.Write([]byte(startTLSRequest)); err == nil {
		response, err = ber.ReadPacket(newLimit(plain))
	}
	if err != nil {
		return nil, fmt.Errorf("StartTLS got no response: %w; check the port and tls.mode", err)
	}
	if err := goldap.GetLDAPError(response); err != nil {
		return nil, fmt.Errorf("the server rejected StartTLS: %s", new(conn).describe(err))
	}
	secured := tls.Client(plain, config)
	if err := secured.HandshakeContext(ctx); err != nil {
		return nil, fmt.Errorf("%w; check tls.ca and tls.server_name", err)
	}
	return secured, nil
}

// conn is one connection, bound as the definition's user.
type conn struct {
	socket net.Conn
	limit  *responseLimit
	client *goldap.Conn
	hidden connector.Redactor
	// spent means that it has handled a user's password, so it must not be reused.
	spent bool
}

// Reusable implements [pool.Conn]. The client notices when the server closes the connection.
func (c *conn) Reusable(time.Duration) bool { return !c.client.IsClosing() }

// Close implements [pool.Conn].
func (c *conn) Close() {
	pool.Abort(c.socket) // first, because the client waits for a blocked write
	_ = c.client.Close()
}

// explainGreeting explains why a connection's first request got no response.
func (c *conn) explainGreeting(err error) error {
	return fmt.Errorf("%s; check the port and tls.mode, and whether the server requires a client certificate", c.describe(err))
}
