package tlsclient

import "strings"

// Advice returns what to try after a failed handshake, starting with "; ", or "" if err is not
// a known failure. It matches text, because crypto/tls exports no types for alerts over TCP.
func Advice(err error) string {
	switch text := err.Error(); {
	case strings.Contains(text, "tls: protocol version not supported"), strings.Contains(text, "tls: server selected unsupported protocol version"):
		return "; the server supports no TLS version between tls.min_version and tls.max_version"
	case strings.Contains(text, "tls: handshake failure"), strings.Contains(text, "tls: insufficient security"):
		return "; the server may require a client certificate (tls.cert and tls.key) or older cipher suites (tls.legacy=true)"
	case strings.Contains(text, "tls: no renegotiation"), strings.Contains(text, "tls: certificate required"):
		return "; the server requests a client certificate: set tls.cert and tls.key"
	case strings.Contains(text, "remote error: tls: bad certificate"), strings.Contains(text, "remote error: tls: unknown certificate"), strings.Contains(text, "remote error: tls: expired certificate"):
		return "; the server rejected the client certificate: check tls.cert"
	case strings.Contains(text, "x509: certificate signed by unknown authority"):
		return "; set tls.ca to the certificate of the server's CA"
	}
	return ""
}
