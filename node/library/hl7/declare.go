package hl7

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"signalbox.internal/node/library/charset"
)

// charsetNames are the values of HL7 table 0211 whose character sets extend ASCII.
var charsetNames = []string{
	"UNICODE UTF-8", "8859/1", "8859/2", "8859/3", "8859/4", "8859/5", "8859/6", "8859/7", "8859/8", "8859/9", "8859/15",
	"GB 18030-2000", "KS X 1001", "BIG-5",
}

// WithCharset returns a message that declares in MSH-18 the character set in which [Message.Encode] writes it, because
// an empty MSH-18 means ASCII. That of windows-1252 is 8859/1 if both give the same bytes.
//
// The message is unchanged if it has MSH-18, a byte order mark or only ASCII, or if HL7 has no name for its bytes.
func (m Message) WithCharset(fallback string) Message {
	if m.headerText(18) != "" {
		return m
	}
	text, err := m.Format()
	l := m.layoutForCharset()
	if err != nil || isASCII(text) || l.Unicode != "" {
		return m
	}
	label := cmp.Or(fallback, l.Charset)
	data, err := charset.Encode(label, []byte(text))
	if err != nil {
		return m
	}
	// Its own name comes first, so that a receiver sees the same one in every message.
	own := slices.IndexFunc(charsetNames, func(name string) bool { return strings.EqualFold(charsetLabel(name, ""), label) })
	for _, name := range charsetNames[max(own, 0):] {
		if named, err := charset.Encode(charsetLabel(name, ""), []byte(text)); err == nil && bytes.Equal(named, data) {
			_ = m.Set("MSH-18", name) // Format has accepted the header
			break
		}
	}
	return m
}
