package mqtt

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// closeTime bounds an orderly disconnect.
const closeTime = 2 * time.Second

// client is a logged-in client of one protocol version. Its methods return when the wire fails.
type client interface {
	// subscribe returns the granted QoS. With retained, the broker sends its retained messages
	// if the subscription is new; an MQTT 3.1.1 broker always sends them.
	subscribe(ctx context.Context, filter string, qos byte, retained bool) (granted byte, err error)
	unsubscribe(ctx context.Context, filter string) error
	publish(ctx context.Context, m *message) error
	// sessionLimit returns the session expiry that the broker has set instead of the requested one.
	sessionLimit() (expiry time.Duration, set bool)
	// keepAlive returns the interval of pings, which the broker can shorten.
	keepAlive(requested time.Duration) time.Duration
	disconnect()
}

// options are the parameters of a login.
type options struct {
	clientID, username, password string

	keepAlive, timeout time.Duration
	expiry             time.Duration  // of a persistent session; 0 starts a clean one
	window             uint16         // unacknowledged messages that the broker may send, in MQTT 5
	receive            func(*message) // called in the order of arrival; must not block
}

// message is a PUBLISH packet of either version.
type message struct {
	topic   string
	payload []byte
	qos     byte
	retain  bool

	// Only in MQTT 5:
	contentType, responseTopic string
	correlation                []byte
	headers                    map[string]string
	expiry                     time.Duration

	// Only in received messages:
	packetID  uint16
	duplicate bool
	ack       func() error
}

// session is a client with its connection.
type session struct {
	client
	wire    *wire
	resumed bool // the broker had a session with this client ID

	transfer sync.RWMutex // see [session.awaitTurn]
}

// close disconnects, also from a frozen broker and after ctx has ended.
func (s *session) close(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTime)
	defer cancel()
	defer s.wire.bind(ctx)()
	// Closing a socket with unread data resets it, and the broker may then discard what it has
	// not read yet. The round trip shows that it has read the last acknowledgements.
	_ = s.wire.ping(ctx)
	s.disconnect()
	s.wire.fail(errClosed)
}

// rejection is a negative response of the broker, or a request that exceeds its announced limits.
type rejection struct {
	text   string
	unsent bool
	code   byte // of a rejected connection
}

func (r *rejection) Error() string { return r.text }

// Reason codes of MQTT 5 that have their own handling.
const (
	firstFailure   = 0x80
	badCredentials = 0x86
	notAuthorized  = 0x87
	banned         = 0x8A
	takenOver      = 0x8E
)

// reason describes a reason code of MQTT 5. detail is the broker's optional explanation.
func reason(code byte, detail string) string {
	text, known := map[byte]string{
		0x83: "implementation-specific error", 0x84: "unsupported protocol version; set mqtt.version to 3",
		0x85: "invalid client ID; check mqtt.client_id", badCredentials: "wrong user name or password",
		notAuthorized: "not authorized; check the credentials and the broker's access control list",
		0x88:          "server unavailable", 0x89: "server busy", banned: "client banned", 0x8B: "server shutting down",
		0x8D: "keep-alive timeout", takenOver: "another client connected with the same client ID",
		0x8F: "invalid topic filter", 0x90: "invalid topic name", 0x95: "message too large", 0x96: "message rate too high",
		0x97: "quota exceeded", 0x98: "administrative action", 0x99: "invalid payload format",
		0x9A: "retained messages are not supported", 0x9B: "QoS not supported", 0x9E: "shared subscriptions are not supported",
		0x9F: "connection rate too high", 0xA2: "wildcards are not supported",
	}[code]
	if !known {
		text = fmt.Sprintf("reason code 0x%02X", code)
	}
	if detail != "" {
		text += fmt.Sprintf(" (%.200q)", detail)
	}
	return text
}
