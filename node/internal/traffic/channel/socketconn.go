package channel

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/coder/websocket"

	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/service"
)

// closeHandshakeTimeout limits the duration of the WebSocket closing handshake.
const closeHandshakeTimeout = time.Second

// socket is a WebSocket connection of a client. Its messages are processed one at a time.
type socket struct {
	m            *Manager
	e            *endpoint
	conn         *websocket.Conn
	raw          net.Conn // the network connection under conn
	pathSegments []string
	user         service.User
	template     *http.Request // cloned to process each message
	credentials  *http.Request // the handshake with its credentials, to authenticate again

	activity atomic.Int64 // incremented before and after each message; odd while one is processed

	once    sync.Once
	closing chan struct{}        // once it is closed, no further message starts
	status  websocket.StatusCode // the close code; set before closing is closed
	reason  string

	task *service.Task // listed while the connection is open
}

// incomingMessage is a message that is being received.
type incomingMessage struct {
	r   io.Reader
	eof chan struct{} // closed when the whole message has been read
	err error
}

// Read implements [io.Reader].
func (m *incomingMessage) Read(p []byte) (n int, err error) {
	if m.err == nil {
		if n, m.err = m.r.Read(p); m.err == io.EOF { //nolint:errorlint // a wrapped one is a lost connection
			close(m.eof)
		}
	}
	return n, m.err
}

// close closes the connection after the current message.
func (s *socket) close(status websocket.StatusCode, reason string) {
	s.once.Do(func() {
		s.status, s.reason = status, reason
		close(s.closing)
	})
}

// run processes the connection's messages one at a time, and performs the closing handshake at the
// end.
func (s *socket) run(ctx context.Context) {
	defer s.m.sockets.remove(s)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.m.sockets.aborted, func() { cancel(); _ = s.raw.Close() })() //nolint:contextcheck // either of the two cancels it
	var helpers sync.WaitGroup
	defer helpers.Wait()
	messages := make(chan *incomingMessage)
	helpers.Go(func() { s.receive(ctx, messages) })
	helpers.Go(func() { s.supervise(ctx) })
	for open := true; open; {
		select {
		case <-s.closing:
			open = false
		case m := <-messages:
			s.activity.Add(1)
			s.handle(ctx, m)
			s.activity.Add(1)
		}
	}
	defer time.AfterFunc(closeHandshakeTimeout, func() { _ = s.raw.Close() }).Stop()
	_ = s.conn.Close(s.status, s.reason) // the client may be gone
	cancel()
}

// receive passes incoming messages to the messages channel. It waits for the next message while the
// service processes the current message, because the WebSocket library handles pings only during a
// read.
func (s *socket) receive(ctx context.Context, messages chan<- *incomingMessage) {
	for {
		_, r, err := s.conn.Reader(ctx)
		if err != nil {
			s.close(websocket.StatusProtocolError, "") // reaches the client only if it is still connected
			return
		}
		m := &incomingMessage{r: r, eof: make(chan struct{})}
		select {
		case messages <- m:
		case <-s.closing:
			return
		}
		select {
		case <-m.eof:
		case <-s.closing:
			return
		}
	}
}

// supervise closes the connection if the client stops responding or loses its authorization.
func (s *socket) supervise(ctx context.Context) {
	every := s.e.spec.Socket.PingEvery.Std()
	tick := time.NewTicker(every)
	defer tick.Stop()
	for {
		select {
		case <-s.closing:
			return
		case <-tick.C:
		}
		if !s.authorized() {
			s.close(websocket.StatusPolicyViolation, "the credentials are no longer valid")
		}
		before := s.activity.Load()
		if before%2 == 1 { // the pong could queue behind the next message
			continue
		}
		limited, cancel := context.WithTimeout(ctx, every)
		err := s.conn.Ping(limited)
		cancel()
		if err != nil && s.activity.Load() == before {
			s.close(websocket.StatusPolicyViolation, "no response to a ping")
		}
	}
}

// authorized reports whether the credentials of the handshake are still accepted. Checking them
// again makes expired tokens and changed passwords take effect on open connections.
func (s *socket) authorized() bool {
	if len(s.e.spec.Security) == 0 {
		return true
	}
	_, err := s.m.security.Authenticate(s.credentials, s.e.spec.Security)
	rejection, _ := errors.AsType[*security.Refusal](err)
	return rejection == nil || rejection.Status != http.StatusUnauthorized && rejection.Status != http.StatusForbidden
}
