package smtp

import (
	"bytes"
	"encoding/base64"
	"errors"
	"io"
	"maps"
	"mime"
	"mime/quotedprintable"
	"net/mail"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/emersion/go-message/textproto"

	"signalbox.internal/node/service"
)

// entity is a MIME part whose body can be written repeatedly.
type entity struct {
	header textproto.Header
	body   func(io.Writer) error
}

func (e entity) write(w io.Writer) error {
	if err := textproto.WriteHeader(w, e.header); err != nil {
		return err
	}
	return e.body(w)
}

// compose builds the message. contents has one reader for each attachment.
func (a *sendArgs) compose(from *mail.Address, id string, contents []*io.SectionReader) entity {
	var inline, files, bodies []entity
	for i, file := range a.Attachments {
		if file.ContentID != "" {
			inline = append(inline, file.entity(contents[i]))
		} else {
			files = append(files, file.entity(contents[i]))
		}
	}
	if a.Text != "" || a.HTML == "" {
		bodies = append(bodies, textEntity("text/plain", a.Text))
	}
	if a.HTML != "" {
		bodies = append(bodies, group(`multipart/related; type="text/html"`, append([]entity{textEntity("text/html", a.HTML)}, inline...)))
	}
	m := group("multipart/mixed", append([]entity{group("multipart/alternative", bodies)}, files...))

	// The library writes the headers in reverse order.
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(a.Headers))) {
		m.header.Add(name, headerText(a.Headers[name]))
	}
	m.header.Add("MIME-Version", "1.0")
	m.header.Add("Message-ID", "<"+id+">")
	m.header.Add("Subject", headerText(a.Subject))
	addresses := func(name string, list ...*mail.Address) {
		var texts []string
		for _, address := range list {
			texts = append(texts, addressText(address))
		}
		if len(texts) > 0 {
			m.header.Add(name, strings.Join(texts, ", "))
		}
	}
	addresses("Reply-To", a.replyTo...)
	addresses("Cc", a.cc...)
	addresses("To", a.to...)
	if len(a.to)+len(a.cc) == 0 { // some servers would otherwise add the hidden recipients
		m.header.Add("To", "undisclosed-recipients:;")
	}
	addresses("From", from)
	m.header.Add("Date", time.Now().Format(time.RFC1123Z))
	return m
}

// open returns a reader for each attachment.
func (a *sendArgs) open(blobs *service.Blobs) (contents []*io.SectionReader, err error) {
	for _, file := range a.Attachments {
		content := io.NewSectionReader(bytes.NewReader(file.content), 0, int64(len(file.content)))
		if file.Blob != nil {
			if content, err = blobs.Open(*file.Blob); err != nil {
				return nil, err
			}
		}
		contents = append(contents, content)
	}
	return contents, nil
}

// group combines parts, unless there is only one.
func group(kind string, parts []entity) (e entity) {
	if len(parts) == 1 {
		return parts[0]
	}
	boundary := textproto.NewMultipartWriter(nil).Boundary()
	e.header.Add("Content-Type", kind+`; boundary="`+boundary+`"`)
	e.body = func(w io.Writer) error {
		multipart := textproto.NewMultipartWriter(w)
		if err := multipart.SetBoundary(boundary); err != nil {
			return err
		}
		for _, part := range parts {
			body, err := multipart.CreatePart(part.header)
			if err == nil {
				err = part.body(body)
			}
			if err != nil {
				return err
			}
		}
		return multipart.Close()
	}
	return e
}

func textEntity(kind, text string) (e entity) {
	e.header.Add("Content-Transfer-Encoding", "quoted-printable")
	e.header.Add("Content-Type", kind+"; charset=utf-8")
	e.body = func(w io.Writer) error {
		encoder := quotedprintable.NewWriter(w)
		if _, err := io.WriteString(encoder, text); err != nil {
			return err
		}
		return encoder.Close()
	}
	return e
}

func (a *attachment) entity(content *io.SectionReader) (e entity) {
	disposition := "attachment"
	if a.ContentID != "" {
		disposition = "inline"
		e.header.Add("Content-ID", "<"+a.ContentID+">")
	}
	e.header.Add("Content-Transfer-Encoding", "base64")
	e.header.Add("Content-Disposition", mime.FormatMediaType(disposition, map[string]string{"filename": a.Name}))
	// Older mail programs read only this name, and only in the encoding of RFC 2047.
	e.header.Add("Content-Type", a.Type+`; name="`+strings.ReplaceAll(headerText(a.Name), `"`, `\"`)+`"`)
	e.body = func(w io.Writer) error { return writeBase64(w, io.NewSectionReader(content, 0, content.Size())) }
	return e
}

func writeBase64(w io.Writer, r io.Reader) error {
	const perLine = 57 // bytes, which yield 76 characters
	block, lines := make([]byte, 512*perLine), []byte(nil)
	for {
		n, readErr := io.ReadFull(r, block)
		lines = lines[:0]
		for line := range slices.Chunk(block[:n], perLine) {
			lines = append(base64.StdEncoding.AppendEncode(lines, line), '\r', '\n')
		}
		if _, err := w.Write(lines); err != nil {
			return err
		}
		if errors.Is(readErr, io.EOF) || errors.Is(readErr, io.ErrUnexpectedEOF) {
			return nil
		}
		if readErr != nil {
			return readErr
		}
	}
}

// headerText returns a header value that a recipient decodes to text, with spaces in place of
// control characters.
func headerText(text string) string {
	const longestWord = 900 // a line may have 998 characters, and is folded only at spaces
	text = strings.Join(strings.FieldsFunc(text, unicode.IsControl), " ")
	if isASCII(text) && !strings.Contains(text, "=?") && !slices.ContainsFunc(strings.Fields(text), func(word string) bool { return len(word) > longestWord }) {
		return text
	}
	var words []string
	for text != "" {
		n := min(len(text), 39) // so that a word fits into the first line
		for n < len(text) && !utf8.RuneStart(text[n]) && n > 1 {
			n--
		}
		words, text = append(words, "=?utf-8?b?"+base64.StdEncoding.EncodeToString([]byte(text[:n]))+"?="), text[n:]
	}
	return strings.Join(words, " ")
}

func addressText(a *mail.Address) string {
	if name := headerText(a.Name); name != a.Name {
		if !strings.HasPrefix(name, "=?") {
			return (&mail.Address{Name: name, Address: a.Address}).String()
		}
		return name + " <" + envelope(a) + ">"
	}
	return a.String()
}

// envelope returns the address alone, quoted if necessary.
func envelope(a *mail.Address) string {
	text := (&mail.Address{Address: a.Address}).String()
	return text[1 : len(text)-1]
}
