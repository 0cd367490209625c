// Package failure gives the errors of networks, TLS, proxies and databases a [base.Cause]. It reads
// error types and driver codes, never texts. Nodes and the desktop app share it.
package failure

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"strconv"

	"signalbox.internal/node/api/base"
	"signalbox.internal/odb/syserr"
)

// Diagnoser is an error that knows its cause. An empty code means that it has none. The method has
// only built-in types, so that packages without imports can implement it.
type Diagnoser interface {
	error
	Diagnose() (code string, params map[string]string)
}

// Classify returns the cause of err, or nil if err is nil or of no known type.
func Classify(err error) *base.Cause {
	if known, ok := errors.AsType[Diagnoser](err); ok {
		if code, params := known.Diagnose(); code != "" {
			return &base.Cause{Code: code, Params: params}
		}
	}
	for _, classify := range []func(error) string{ofProxy, ofDNS, ofTLS, ofSystem} {
		if code := classify(err); code != "" {
			return base.NewCause(code)
		}
	}
	return nil
}

// New returns an error with a text and a cause, which can be nil.
func New(text string, cause *base.Cause) error { return &diagnosed{text, cause} }

// Reword returns an error with another text and the cause of err. It does not wrap err, whose
// text may contain a secret.
func Reword(err error, text string) error { return New(text, Classify(err)) }

type diagnosed struct {
	text  string
	cause *base.Cause
}

// Error implements error.
func (d *diagnosed) Error() string { return d.text }

// Diagnose implements [Diagnoser].
func (d *diagnosed) Diagnose() (code string, params map[string]string) {
	if d.cause == nil {
		return "", nil
	}
	return d.cause.Code, d.cause.Params
}

func has[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}

// operation returns the name of the network operation that failed, if any.
func operation(err error) string {
	if failed, ok := errors.AsType[*net.OpError](err); ok {
		return failed.Op
	}
	return ""
}

func ofProxy(err error) string {
	if operation(err) == "proxyconnect" {
		return base.CauseProxyUnreachable
	}
	return ""
}

func ofDNS(err error) string {
	switch lookup, ok := errors.AsType[*net.DNSError](err); {
	case !ok:
		return ""
	case lookup.IsNotFound:
		return base.CauseHostNotFound
	}
	return base.CauseDNSFailed
}

func ofTLS(err error) string {
	invalid, isInvalid := errors.AsType[x509.CertificateInvalidError](err)
	switch {
	case has[tls.RecordHeaderError](err), errors.Is(err, http.ErrSchemeMismatch):
		return base.CauseTLSNotOffered
	case has[x509.HostnameError](err):
		return base.CauseTLSWrongHost
	case isInvalid && invalid.Reason == x509.Expired:
		return base.CauseTLSExpired
	case isInvalid, has[x509.UnknownAuthorityError](err), has[*tls.CertificateVerificationError](err):
		return base.CauseTLSUntrusted
	case has[tls.AlertError](err), operation(err) == "remote error":
		return base.CauseTLSFailed
	}
	return ""
}

func ofSystem(err error) string {
	network, isNetwork := errors.AsType[net.Error](err)
	switch {
	case syserr.Is(err, syserr.ConnectionRefused):
		return base.CauseConnectionRefused
	case errors.Is(err, context.Canceled), errors.Is(err, net.ErrClosed): // this side has ended it
		return ""
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded), isNetwork && network.Timeout():
		return base.CauseNoResponse
	case operation(err) == "dial":
		return base.CauseHostUnreachable
	case operation(err) != "", syserr.Is(err, syserr.ConnectionReset), errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return base.CauseConnectionLost
	case syserr.Is(err, syserr.DiskFull), syserr.Is(err, syserr.QuotaExceeded):
		return base.CauseDiskFull
	case errors.Is(err, fs.ErrPermission):
		return base.CausePermissionDenied
	}
	return ""
}

// OfStatus returns the cause of an HTTP response that is not a success. Its parameter is the status.
func OfStatus(status int) *base.Cause {
	code := base.CauseRequestRejected
	switch {
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		code = base.CauseCredentialsRejected
	case status == http.StatusTooManyRequests, status >= http.StatusInternalServerError:
		code = base.CauseServerError
	}
	return base.NewCause(code, "status", strconv.Itoa(status))
}
