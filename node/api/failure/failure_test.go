package failure_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/netip"
	"testing"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/platform/httpproxy"
	"signalbox.internal/node/internal/platform/netguard"
	"signalbox.internal/node/internal/platform/sshpin"
	"signalbox.internal/odb/syserr"
)

func codeOf(cause *base.Cause) string {
	if cause == nil {
		return ""
	}
	return cause.Code
}

func TestClassify(t *testing.T) {
	t.Parallel()
	dial := func(err error) error { return &net.OpError{Op: "dial", Err: err} }
	verify := func(err error) error { return &tls.CertificateVerificationError{Err: err} }
	blocked := &netguard.Error{Addr: netip.MustParseAddr("::ffff:127.0.0.1"), Kind: "loopback"}
	for name, tc := range map[string]struct {
		err  error
		want string
	}{
		"refused":           {dial(syserr.ConnectionRefused.Err()), base.CauseConnectionRefused},
		"no route":          {dial(errors.New("any")), base.CauseHostUnreachable},
		"timeout":           {dial(context.DeadlineExceeded), base.CauseNoResponse},
		"canceled":          {dial(context.Canceled), ""},
		"reset":             {&net.OpError{Op: "read", Err: syserr.ConnectionReset.Err()}, base.CauseConnectionLost},
		"closed":            {io.ErrUnexpectedEOF, base.CauseConnectionLost},
		"unknown host":      {dial(&net.DNSError{IsNotFound: true}), base.CauseHostNotFound},
		"silent resolver":   {dial(&net.DNSError{IsTimeout: true}), base.CauseDNSFailed},
		"private":           {dial(blocked), base.CauseAddressBlocked},
		"never offered":     {dial(&netguard.Error{Kind: "link-local"}), base.CauseAddressReserved},
		"plain port":        {tls.RecordHeaderError{}, base.CauseTLSNotOffered},
		"unknown CA":        {verify(x509.UnknownAuthorityError{}), base.CauseTLSUntrusted},
		"other name":        {verify(x509.HostnameError{Certificate: new(x509.Certificate)}), base.CauseTLSWrongHost},
		"expired":           {verify(x509.CertificateInvalidError{Reason: x509.Expired}), base.CauseTLSExpired},
		"alert":             {&net.OpError{Op: "remote error", Err: errors.New("any")}, base.CauseTLSFailed},
		"host key":          {&sshpin.MismatchError{}, base.CauseHostKeyChanged},
		"proxy is down":     {&net.OpError{Op: "proxyconnect", Err: dial(syserr.ConnectionRefused.Err())}, base.CauseProxyUnreachable},
		"proxy login":       {&httpproxy.RefusedError{Status: 407}, base.CauseProxyLogin},
		"proxy policy":      {&httpproxy.RefusedError{Status: 403}, base.CauseProxyRejected},
		"full disk":         {&fs.PathError{Err: syserr.DiskFull.Err()}, base.CauseDiskFull},
		"permission":        {fs.ErrPermission, base.CausePermissionDenied},
		"only a known text": {errors.New("dial tcp: connection refused"), ""},
	} {
		wrapped := fmt.Errorf("open erp: %w", tc.err)
		for _, err := range []error{wrapped, failure.Reword(wrapped, "redacted")} {
			if got := codeOf(failure.Classify(err)); got != tc.want {
				t.Errorf("%s: got %q for %q, want %q", name, got, err, tc.want)
			}
		}
	}
	if got := failure.Classify(blocked).Params["address"]; got != "127.0.0.1" {
		t.Errorf("got the address %q, want 127.0.0.1", got)
	}
	if failure.Classify(nil) != nil || errors.Is(failure.Reword(io.EOF, "redacted"), io.EOF) {
		t.Error("nil has a cause, or a reworded error exposes the original")
	}
}

func TestDatabaseCodesDependOnTheDriver(t *testing.T) {
	t.Parallel()
	for response, want := range map[failure.Database]string{
		{Driver: "postgres", SQLState: "42P01"}:                    base.CauseTableMissing,
		{Driver: "postgres", SQLState: "57P03", Unavailable: true}: base.CauseDatabaseUnavailable,
		{Driver: "mysql", Number: 1045}:                            "",
		{Driver: "oracle", Number: 1045}:                           base.CausePermissionDenied,
		{Driver: "oracle", Number: 12514, Unavailable: true}:       base.CauseDatabaseMissing,
		{Driver: "sqlite", Number: 2067, Constraint: "unique"}:     base.CauseDuplicateKey,
	} {
		if got := codeOf(response.Cause()); got != want {
			t.Errorf("%+v: got %q, want %q", response, got, want)
		}
	}
}
