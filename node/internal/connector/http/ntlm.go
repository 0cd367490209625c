package http

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/Azure/go-ntlmssp"

	"signalbox.internal/node/internal/connector"
)

const (
	// expectFrom is the body size from which a request asks for 100 Continue, so that a server can
	// demand a login without receiving the body.
	expectFrom = 64 << 10
	// maxDiscard is how much of a 401 response is read to keep its connection open.
	maxDiscard = 1 << 20
	// maxHandshakes allows for a connection that closes midway, as at a server's limit of requests per
	// connection. The request has not been processed then, so any method can be repeated.
	maxHandshakes = 3
)

var errNTLMClosed = errors.New("the server closed the connection during the NTLM handshake; the server and any proxy must keep connections alive")

// ntlm authenticates connections with NTLMv2. The handshake is bound to one TCP connection, so
// each request has exclusive use of a transport that has only one.
type ntlm struct {
	host        connector.Host
	template    *http.Transport
	credentials func() (user, password string, err error)
	slots       chan struct{}
	// accepted is whether the last login succeeded. The next rejection may then concern only its
	// resource, so it does not delay logins.
	accepted atomic.Bool

	mu   sync.Mutex
	idle []*http.Transport // the most recently used is last
}

func newNTLM(host connector.Host, template *http.Transport, credentials func() (user, password string, err error)) *ntlm {
	template.MaxConnsPerHost, template.ExpectContinueTimeout = 1, time.Second
	return &ntlm{host: host, template: template, credentials: credentials, slots: make(chan struct{}, mostConnections)}
}

// RoundTrip implements http.RoundTripper. The caller must close the response's body.
func (n *ntlm) RoundTrip(r *http.Request) (*http.Response, error) {
	user, password, err := n.credentials()
	if err != nil {
		return nil, connector.AtStep(connector.StepLogin, err)
	}
	select {
	case n.slots <- struct{}{}:
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	single := n.take()
	release := sync.OnceFunc(func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.idle = append(n.idle, single)
		<-n.slots
	})
	response, err := n.exchange(noReplay{single}, r, user, password)
	if err != nil {
		single.CloseIdleConnections() // it may be in the middle of a handshake
		release()
		return nil, err
	}
	response.Body = releasingBody{response.Body, release}
	return response, nil
}

func (n *ntlm) take() *http.Transport {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.idle) == 0 {
		return n.template.Clone()
	}
	last := n.idle[len(n.idle)-1]
	n.idle = n.idle[:len(n.idle)-1]
	return last
}

// exchange sends a request, and logs in if the server demands it.
func (n *ntlm) exchange(single http.RoundTripper, r *http.Request, user, password string) (*http.Response, error) {
	first := r.Clone(r.Context())
	if r.ContentLength >= expectFrom {
		first.Header.Set("Expect", "100-continue")
	}
	response, err := single.RoundTrip(first)
	if err != nil {
		return nil, err
	}
	scheme, _ := ntlmChallenge(response)
	if scheme == "" {
		return response, nil
	}
	discard(response)
	finish, err := n.host.BeginLogin(r.Context())
	if err != nil {
		return nil, err
	}
	for range maxHandshakes {
		if response, err = handshake(single, r, scheme, user, password); !errors.Is(err, errNTLMClosed) {
			break
		}
	}
	switch {
	case err != nil:
		finish(connector.ErrLoginUndecided)
	case response.StatusCode != http.StatusUnauthorized:
		n.accepted.Store(true)
		finish(nil)
	case n.accepted.Swap(false):
		finish(connector.ErrLoginUndecided)
	default:
		discard(response)
		err = connector.LoginRejected(errors.New(`the server rejected the NTLM login; check username (DOMAIN\user), password, and the user's access to the URL and ping_path`))
		finish(err)
		return nil, err
	}
	return response, err
}

// handshake sends the negotiate message without the body, and then the request with the authenticate message.
func handshake(single http.RoundTripper, r *http.Request, scheme, user, password string) (*http.Response, error) {
	var conn net.Conn
	var moved atomic.Bool
	ctx := httptrace.WithClientTrace(r.Context(), &httptrace.ClientTrace{GotConn: func(info httptrace.GotConnInfo) {
		moved.Store(conn != nil && conn != info.Conn)
		conn = info.Conn
	}})
	message, err := ntlmssp.NewNegotiateMessage("", "")
	if err != nil {
		return nil, err
	}
	negotiate := r.Clone(ctx)
	negotiate.Body, negotiate.ContentLength = nil, 0
	negotiate.Header.Set("Authorization", scheme+" "+base64.StdEncoding.EncodeToString(message))
	response, err := single.RoundTrip(negotiate)
	if err != nil {
		return nil, err
	}
	discard(response)
	_, challenge := ntlmChallenge(response)
	switch {
	case len(challenge) == 0:
		return nil, connector.AtStep(connector.StepLogin, fmt.Errorf("the server responded with status %d instead of an NTLM challenge; it may accept only Kerberos", response.StatusCode))
	case response.Close:
		return nil, errNTLMClosed
	}
	if message, err = ntlmssp.NewAuthenticateMessage(challenge, user, password, nil); err != nil {
		return nil, connector.AtStep(connector.StepLogin, fmt.Errorf("the server's NTLM challenge is unusable: %w", err))
	}
	authenticate, err := rewound(r.WithContext(ctx))
	if err != nil {
		return nil, err
	}
	authenticate.Header.Set("Authorization", scheme+" "+base64.StdEncoding.EncodeToString(message))
	if response, err = single.RoundTrip(authenticate); err == nil && moved.Load() && response.StatusCode == http.StatusUnauthorized {
		discard(response)
		return nil, errNTLMClosed
	}
	return response, err
}

// ntlmChallenge returns the scheme with which a 401 response offers NTLM, or "", and its token if it has one.
func ntlmChallenge(r *http.Response) (scheme string, token []byte) {
	if r.StatusCode != http.StatusUnauthorized {
		return "", nil
	}
	for offer := range strings.SplitSeq(strings.Join(r.Header.Values("Www-Authenticate"), ","), ",") {
		name, encoded, _ := strings.Cut(strings.TrimSpace(offer), " ")
		if !strings.EqualFold(name, "NTLM") && !strings.EqualFold(name, "Negotiate") {
			continue
		}
		if token, err := base64.StdEncoding.DecodeString(strings.TrimSpace(encoded)); err == nil && len(token) > 0 {
			return name, token
		}
		if !strings.EqualFold(scheme, "NTLM") {
			scheme = name
		}
	}
	return scheme, nil
}

func discard(r *http.Response) {
	_, _ = io.CopyN(io.Discard, r.Body, maxDiscard) // after an error, the connection is not reused
	_ = r.Body.Close()
}

// CloseIdleConnections implements transport.
func (n *ntlm) CloseIdleConnections() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, single := range n.idle {
		single.CloseIdleConnections()
	}
	n.idle = nil
}

// releasingBody calls release when it is closed.
type releasingBody struct {
	io.ReadCloser
	release func()
}

// Close implements io.Closer.
func (b releasingBody) Close() error {
	defer b.release()
	return b.ReadCloser.Close()
}
