package acme

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"signalbox.internal/node/internal/platform/httpproxy"
	"signalbox.internal/node/internal/platform/httptransport"
	"signalbox.internal/node/internal/platform/tlsclient"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textfile"
)

const (
	requestTimeout = 30 * time.Second
	maxResponse    = 1 << 20
	// One attempt sends at most baseRequests, and requestsPerHost for each host.
	baseRequests    = 400
	requestsPerHost = 20
	// clockTolerance is the difference from the CA's clock that latency can explain.
	clockTolerance = 5 * time.Second
)

var errThrottled = errors.New("the CA has asked for a pause")

// transport limits the requests of one attempt, and records what the library does not report. It is not safe
// for concurrent use.
type transport struct {
	next      *http.Transport
	now       func() time.Time
	onOffset  func(time.Duration) // receives the difference between the CA's clock and now
	remaining int

	status     int // of the last response
	throttled  bool
	retryAfter time.Duration // of the last error response
	pollAfter  time.Duration // Retry-After of the last response
}

func (m *Manager) newTransport(d definition) (*transport, error) {
	opener := func(pointer string) func(odb.Secret) (string, error) {
		return func(secret odb.Secret) (string, error) {
			text, err := m.cfg.Secrets.Open(d.Kind, d.Name, pointer, secret)
			return textfile.TrimEnd(text), err // the files of this kind are read verbatim
		}
	}
	rules := d.S.ACME
	allow, err := httptransport.ParseAllow(rules.Allow)
	if err != nil {
		return nil, err
	}
	config, err := tlsclient.Config(rules.TLS, m.cfg.Now, opener("/acme/tls/key"))
	if err != nil {
		return nil, err
	}
	next := httptransport.New(httptransport.Config{
		Allow: allow, TLS: config, Timeout: requestTimeout, MaxHeaderBytes: 256 << 10, MaxIdle: 1, IdleTimeout: requestTimeout,
	})
	t := &transport{next: next, now: m.cfg.Now, remaining: baseRequests + requestsPerHost*len(rules.Hosts)}
	t.onOffset = func(offset time.Duration) {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.worker(d.ID).offset = offset
	}
	return t, httpproxy.Use(next, rules.Proxy, allow, opener("/acme/proxy/password"))
}

// RoundTrip implements [http.RoundTripper]. After a request for a pause, it sends nothing more.
func (t *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	t.remaining--
	switch {
	case t.throttled:
		return nil, errThrottled
	case t.remaining < 0:
		return nil, errors.New("the order needs too many requests")
	case r.URL.Scheme != "https":
		return nil, fmt.Errorf("the CA refers to a URL without TLS: %.200s", r.URL.Redacted())
	}
	t.status = 0
	response, err := t.next.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	t.status = response.StatusCode
	now := t.now()
	if date, err := http.ParseTime(response.Header.Get("Date")); err == nil && response.Header.Get("Age") == "" { // not from a cache
		offset := date.Sub(now)
		if offset.Abs() < clockTolerance {
			offset = 0
		}
		t.onOffset(offset)
		now = now.Add(offset)
	}
	t.pollAfter = parseRetryAfter(response.Header.Get("Retry-After"), now)
	if t.status >= http.StatusBadRequest {
		t.retryAfter = t.pollAfter
		t.throttled = t.status == http.StatusTooManyRequests || t.status == http.StatusServiceUnavailable && t.retryAfter > 0
	}
	response.Body = http.MaxBytesReader(nil, response.Body, maxResponse)
	return response, nil
}

// parseRetryAfter returns at most [maxWait], and 0 for a missing or invalid header.
func parseRetryAfter(header string, now time.Time) time.Duration {
	if seconds, err := strconv.ParseUint(header, 10, 64); err == nil {
		return time.Duration(min(seconds, uint64(maxWait/time.Second))) * time.Second
	}
	if at, err := http.ParseTime(header); err == nil {
		return min(max(at.Sub(now), 0), maxWait)
	}
	return 0
}
