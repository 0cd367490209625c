package ftp

import (
	"errors"
	"fmt"
	"strings"

	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/library/charset"
)

var errLineBreak = errors.New("FTP does not allow line breaks in names")

// names converts between the names of [file.System] and the bytes on the wire.
type names struct {
	charset string // empty for UTF-8
}

func (n names) encode(name string) (string, error) {
	raw := file.DecodeName(name)
	if n.charset != "" && raw == name { // a name with escapes was not valid in the character set
		encoded, err := charset.Encode(n.charset, []byte(name))
		if err != nil {
			return "", fmt.Errorf("the name cannot be encoded in %s (ftp.charset): %w", n.charset, err)
		}
		raw = string(encoded)
	}
	if strings.ContainsAny(raw, "\r\n\x00") {
		return "", errLineBreak
	}
	return raw, nil
}

func (n names) decode(raw string) string {
	if n.charset != "" {
		if text, err := charset.UTF8(n.charset, []byte(raw)); err == nil {
			return string(text)
		}
	}
	return file.EncodeName(raw)
}
