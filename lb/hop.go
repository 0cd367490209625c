package lb

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"hash/maphash"
	"net/http"
	"net/url"
	"strconv"
	"sync/atomic"
	"time"

	"signalbox.internal/lb/upstream"
)

// Headers that nodes add to forwarded requests and their responses. The request headers are trusted
// only from members and are stripped from all other requests.
const (
	hopClientHeader  = "Signalbox-Hop-Client"  // the client's address and port
	hopTLSHeader     = "Signalbox-Hop-Tls"     // the client's TLS state; absent without TLS
	hopWaitHeader    = "Signalbox-Hop-Wait"    // milliseconds that the request may be queued
	hopRefusedHeader = "Signalbox-Hop-Refused" // in a response: why the node rejected the request unprocessed
	hopLoadHeader    = "Signalbox-Hop-Load"    // in a response: the number of other requests in flight on the node
)

// Headers that the first node adds for whichever node serves the request; see [withArrival].
const (
	hopIDHeader    = "Signalbox-Hop-Id"    // a generated ID, if the correlation ID is the client's
	hopRetryHeader = "Signalbox-Hop-Retry" // another node may have processed the request
)

// healthCheckPath is the URL path at which a node responds to health checks from other nodes.
const healthCheckPath = "/signalbox/hop"

// appendClientFields appends the Signalbox-Hop-* headers that pass the address and TLS state of r's
// client to another node.
func appendClientFields(fields []upstream.Field, r *http.Request) []upstream.Field {
	fields = append(fields, upstream.Field{Name: hopClientHeader, Value: r.RemoteAddr})
	if r.TLS != nil {
		fields = append(fields, upstream.Field{Name: hopTLSHeader, Value: encodeTLS(r.TLS)})
	}
	return fields
}

// restoreClient sets r.RemoteAddr and r.TLS of a forwarded request to those of the original client,
// as given in the Signalbox-Hop-* headers, and removes those headers.
func restoreClient(r *http.Request) error {
	client, tlsInfo := r.Header[hopClientHeader], r.Header[hopTLSHeader]
	dropHopHeaders(r.Header)
	if len(client) != 1 || client[0] == "" || len(tlsInfo) > 1 {
		return errors.New("the forwarded request does not identify its client")
	}
	r.RemoteAddr, r.TLS = client[0], nil
	if len(tlsInfo) == 0 {
		return nil
	}
	var err error
	r.TLS, err = decodeTLSCached(tlsInfo[0])
	return err
}

// dropHopHeaders removes the Signalbox-Hop-* request headers, which only cluster members may set.
func dropHopHeaders(h http.Header) {
	delete(h, hopClientHeader)
	delete(h, hopTLSHeader)
	delete(h, hopWaitHeader)
}

// parseHopWait returns how long a forwarded request may be queued according to its
// Signalbox-Hop-Wait header, or 0 if the header is missing or malformed.
func parseHopWait(h http.Header) time.Duration {
	values := h[hopWaitHeader]
	if len(values) != 1 {
		return 0
	}
	ms, err := strconv.ParseInt(values[0], 10, 32)
	if err != nil {
		return 0
	}
	return time.Duration(ms) * time.Millisecond
}

// recordResponse records the time of a response from the node and the load reported in its
// Signalbox-Hop-Load header, which it removes from h.
func (b *Backend) recordResponse(h http.Header, now int64) {
	b.heard.Store(now)
	if v := h[hopLoadHeader]; len(v) == 1 {
		if n, err := strconv.ParseInt(v[0], 10, 64); err == nil {
			b.told.Store(n)
		}
	}
	delete(h, hopLoadHeader)
}

// encodeTLS encodes, as a URL query string, the parts of a TLS state that services and allow lists
// use.
func encodeTLS(s *tls.ConnectionState) string {
	b := strconv.AppendUint(append(make([]byte, 0, 64), "version="...), uint64(s.Version), 10)
	b = strconv.AppendUint(append(b, "&cipher="...), uint64(s.CipherSuite), 10)
	if s.ServerName != "" {
		b = append(append(b, "&name="...), url.QueryEscape(s.ServerName)...)
	}
	if s.NegotiatedProtocol != "" {
		b = append(append(b, "&protocol="...), url.QueryEscape(s.NegotiatedProtocol)...)
	}
	size := 0
	for i, c := range s.PeerCertificates {
		if size += len(c.Raw); i > 0 && size > maxChainBytes {
			break // a verifier must already have the rest of the chain
		}
		b = base64.RawURLEncoding.AppendEncode(append(b, "&certificate="...), c.Raw)
	}
	if len(s.VerifiedChains) > 0 {
		b = append(b, "&verified=1"...)
	}
	return string(b)
}

// maxChainBytes limits the forwarded certificate chain. The leaf is always sent.
const maxChainBytes = 16 << 10

// tlsCache holds recently decoded TLS states. A client sends many requests per connection, and
// parsing its certificate costs more than the rest of a request.
var (
	tlsCache     [64]atomic.Pointer[tlsCacheEntry]
	tlsCacheSeed = maphash.MakeSeed()
)

// tlsCacheEntry pairs an encoded TLS state with its decoded form.
type tlsCacheEntry struct {
	text  string
	state *tls.ConnectionState // immutable
}

// decodeTLSCached is decodeTLS with a cache.
func decodeTLSCached(text string) (*tls.ConnectionState, error) {
	slot := &tlsCache[maphash.String(tlsCacheSeed, text)%uint64(len(tlsCache))]
	if entry := slot.Load(); entry != nil && entry.text == text {
		return entry.state, nil
	}
	state, err := decodeTLS(text)
	if err == nil {
		slot.Store(&tlsCacheEntry{text, state})
	}
	return state, err
}

// decodeTLS is the inverse of encodeTLS.
func decodeTLS(text string) (*tls.ConnectionState, error) {
	v, err := url.ParseQuery(text)
	if err != nil {
		return nil, err
	}
	version, err := strconv.ParseUint(v.Get("version"), 10, 16)
	if err != nil {
		return nil, err
	}
	cipher, err := strconv.ParseUint(v.Get("cipher"), 10, 16)
	if err != nil {
		return nil, err
	}
	s := &tls.ConnectionState{
		HandshakeComplete: true, Version: uint16(version), CipherSuite: uint16(cipher),
		ServerName: v.Get("name"), NegotiatedProtocol: v.Get("protocol"),
	}
	for _, text := range v["certificate"] {
		der, err := base64.RawURLEncoding.DecodeString(text)
		if err != nil {
			return nil, err
		}
		cert, err := x509.ParseCertificate(der)
		if err != nil {
			return nil, err
		}
		s.PeerCertificates = append(s.PeerCertificates, cert)
	}
	if v.Get("verified") != "" && len(s.PeerCertificates) > 0 {
		s.VerifiedChains = [][]*x509.Certificate{s.PeerCertificates}
	}
	return s, nil
}
