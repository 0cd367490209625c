// Package soap converts between SOAP 1.1 and 1.2 messages and JSON values, by the model of a WSDL
// or without one.
//
// [Client] builds requests and reads responses, and [Server] does the opposite. Both handle faults,
// MTOM and WS-Security UsernameTokens. The package performs no network I/O.
package soap

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/internal/mediatype"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/xmlmap"
)

// Version is a version of SOAP.
type Version string

// The supported versions.
const (
	V11 Version = "1.1"
	V12 Version = "1.2"
)

const (
	envelope11 = "http://schemas.xmlsoap.org/soap/envelope/"
	envelope12 = "http://www.w3.org/2003/05/soap-envelope"
	instanceNS = "http://www.w3.org/2001/XMLSchema-instance"
	xopNS      = "http://www.w3.org/2004/08/xop/include"
	mimeNS     = "http://www.w3.org/2005/05/xmlmime"
)

// MaxEnvelope limits an envelope without its attachments, in bytes.
const MaxEnvelope = xmlmap.MaxBytes

func (v Version) namespace() string {
	if v == V12 {
		return envelope12
	}
	return envelope11
}

// MediaType returns the media type of an envelope, without parameters.
func (v Version) MediaType() string {
	if v == V12 {
		return "application/soap+xml"
	}
	return "text/xml"
}

// ContentType returns the Content-Type of a UTF-8 envelope. Only SOAP 1.2 includes the action.
func (v Version) ContentType(action string) string {
	return v.MediaType() + "; charset=utf-8" + v.actionParameter(action)
}

func (v Version) actionParameter(action string) string {
	if v != V12 || action == "" {
		return ""
	}
	return `; action="` + action + `"`
}

// VersionOf returns the version that a Content-Type indicates.
func VersionOf(contentType string) Version {
	if strings.Contains(strings.ToLower(contentType), V12.MediaType()) {
		return V12
	}
	return V11
}

// Message is a received envelope and its attachments.
type Message struct {
	Version Version // valid after Parse
	Text    []byte  // the envelope; UTF-8 after Parse, unless its character set was the problem
	Action  string  // the action parameter of the Content-Type

	charset     string
	failed      bool // it is a response whose HTTP status reports an error
	attachments []*part
	byContentID map[string]*part
	root        *xmlmap.Element
	headers     []*xmlmap.Element
	body        *xmlmap.Element
}

// NewMessage returns a message without attachments, which has not been parsed.
func NewMessage(text []byte, contentType string) *Message {
	_, params := mediatype.Parse(contentType)
	return &Message{Text: text, charset: params["charset"], Action: params["action"]}
}

// Parse reads the envelope. Its error is an [*Error].
func (m *Message) Parse() error {
	var text []byte
	var err error
	if m.charset != "" {
		text, err = charset.UTF8(m.charset, m.Text)
	} else {
		text, err = charset.XML(m.Text)
	}
	if err != nil {
		return malformed(err)
	}
	m.Text, m.charset = text, "utf-8"
	root, err := xmlmap.ReadElement(bytes.TrimLeft(text, "\ufeff \t\r\n"))
	switch {
	case err != nil:
		return malformed(err)
	case root.Name.Local != "Envelope":
		return invalid("the root element is %s; expected a SOAP Envelope", fault.Quote(root.Name.Local))
	case root.Name.Space == envelope11:
		m.Version = V11
	case root.Name.Space == envelope12:
		m.Version = V12
	default:
		return &Error{Code: VersionMismatch, Message: "the Envelope has the namespace " + fault.Quote(root.Name.Space) + ", which is neither SOAP 1.1 nor SOAP 1.2"}
	}
	m.root = root
	for _, e := range root.Children {
		switch {
		case e.Name.Space != root.Name.Space:
		case e.Name.Local == "Header":
			m.headers = append(m.headers, e.Children...)
		case e.Name.Local == "Body" && m.body != nil:
			return invalid("the Envelope has more than one Body")
		case e.Name.Local == "Body":
			m.body = e
		}
	}
	if m.body == nil {
		return invalid("the Envelope has no Body")
	}
	return nil
}

// addressed reports whether a header is meant for the final recipient.
func (m *Message) addressed(header *xmlmap.Element) bool {
	space := m.Version.namespace()
	switch header.Attr(space, "actor") + header.Attr(space, "role") {
	case "", "http://schemas.xmlsoap.org/soap/actor/next", envelope12 + "/role/next", envelope12 + "/role/ultimateReceiver":
		return true
	}
	return false
}

func isTrue(text string) bool {
	text = strings.TrimSpace(text)
	return text == "true" || text == "1"
}

// The standard fault codes, by their names in SOAP 1.2.
const (
	Sender          = "Sender"
	Receiver        = "Receiver"
	VersionMismatch = "VersionMismatch"
	MustUnderstand  = "MustUnderstand"
)

// Error describes a message or value that cannot be converted. Its text contains no internals.
type Error struct {
	Code     string // a standard fault code
	Message  string
	TooLarge bool

	path []string // to the value, innermost first
}

// Error implements error.
func (e *Error) Error() string {
	var b strings.Builder
	for _, step := range slices.Backward(e.path) {
		if b.Len() > 0 && !strings.HasPrefix(step, "[") {
			b.WriteByte('.')
		}
		fmt.Fprintf(&b, "%.100s", step)
	}
	if b.Len() > 0 {
		b.WriteString(": ")
	}
	return b.String() + e.Message
}

func invalid(format string, args ...any) *Error {
	return &Error{Code: Sender, Message: fmt.Sprintf(format, args...)}
}

func tooLarge(format string, args ...any) *Error {
	return &Error{Code: Sender, Message: fmt.Sprintf(format, args...), TooLarge: true}
}

func malformed(err error) *Error {
	if known, ok := errors.AsType[*fault.Error](err); ok {
		return &Error{Code: Sender, Message: "invalid XML: " + known.Message, TooLarge: known.Code == "xml.limit"}
	}
	return invalid("invalid XML: %v", err)
}

// within adds a step to the path of an [*Error].
func within(step string, err error) error {
	if e, ok := errors.AsType[*Error](err); ok {
		e.path = append(e.path, step)
	}
	return err
}
