package otlp

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"signalbox.internal/node/internal/platform/netguard"
	"signalbox.internal/odb"
)

const (
	callTimeout  = 10 * time.Second
	longestAfter = 5 * time.Minute // that a collector may ask to be left alone
	mostAnswer   = 64 << 10
)

// target is a collector, as the definition of the monitoring has it.
type target struct {
	name    string
	spec    []byte
	url     string
	headers http.Header
	secrets []string // what a collector must not echo into the log
	client  *http.Client
}

func (x *Exporter) newTarget(d odb.Named[*odb.MonitoringSpec]) (*target, error) {
	rules := &d.S.Traces
	headers, err := rules.Open(func(pointer string, s odb.Secret) (string, error) { return x.cfg.Open(d.Kind, d.Name, pointer, s) })
	if err != nil {
		return nil, err
	}
	t := &target{name: d.Name, spec: d.Spec, url: rules.Endpoint, headers: http.Header{}}
	for name, value := range headers {
		t.headers.Set(name, value)
		t.remember(value)
	}
	if endpoint, err := url.Parse(t.url); err == nil {
		for _, values := range endpoint.Query() {
			t.remember(strings.Join(values, " "))
		}
	}
	t.headers.Set("Content-Type", "application/x-protobuf")
	t.headers.Set("Content-Encoding", "gzip")
	t.headers.Set("User-Agent", "signalbox/"+x.cfg.Version)
	var allow []netip.Prefix
	for _, text := range rules.Allow {
		p, err := odb.ParsePrefix(text)
		if err != nil {
			return nil, err
		}
		allow = append(allow, p)
	}
	conf := &tls.Config{MinVersion: tls.VersionTLS12, Time: x.cfg.Now}
	if rules.CA != "" {
		conf.RootCAs = x509.NewCertPool()
		conf.RootCAs.AppendCertsFromPEM([]byte(rules.CA))
	}
	t.client = &http.Client{
		Timeout: callTimeout,
		Transport: &http.Transport{ // no Proxy: the environment of the process decides nothing
			DialContext:     (&net.Dialer{Timeout: callTimeout, Control: netguard.Control(allow)}).DialContext,
			TLSClientConfig: conf, ForceAttemptHTTP2: true, MaxIdleConnsPerHost: 1, IdleConnTimeout: time.Minute,
			HTTP2: &http.HTTP2Config{SendPingTimeout: 5 * time.Second, PingTimeout: 3 * time.Second}, // a connection that a NAT box has forgotten closes by nothing else
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }, // the headers are for this collector
	}
	return t, nil
}

// answer is what became of a call.
type answer struct {
	trouble string        // empty: all is well
	again   bool          // another try may help
	after   time.Duration // that the collector wants to be left alone; 0: it does not say
	refused int           // spans that it did not take
}

// call sends the spans once.
func (t *target) call(ctx context.Context, body []byte) answer {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, t.url, bytes.NewReader(body))
	if err != nil {
		return answer{trouble: err.Error(), refused: all}
	}
	r.Header = t.headers.Clone()
	res, err := t.client.Do(r)
	if err != nil {
		if failure, ok := errors.AsType[*url.Error](err); ok {
			err = failure.Err // without the address, whose query may have a key
		}
		return answer{trouble: err.Error(), again: true}
	}
	defer res.Body.Close()
	text, err := io.ReadAll(io.LimitReader(res.Body, mostAnswer))
	kind := res.Header.Get("Content-Type")
	switch res.StatusCode {
	case http.StatusOK, http.StatusAccepted, http.StatusNoContent:
		return read(kind, text)
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return answer{trouble: "it responded with " + res.Status + t.reason(kind, text), again: true, after: pauseOf(res.Header.Get("Retry-After"))}
	}
	if err != nil {
		return answer{trouble: "its response was interrupted: " + err.Error(), again: true}
	}
	return answer{trouble: "it rejected them with " + res.Status + t.reason(kind, text), refused: all}
}

// all is more spans than there are in a call.
const all = mostWaiting

// read reads what a collector says that has taken the call: nothing, or how many spans it
// refuses and why.
func read(kind string, text []byte) answer {
	if kind != "" && !strings.HasPrefix(kind, "application/") && len(text) > 0 {
		return answer{trouble: fmt.Sprintf("the endpoint is not an OTLP collector: it returned %s", kind), refused: all}
	}
	if !strings.HasPrefix(kind, "application/x-protobuf") {
		return answer{}
	}
	partial, _ := field(text, 1)
	_, n := field(partial, 1)
	reason, _ := field(partial, 2)
	if n == 0 {
		return answer{}
	}
	return answer{trouble: fmt.Sprintf("it rejected %d spans: %s", n, reason), refused: int(min(n, all))} //nolint:gosec // it is small
}

// pauseOf reads how long a collector wants to be left alone: seconds, or a date.
func pauseOf(text string) time.Duration {
	if seconds, err := strconv.Atoi(text); err == nil {
		return min(max(0, time.Duration(seconds)*time.Second), longestAfter)
	}
	at, err := http.ParseTime(text)
	if err != nil {
		return 0
	}
	return min(max(0, time.Until(at)), longestAfter)
}

// field returns a field of a message: its bytes, or its number.
func field(message []byte, want protowire.Number) (text []byte, number uint64) {
	for len(message) > 0 {
		num, kind, n := protowire.ConsumeTag(message)
		if n < 0 {
			return nil, 0
		}
		message = message[n:]
		size := protowire.ConsumeFieldValue(num, kind, message)
		if size < 0 {
			return nil, 0
		}
		if num == want && kind == protowire.BytesType {
			text, _ = protowire.ConsumeBytes(message)
			return text, 0
		}
		if num == want && kind == protowire.VarintType {
			number, _ = protowire.ConsumeVarint(message)
			return nil, number
		}
		message = message[size:]
	}
	return nil, 0
}
