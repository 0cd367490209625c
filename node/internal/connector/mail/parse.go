package mail

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"mime"
	"net/mail"
	"strings"
	"time"

	"signalbox.internal/node/service"
)

// Limits of one message.
const (
	maxDepth   = 20
	maxParts   = 1000
	maxHeaders = 512 << 10 // bytes, of all parts together
)

// ErrTooLarge marks a message that exceeds a limit.
var ErrTooLarge = errors.New("the mail is too large")

// Message is a parsed mail. Its lists are never nil.
type Message struct {
	MessageID   string              `json:"message_id"`
	Date        string              `json:"date"` // RFC 3339; empty if missing or invalid
	From        Address             `json:"from"`
	To          []Address           `json:"to"`
	CC          []Address           `json:"cc"`
	ReplyTo     []Address           `json:"reply_to"`
	Subject     string              `json:"subject"`
	Text        string              `json:"text"`
	HTML        string              `json:"html"`
	Headers     map[string][]string `json:"headers"` // decoded, by lowercase name
	Attachments []Attachment        `json:"attachments"`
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
	Blob      service.Blob `json:"blob"` // Parse sets only its Type, which includes the character set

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
}

// Parse reads a message. fallback is the character set of text that declares none and is not
// UTF-8. maxText limits the total size of the text, the HTML and the message's headers.
func Parse(raw []byte, fallback string, maxText int) (*Message, error) {
	p := &parser{decoder: decoder{fallback}, maxText: maxText, attachments: []Attachment{}}
	header, body, err := p.split(trimMbox(bytes.TrimPrefix(raw, []byte("\ufeff"))))
	if err == nil && len(header) == 0 {
		err = errors.New("it has no headers")
	}
	if err == nil {
		err = p.count(p.headerBytes)
	}
	if err == nil {
		err = p.part(header, body, "", 0)
	}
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
	}
	if from := p.addresses(header["From"]); len(from) > 0 {
		m.From = from[0]
	}
	if date, err := header.Date(); err == nil {
		m.Date = date.Format(time.RFC3339)
	}
	for name, values := range header {
		name = strings.ToLower(p.raw(name))
		for _, value := range values {
			m.Headers[name] = append(m.Headers[name], p.header(value))
		}
	}
	return m, nil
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

// fieldsOnly returns a header without the lines that lack a colon, and their continuations.
func fieldsOnly(header []byte) (fields []byte) {
	keep := false
	for line := range bytes.Lines(header) {
		if line[0] != ' ' && line[0] != '\t' {
			keep = bytes.IndexByte(line, ':') >= 0
		}
		if keep {
			fields = append(fields, line...)
		}
	}
	return fields
}

func unbracket(id string) string { return strings.Trim(id, "<> \t") }

func (p *parser) count(size int) error {
	if p.textBytes += size; p.textBytes > p.maxText {
		return fmt.Errorf("%w: its text, HTML and headers exceed the channel's max_body of %d bytes", ErrTooLarge, p.maxText)
	}
	return nil
}

// split separates the header of a message or part from its body.
func (p *parser) split(entity []byte) (mail.Header, []byte, error) {
	end, bodyAt := 0, len(entity)
	for line := range bytes.Lines(entity) {
		if len(bytes.TrimRight(line, "\r\n")) == 0 {
			bodyAt = end + len(line)
			break
		}
		end += len(line)
		if p.headerBytes += len(line); p.headerBytes > maxHeaders {
			return nil, nil, fmt.Errorf("%w: its headers exceed %d KiB", ErrTooLarge, maxHeaders>>10)
		}
	}
	if end == 0 {
		return mail.Header{}, entity[bodyAt:], nil
	}
	m, err := mail.ReadMessage(bytes.NewReader(entity[:end]))
	// Without an empty line or any field, the malformed lines may be the text, which must not be lost.
	if err != nil && bodyAt > end {
		if fields := fieldsOnly(entity[:end]); len(fields) > 0 {
			m, err = mail.ReadMessage(bytes.NewReader(fields))
		}
	}
	if err != nil {
		return nil, nil, fmt.Errorf("%.150s", strings.ToValidUTF8(err.Error(), "?"))
	}
	return m.Header, entity[bodyAt:], nil
}

