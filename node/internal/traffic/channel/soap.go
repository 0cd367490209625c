package channel

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"strings"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/soap"
	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// PasswordAuthenticator checks the credentials of WS-Security UsernameTokens. [*security.Manager]
// implements it.
type PasswordAuthenticator interface {
	// AuthenticatePassword looks for user in the named security definitions, and returns the identity
	// if matches accepts the stored password.
	AuthenticatePassword(definitions []string, user string, matches func(password string) bool) (*security.Identity, error)
}

// soapExchange is the SOAP-specific state of a request. If a request has this state, its failures
// are sent as SOAP faults.
type soapExchange struct {
	version soap.Version
	request *soap.Request // nil until the operation is known
	code    string        // fault code; empty derives it from the status
	// parsed means that the body was received as an envelope. Later failures have the HTTP status
	// that SOAP prescribes; earlier ones retain their own.
	parsed   bool
	badToken bool // the UsernameToken was rejected
}

// usesUsernameToken reports whether the caller authenticates with a UsernameToken in the SOAP
// envelope instead of with HTTP headers.
func (x *exchange) usesUsernameToken() bool {
	return x.soap != nil && x.e.spec.SOAP.UsernameToken != odb.TokenNone
}

// serveSOAP handles a request to a channel with body=soap.
func (x *exchange) serveSOAP(ctx context.Context, pathSegments []string) {
	if x.r.Method != http.MethodPost {
		x.serveWSDL(ctx)
		return
	}
	x.soap = &soapExchange{version: soap.VersionOf(x.r.Header.Get("Content-Type"))}
	p := x.admit(ctx)
	if p == nil {
		x.describe(pathSegments)
		x.startCapture()
		span := x.noted.BeginAt(trace.Root, x.admitted, trace.Input)
		p = x.inputSOAP(ctx)
		x.noted.End(span, traceErrorOf(p))
	}
	if p != nil {
		x.fail(p)
		return
	}
	x.call.Exchange, x.call.Deadline = x.noted, x.start.Add(x.e.timeout)
	if out, ok := x.invoke(ctx); ok {
		x.respondSOAP(ctx, out)
	}
}

// inputSOAP reads and parses the SOAP envelope, checks its UsernameToken if the channel requires
// one, and builds the service's input.
func (x *exchange) inputSOAP(ctx context.Context) *problem.Doc {
	if _, p := x.readQuery(); p != nil {
		return p
	}
	m, p := x.readEnvelope(ctx)
	if p == nil {
		p = x.reserveMemoryIfLarge(ctx, payload.XMLMemory(m.Text))
	}
	if p != nil {
		return p
	}
	x.soap.parsed = true
	err := m.Parse()
	x.soap.version = cmp.Or(m.Version, x.soap.version)
	if x.usesUsernameToken() {
		if err != nil { // the body is not stored, because resending it would bypass authentication
			return x.soapProblem(ctx, err)
		}
		if p := x.authenticateToken(ctx, m); p != nil {
			return p
		}
	}
	if err == nil {
		x.soap.request, err = x.e.soap.Request(m, x.r.Header.Get("Soapaction"), x.call.Blobs)
	}
	if err == nil {
		r := x.soap.request
		info, _ := x.m.services.Get(r.Service)
		x.call.Service, x.info.SOAP = r.Service, r.Info
		x.call.Input, err = r.Input(x.e.soap.Shape(r.Service, info.Input))
	}
	if err == nil {
		x.capture.setEnvelope(m)
		return nil
	}
	if text := m.Storable(); text != nil && x.noted != nil {
		x.noted.Input, x.noted.InputType = text, x.soap.version.ContentType(m.Action)
	}
	return x.soapProblem(ctx, err)
}

// readEnvelope reads the request body, plain or multipart, as a SOAP message without parsing its
// XML.
func (x *exchange) readEnvelope(ctx context.Context) (m *soap.Message, p *problem.Doc) {
	contentType := x.r.Header.Get("Content-Type")
	if soap.IsMultipart(contentType) {
		p = x.streamUpload(func(body io.Reader) (*problem.Doc, error) {
			var err error
			m, err = soap.Read(ctx, body, contentType, x.call.Blobs)
			if _, described := errors.AsType[*soap.Error](err); described {
				return x.soapProblem(ctx, err), nil
			}
			return nil, err
		})
		if p != nil {
			return nil, p
		}
		return m, x.reserveBodyMemory(ctx, x.e.soap.Resident(m), payload.XML)
	}
	if contentType != "" && payload.MediaOf(contentType, payload.XML).Kind == "" {
		return nil, x.unsupported()
	}
	body, p := x.readBody(payload.Media{Kind: payload.XML}) //nolint:contextcheck // it uses the request's context
	return soap.NewMessage(body, contentType), p
}

