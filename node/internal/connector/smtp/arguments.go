package smtp

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"net/mail"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"golang.org/x/net/idna"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/mediatype"
	"signalbox.internal/node/service"
)

// Limits of one message.
const (
	maxRecipients  = 1000
	maxAttachments = 500
	maxHeaders     = 100
	maxHeaderValue = 8 << 10 // bytes
	maxAddress     = 500     // bytes, with the name
)

var (
	identifier = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[!-;=?-~]{1,250}$`) }) // printable ASCII without angle brackets
	headerName = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[!-9;-~]{1,60}$`) })
	reserved   = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`(?i)^(from|to|cc|bcc|reply-to|subject|date|message-id|mime-version|content-(type|transfer-encoding|disposition|id))$`)
	})
)

type sendArgs struct {
	connector.On
	From        string            `json:"from" help:"Sender; by default, the connection's smtp.from."`
	To          addressList       `json:"to" help:"Recipients, each as a@example.com or Name <a@example.com>."`
	CC          addressList       `json:"cc" help:"Recipients of a copy."`
	BCC         addressList       `json:"bcc" help:"Recipients that the message does not name."`
	ReplyTo     addressList       `json:"reply_to" help:"Addresses for replies."`
	Subject     string            `json:"subject" help:"Line breaks become spaces."`
	Text        string            `json:"text" help:"Plain text body."`
	HTML        string            `json:"html" help:"HTML body. With text, mail programs choose between them."`
	Attachments []attachment      `json:"attachments" help:"Files and inline images."`
	Headers     map[string]string `json:"headers" help:"Further headers, such as In-Reply-To."`
	MessageID   string            `json:"message_id" help:"By default, an ID is generated that stays the same when the call's message or job is retried."`

	OutcomeKey string `json:"outcome_key" internal:"true"` // see [mailoutcome.Mail]

	to, cc, bcc, replyTo []*mail.Address
}

type attachment struct {
	Name      string        `json:"name" required:"true" help:"File name."`
	Type      string        `json:"type,omitempty" help:"Media type; by default, that of the blob or of the name's extension."`
	Blob      *service.Blob `json:"blob,omitempty" help:"Content. Set exactly one of blob, base64 and text."`
	Base64    *string       `json:"base64,omitempty" help:"Binary content."`
	Text      *string       `json:"text,omitempty" help:"Content, sent as UTF-8."`
	ContentID string        `json:"content_id,omitempty" help:"Makes it an inline image, which the HTML refers to as cid:ID."`

	content []byte // unless it is a blob
}

// addressList also accepts a single address in place of a list.
type addressList []string

// UnmarshalJSON implements [json.Unmarshaler].
func (l *addressList) UnmarshalJSON(data []byte) error {
	if data[0] == '"' {
		data = slices.Concat([]byte("["), data, []byte("]"))
	}
	return json.Unmarshal(data, (*[]string)(l))
}

// Read implements [connector.Reader].
func (a *sendArgs) Read(operation string) error {
	if err := a.read(); err != nil {
		return connector.WrongArgs(operation, a.Connection, err)
	}
	return nil
}

