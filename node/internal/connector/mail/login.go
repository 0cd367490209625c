// Package mail holds what the SMTP and IMAP connectors share: logging in, and converting a
// received message to the input of a service. It opens no connections.
package mail

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"os"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// The SASL mechanisms, as the auth settings name them.
const (
	Plain   = "plain"
	Login   = "login"
	XOAuth2 = "xoauth2"
)

// ErrTimeout is the error of a server that has stopped responding.
var ErrTimeout = failure.New("the server did not respond in time", base.NewCause(base.CauseNoResponse))

// Credentials are a user name with a password or an access token.
type Credentials struct {
	User, Secret string
	Token        bool // Secret is an OAuth 2 access token
}

// Response returns the initial response of XOAUTH2 for a token, and that of PLAIN otherwise.
func (c Credentials) Response() []byte {
	if c.Token {
		return []byte("user=" + c.User + "\x01auth=Bearer " + c.Secret + "\x01\x01")
	}
	return []byte("\x00" + c.User + "\x00" + c.Secret)
}

// Redact removes the credentials from a server's response.
func (c Credentials) Redact(response string) string {
	encode := base64.StdEncoding.EncodeToString
	var hide connector.Redactor
	if c.Secret != "" { // servers can quote the command
		hide = append(connector.Redactor{encode(c.Response()), encode([]byte(c.Secret))}, connector.Hide(c.Secret)...)
	}
	return hide.Clean(response)
}

// Denied returns the error of a server that has rejected the credentials with this response.
func (c Credentials) Denied(response string) error {
	advice := "check username and password"
	if c.Token {
		advice = "check username, and the scopes and permissions of the OAuth 2 client"
	}
	return connector.LoginRejected(fmt.Errorf("the server responded with %s; %s", c.Redact(response), advice))
}

// Deferred returns the error of a server that cannot verify the credentials now.
func (c Credentials) Deferred(response string) error {
	return connector.AtStep(connector.StepLogin, fmt.Errorf("the server responded with %s; this failure is temporary", c.Redact(response)))
}

// Connect calls connect with the credentials of a definition. If the server denies an access
// token, it calls connect once more with a new one.
func Connect[S any](ctx context.Context, h connector.Host, spec *odb.OutgoingSpec, connect func(Credentials) (S, error)) (S, error) {
	return connector.Login(ctx, h, func() (S, error) { return authenticate(ctx, h, spec, connect) })
}

func authenticate[S any](ctx context.Context, h connector.Host, spec *odb.OutgoingSpec, connect func(Credentials) (S, error)) (session S, err error) {
	c := Credentials{User: spec.Username, Token: spec.Security != ""}
	for retried := false; ; retried = true {
		if c.Token {
			c.Secret, err = h.Token(ctx, c.Secret)
		} else if !spec.Password.IsZero() {
			c.Secret, err = h.Secret("/password", spec.Password)
		}
		if err != nil {
			return session, connector.AtStep(connector.StepLogin, err)
		}
		session, err = connect(c)
		if !connector.IsLoginRejected(err) || !c.Token || retried {
			return session, err
		}
	}
}

// Abort closes a connection without blocking; closing a TLS connection would first write to it.
func Abort(conn net.Conn) {
	if secured, ok := conn.(*tls.Conn); ok {
		conn = secured.NetConn()
	}
	_ = conn.Close()
}

// Explain rewrites the error of a connection that was aborted, or closed by the server, and
// limits the length of any other.
func Explain(err error) error {
	switch {
	case errors.Is(err, net.ErrClosed), errors.Is(err, os.ErrDeadlineExceeded):
		return ErrTimeout
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return failure.Reword(err, "the server closed the connection")
	}
	return failure.Reword(err, connector.Redactor{}.Clean(err.Error()))
}

// GreetingError returns the error of a server that accepted the connection but did not greet.
func GreetingError(err error) error {
	return connector.AtStep(connector.StepTCP, fmt.Errorf("no valid greeting: %w; check the port and tls.mode", Explain(err)))
}

// StartTLSError returns the error of a failed upgrade to TLS.
func StartTLSError(err error) error {
	advice := "check that the server offers STARTTLS on this port"
	if _, rejected := errors.AsType[*tls.CertificateVerificationError](err); rejected {
		advice = "check tls.ca and tls.server_name"
	}
	return connector.AtStep(connector.StepTLS, fmt.Errorf("%w; %s", Explain(err), advice))
}
