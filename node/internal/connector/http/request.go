package http

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/net/http/httpguts"

	"signalbox.internal/node/internal/platform/webhook"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// retry says when a failed request is sent again.
type retry int

// The rules of retries.
const (
	retryIfSafe retry = iota // idempotent methods, and others when nothing was sent
	retryNever               // one attempt
	retryKeyed               // as retryIfSafe, and also POST and PATCH, which must carry an Idempotency-Key
)

// request is a call of an HTTP connection.
type request struct {
	Method      string            // empty means GET, or POST when there is a body
	Path        string            // below the definition's URL, or a link to there; may have a query
	Params      map[string]string // of {name} in the URL and the path
	EmptyParams bool              // they can be empty
	Query       url.Values        // over the definition's; an empty list takes one out
	Header      map[string]string // over the definition's
	Body        []byte            // nil sends none
	Stream      *io.SectionReader // the body instead of Body
	Spool       *service.Blobs    // if set, receives the response body
	ContentType string            // of the body
	Timeout     time.Duration     // of the whole call; 0 leaves it to ctx and the definition
	Retry       retry
	Idempotent  bool   // may be repeated regardless of its method
	InOnce      bool   // a PUT or DELETE inside ctx.once
	KeepMethod  bool   // a redirect that would change the method is the response
	Described   bool   // its span already has a target
	CID         string // sent on as X-Correlation-ID
	NoteEffect  func() // see [service.Call.NoteUnknownEffect]; may be nil
}

// plan is a request that has been checked and can be sent many times.
type plan struct {
	method string
	url    *url.URL
	header http.Header
	host   string
	body   []byte
	stream *io.SectionReader
	spool  *service.Blobs
	reads  bool // its method is safe, and nothing can override it
	safe   bool // may be sent again although it may have arrived
	once   bool // never more than one attempt

	lossIsFinal bool // although safe, it is not repeated if its response is lost
	keepMethod  bool
	onlyFetches bool           // it is a call that delivers nothing, so another origin can respond to it
	cookies     http.CookieJar // nil sends no stored cookies
	deliveryID  string         // of a signed request, in every attempt
}

var methodText = regexp.MustCompile(`^[A-Z][A-Z_-]{0,19}$`)

// managed are the headers that belong to the transport.
func managed(name string) bool {
	return strings.HasPrefix(name, "Proxy-") || slices.Contains([]string{
		"Connection", "Keep-Alive", "Te", "Trailer", "Transfer-Encoding", "Upgrade", "Content-Length", "Accept-Encoding", "Expect",
	}, name)
}

// plan checks a request.
func (h *link) plan(ctx context.Context, r request) (plan, error) {
	p := plan{method: r.Method, body: r.Body, stream: r.Stream, spool: r.Spool, header: h.header.Clone(), host: h.host, once: r.Retry == retryNever}
	p.keepMethod, p.cookies = r.KeepMethod, h.cookies
	if h.present != nil {
		p.deliveryID = odb.NewID()
	}
	if p.method == "" {
		p.method = http.MethodGet
		if r.Body != nil || r.Stream != nil {
			p.method = http.MethodPost
		}
	}
	if !methodText.MatchString(p.method) || p.method == http.MethodConnect || p.method == http.MethodTrace {
		return plan{}, fmt.Errorf("the method %q is not allowed", p.method)
	}
	base := h.base
	base.emptyParams = r.EmptyParams
	var err error
	if p.url, err = base.build(r.Path, r.Params, r.Query); err != nil {
		return plan{}, err
	}
	if r.ContentType != "" {
		if err := setHeader(p.header, "Content-Type", r.ContentType); err != nil {
			return plan{}, err
		}
	}
	for name, value := range r.Header {
		name = http.CanonicalHeaderKey(name)
		if name == "Host" {
			return plan{}, fmt.Errorf("the Host header can be set only in the definition")
		}
		if name == "Cookie" { // the service has its own session
			p.cookies = nil
		}
		if err := setHeader(p.header, name, value); err != nil {
			return plan{}, err
		}
	}
	if r.CID != "" && p.header.Get("X-Correlation-Id") == "" {
		p.header.Set("X-Correlation-Id", r.CID)
	}
	trace.Tell(ctx, p.header)
	trace.SetMethod(ctx, p.method)
	if !r.Described {
		target, template := r.describe(ctx, h.base, p.method)
		trace.SetTargetWithTemplate(ctx, target, template)
	}
	overridden := effect.OverridesMethod(p.header, p.url.RawQuery)
	p.reads = r.Stream == nil && effect.RequestReads(p.method, p.header, p.url.RawQuery, r.Body)
	p.onlyFetches = p.reads && r.Body == nil && p.header.Get("Idempotency-Key") == ""
	p.safe = r.Idempotent || !overridden && slices.Contains([]string{"GET", "HEAD", "OPTIONS", "PUT", "DELETE"}, p.method)
	p.lossIsFinal = r.InOnce && r.Retry != retryKeyed
	if r.Retry == retryKeyed && !p.safe {
		if p.header.Get("Idempotency-Key") == "" && p.header.Get("X-Idempotency-Key") == "" {
			return plan{}, fmt.Errorf("retrying %s requires an Idempotency-Key header, so that the remote system can detect duplicates", p.method)
		}
		p.safe = true
	}
	return p, nil
}

// setHeader puts a checked header into header.
func setHeader(header http.Header, name, value string) error {
	switch {
	case !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value):
		return fmt.Errorf("invalid header %q", name)
	case managed(name):
		return fmt.Errorf("the header %s cannot be set: it is managed by the connection", name)
	}
	header.Set(name, value)
	return nil
}

// attemptTrace tells how an attempt went out.
type attemptTrace struct {
	sent atomic.Bool // there was a connection to send it on
	used atomic.Bool // and it was not a new one

	seeOther bool // the status 303 has shown that the request was processed
}

// request makes the next attempt's request, which notes its trace.
func (h *link) request(ctx context.Context, p plan, trace *attemptTrace) (*http.Request, error) {
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(info httptrace.GotConnInfo) {
		trace.sent.Store(true)
		trace.used.Store(info.Reused)
	}})
	var body io.Reader
	if p.body != nil {
		body = bytes.NewReader(p.body)
	}
	r, err := http.NewRequestWithContext(webhook.WithID(ctx, p.deliveryID), p.method, p.url.String(), body)
	if err != nil {
		return nil, fmt.Errorf("build the request: %w", err)
	}
	if p.stream != nil {
		setStream(r, p.stream)
	}
	r.Header, r.Host = p.header.Clone(), p.host
	if p.spool != nil && p.method != http.MethodHead && r.Header.Get("Range") == "" {
		r.Header.Set("Accept-Encoding", "gzip") // otherwise net/http also decompresses a gzip file
	}
	if action, ok := r.Header["Soapaction"]; ok {
		delete(r.Header, "Soapaction")
		r.Header["SOAPAction"] = action //nolint:staticcheck // some servers match this name case-sensitively
	}
	if h.present != nil {
		if err := h.present(r); err != nil {
			return nil, h.credentialFailure(err)
		}
	}
	return r, nil
}
