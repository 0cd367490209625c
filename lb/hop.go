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

// What nodes tell each other beside a request. The first three are believed from members
// only and taken off whatever comes from others.
const (
	hopClient  = "Signalbox-Hop-Client"  // the client's address and port
	hopTLS     = "Signalbox-Hop-Tls"     // how the client is connected; missing without TLS
	hopWait    = "Signalbox-Hop-Wait"    // milliseconds that the request may wait for its turn
	hopRefused = "Signalbox-Hop-Refused" // in an answer: the request was not looked at, and why
	hopLoad    = "Signalbox-Hop-Load"    // in an answer: other requests in flight there
)

// hopPath is where a member tells how it is.
const hopPath = "/signalbox/hop"

// describe adds what the far side has to know of the client of r.
func describe(fields []upstream.Field, r *http.Request) []upstream.Field {
	fields = append(fields, upstream.Field{Name: hopClient, Value: r.RemoteAddr})
	if r.TLS != nil {
		fields = append(fields, upstream.Field{Name: hopTLS, Value: writeTLS(r.TLS)})
	}
	return fields
}

// restore makes r what it was where the client sent it, and takes out what only members say.
func restore(r *http.Request) error {
	client, facts := r.Header[hopClient], r.Header[hopTLS]
	dropHopHeaders(r.Header)
	if len(client) != 1 || client[0] == "" || len(facts) > 1 {
		return errors.New("the forwarded request does not identify its client")
	}
	r.RemoteAddr, r.TLS = client[0], nil
	if len(facts) == 0 {
		return nil
	}
	var err error
	r.TLS, err = knownTLS(facts[0])
	return err
}

// dropHopHeaders takes out what only members may say.
func dropHopHeaders(h http.Header) {
	delete(h, hopClient)
	delete(h, hopTLS)
	delete(h, hopWait)
}

// waitOf returns how long a request may wait for its turn.
func waitOf(h http.Header) time.Duration {
	said := h[hopWait]
	if len(said) != 1 {
		return 0
	}
	ms, err := strconv.ParseInt(said[0], 10, 32)
	if err != nil {
		return 0
	}
	return time.Duration(ms) * time.Millisecond
}

// hear takes down that the node answers, and the load that it tells, which it takes out.
func (b *Backend) hear(h http.Header, now int64) {
	b.heard.Store(now)
	if v := h[hopLoad]; len(v) == 1 {
		if n, err := strconv.ParseInt(v[0], 10, 64); err == nil {
			b.told.Store(n)
		}
	}
	delete(h, hopLoad)
}

// writeTLS writes what services and allow lists can ask of a TLS connection.
func writeTLS(s *tls.ConnectionState) string {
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
		if size += len(c.Raw); i > 0 && size > maxChain {
			break // who checks the client's own certificate must know the others by itself
		}
		b = base64.RawURLEncoding.AppendEncode(append(b, "&certificate="...), c.Raw)
	}
	if len(s.VerifiedChains) > 0 {
		b = append(b, "&verified=1"...)
	}
	return string(b)
}

// maxChain is how many bytes of certificates go with a request, beside the client's own.
const maxChain = 16 << 10

// told has what was read lately: a client sends many requests by one connection, and its
// certificate takes longer to read than all else of a request.
var (
	told     [64]atomic.Pointer[toldTLS]
	toldSeed = maphash.MakeSeed()
)

type toldTLS struct {
	text  string
	state *tls.ConnectionState // never changed
}

// knownTLS is readTLS for a text that has probably come before.
func knownTLS(text string) (*tls.ConnectionState, error) {
	at := &told[maphash.String(toldSeed, text)%uint64(len(told))]
	if one := at.Load(); one != nil && one.text == text {
		return one.state, nil
	}
	state, err := readTLS(text)
	if err == nil {
		at.Store(&toldTLS{text, state})
	}
	return state, err
}

// readTLS reads what writeTLS wrote.
func readTLS(text string) (*tls.ConnectionState, error) {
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
