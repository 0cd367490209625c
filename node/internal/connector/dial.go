package connector

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"

	"signalbox.internal/node/internal/platform/tlsclient"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Step is a stage of connecting to a remote system.
type Step string

// The steps, in their order.
const (
	StepSettings   Step = "settings" // only in connection tests
	StepDNS        Step = "DNS"
	StepTCP        Step = "TCP"
	StepTLS        Step = "TLS"
	StepLogin      Step = "login"
	StepPermission Step = "permission"
)

// ErrNoOAuth is the error of [Host.Token] for a connection that does not use OAuth 2.
var ErrNoOAuth = errors.New("security must name a definition of type oauth2")

// StepError names the step at which a connection failed. Err must contain no credential.
type StepError struct {
	Step Step
	Err  error
}

// Error implements error.
func (e *StepError) Error() string { return fmt.Sprintf("%s failed: %v", e.Step, e.Err) }

// Unwrap returns the cause.
func (e *StepError) Unwrap() error { return e.Err }

// AtStep attributes an error to a step, unless it is nil or already names one.
func AtStep(step Step, err error) error {
	if _, named := errors.AsType[*StepError](err); named || err == nil {
		return err
	}
	return &StepError{step, err}
}

// Address returns the host and port of a definition. The default port is tlsPort with
// tls.mode=required, and plainPort otherwise.
func Address(spec *odb.OutgoingSpec, plainPort, tlsPort int) string {
	if spec.TLS.Mode == odb.TLSRequired {
		plainPort = tlsPort
	}
	return net.JoinHostPort(spec.Host, strconv.Itoa(cmp.Or(spec.Port, plainPort)))
}

// DialTCP connects through the address guard. Its error is a [*StepError].
func DialTCP(ctx context.Context, h Host, address string) (net.Conn, error) {
	conn, err := h.Dial(ctx, "tcp", address)
	if _, unresolved := errors.AsType[*net.DNSError](err); unresolved {
		return nil, AtStep(StepDNS, err)
	}
	return conn, AtStep(StepTCP, err)
}

// Tunneled returns a host for [Dial] and [DialTCP] that connects through the definition's proxy.
func Tunneled(h Host) Host { return tunneled{h} }

type tunneled struct{ Host }

// Dial implements [Host].
func (h tunneled) Dial(ctx context.Context, _, address string) (net.Conn, error) {
	return h.Tunnel(ctx, address)
}

// TLSConfig returns the TLS settings of a definition for a server at address.
func TLSConfig(h Host, spec *odb.OutgoingSpec, address string) (*tls.Config, error) {
	config, err := h.TLS(spec.TLS)
	if err != nil {
		return nil, AtStep(StepTLS, err)
	}
	if config.ServerName == "" {
		config.ServerName, _, _ = net.SplitHostPort(address)
	}
	return config, nil
}

// Dial connects as [DialTCP] does. With tls.mode=required, it also completes the TLS handshake
// within connect_timeout.
func Dial(ctx context.Context, h Host, spec *odb.OutgoingSpec, address string) (net.Conn, error) {
	if spec.TLS.Mode != odb.TLSRequired {
		return DialTCP(ctx, h, address)
	}
	config, err := TLSConfig(h, spec, address)
	if err != nil {
		return nil, err
	}
	conn, err := DialTCP(ctx, h, address)
	if err != nil {
		return nil, err
	}
	if limit := spec.ConnectTimeout.Std(); limit > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, limit)
		defer cancel()
	}
	secured := tls.Client(conn, config)
	if err := secured.HandshakeContext(ctx); err != nil {
		_ = conn.Close()
		if _, rejected := errors.AsType[*tls.CertificateVerificationError](err); rejected {
			return nil, AtStep(StepTLS, fmt.Errorf("%w; check tls.ca and tls.server_name", err))
		}
		return nil, AtStep(StepTLS, fmt.Errorf("%w%s", err, cmp.Or(tlsclient.Advice(err), "; check that the server uses TLS on this port, or change tls.mode")))
	}
	return secured, nil
}

// Unavailable returns the error of a call whose remote system cannot be used, and marks the
// connection as down. sent is whether the remote system may have received the request. err
// must contain no credential.
func Unavailable(connection string, sent bool, err error) *Seen {
	return &Seen{Down: true, Err: outgoingFailed(connection, sent, err)}
}

// Rejected returns the error of a call that the remote system received and refused.
func Rejected(connection string, err error) *Seen {
	return &Seen{Err: outgoingFailed(connection, true, err)}
}

func outgoingFailed(connection string, sent bool, err error) *service.Error {
	details := map[string]any{"connection": connection, "sent": sent}
	if failed, ok := errors.AsType[*StepError](err); ok {
		details["step"] = string(failed.Step)
	}
	return &service.Error{
		Code: service.CodeOutgoing, Status: http.StatusBadGateway, Cause: err,
		Message: connection + ": " + err.Error(), Details: details,
	}
}
