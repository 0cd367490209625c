package mail

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/library/charset"
)

// decoder converts the text of a message to UTF-8.
type decoder struct{ fallback string }

// text converts data that is labeled with a character set. Invalid bytes become U+FFFD. It fails
// only if the character set is unknown and data is not plain UTF-8.
func (d decoder) text(label string, data []byte) (string, error) {
	switch label = strings.ToLower(canonical(label)); label {
	case "", "us-ascii", "ascii", "unknown-8bit", "x-unknown":
		if label = "utf-8"; !utf8.Valid(data) {
			label = d.fallback
		}
	case "iso-8859-1", "latin1": // senders use these labels for the larger sets
		label = "windows-1252"
	case "gb2312":
		label = "gb18030"
	case "utf-7":
		return fromUTF7(data), nil
	}
	if text, err := charset.UTF8(label, data); err == nil {
		return string(text), nil
	}
	r, err := charset.NewReader(label, bytes.NewReader(data))
	switch {
	case err == nil:
		if data, err = io.ReadAll(r); err != nil {
			return "", fmt.Errorf("the text is not valid %.40s: %w", label, err)
		}
	case !utf8.Valid(data), bytes.ContainsAny(data, "\x00\x0e\x1b"): // UTF-32 and ISO 2022 can be valid UTF-8
		return "", fmt.Errorf("the character set %.40q is unknown", label)
	}
	return strings.ToValidUTF8(string(data), "\uFFFD"), nil
}

// raw converts header text that may contain unencoded 8-bit characters.
func (d decoder) raw(value string) string {
	if utf8.ValidString(value) {
		return value
	}
	if text, err := d.text("", []byte(value)); err == nil {
		return text
	}
	return strings.ToValidUTF8(value, "\uFFFD")
}

func decodeTransfer(encoding string, body []byte) ([]byte, error) {
	switch strings.ToLower(strings.Trim(encoding, "\"; \t")) {
	case "", "7bit", "8bit", "binary", "7-bit", "8-bit", "8bits":
		return body, nil
	case "base64":
		return decodeBase64(body)
	case "quoted-printable":
		return decodeQuoted(body), nil
	}
	return nil, fmt.Errorf("the transfer encoding %.40q is not supported", encoding)
}

// decodeBase64 accepts whitespace, missing padding, and padding between separately encoded blocks.
func decodeBase64(body []byte) (out []byte, err error) {
	out = make([]byte, 0, base64.RawStdEncoding.DecodedLen(len(body)))
	for block := range bytes.FieldsFuncSeq(body, func(r rune) bool { return r == '=' }) {
		if bytes.ContainsAny(block, " \t") { // the decoder itself skips only line breaks
			block = bytes.ReplaceAll(bytes.ReplaceAll(block, []byte(" "), nil), []byte("\t"), nil)
		}
		if out, err = base64.RawStdEncoding.AppendDecode(out, block); err != nil {
			return nil, fmt.Errorf("its base64 is damaged: %w", err)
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
		if out = unescape(out, text, '='); !soft {
			out = append(out, ending...)
		}
	}
	return out
}

// unescape appends text, in which marker and two hexadecimal digits stand for one byte.
func unescape(out, text []byte, marker byte) []byte {
	var decoded [1]byte
	for i := 0; i < len(text); i++ {
		b := text[i]
		if b == marker && i+2 < len(text) {
			if _, err := hex.Decode(decoded[:], text[i+1:i+3]); err == nil {
				b, i = decoded[0], i+2
			}
		}
		out = append(out, b)
	}
	return out
}

// unflow joins the lines that a sender wrapped with format=flowed (RFC 3676). Quoted lines and the
// signature separator stay as they are.
func unflow(text string, deleteSpace bool) string {
	var out strings.Builder
	for line := range strings.Lines(text) {
		if strings.HasSuffix(line, " \n") && line[0] != '>' && line != "-- \n" && line != " \n" {
			if line = line[:len(line)-1]; deleteSpace {
				line = line[:len(line)-1]
			}
		}
		out.WriteString(strings.TrimPrefix(line, " "))
	}
	return out.String()
}
