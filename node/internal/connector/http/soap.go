package http

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/payload/soap"
	"signalbox.internal/node/internal/platform/redact"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

const soapOp = "soap.call"

var envelopeTag = regexp.MustCompile(`[<:]Envelope[\s>]`)

// soapCall holds the arguments of soap.call.
type soapCall struct {
	connector.On
	Operation   string            `json:"operation" help:"Name of the operation in the WSDL. Without a WSDL, the name of the body element, as {namespace}name."`
	Body        json.RawMessage   `json:"body" help:"Content of the request. Without an operation, its properties are the elements of the SOAP body."`
	XML         *string           `json:"xml" help:"Content of the SOAP body as XML text, instead of body."`
	Action      *string           `json:"action" help:"SOAP action. Defaults to that of the operation or the connection."`
	Headers     json.RawMessage   `json:"headers" help:"SOAP headers by element name. A header that the WSDL does not declare is named {namespace}name."`
	HTTPHeaders map[string]string `json:"http_headers" help:"Additional HTTP headers."`
	Idempotent  bool              `json:"idempotent" help:"The operation can safely run twice, so it is retried even if the request may have arrived."`
	TimeoutMS   int64             `json:"timeout_ms" help:"Time limit in milliseconds for the call, including retries."`

	call soap.Call
}

// soapResponse is the result of soap.call.
type soapResponse struct {
	Status  int             `json:"status" help:"HTTP status."`
	Body    json.RawMessage `json:"body" help:"Content of the response; null for a one-way operation."`
	Headers json.RawMessage `json:"headers" help:"SOAP headers by local name."`
	XML     string          `json:"xml,omitempty" help:"The response envelope, if the call used xml."`

	HTTPHeaders map[string]string `json:"http_headers,omitempty" help:"HTTP headers by lowercase name. Each cookie in set-cookie has its own line."`
	Warnings    []string          `json:"warnings,omitempty" help:"The invalid characters that were repaired in the response."`
	Attachments []soapAttachment  `json:"attachments,omitempty" help:"The MIME parts whose content is not in body or headers."`
}

// soapAttachment gives the type its name in the generated SDKs.
type soapAttachment service.SOAPAttachment

// Read implements [connector.Reader].
func (a *soapCall) Read(operation string) error {
	decode := func(raw json.RawMessage) (any, error) {
		if len(raw) == 0 {
			return nil, nil
		}
		return ordered.Decode(raw)
	}
	body, bodyErr := decode(a.Body)
	headers, headersErr := decode(a.Headers)
	a.call = soap.Call{Operation: a.Operation, Action: a.Action, Body: body, XML: a.XML, Headers: headers}
	err := errors.Join(bodyErr, headersErr)
	switch {
	case body != nil && a.XML != nil:
		err = errors.New("only one of body and xml can be set")
	case a.TimeoutMS < 0 || a.TimeoutMS > (24*time.Hour).Milliseconds():
		err = fmt.Errorf("timeout_ms is %d; expected a positive number of milliseconds, up to one day", a.TimeoutMS)
	}
	if err != nil {
		return connector.WrongArgs(operation, a.Connection, err)
	}
	return nil
}

// soapLink holds the SOAP settings of a link.
type soapLink struct {
	*soap.Client
	password func() (string, error) // opened for each call, because it may be stored outside the ODB
}

func openSOAP(spec *odb.OutgoingSpec, host connector.Host) (soapLink, error) {
	client, err := soap.NewClient(&spec.SOAP)
	if err != nil {
		return soapLink{}, fmt.Errorf("read soap.wsdl: %w", err)
	}
	l := soapLink{client, func() (string, error) {
		if spec.SOAP.Password.IsZero() {
			return "", nil
		}
		return host.Secret("/soap/password", spec.SOAP.Password)
	}}
	if _, err := l.password(); err != nil {
		return soapLink{}, fmt.Errorf("read soap.password: %w", err)
	}
	return l, nil
}

// rejectsPing reports whether a status is how SOAP servers respond to a request without an envelope.
func (h *link) rejectsPing(status int) bool {
	return h.spec.SOAP.InUse() && h.spec.PingPath == "" && (status == http.StatusInternalServerError || status == http.StatusNotImplemented)
}

