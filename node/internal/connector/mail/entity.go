package mail

import (
	"bytes"
	"fmt"
	"net/mail"
	"net/textproto"
	"slices"
	"strings"
)

// entity is a message or one of its parts.
type entity struct {
	header mail.Header
	body   []byte
	parent string // the media type of the multipart that contains it
	depth  int
	// unclosed means that it extends to the end of the mail, although a boundary should follow it.
	unclosed bool
}

func isBlank(line []byte) bool { return len(bytes.TrimRight(line, "\r\n")) == 0 }

// fieldName returns the lowercase name of the header field that a line starts, or "".
func fieldName(line []byte) string {
	name, value, found := bytes.Cut(line[:min(len(line), 1000)], []byte(":"))
	name = bytes.TrimRight(name, " \t")
	if !found || bytes.HasPrefix(value, []byte("//")) || bytes.ContainsFunc(name, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return ""
	}
	return strings.ToLower(string(name))
}

// isCommonField reports whether a line with this field name is unlikely to be text.
func isCommonField(name string) bool {
	return strings.HasPrefix(name, "content-") || strings.HasPrefix(name, "x-") ||
		slices.Contains([]string{"from", "to", "cc", "reply-to", "subject", "date", "received", "message-id", "mime-version"}, name)
}

// headerEnd returns the length of an entity's header, and the offset after its first empty line,
// which is 0 if it has none. After a line that is not a field, the header continues only if a
// common field follows. Otherwise that line starts the body.
func headerEnd(raw []byte, limit int) (end, afterBlank int) {
	at, interrupted, continued := 0, false, false
	for line := range bytes.Lines(raw) {
		at += len(line)
		if isBlank(line) {
			return end, at
		}
		name, indented := fieldName(line), line[0] == ' ' || line[0] == '\t'
		switch {
		case isCommonField(name):
			interrupted = false
		case name == "" && (!indented || end == 0) && (!continued || !bytes.Contains(line, []byte("="))):
			interrupted = true
		}
		continued = endsParameter(line)
		if !interrupted {
			end = at
		}
		if end > limit {
			break
		}
	}
	return end, 0
}

// endsParameter reports whether a further parameter can follow on the next line.
func endsParameter(line []byte) bool { return bytes.HasSuffix(bytes.TrimSpace(line), []byte(";")) }

// readFields parses a header, and returns the lines that belong to no field.
func readFields(raw []byte) (header mail.Header, skipped []byte) {
	header = mail.Header{}
	var name string
	var value []byte
	flush := func() {
		if name != "" {
			header[name] = append(header[name], string(bytes.TrimLeft(value, " \t")))
		}
		name, value = "", value[:0]
	}
	for line := range bytes.Lines(raw) {
		key, rest, isField := bytes.Cut(line, []byte(":"))
		unindented := endsParameter(value) && fieldName(line) == "" && bytes.Contains(line, []byte("="))
		if indented := line[0] == ' ' || line[0] == '\t'; indented || unindented {
			rest = line
		} else if flush(); isField {
			name = textproto.CanonicalMIMEHeaderKey(string(bytes.TrimRight(key, " \t")))
		}
		rest = bytes.Trim(rest, " \t\r\n")
		if name == "" {
			skipped = append(skipped, line...)
		} else if len(rest) > 0 {
			value = append(append(value, ' '), rest...)
		}
	}
	flush()
	return header, skipped
}

// split separates the header of a message or part from its body.
func (p *parser) split(raw []byte, isPart bool) (entity, error) {
	end, afterBlank := headerEnd(raw, maxHeaders-p.headerBytes)
	if p.headerBytes += end; p.headerBytes > maxHeaders {
		return entity{}, fmt.Errorf("%w: its headers exceed %d KiB", ErrTooLarge, maxHeaders>>10)
	}
	header, skipped := readFields(raw[:end])
	if isPart && afterBlank == 0 && !bytes.Contains(bytes.ToLower(raw[:end]), []byte("content-")) { // text such as "Note: urgent"
		header, skipped, end = mail.Header{}, nil, 0
	}
	e := entity{header: header, body: raw[end:]}
	stray := e.body
	if afterBlank > 0 {
		stray = raw[end:afterBlank]
	}
	switch {
	case isBlank(stray):
		e.body = e.body[len(stray):]
	case afterBlank > 0 && transferEncoding(header) == "base64" && startsWithBase64(raw[afterBlank:]):
		e.body, skipped = raw[afterBlank:], append(skipped, stray...)
	default:
		p.report(defectf(defectHeader, "no empty line precedes the content that starts with %.60q", firstLine(stray)), "", "")
	}
	if skipped != nil {
		p.report(defectf(defectHeader, "the header line %.60q is not a field and was skipped", firstLine(skipped)).omitting(skipped, "text/plain"), "", "")
	}
	return e, nil
}

func firstLine(text []byte) []byte {
	line, _, _ := bytes.Cut(text, []byte("\n"))
	return bytes.TrimSpace(line)
}
