package mail

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"mime"
	"net/mail"
	"slices"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/service"
	"signalbox.internal/odb/textfile"
)

// Limits of one message.
const (
	maxDepth   = 20
	maxParts   = 1000
	maxHeaders = 512 << 10 // bytes, of all parts together
)

const octetStream = "application/octet-stream"

// ErrTooLarge marks a message that exceeds a limit.
var ErrTooLarge = errors.New("the mail is too large")

var errTextTooLarge = fmt.Errorf("%w: its text, HTML and headers exceed", ErrTooLarge)

// Message is a parsed mail. Its lists, except Defects, are never nil.
type Message struct {
	MessageID   string              `json:"message_id" input:"key"`
	Date        string              `json:"date"` // RFC 3339; empty if missing or invalid
	From        Address             `json:"from" input:"key"`
	To          []Address           `json:"to"`
	CC          []Address           `json:"cc"`
	ReplyTo     []Address           `json:"reply_to"`
	Subject     string              `json:"subject" input:"key"`
	Text        string              `json:"text"`
	HTML        string              `json:"html"`
	Headers     map[string][]string `json:"headers" input:"key"` // decoded, by lowercase name
	Attachments []Attachment        `json:"attachments" input:"key"`
	Defects     []Defect            `json:"defects,omitempty" input:"loss"`
}

// Address is a mailbox with an optional display name.
type Address struct {
	Name    string `json:"name"`
	Address string `json:"address"`
}

// Attachment is a part that is not the text or HTML of the message.
type Attachment struct {
	Name      string       `json:"name"`
	Type      string       `json:"type"`
	Size      int          `json:"size"`
	Inline    bool         `json:"inline"`
	ContentID string       `json:"content_id"`
	Blob      service.Blob `json:"blob"`                           // Parse sets only its Type, which includes the character set
	Damaged   bool         `json:"damaged,omitempty" input:"loss"` // it has no Content; a defect has what remains

	Content []byte `json:"-"` // may share memory with the parsed message
}

type parser struct {
	decoder
	maxText     int
	parts       int
	headerBytes int
	textBytes   int
	text, html  []string
	attachments []Attachment
	defects     []Defect
	files       int // the number of attachments, including omitted ones
	intact      int // the number of parts that could be read
}

// Parse reads a message. fallback is the character set of text that declares none and is not
// UTF-8. maxText limits the total size of the text, the HTML and the message's headers.
// Flawed parts become defects, unless the message has no other content.
func Parse(raw []byte, fallback string, maxText int) (*Message, error) {
	p := &parser{decoder: decoder{fallback}, maxText: maxText, attachments: []Attachment{}}
	header, err := p.message(trimMbox(textfile.TrimMark(raw)))
	if errors.Is(err, ErrTooLarge) {
		return nil, err
	}
	if err != nil {
		return nil, fmt.Errorf("the mail is malformed: %w", err)
	}
	m := &Message{
		MessageID: unbracket(p.raw(header.Get("Message-Id"))), Subject: p.header(header.Get("Subject")),
		To: p.addresses(header["To"]), CC: p.addresses(header["Cc"]), ReplyTo: p.addresses(header["Reply-To"]),
		Text: strings.Join(p.text, "\n"), HTML: strings.Join(p.html, "\n"), Attachments: p.attachments, Headers: map[string][]string{},
		Date: parseDate(header.Get("Date")), Defects: p.defects,
	}
	if from := p.addresses(header["From"]); len(from) > 0 {
		m.From = from[0]
	}
	for name, values := range header {
		name = strings.ToLower(p.raw(name))
		for _, value := range values {
			m.Headers[name] = append(m.Headers[name], p.header(value))
		}
	}
	return m, nil
}

func (p *parser) message(raw []byte) (mail.Header, error) {
	e, err := p.split(raw, false)
	switch {
	case err != nil:
		return nil, err
	case len(e.header) == 0 && len(firstLine(raw)) > 0:
		return nil, fmt.Errorf("it starts with the malformed header line %.60q", firstLine(raw))
	case len(e.header) == 0:
		return nil, errors.New("it has no headers")
	}
	if err := p.count(p.headerBytes); err != nil {
		return nil, err
	}
	if err := p.part(e); err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(p.defects, func(d Defect) bool { return d.Damaged }); i >= 0 && p.intact == 0 {
		return nil, errors.New(p.defects[i].Message)
	}
	return e.header, nil
}

// trimMbox removes the "From " line that precedes a message in an mbox file.
func trimMbox(raw []byte) []byte {
	rest, found := bytes.CutPrefix(raw, []byte("From "))
	if !found || bytes.HasPrefix(bytes.TrimLeft(rest, " \t"), []byte(":")) {
		return raw
	}
	_, rest, _ = bytes.Cut(rest, []byte("\n"))
	return rest
}