func callSOAP(ctx context.Context, l *link, c *service.Call, a *soapCall) (soapResponse, error) {
	call := a.call
	call.Now, call.Blobs = time.Now(), c.Blobs
	var err error
	if call.Password, err = l.soap.password(); err != nil {
		return soapResponse{}, connector.Unavailable(l.name, false, fmt.Errorf("read soap.password: %w", err))
	}
	p, action, err := l.soap.Request(ctx, call)
	if _, known := errors.AsType[*service.Error](err); known || err != nil && ctx.Err() != nil {
		return soapResponse{}, err
	}
	if err != nil {
		return soapResponse{}, connector.WrongArgs(soapOp, l.name, err)
	}
	r := request{
		Method: http.MethodPost, Header: map[string]string{}, Body: p.Bytes, ContentType: p.ContentType, Idempotent: a.Idempotent, Described: true, KeepMethod: true,
		Timeout: time.Duration(a.TimeoutMS) * time.Millisecond, CID: c.CID, NoteEffect: c.NoteUnknownEffect,
	}
	if l.soap.Version == soap.V11 {
		r.Header["Soapaction"] = `"` + action + `"`
	}
	for name, value := range a.HTTPHeaders {
		r.Header[http.CanonicalHeaderKey(name)] = value
	}
	if p.Blob != nil {
		defer c.Blobs.Release(*p.Blob)
		if r.Stream, err = c.Blobs.Open(*p.Blob); err != nil {
			return soapResponse{}, err
		}
		r.Spool = c.Blobs
	}
	received, err := l.do(ctx, r)
	if err != nil {
		return soapResponse{}, err
	}
	body := io.NewSectionReader(bytes.NewReader(received.Body), 0, int64(len(received.Body)))
	if received.Blob != nil {
		defer c.Blobs.Release(*received.Blob)
		if body, err = c.Blobs.Open(*received.Blob); err != nil {
			return soapResponse{}, err
		}
	}
	out, err := l.readSOAP(ctx, call, received, body)
	if err != nil {
		return soapResponse{}, l.soapFailure(call, received, err)
	}
	return out, nil
}

func (h *link) readSOAP(ctx context.Context, call soap.Call, received response, body *io.SectionReader) (soapResponse, error) {
	out, success := soapResponse{Status: received.Status, Body: json.RawMessage("null"), Headers: json.RawMessage("{}")}, received.Status/100 == 2
	out.HTTPHeaders = make(map[string]string, len(received.Header))
	for name := range received.Header {
		out.HTTPHeaders[strings.ToLower(name)] = received.headerText(name)
	}
	if body.Size() == 0 {
		if success && (received.Status != http.StatusOK || !h.soap.ExpectsResponse(call.Operation)) {
			return out, nil
		}
		return out, errors.New("the body is empty")
	}
	m, err := soap.Read(ctx, body, received.Header.Get("Content-Type"), call.Blobs)
	if err != nil {
		return out, err
	}
	if out.Warnings, err = m.ParseResponse(!success); err != nil {
		return out, err
	}
	value, headers, err := h.soap.Response(call, m)
	switch {
	case err != nil:
		return out, err
	case !success:
		return out, errors.New("the envelope contains no fault")
	case call.XML != nil:
		out.XML = string(m.Text)
	}
	for _, a := range m.Attachments() {
		out.Attachments = append(out.Attachments, soapAttachment(a))
	}
	if out.Body, err = soap.JSON(value); err != nil {
		return out, err
	}
	out.Headers, err = soap.JSON(headers)
	return out, err
}

// soapFailure returns the error for a fault or an unusable response. Only the latter can mark the
// connection as down.
func (h *link) soapFailure(call soap.Call, received response, err error) error {
	hidden := append(connector.Redactor(credentialForms(call.Password)), h.hidden...)
	details := map[string]any{"sent": true, "status": received.Status}
	f, isFault := errors.AsType[*soap.Fault](err)
	if received.Status/100 == 4 || isFault && f.Rejects() {
		details["rejected"] = true // see [service.MayHaveEffect]
	}
	if isFault {
		// Servers sometimes quote the request in a fault.
		details["fault"] = f.Redacted(func(text string) string {
			for _, secret := range hidden {
				text = strings.ReplaceAll(text, secret, redact.Hidden)
			}
			return text
		})
		return &connector.Seen{Err: h.fail(http.StatusBadGateway, service.CodeOutgoing, f.Error(), details)}
	}
	if known, ok := errors.AsType[*service.Error](err); ok {
		return h.fail(known.HTTPStatus(), known.Code, known.Message, details)
	}
	code := service.CodeOutgoing
	if e, ok := errors.AsType[*soap.Error](err); ok && e.TooLarge {
		code = service.CodeTooLarge
	}
	mediaType, _, _ := strings.Cut(received.Header.Get("Content-Type"), ";")
	message := fmt.Sprintf("the response with status %d and type %.100q is not a usable SOAP message: %v", received.Status, mediaType, err)
	switch received.Status {
	case http.StatusUnauthorized, http.StatusForbidden:
		message += "; check the connection's security"
	case http.StatusUnsupportedMediaType:
		message += "; check soap.version and soap.mtom"
	case http.StatusOK, http.StatusNotFound, http.StatusMethodNotAllowed:
		if !envelopeTag.Match(received.Body[:min(len(received.Body), 4096)]) {
			message += "; check that the URL is the service's endpoint"
		}
	case http.StatusMovedPermanently, http.StatusFound, http.StatusSeeOther, http.StatusTemporaryRedirect, http.StatusPermanentRedirect:
		location, _, _ := strings.Cut(received.Header.Get("Location"), "?")
		location, _, _ = strings.Cut(location, ";") // a session ID can follow either
		message += fmt.Sprintf("; it redirects to %.200q, so check the URL", location)
	}
	return &connector.Seen{Down: unavailable(received.Status), Err: h.fail(http.StatusBadGateway, code, hidden.Clean(message), details)}
}
