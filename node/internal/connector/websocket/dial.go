package websocket

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	ws "github.com/coder/websocket"

	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/broker"
	"signalbox.internal/node/internal/connector/common/progress"
	"signalbox.internal/node/internal/platform/httptransport"
)

// closeWait bounds the closing handshake.
const closeWait = time.Second

// conn is an established connection.
type conn struct {
	*ws.Conn
	raw    net.Conn
	hidden connector.Redactor
}

// dial connects and sends the login message.
func (l *link) dial(ctx context.Context) (*conn, error) {
	ctx, cancel := context.WithTimeout(ctx, l.spec.Timeout.Std())
	defer cancel()
	return connector.Login(ctx, l.host, func() (*conn, error) { return l.connect(ctx) })
}

func (l *link) connect(ctx context.Context) (*conn, error) {
	r, hidden, err := l.handshake(ctx)
	if err != nil {
		return nil, connector.AtStep(connector.StepLogin, err)
	}
	c, status, err := l.upgrade(ctx, r, hidden)
	if rejected, bearer := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); bearer && status == http.StatusUnauthorized && l.spec.Security != "" {
		switch next, failed := l.host.Token(ctx, rejected); {
		case errors.Is(failed, connector.ErrNoOAuth), next == rejected:
		case failed != nil:
			err = fmt.Errorf("%w; the server had rejected the previous access token with status 401", failed)
		default:
			r.Header.Set("Authorization", "Bearer "+next)
			c, _, err = l.upgrade(ctx, r, append(hidden, next))
		}
	}
	if err != nil {
		return nil, err
	}
	if err = l.login(ctx, c); err != nil {
		_ = c.CloseNow()
		return nil, err
	}
	return c, nil
}

// handshake returns the request with its credentials, which can change between connections.
func (l *link) handshake(ctx context.Context) (r *http.Request, hidden connector.Redactor, err error) {
	headers, query, secrets, err := l.spec.Open(l.host.Secret)
	if err != nil {
		return nil, nil, fmt.Errorf("read the credentials: %w", err)
	}
	if r, err = http.NewRequestWithContext(ctx, http.MethodGet, l.spec.URL, http.NoBody); err != nil {
		return nil, nil, errors.New("the URL is not valid")
	}
	values := r.URL.Query()
	if len(query) > 0 {
		for name, value := range query {
			values.Set(name, value)
		}
		r.URL.RawQuery = values.Encode()
	}
	present, err := l.host.Present()
	if err == nil && present != nil {
		err = present(r)
	}
	for name := range r.Header { // only credentials so far
		value := r.Header.Get(name)
		secrets = append(secrets, value[strings.LastIndexByte(value, ' ')+1:])
	}
	for _, secret := range secrets {
		hidden = append(hidden, connector.Hide(secret)...)
	}
	for name, value := range headers {
		if name = http.CanonicalHeaderKey(name); name == "Host" {
			r.Host = value
		} else if r.Header[name] == nil {
			r.Header.Set(name, value)
		}
	}
	if r.Header["User-Agent"] == nil {
		r.Header.Set("User-Agent", "signalbox")
	}
	return r, hidden, err
}

// upgrade performs the opening handshake. status is that of the response, or 0.
func (l *link) upgrade(ctx context.Context, r *http.Request, hidden connector.Redactor) (c *conn, status int, err error) {
	config, err := l.host.TLS(l.spec.TLS)
	if err != nil {
		return nil, 0, connector.AtStep(connector.StepTLS, err)
	}
	var raw atomic.Pointer[net.Conn]
	transport := httptransport.New(httptransport.Config{
		TLS: config, Timeout: l.spec.ConnectTimeout.Std(), MaxHeaderBytes: 64 << 10, MaxIdle: 1,
		Dial: func(_ context.Context, _, address string) (net.Conn, error) {
			socket, err := connector.DialTCP(ctx, progress.Host(l.host), address)
			if err == nil {
				raw.Store(&socket)
			}
			return socket, err
		},
	})
	defer transport.CloseIdleConnections()
	if err := l.host.UseProxy(transport); err != nil {
		return nil, 0, err
	}
	var securing atomic.Bool
	traced := httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		TLSHandshakeStart: func() { securing.Store(true) },
		TLSHandshakeDone:  func(_ tls.ConnectionState, err error) { securing.Store(err != nil) },
	})
	offered := l.spec.WebSocket.Subprotocols
	opened, response, err := ws.Dial(traced, r.URL.String(), &ws.DialOptions{ //nolint:bodyclose // the library closes it
		HTTPHeader: r.Header, Host: r.Host, Subprotocols: offered,
		HTTPClient: &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }},
	})
	if response != nil {
		status = response.StatusCode
	}
	if err != nil {
		if socket := raw.Load(); socket != nil {
			_ = (*socket).Close()
		}
		return nil, status, handshakeError(err, status, securing.Load(), hidden)
	}
	if len(offered) > 0 && !slices.ContainsFunc(offered, func(name string) bool { return strings.EqualFold(name, opened.Subprotocol()) }) {
		_ = opened.CloseNow()
		return nil, status, fmt.Errorf("the server accepted none of the subprotocols %s; check websocket.subprotocols", strings.Join(offered, ", "))
	}
	opened.SetReadLimit(-1) // the readers have their own limits
	return &conn{opened, *raw.Load(), hidden}, status, nil
}

