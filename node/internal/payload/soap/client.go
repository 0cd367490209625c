package soap

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/library/xmlmap"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Client builds the requests and reads the responses of one connection. It is safe for concurrent use.
type Client struct {
	Service *wsdl.Service // nil without a WSDL
	Version Version

	settings *odb.SOAPClient
}

// NewClient compiles the settings of a connection.
func NewClient(s *odb.SOAPClient) (*Client, error) {
	c := &Client{settings: s, Version: V11}
	if s.WSDL != "" {
		var err error
		if c.Service, err = wsdl.Load(wsdl.Source{WSDL: s.WSDL, Imports: s.Imports, Port: s.Port, Version: s.Version}); err != nil {
			return nil, err
		}
		c.Version = Version(c.Service.Version)
	}
	if v := Version(s.Version); v == V11 || v == V12 {
		c.Version = v
	}
	return c, nil
}

// Call is what a service wants to send. Body and Headers are values of package ordered.
type Call struct {
	Operation string
	Action    *string // nil means that of the operation or the connection
	Body      any
	XML       *string // the content of the Body element, instead of Body
	Headers   any
	Password  string // for the UsernameToken
	Now       time.Time
	Blobs     *service.Blobs
}

// operation returns the operation of a call; nil if the call names none.
func (c *Client) operation(name string) (*wsdl.Operation, error) {
	if name == "" {
		return nil, nil
	}
	if c.Service == nil {
		element, err := nameOf(name, "")
		return &wsdl.Operation{Name: name, Input: &wsdl.Message{Wrapper: &wsdl.Element{Name: element, Type: &wsdl.Type{Any: true}}}}, err
	}
	op := c.Service.Operation(name)
	switch {
	case op == nil:
		return nil, unknownOperation(c.Service, name)
	case op.Unsupported != "":
		return nil, fmt.Errorf("the operation %s is unavailable: %s", name, op.Unsupported)
	}
	return op, nil
}

// ErrNoOperation means that an operation is not in the WSDL.
var ErrNoOperation = errors.New("the WSDL has no operation")

func unknownOperation(s *wsdl.Service, name string) error {
	var names []string
	for _, op := range s.Operations {
		names = append(names, op.Name)
	}
	if near := odb.Nearest(name[:min(len(name), 100)], names); near != "" {
		return fmt.Errorf("%w %s; did you mean %q?", ErrNoOperation, fault.Quote(name), near)
	}
	return fmt.Errorf("%w %s; it has %.1000s", ErrNoOperation, fault.Quote(name), strings.Join(names, ", "))
}

// Request returns the request of a call and its SOAP action.
func (c *Client) Request(ctx context.Context, call Call) (p Payload, action string, err error) {
	op, err := c.operation(call.Operation)
	if err != nil {
		return p, "", err
	}
	op = cmp.Or(op, &wsdl.Operation{})
	action = cmp.Or(op.Action, c.settings.Action)
	if call.Action != nil {
		action = *call.Action
	}
	if strings.ContainsAny(action, "\"\\\r\n\x00") {
		return p, "", errors.New("the action must not contain quotes, backslashes or line breaks")
	}
	w := &encoder{writer: newWriter(c.Version), service: c.Service, blobs: call.Blobs, mtom: c.settings.MTOM}
	var security func()
	if hasToken(c.settings) || c.settings.Timestamp {
		security = func() { w.security(c.settings, call.Password, call.Now) }
	}
	if err := w.headers(call.Headers, op.Input, security); err != nil {
		return p, "", err
	}
	w.WriteString("<soap:Body>")
	switch {
	case call.XML != nil:
		err = within("xml", w.fragment(*call.XML))
	case op.Input != nil:
		err = within("body", w.content(op.Input, call.Body))
	case call.Body == nil:
		err = errors.New("one of operation, body and xml is required")
	default:
		err = within("body", w.content(&wsdl.Message{Parts: &wsdl.Type{Any: true}}, call.Body))
	}
	if err != nil {
		return p, "", err
	}
	w.WriteString("</soap:Body>")
	p, err = w.payload(ctx, action, c.settings.MTOM) // a service that expects MTOM may reject anything else
	return p, action, err
}

// fragment writes XML that must be well-formed on its own, so that it cannot leave the Body.
func (w *writer) fragment(text string) error {
	text = strings.TrimLeft(text, "\ufeff"+whitespace)
	if strings.HasPrefix(text, "<?xml ") {
		_, text, _ = strings.Cut(text, "?>")
	}
	root, err := xmlmap.ReadElement([]byte("<Body>" + text + "</Body>"))
	switch {
	case err != nil:
		return malformed(err)
	case trimmed(root) != "":
		return invalid("expected elements, got the text %s", fault.Quote(trimmed(root)))
	}
	if e := root.Child("Envelope"); e != nil && (e.Name.Space == envelope11 || e.Name.Space == envelope12) {
		return invalid("expected only the content of the Body; to send a complete envelope, use an HTTP request")
	}
	w.WriteString(text)
	return nil
}

// Response converts the parsed response to a call. A fault is returned as a [*Fault].
func (c *Client) Response(call Call, m *Message) (body any, headers *ordered.Object, err error) {
	d := &decoder{service: c.Service, message: m, body: m.body, blobs: call.Blobs, asBlobs: c.settings.MTOM}
	if call.Operation != "" { // otherwise the result has every element of the Body, as it was sent
		d.indexReferences()
	}
	op, err := c.operation(call.Operation)
	if f := d.fault(op); f != nil {
		return nil, nil, f
	}
	if err != nil {
		return nil, nil, err
	}
	output := &wsdl.Message{Parts: &wsdl.Type{Any: true}}
	if op != nil {
		output = op.Output
	}
	if err := checkResponse(output, d.body); err != nil {
		return nil, nil, err
	}
	if body, err = d.content(output); err != nil {
		return nil, nil, err
	}
	if headers, err = d.headers(output); err != nil {
		return nil, nil, err
	}
	return body, headers, d.addUnread(body, output)
}

// checkResponse rejects a body that is not the declared message, which may be nil. It ignores
// namespaces, because many servers qualify elements incorrectly.
func checkResponse(declared *wsdl.Message, body *xmlmap.Element) error {
	unexpected := func(want *wsdl.Element) error {
		if len(body.Children) == 0 {
			return invalid("the Body is empty, but the WSDL requires the element %s", want.Name.Local)
		}
		return invalid("the Body contains the element %s, but the WSDL requires %s", fault.Quote(wsdl.Key(body.Children[0].Name)), want.Name.Local)
	}
	switch {
	case declared == nil:
		return nil
	case declared.Wrapper == nil:
		for _, part := range declared.Parts.Fields {
			if body.Child(part.Element.Name.Local) == nil {
				return unexpected(part.Element)
			}
		}
		return nil
	case len(body.Children) == 0:
		return unexpected(declared.Wrapper)
	}
	got, parts := body.Children[0], declared.Wrapper.Type.Fields
	isPart := func(f *wsdl.Field) bool { return got.Child(f.Element.Name.Local) != nil }
	// SOAP does not prescribe the name of an rpc response, so its parts identify it.
	if got.Name.Local == declared.Wrapper.Name.Local || declared.RPC && (len(parts) == 0 || slices.ContainsFunc(parts, isPart)) {
		return nil
	}
	return unexpected(declared.Wrapper)
}

// ExpectsResponse reports whether the WSDL declares a response for an operation.
func (c *Client) ExpectsResponse(operation string) bool {
	op, err := c.operation(operation)
	return err == nil && op != nil && op.Output != nil
}
