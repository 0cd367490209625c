package hl7

import (
	"bytes"
	"strings"

	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/fault"
)

// charsetLabel converts a value of MSH-18 (HL7 table 0211) to a label of package charset. Other
// values are returned unchanged, because senders also use IANA names.
func charsetLabel(declared, fallback string) string {
	name := strings.ToUpper(strings.TrimSpace(declared))
	switch name {
	case "":
		return fallback
	case "ASCII", "ISO IR6":
		return "us-ascii"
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
// applies if it declares none or ASCII; an empty fallback means UTF-8.
func Decode(data []byte, fallback string) (Message, error) {
	data = bytes.TrimLeft(data, blank)
	declared := declaredCharset(data)
	label := charsetLabel(declared, fallback)
	if label == "us-ascii" { // the default of many senders, whatever they send
		label = fallback
	}
	text, err := charset.UTF8(label, data)
	if err != nil {
		return Message{}, charsetError("decode", declared, err)
	}
	return parse(string(text), label)
}

// Encode formats the message in the character set that MSH-18 declares, or else in fallback. An
// empty fallback means UTF-8. A character that the set lacks is an error.
func (m Message) Encode(fallback string) ([]byte, error) {
	text, err := m.Format()
	if err != nil {
		return nil, err
	}
	declared := m.headerText(18)
	data, err := charset.Encode(charsetLabel(declared, fallback), []byte(text))
	if err != nil {
		return nil, charsetError("encode", declared, err)
	}
	return data, nil
}

func charsetError(verb, declared string, err error) error {
	if declared == "" {
		return fault.New(codeCharset, "cannot %s the message: %v; declare its character set in MSH-18, or set a default charset", verb, err)
	}
	return fault.New(codeCharset, "cannot %s the message in the character set %s of MSH-18: %v", verb, fault.Quote(declared), err)
}