func (a *sendArgs) read() error {
	a.MessageID = strings.TrimSuffix(strings.TrimPrefix(a.MessageID, "<"), ">")
	switch recipients := len(a.To) + len(a.CC) + len(a.BCC); {
	case recipients == 0:
		return errors.New("at least one of to, cc and bcc is required")
	case recipients+len(a.ReplyTo) > maxRecipients || len(a.Attachments) > maxAttachments || len(a.Headers) > maxHeaders:
		return fmt.Errorf("a mail can have at most %d addresses, %d attachments and %d headers", maxRecipients, maxAttachments, maxHeaders)
	case len(a.Subject) > maxHeaderValue:
		return fmt.Errorf("subject has more than %d bytes", maxHeaderValue)
	case a.MessageID != "" && (!identifier().MatchString(a.MessageID) || !strings.Contains(a.MessageID, "@")):
		return fmt.Errorf("message_id is %.100q; expected an ID such as order-17@example.com", a.MessageID)
	}
	for name, value := range a.Headers {
		switch {
		case !headerName().MatchString(name) || len(value) > maxHeaderValue:
			return fmt.Errorf("the header %.100q has an invalid name, or a value of more than %d bytes", name, maxHeaderValue)
		case reserved().MatchString(name):
			return fmt.Errorf("the header %s is generated from the other arguments and cannot be set", name)
		}
	}
	for i := range a.Attachments {
		if err := a.Attachments[i].read(a.HTML != ""); err != nil {
			return fmt.Errorf("attachments[%d]: %w", i, err)
		}
	}
	var failed error
	parse := func(field string, list addressList) (all []*mail.Address) {
		for _, text := range list {
			address, err := parseAddress(field, text)
			all, failed = append(all, address), cmp.Or(failed, err)
		}
		return all
	}
	a.to, a.cc, a.bcc, a.replyTo = parse("to", a.To), parse("cc", a.CC), parse("bcc", a.BCC), parse("reply_to", a.ReplyTo)
	return failed
}

// parseAddress reads exactly one address, and converts an international domain to ASCII.
func parseAddress(field, text string) (*mail.Address, error) {
	invalid := fmt.Errorf(`%s has %.100q; expected one address such as a@example.com or "Name" <a@example.com>`, field, text)
	if len(text) > maxAddress || strings.ContainsFunc(text, unicode.IsControl) {
		return nil, invalid
	}
	a, err := mail.ParseAddress(text)
	if err != nil {
		return nil, invalid
	}
	if at := strings.LastIndex(a.Address, "@") + 1; !isASCII(a.Address[at:]) {
		domain, err := idna.Lookup.ToASCII(a.Address[at:])
		if err != nil {
			return nil, invalid
		}
		a.Address = a.Address[:at] + domain
	}
	return a, nil
}

func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII })
}

func (a *attachment) read(html bool) (err error) {
	given, usual := 0, ""
	if a.Blob != nil {
		given, usual = given+1, a.Blob.Type
	}
	if a.Text != nil {
		given, a.content = given+1, []byte(*a.Text)
	}
	if a.Base64 != nil {
		given++
		if a.content, err = base64.StdEncoding.DecodeString(*a.Base64); err != nil {
			return errors.New("base64 is not valid base64")
		}
	}
	switch a.Name = service.CleanFileName(a.Name); {
	case given != 1:
		return errors.New("exactly one of blob, base64 and text is required")
	case a.Name == "":
		return errors.New("name is required")
	case a.ContentID != "" && !identifier().MatchString(a.ContentID):
		return fmt.Errorf("content_id is %.100q; expected an ID such as logo, without spaces or angle brackets", a.ContentID)
	case a.ContentID != "" && !html:
		return errors.New("content_id requires an html body")
	}
	return a.resolveType(usual)
}

func (a *attachment) resolveType(ofBlob string) error {
	kind, params, err := mime.ParseMediaType(cmp.Or(a.Type, mediatype.Normalize(ofBlob), service.TypeOfName(a.Name)))
	valid := err == nil && strings.Contains(kind, "/") && len(a.Type)+len(ofBlob) < maxAddress
	switch {
	case !valid && a.Type != "":
		return fmt.Errorf("type is %.100q; expected a media type such as application/pdf", a.Type)
	case !valid && a.Text != nil:
		kind, params = "text/plain", map[string]string{}
	case !valid, strings.HasPrefix(kind, "multipart/"), strings.HasPrefix(kind, "message/"): // MIME forbids base64 for these
		kind, params = "application/octet-stream", nil
	}
	if a.Text != nil && strings.HasPrefix(kind, "text/") {
		params["charset"] = "utf-8"
	}
	delete(params, "name")
	a.Type = mime.FormatMediaType(kind, params)
	return nil
}
