package hl7

import (
	"bytes"
	"cmp"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/odb/textfile"
)

const ascii = "us-ascii"

func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(c rune) bool { return c >= utf8.RuneSelf })
}

func includesASCII(label string) bool {
	sample, _ := charset.Encode(label, []byte("MSH"))
	return string(sample) == "MSH"
}

// charsetLabel converts a value of MSH-18 (HL7 table 0211) to a label of package charset. Other
// values are returned unchanged, because senders also use IANA names.
func charsetLabel(declared, fallback string) string {
	name := strings.ToUpper(strings.TrimSpace(declared))
	switch name {
	case "":
		return fallback
	case "ASCII", "ISO IR6":
		return ascii
	case "UNICODE", "UNICODE UTF-8":
		return "utf-8"
	case "GB 18030-2000":
		return "gb18030"
	case "KS X 1001":
		return "euc-kr"
	case "BIG-5":
		return "big5"
	}
	if part, ok := strings.CutPrefix(name, "8859/"); ok {
		return "iso-8859-" + part
	}
	return declared
}

// receivedLabel is [charsetLabel], but ignores ASCII, which many senders declare whatever they send.
func receivedLabel(declared, fallback string) string {
	if label := charsetLabel(declared, fallback); label != ascii {
		return label
	}
	return fallback
}

// markedEncoding returns the encoding of data that starts with a byte order mark, or "".
func markedEncoding(data []byte) string {
	switch enc, _ := textfile.Marked(data, nil); enc {
	case textfile.UTF8:
		return "utf-8"
	case textfile.UTF16BE:
		return "utf-16be"
	case textfile.UTF16LE:
		return "utf-16le"
	}
	return ""
}

// declaredCharset returns the first repetition of MSH-18 in a message that is not decoded yet.
func declaredCharset(data []byte) string {
	if end := bytes.IndexAny(data, "\r\n"); end >= 0 {
		data = data[:end]
	}
	if len(data) < 8 || !bytes.HasPrefix(data, []byte("MSH")) {
		return ""
	}
	fields := bytes.SplitN(data, data[3:4], 19)
	if len(fields) < 18 {
		return ""
	}
	first, _, _ := bytes.Cut(fields[17], data[5:6])
	return string(first)
}

// Decode parses the bytes of a message in the character set that MSH-18 declares. fallback
// applies if it declares none or ASCII; an empty fallback means UTF-8. It records the layout like [Parse].
func Decode(data []byte, fallback string) (Message, error) {
	return decode(data, fallback, &layout{})
}

// DecodeStandard is [Decode] without the layout, like [ParseStandard].
func DecodeStandard(data []byte, fallback string) (Message, error) {
	return decode(data, fallback, nil)
}

// CharsetOf returns the label of the character set in which [Decode] reads a message.
func CharsetOf(data []byte, fallback string) string {
	data = bytes.TrimLeft(data, blank+startBlock)
	return cmp.Or(markedEncoding(data), receivedLabel(declaredCharset(data), fallback))
}

// DecodeFrame is [Decode] for a message from a connection, whose line ends [Message.Encode] retains.
func DecodeFrame(data []byte, fallback string) (Message, error) {
	return decode(data, fallback, &layout{Framed: true})
}

// DecodeLatin1 reads a message as ISO 8859-1, in which every byte is valid, whatever it declares.
func DecodeLatin1(data []byte) (Message, error) {
	const latin1 = "iso-8859-1"
	text, err := charset.UTF8(latin1, textfile.TrimMark(data))
	if err != nil {
		return Message{}, charsetError("decode", "", err)
	}
	return parse(string(text), latin1, nil)
}

func decode(whole []byte, fallback string, l *layout) (Message, error) {
	data := bytes.TrimLeft(whole, blank)
	declared := declaredCharset(data)
	label := receivedLabel(declared, fallback)
	text, err := charset.UTF8(label, data)
	if err != nil {
		return Message{}, charsetError("decode", declared, err)
	}
	if l == nil {
		return parse(string(text), label, nil)
	}
	if l.Prefix, l.Unicode = string(whole[:len(whole)-len(data)]), markedEncoding(data); l.Unicode != "" {
		l.Prefix += byteOrderMark
	} else if !bytes.Equal(data, text) {
		l.Variants = variantsOf(data, text, label)
	}
	return parse(string(text), label, l)
}

// Encode returns the bytes to send, in the character set that MSH-18 declares, or else in fallback.
// An empty fallback means that of the layout, or UTF-8. A character that the set lacks is an error.
// Line ends become CR, unless the message is from [DecodeFrame].
func (m Message) Encode(fallback string) ([]byte, error) {
	l := m.layoutForCharset()
	label := charsetLabel(m.headerText(18), fallback)
	if label == "" && l.Unicode == "" && includesASCII(l.Charset) {
		label = l.Charset
	}
	if !l.Framed {
		l.standardizeLineEnds(true)
	}
	if l.Unicode != "" {
		label = l.Charset
	} else if label == ascii && l.Charset != "" { // it was received with other characters
		label = cmp.Or(fallback, l.Charset)
	}
	return m.encode(l, label)
}

// Bytes returns the bytes from which the message was decoded, with the changes made since.
func (m Message) Bytes() ([]byte, error) {
	l := m.layoutForCharset()
	return m.encode(l, cmp.Or(l.Charset, charsetLabel(m.headerText(18), "")))
}

// layoutForCharset returns the layout, without its encoding if MSH-18 has been changed.
func (m Message) layoutForCharset() layout {
	l, _ := unpackLayout(m.layout)
	if l.Declared != m.headerText(18) || strings.Trim(l.Prefix, blank+byteOrderMark) != "" {
		return layout{Framed: l.Framed, Segments: l.Segments, inPlace: l.inPlace}
	}
	return l
}

func (m Message) encode(l layout, label string) ([]byte, error) {
	text, err := m.formatAs(l, label)
	if err != nil {
		return nil, err
	}
	data, err := l.Variants.encode(l.Prefix+text, cmp.Or(l.Unicode, label))
	if err != nil {
		return nil, charsetError("encode", m.headerText(18), err)
	}
	return data, nil
}

func charsetError(verb, declared string, err error) error {
	err = charset.WithoutRemedy(err)
	if declared == "" {
		return fault.New(codeCharset, "cannot %s the message: %v; declare its character set in MSH-18, or set a default charset", verb, err)
	}
	return fault.New(codeCharset, "cannot %s the message in the character set %s of MSH-18: %v", verb, fault.Quote(declared), err)
}