// part reads one entity. parent is the media type of the multipart that contains it.
func (p *parser) part(header mail.Header, body []byte, parent string, depth int) error {
	kind, params := p.parameters(header.Get("Content-Type"))
	switch {
	case kind == "" && parent == "multipart/digest":
		kind = "message/rfc822"
	case !strings.Contains(kind, "/"):
		kind = "text/plain"
	case strings.HasPrefix(kind, "multipart/"):
		return p.multipart(kind, params["boundary"], body, depth+1)
	}
	disposition, about := p.parameters(header.Get("Content-Disposition"))
	name := service.CleanFileName(p.header(cmp.Or(about["filename"], params["name"])))
	content, err := decodeTransfer(header.Get("Content-Transfer-Encoding"), body)
	if err != nil {
		return fmt.Errorf("the %.50s part %q: %w", kind, name, err)
	}
	if name == "" && disposition != "attachment" && (kind == "text/plain" || kind == "text/html") {
		return p.addText(kind, params, content)
	}
	id := unbracket(p.raw(header.Get("Content-Id")))
	if name == "" {
		name = fmt.Sprint("attachment-", len(p.attachments)+1, extension(kind))
	}
	blobType := kind
	if label := params["charset"]; label != "" {
		blobType = cmp.Or(mime.FormatMediaType(kind, map[string]string{"charset": canonical(label)}), kind)
	}
	p.attachments = append(p.attachments, Attachment{
		Name: name, Type: kind, Size: len(content), ContentID: id, Content: content, Blob: service.Blob{Type: blobType},
		// Some mail programs mark ordinary attachments as inline, but give them no content ID.
		Inline: id != "" && (disposition == "inline" || disposition == "" && parent == "multipart/related"),
	})
	return nil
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
	text, err := p.decoder.text(params["charset"], content)
	if err != nil {
		return fmt.Errorf("the %s part: %w", kind, err)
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

func (p *parser) multipart(kind, boundary string, body []byte, depth int) error {
	switch {
	case depth > maxDepth:
		return fmt.Errorf("%w: its parts are nested more than %d levels deep", ErrTooLarge, maxDepth)
	case boundary == "":
		return fmt.Errorf("its %.50s part has no boundary", kind)
	}
	delimiter, start, at := []byte("--"+boundary), -1, 0
	for line := range bytes.Lines(body) {
		lineAt := at
		at += len(line)
		rest, found := bytes.CutPrefix(line, delimiter)
		rest, last := bytes.CutPrefix(rest, []byte("--"))
		if !found || len(bytes.TrimSpace(rest)) > 0 {
			continue
		}
		if start >= 0 {
			if err := p.child(body[start:lineAt], kind, depth); err != nil {
				return err
			}
		}
		if last {
			return nil
		}
		start = at
	}
	if start >= 0 && len(bytes.TrimSpace(body[start:])) == 0 { // only the final hyphens are missing
		return nil
	}
	return fmt.Errorf("its %.50s part lacks the closing boundary %.80q, so it may be truncated", kind, boundary)
}

func (p *parser) child(entity []byte, parent string, depth int) error {
	if p.parts++; p.parts > maxParts {
		return fmt.Errorf("%w: it has more than %d parts", ErrTooLarge, maxParts)
	}
	// The last line break belongs to the delimiter.
	header, body, err := p.split(bytes.TrimSuffix(bytes.TrimSuffix(entity, []byte("\n")), []byte("\r")))
	if err != nil {
		return err
	}
	return p.part(header, body, parent, depth)
}
