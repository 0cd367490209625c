package kafka

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/progress"
)

// client is a library client whose connections go through the host.
type client struct {
	*kgo.Client
	link *link
	stop context.CancelFunc // ends all requests and closes all sockets

	// lastFailure is why the latest connection attempt failed. The library retries such failures
	// and then reports only a timeout.
	lastFailure atomic.Pointer[error]

	mu              sync.Mutex
	token, rejected string
	renewing        bool // the last login was rejected, so the next one uses a new token

	logins  atomic.Int64 // how often credentials were sent
	sockets progress.Group
}

func (l *link) newClient(options ...kgo.Opt) (*client, error) {
	life, stop := context.WithCancel(context.Background())
	c := &client{link: l, stop: stop}
	timeout := l.spec.Timeout.Std()
	options = append(options,
		kgo.WithContext(life), kgo.SeedBrokers(l.spec.Kafka.Brokers...), kgo.ClientID(l.spec.Kafka.ClientID),
		kgo.WithHooks(connectHook(c.connected)), kgo.DisableClientMetrics(),
		kgo.RequestTimeoutOverhead(min(max(timeout/3, time.Second), 10*time.Second)), kgo.RetryTimeout(timeout),
		kgo.MetadataMinAge(250*time.Millisecond), kgo.MetadataMaxAge(time.Minute),
		kgo.Dialer(func(ctx context.Context, _, address string) (net.Conn, error) {
			login, err := c.beginLogin(ctx)
			if err != nil {
				return nil, err
			}
			conn, err := connector.Dial(ctx, progress.Host(l.host), l.spec, address)
			if err != nil {
				login.finish(err)
				return nil, err
			}
			return &socket{conn, context.AfterFunc(life, func() { _ = conn.Close() }), c.sockets.Add(conn), login}, nil
		}),
	)
	if mechanism := c.mechanism(); mechanism != nil {
		options = append(options, kgo.SASL(mechanism))
	}
	var err error
	if c.Client, err = kgo.NewClient(options...); err != nil {
		stop()
		return nil, fmt.Errorf("create the Kafka client: %w", err)
	}
	return c, nil
}

// socket closes with its client, even during a handshake.
type socket struct {
	net.Conn
	detach func() bool
	leave  func() // removes it from the client's sockets
	login  *login
}

// Close implements [net.Conn].
func (s *socket) Close() error {
	s.detach()
	s.leave()
	s.login.closed()
	return s.Conn.Close()
}

func (c *client) close() {
	c.stop()
	c.CloseAllowingRebalance()
}

// mechanism reads the credentials at each login, because they can change.
func (c *client) mechanism() sasl.Mechanism {
	spec := c.link.spec
	password := func() (string, error) {
		text, err := c.link.host.Secret("/password", spec.Password)
		c.logins.Add(1)
		return text, connector.AtStep(connector.StepLogin, err)
	}
	scramAuth := func(context.Context) (scram.Auth, error) {
		text, err := password()
		return scram.Auth{User: spec.Username, Pass: text}, err
	}
	switch spec.Kafka.SASL {
	case "plain":
		return plain.Plain(func(context.Context) (plain.Auth, error) {
			text, err := password()
			return plain.Auth{User: spec.Username, Pass: text}, err
		})
	case "scram-sha-256":
		return scram.Sha256(scramAuth)
	case "scram-sha-512":
		return scram.Sha512(scramAuth)
	case "oauth":
		return oauth.Oauth(c.bearer)
	}
	return nil
}

func (c *client) bearer(ctx context.Context) (oauth.Auth, error) {
	c.mu.Lock()
	rejected := c.rejected
	c.mu.Unlock()
	token, err := c.link.host.Token(ctx, rejected)
	if err != nil {
		return oauth.Auth{}, connector.AtStep(connector.StepLogin, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.token = token
	if token == c.rejected { // the provider has no other one
		c.rejected = ""
	}
	c.logins.Add(1)
	return oauth.Auth{Token: token, Extensions: c.link.spec.Kafka.SASLExtensions}, nil
}

// connectHook observes the outcome of connecting and logging in.
type connectHook func(net.Conn, error)

// OnBrokerConnect implements [kgo.HookBrokerConnect].
func (h connectHook) OnBrokerConnect(_ kgo.BrokerMetadata, _ time.Duration, conn net.Conn, err error) {
	h(conn, err)
}

func (c *client) connected(conn net.Conn, err error) {
	if s, ok := conn.(*socket); ok {
		s.login.end(err)
	}
	switch {
	case err == nil:
		c.lastFailure.Store(nil)
	case errors.Is(err, kerr.SaslAuthenticationFailed):
		c.mu.Lock()
		c.rejected = c.token
		c.mu.Unlock()
		fallthrough
	case !errors.Is(err, context.Canceled):
		c.lastFailure.Store(&err)
	}
}

// await runs a request and explains its error. It stops waiting when ctx ends, which the library
// does not do while it logs in.
func (c *client) await(ctx context.Context, request func() error) error {
	done := make(chan error, 1)
	go func() { done <- request() }()
	select {
	case err := <-done:
		return c.explain(err)
	case <-ctx.Done():
		return c.explain(context.Cause(ctx))
	}
}

// explain names the failing step of a library error, and what to check.
func (c *client) explain(err error) error {
	if timedOut(err) {
		last := c.lastFailure.Load()
		if last == nil || timedOut(*last) {
			return errTimeout
		}
		err = *last
	}
	step, _ := errors.AsType[*connector.StepError](err)
	network, _ := errors.AsType[*net.OpError](err)
	_, closedAtOnce := errors.AsType[*kgo.ErrFirstReadEOF](err)
	switch {
	case err == nil:
		return nil
	case step != nil:
		return step
	case network != nil && network.Op == "remote error": // TLS 1.3 rejects client certificates after the handshake
		return connector.AtStep(connector.StepTLS, fmt.Errorf("%w; check tls.cert and tls.key", network))
	case isAny(err, kerr.SaslAuthenticationFailed, kerr.UnsupportedSaslMechanism, kerr.IllegalSaslState):
		return connector.AtStep(connector.StepLogin, fmt.Errorf("%s; check kafka.sasl and the credentials", c.redact(err)))
	case denied(err):
		return connector.AtStep(connector.StepPermission, fmt.Errorf("%w; check the user's ACLs", err))
	case closedAtOnce, errors.Is(err, io.EOF):
		return connector.AtStep(connector.StepLogin, errors.New("the broker closed the connection; check tls.mode, kafka.sasl and the credentials"))
	}
	return err
}

// redact removes the credentials from a broker's response to a login.
func (c *client) redact(err error) string {
	password, _ := c.link.host.Secret("/password", c.link.spec.Password) //nolint:errcheck // an unreadable password was not sent
	c.mu.Lock()
	defer c.mu.Unlock()
	return append(connector.Hide(password), connector.Hide(c.token)...).Clean(err.Error())
}

func timedOut(err error) bool {
	return isAny(err, errTimeout, context.DeadlineExceeded, kgo.ErrRecordTimeout)
}

func denied(err error) bool {
	return isAny(err, kerr.TopicAuthorizationFailed, kerr.GroupAuthorizationFailed, kerr.ClusterAuthorizationFailed)
}

func isAny(err error, targets ...error) bool {
	for _, target := range targets {
		if errors.Is(err, target) {
			return true
		}
	}
	return false
}