func unbracket(id string) string { return strings.Trim(id, "<> \t") }

func (p *parser) count(size int) error {
	if p.textBytes += size; p.textBytes > p.maxText {
		return fmt.Errorf("%w %d bytes", errTextTooLarge, p.maxText)
	}
	return nil
}

func (p *parser) part(e entity) error {
	kind, params := p.parameters(e.header.Get("Content-Type"))
	switch {
	case kind == "" && e.parent == "multipart/digest":
		kind = "message/rfc822"
	case !strings.Contains(kind, "/"):
		kind = "text/plain"
	case strings.HasPrefix(kind, "multipart/"):
		return p.multipart(e, kind, params["boundary"])
	}
	return p.leaf(e, kind, params)
}

// leaf reads a part that has no parts.
func (p *parser) leaf(e entity, kind string, params map[string]string) error {
	disposition, about := p.parameters(e.header.Get("Content-Disposition"))
	name := service.CleanFileName(p.header(cmp.Or(about["filename"], params["name"])))
	content, defect := decodeTransfer(e)
	damaged := defect != nil && defect.Damaged
	if e.unclosed && !damaged {
		p.report(defect, kind, name)
		defect, damaged = defectf(defectTruncated, "no boundary follows it, so it may be truncated").damaged(content, p.blobType(kind, params["charset"], content)), true
	}
	if name == "" && disposition != "attachment" && (kind == "text/plain" || kind == "text/html") {
		if p.report(defect, kind, ""); damaged {
			return nil
		}
		return p.addText(kind, params, content)
	}
	a := Attachment{Name: name, Type: kind, ContentID: unbracket(p.raw(e.header.Get("Content-Id"))), Damaged: damaged}
	p.files++
	if name == "" {
		a.Name = fmt.Sprint("attachment-", p.files, extension(kind))
	}
	// Some mail programs mark ordinary attachments as inline, but give them no content ID.
	a.Inline = a.ContentID != "" && (disposition == "inline" || disposition == "" && e.parent == "multipart/related")
	p.report(defect, kind, a.Name)
	switch {
	case !damaged:
		p.intact++
		a.Content, a.Size, a.Blob.Type = content, len(content), p.blobType(kind, params["charset"], content)
	case strings.HasPrefix(kind, "image/") && disposition != "attachment": // a logo must not fail a service that reads every attachment
		return nil
	default:
		a.Size, a.Blob.Type = max(1, len(defect.Content)), kind // reading an empty blob would succeed
	}
	p.attachments = append(p.attachments, a)
	return nil
}

// blobType returns the media type of an attachment, with the character set that its text needs.
func (p *parser) blobType(kind, label string, content []byte) string {
	declaresOwn := kind == "text/html" || strings.HasSuffix(kind, "xml") || textfile.IsUTF16(content)
	if label == "" && (!strings.HasPrefix(kind, "text/") || declaresOwn || utf8.Valid(content)) {
		return kind
	}
	return cmp.Or(mime.FormatMediaType(kind, map[string]string{"charset": p.charsetOf(label, content)}), kind)
}

func extension(kind string) string {
	return map[string]string{
		"message/rfc822": ".eml", "text/plain": ".txt", "text/html": ".html", "text/calendar": ".ics", "text/csv": ".csv",
		"application/pdf": ".pdf", "application/xml": ".xml", "image/png": ".png", "image/jpeg": ".jpg", "image/gif": ".gif",
	}[kind]
}

func (p *parser) addText(kind string, params map[string]string, content []byte) error {
	if len(content)/4 > p.maxText { // no conversion shrinks it further
		return p.count(len(content))
	}
	text, exact, err := p.convert(params["charset"], content)
	if err != nil {
		p.report(defectf(defectCharset, "%v", err).damaged(content, p.blobType(kind, params["charset"], content)), kind, "")
		return nil
	}
	if !exact {
		p.report(defectf(defectCharset, "bytes that are invalid in its character set were replaced with U+FFFD").omitting(content, kind), kind, "")
	}
	if strings.TrimSpace(text) != "" {
		p.intact++
	}
	text = strings.ReplaceAll(text, "\r\n", "\n")
	switch {
	case kind == "text/html":
		p.html = append(p.html, text)
	case strings.EqualFold(params["format"], "flowed"):
		p.text = append(p.text, unflow(text, strings.EqualFold(params["delsp"], "yes")))
	default:
		p.text = append(p.text, text)
	}
	return p.count(len(text))
}
