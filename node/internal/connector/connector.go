package connector

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"net/http"
	"time"

	"signalbox.internal/odb"
)

// Connector is one protocol. Its methods may be called by any number of goroutines.
type Connector interface {
	// Type is the type of the outgoing definitions that it opens, such as "sql".
	Type() string

	// Transport is what channels call it that take their messages from its
	// connections, such as "amqp", or "file" for everything that has files. It is
	// empty when its links are no [Receiver]s.
	Transport() string

	// Open makes the link of an enabled definition. It checks the settings and dials
	// nothing: the far side may be down, and the link heals by itself when it is back.
	// The error says what is wrong with the definition.
	Open(spec *odb.OutgoingSpec, h Host) (Link, error)

	// Operations are what services can do with the links, by name ("file.read"): made
	// with [Do]. Connectors may share them, as all that have files do.
	Operations() map[string]Operation
}

// Host is what one definition may use of the node: the only way out of the box, and
// the only way to its secrets. It outlives the link.
type Host interface {
	// Name is the name of the definition.
	Name() string

	// Node is the name of this node, which is unique in the cluster.
	Node() string

	// Log writes to the node's log under the definition's name.
	Log() *slog.Logger

	// Dial connects as [net.Dialer.DialContext] does, within the definition's
	// connect_timeout, and only to addresses that the definition may reach: the address
	// is judged after its name was resolved. ctx bounds the dialling alone.
	Dial(ctx context.Context, network, address string) (net.Conn, error)

	// TLS returns the settings of a TLS client by the definition's rules.
	TLS(rules odb.TLSRules) (*tls.Config, error)

	// Secret opens a secret of the definition; pointer says where it stands, such as
	// "/password". A secret kept outside may change: open it at each new connection.
	Secret(pointer string, secret odb.Secret) (string, error)

	// Present returns a function that puts the credential of the definition's security
	// on a request; nil when it names none.
	Present() (func(*http.Request) error, error)

	// NTLM returns a function that looks up the user name and password of the definition's security;
	// nil unless that has the type ntlm, for which Present fails.
	NTLM() func() (user, password string, err error)

	// Token returns an OAuth 2 access token of the definition's security. After the remote
	// system has rejected a token, pass it as rejected to get another one. The error is a [*StepError].
	Token(ctx context.Context, rejected string) (string, error)

	// BeginLogin must precede each login; most connectors use [Login]. It fails with a [LoginError]
	// while logins are delayed, and may wait a few seconds for the result of a concurrent one.
	// Call finish with the result: an error from [LoginRejected] starts or extends the delay.
	BeginLogin(ctx context.Context) (finish func(error), err error)

	// DelayLogins delays all logins, because the remote system has asked for a pause. cause must
	// contain no credential.
	DelayLogins(pause time.Duration, cause error)

	// UseProxy routes a transport through the proxy of the definition, if it has one.
	UseProxy(t *http.Transport) error

	// Tunnel is Dial for TCP through the proxy of the definition, if it has one; see [Tunneled].
	Tunnel(ctx context.Context, address string) (net.Conn, error)

	// Retain keeps the link open for a session, such as a transaction, until release is called
	// once. Operations that name the session ([Continued]) reach this link even after its
	// definition is changed or deleted. id must be unique on the node. When the node stops,
	// abort runs in its own goroutine and must lead to release. Call Retain only from an operation.
	Retain(id string, abort func(cause error)) (release func())
}

// Link leads to the far side of one definition: a pool, a client, a folder. Its
// methods may be called by any number of goroutines.
type Link interface {
	// Ping asks the far side for a sign of life and keeps to ctx. Its error is ready to
	// be shown: it has no credential in it.
	Ping(ctx context.Context) error

	// Close frees everything that the link holds. It is called once, when all calls
	// through the link have ended and its sources are closed.
	Close() error
}
