package opcua

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/gopcua/opcua/id"
	"github.com/gopcua/opcua/ua"

	"signalbox.internal/node/internal/connector/pool"
)

const (
	// sessionTimeout outlasts the pool's idle time.
	sessionTimeout = 90 * time.Second
	// closeWait is how long closing a session waits for the server.
	closeWait = time.Second
)

// session is an OPC UA session on a secure channel of its own.
type session struct {
	channel    *channel
	token      *ua.NodeID
	timeout    time.Duration // after which the server deletes an unused session
	namespaces []string
	used       bool // by a request from the pool

	created     *ua.CreateSessionResponse // with the latest nonce, which the next activation must sign
	abandoned   *abandonedSessions        // receives the session if it cannot be closed; can be nil
	serverStart time.Time

	readLimit, monitorLimit int // items per request

	closing sync.Once
	mu      sync.Mutex // held during a request
	broken  bool
}

// call sends a request and waits for its response.
func (s *session) call(request ua.Request) (ua.Response, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	response, err := s.channel.call(request, s.token)
	s.broken = s.broken || err != nil && !errors.As(err, new(fault))
	return response, err
}

// Reusable implements [pool.Conn].
func (s *session) Reusable(idle time.Duration) bool { return idle < s.timeout }

// Close implements [pool.Conn]. It deletes an idle session at the server, which permits only a few.
func (s *session) Close() {
	defer pool.Abort(s.channel.socket)
	s.closing.Do(func() {
		if !s.closeAtServer() && s.abandoned != nil {
			s.abandoned.add(abandonedSession{s, time.Now().Add(s.timeout)})
		}
	})
}

// closeAtServer reports whether the server no longer has the session.
func (s *session) closeAtServer() bool {
	if !s.mu.TryLock() {
		return false
	}
	defer s.mu.Unlock()
	if s.broken || s.channel.socket.SetDeadline(time.Now().Add(closeWait)) != nil {
		return false
	}
	_, err := s.channel.call(&ua.CloseSessionRequest{DeleteSubscriptions: true}, s.token)
	if err == nil {
		s.channel.close()
	}
	return err == nil || hasStatus(err, ua.StatusBadSessionIDInvalid, ua.StatusBadSessionClosed)
}

// close announces the end of the channel, and closes its socket.
func (c *channel) close() {
	_ = c.send("CLO", new(ua.CloseSecureChannelRequest), nil) //nolint:errcheck // the server also notices the closed socket
	_ = c.socket.Close()
}

func valueOf(node *ua.NodeID) *ua.ReadValueID { return attributeOf(node, ua.AttributeIDValue) }

func attributeOf(node *ua.NodeID, attribute ua.AttributeID) *ua.ReadValueID {
	return &ua.ReadValueID{NodeID: node, AttributeID: attribute, DataEncoding: new(ua.QualifiedName)}
}

// read returns one result for each item, in as many requests as the server's limits require.
func (s *session) read(items ...*ua.ReadValueID) (values []*ua.DataValue, err error) {
	start := s.channel.bytesReceived.Load()
	err = inBatches(&s.readLimit, items, func(batch []*ua.ReadValueID) error {
		r, err := expect[*ua.ReadResponse](s.call(&ua.ReadRequest{TimestampsToReturn: ua.TimestampsToReturnBoth, NodesToRead: batch}))
		switch f, _ := errors.AsType[fault](err); {
		case len(batch) == 1 && tooLarge(err):
			values = append(values, &ua.DataValue{Status: ua.StatusCode(f), Value: new(ua.Variant)})
			return nil
		case err != nil:
			return err
		case s.channel.bytesReceived.Load()-start > maxReadBytes:
			return errors.New("the values exceed 16MiB; read fewer nodes at once")
		}
		values = append(values, r.Results...)
		return checkCount(len(r.Results), len(batch))
	})
	return values, err
}

func (s *session) readNamespaces() error {
	values, err := s.read(valueOf(ua.NewNumericNodeID(0, id.Server_NamespaceArray)))
	if err == nil {
		s.namespaces, _ = values[0].Value.Value().([]string)
	}
	return err
}

func checkCount(results, requested int) error {
	if results != requested {
		return fmt.Errorf("the response has %d results instead of %d", results, requested)
	}
	return nil
}

// resolve returns the IDs of nodes in this session. A node whose namespace the server lacks gets
// the null ID, for which the server reports a bad status.
func (s *session) resolve(nodes ...node) ([]*ua.NodeID, error) {
	if slices.ContainsFunc(nodes, func(n node) bool { return n.uri != "" && !slices.Contains(s.namespaces, n.uri) }) {
		if err := s.readNamespaces(); err != nil {
			return nil, err
		}
	}
	ids := make([]*ua.NodeID, len(nodes))
	for i, n := range nodes {
		ids[i] = n.in(s.namespaces)
	}
	return ids, nil
}