// handshakeError names the step that failed. It omits the URL, whose query can hold credentials.
func handshakeError(err error, status int, securing bool, hidden connector.Redactor) error {
	if failed, ok := errors.AsType[*connector.StepError](err); ok {
		return failed
	}
	if failed, ok := errors.AsType[*url.Error](err); ok {
		err = failed.Err
	}
	switch {
	case broker.Guarded(err):
		return connector.AtStep(connector.StepTCP, err)
	case securing:
		return connector.AtStep(connector.StepTLS, fmt.Errorf("%w; check the URL's scheme, tls.ca and tls.server_name", err))
	case status == http.StatusUnauthorized:
		return connector.LoginRejected(errors.New("the server responded with status 401; check the credentials"))
	case status == http.StatusForbidden:
		return connector.AtStep(connector.StepPermission, errors.New("the server responded with status 403; check the account's permissions and the Origin header"))
	case status != 0 && status != http.StatusSwitchingProtocols:
		return fmt.Errorf("the server responded with status %d instead of accepting the WebSocket; check the URL", status)
	case errors.Is(err, context.DeadlineExceeded):
		return errors.New("the server did not respond to the handshake in time")
	}
	return failure.Reword(err, "the handshake failed: "+hidden.Clean(err.Error()))
}

func (l *link) login(ctx context.Context, c *conn) error {
	if l.spec.WebSocket.Login.IsZero() {
		return nil
	}
	text, err := l.host.Secret("/websocket/login", l.spec.WebSocket.Login)
	if err == nil {
		c.hidden = append(c.hidden, text)
		err = c.Write(ctx, ws.MessageText, []byte(text))
	}
	return connector.AtStep(connector.StepLogin, err)
}

// shut closes the connection, with a closing handshake if the server responds promptly.
func (c *conn) shut() {
	defer time.AfterFunc(closeWait, func() { _ = c.raw.Close() }).Stop()
	_ = c.Close(ws.StatusNormalClosure, "")
}

// lost describes why reading from the connection has failed.
func (c *conn) lost(err error) error {
	if closed, ok := errors.AsType[ws.CloseError](err); ok {
		return errors.New(c.hidden.Clean(strings.TrimSuffix(fmt.Sprintf("the server closed the connection with status %d: %s", closed.Code, closed.Reason), ": ")))
	}
	if errors.Is(err, io.EOF) || errors.Is(err, net.ErrClosed) {
		return errors.New("the connection was lost")
	}
	return failure.Reword(err, "the connection was lost: "+c.hidden.Clean(err.Error()))
}

// message is a received message. If it exceeds the reader's limit, data is cut off after limit+1 bytes.
type message struct {
	data   []byte
	binary bool
}

func (c *conn) read(limit int64) (m message, err error) {
	kind, r, err := c.Reader(context.Background())
	if err == nil {
		m.data, err = io.ReadAll(io.LimitReader(r, limit+1))
	}
	if err == nil && int64(len(m.data)) > limit {
		_, err = io.Copy(io.Discard, r)
	}
	if err != nil {
		return message{}, c.lost(err)
	}
	m.binary = kind == ws.MessageBinary
	return m, nil
}

func (l *link) unavailable(sent bool, err error) *connector.Seen {
	return broker.Unavailable(l.name, sent, err)
}
