package mail

import (
	"bytes"
	"encoding/base64"
	"errors"
	"net/mail"
	"slices"
	"strings"
	"unicode"

	"signalbox.internal/node/internal/mediatype"
	"signalbox.internal/node/library/charset"
)

// transferEncoding returns the Content-Transfer-Encoding in lowercase, without punctuation or comments.
func transferEncoding(header mail.Header) string {
	value := header.Get("Content-Transfer-Encoding")
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, value[:strings.IndexAny(value+";", ";,(")])
}

// decodeTransfer returns the content of a part, and a defect or nil. If it cannot be decoded, the
// defect is damaged and has the encoded body.
func decodeTransfer(e entity) (content []byte, defect *Defect) {
	var err error
	switch encoding, label := transferEncoding(e.header), e.header.Get("Content-Transfer-Encoding"); encoding {
	case "", "7bit", "8bit", "binary", "7bits", "8bits":
		return e.body, nil
	case "quotedprintable":
		return decodeQuoted(e.body), nil
	case "base64":
		data, footer := cutFooter(e.body)
		if content, err = decodeBase64(data); err != nil {
			return nil, defectf(defectEncoding, "its base64 is damaged: %v", err).damaged(e.body, octetStream)
		}
		if footer != nil {
			defect = defectf(defectFooter, "text follows its base64 content").omitting(footer, "text/plain")
		}
		return content, defect
	case "uuencode", "xuuencode", "uue", "xuue":
		if content, err = decodeUU(e.body); err != nil {
			return nil, defectf(defectEncoding, "its uuencoded content is damaged: %v", err).damaged(e.body, octetStream)
		}
		return content, nil
	default:
		if _, err := charset.UTF8(label, nil); err == nil || slices.Contains([]string{"none", "plain", "text", "textplain", "texthtml"}, encoding) {
			return e.body, defectf(defectEncoding, "%.40q is not a transfer encoding, so the content was not decoded", label)
		}
		return nil, defectf(defectEncoding, "the transfer encoding %.40q is not supported", label).damaged(e.body, octetStream)
	}
}

func isBase64(line []byte) bool {
	for _, b := range line {
		letter := 'a' <= b|0x20 && b|0x20 <= 'z'
		if !letter && (b < '/' || b > '9') && strings.IndexByte("+=", b) < 0 {
			return false
		}
	}
	return true
}

func startsWithBase64(body []byte) bool {
	line := firstLine(body)
	return len(line) > 0 && isBase64(line)
}

// cutFooter separates base64 from text that a gateway appended. The text must follow padding or an
// empty line, or start with a separator line or plain words. The base64 must end with a complete
// group, and must not resume. Otherwise the text could be damaged data, and the footer is nil.
func cutFooter(body []byte) (data, footer []byte) {
	at, size, padded := 0, 0, false
	paragraph, sizeBefore := 0, 0 // the offset after the last empty line, and the size there
	for line := range bytes.Lines(body) {
		text := bytes.TrimSpace(line)
		word := padded && paragraph == at && isWord(text)
		if !word && isBase64(text) {
			at += len(line)
			if len(text) == 0 {
				paragraph, sizeBefore = at, size
			} else {
				size, padded = size+len(text), text[len(text)-1] == '='
			}
			continue
		}
		prose := size > 0 && len(text) >= 10 && isWord(bytes.ReplaceAll(text, []byte(" "), nil))
		switch separator := len(text) > 1 && len(bytes.Trim(text, "-_*")) == 0; {
		case padded, prose, separator && paragraph == at, separator && sizeBefore == 0:
		case sizeBefore > 0 && bytes.Contains(bytes.TrimSpace(body[paragraph:]), []byte(" ")):
			at, size = paragraph, sizeBefore
		default:
			return body, nil
		}
		if size%4 != 0 || hasBase64Line(body[at:]) {
			return body, nil
		}
		return body[:at], bytes.TrimSpace(body[at:])
	}
	return body, nil
}

// isWord reports whether text has at least four letters, all but the first in lowercase.
func isWord(text []byte) bool {
	return len(text) >= 4 && !bytes.ContainsFunc(text[1:], func(r rune) bool { return r < 'a' || r > 'z' })
}

func hasBase64Line(text []byte) bool {
	for word := range bytes.FieldsSeq(text) {
		if data := bytes.TrimRight(word, "="); len(data) >= 40 && isBase64(data) {
			return true
		}
	}
	return false
}

// decodeUU decodes the uuencode format, from its begin line to its end line.
func decodeUU(body []byte) ([]byte, error) {
	out, begun := make([]byte, 0, len(body)/4*3), false
	for line := range bytes.Lines(body) {
		switch line = bytes.TrimRight(line, "\r\n"); {
		case !begun:
			begun = bytes.HasPrefix(line, []byte("begin "))
		case string(bytes.TrimSpace(line)) == "end":
			return out, nil
		case len(line) > 0:
			size := int((line[0] - ' ') & 63)
			// A line whose trailing spaces were removed cannot be distinguished from a truncated one.
			if size > (len(line)-1)*6/8 || bytes.ContainsFunc(line, func(r rune) bool { return r < ' ' || r > '`' }) {
				return nil, errors.New("a line is too short or has an invalid character")
			}
			bits, count := 0, 0
			for _, b := range line[1 : 1+(size*8+5)/6] {
				if bits, count = bits<<6&0xFFFF|int((b-' ')&63), count+6; count >= 8 {
					count -= 8
					out = append(out, byte(bits>>count))
				}
			}
		}
	}
	return nil, errors.New("the begin or end line is missing")
}

// decodeBase64 accepts whitespace, missing padding, and padding between separately encoded blocks.
func decodeBase64(body []byte) (out []byte, err error) {
	out = make([]byte, 0, base64.RawStdEncoding.DecodedLen(len(body)))
	for block := range bytes.FieldsFuncSeq(body, func(r rune) bool { return r == '=' }) {
		if bytes.ContainsAny(block, " \t") { // the decoder itself skips only line breaks
			block = bytes.ReplaceAll(bytes.ReplaceAll(block, []byte(" "), nil), []byte("\t"), nil)
		}
		if out, err = base64.RawStdEncoding.AppendDecode(out, block); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// decodeQuoted accepts lines of any length, and leaves invalid escapes unchanged. The standard
// library's reader rejects both long lines and unescaped control characters.
func decodeQuoted(body []byte) []byte {
	out := make([]byte, 0, len(body))
	for line := range bytes.Lines(body) {
		ending := line[len(bytes.TrimRight(line, "\r\n")):]
		text, soft := bytes.CutSuffix(bytes.TrimRight(line, " \t\r\n"), []byte("="))
		out = mediatype.Unescape(out, text, '=')
		if !soft {
			out = append(out, ending...)
		}
	}
	return out
}