// soapProblem converts an error from decoding a SOAP request to a problem, and records the fault
// code to send.
func (x *exchange) soapProblem(ctx context.Context, err error) *problem.Doc {
	e, ok := errors.AsType[*soap.Error](err)
	switch {
	case !ok:
		return x.serviceProblem(ctx, err)
	case e.TooLarge:
		return &problem.Doc{Status: http.StatusRequestEntityTooLarge, Code: codeTooLarge, Detail: e.Error()}
	case e.Code == soap.VersionMismatch:
		x.soap.version = soap.V11
	}
	x.soap.code = e.Code
	return malformed(e.Error())
}

// authenticateToken authenticates the caller by the UsernameToken in m. It also applies a per-user
// rate limit and rejects reused nonces.
func (x *exchange) authenticateToken(ctx context.Context, m *soap.Message) *problem.Doc {
	reject := func(err error) *problem.Doc {
		x.soap.badToken = true
		return &problem.Doc{Status: http.StatusUnauthorized, Code: security.CodeUnknown, Detail: err.Error()}
	}
	passwords, ok := x.m.security.(PasswordAuthenticator)
	if !ok {
		return x.unauthenticated(ctx, errors.New("the authenticator cannot check UsernameTokens"))
	}
	now := x.m.now()
	token, err := m.Token(&x.e.spec.SOAP, now)
	if err != nil {
		return reject(err)
	}
	id, err := passwords.AuthenticatePassword(x.e.spec.Security, token.Username, token.Matches)
	if err != nil {
		p := x.unauthenticated(ctx, err)
		x.soap.badToken = p.Status == http.StatusUnauthorized
		return p
	}
	x.user = service.User{Security: id.Security, Name: id.Name}
	x.call.User = &x.user
	if l := x.e.limiter; l != nil && x.e.spec.RateLimit.By == "user" {
		if wait, ok := l.take(l.key(x.user.Name, x.user.Security, clientOf(x.r.RemoteAddr)), now); !ok {
			x.soap.parsed = false
			return &problem.Doc{Status: http.StatusTooManyRequests, Code: codeRate, Detail: "rate limit exceeded", RetryAfter: wait}
		}
	}
	switch err := x.m.nonces.Use(token, now); {
	case errors.Is(err, soap.ErrNoncesFull):
		return &problem.Doc{Status: http.StatusServiceUnavailable, Code: codeMemory, Detail: err.Error(), RetryAfter: spoolRetryAfter}
	case err != nil:
		return reject(err)
	}
	return nil
}

// respondSOAP sends the service's output in an envelope. Raw bytes from the service are sent unchanged.
func (x *exchange) respondSOAP(ctx context.Context, out []byte) {
	reply := &x.call.Reply
	switch {
	case reply.Raw != nil || reply.Blob != nil:
	case x.soap.request.OneWay():
		reply.Status, reply.Raw, reply.ContentType = http.StatusAccepted, []byte{}, x.soap.version.ContentType("")
	default:
		p, err := x.e.soap.Response(ctx, x.soap.request, out, x.call.Blobs)
		if err != nil {
			x.badAnswer(ctx, err.Error())
			return
		}
		reply.Raw, reply.Blob, reply.ContentType = p.Bytes, p.Blob, p.ContentType
		defer func() { reply.Raw, reply.Blob, reply.ContentType = nil, nil, "" }() // the message log stores the JSON output
	}
	x.answer(ctx, out)
}

// failSOAP sends problem p to the client as a SOAP fault.
func (x *exchange) failSOAP(p *problem.Doc) {
	s := x.soap
	f := soap.Failure{Code: cmp.Or(s.code, soap.Receiver), Message: p.Detail, Error: p.Code, CID: x.call.CID, Details: p.Details, Unauthenticated: s.badToken}
	if s.code == "" && p.Status < http.StatusInternalServerError {
		f.Code = soap.Sender
	}
	if len(p.Errors) > 0 {
		f.Details = map[string]any{"errors": p.Errors}
		f.Message = "the input is invalid: " + strings.TrimSpace(p.Errors[0].Pointer+" "+p.Errors[0].Message)
	}
	body, err := x.e.soap.Fault(s.version, s.request, f, x.call.Blobs)
	if err != nil {
		x.m.log.Warn("cannot write the details of a SOAP fault", "channel", x.e.name, "service", x.call.Service, "cid", x.call.CID, "error", err)
	}
	sent := *p
	switch {
	case !s.parsed:
	case s.version == soap.V12 && f.Code == soap.Sender:
		sent.Status = http.StatusBadRequest
	default:
		sent.Status = http.StatusInternalServerError
	}
	x.m.count(p.Code)
	problem.WriteAs(x.w, x.r, sent, s.version.ContentType(""), body)
}
