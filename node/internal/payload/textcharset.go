package payload

import (
	"bytes"

	"signalbox.internal/node/library/hl7"
	"signalbox.internal/odb/textfile"
)

// TextCharset returns the label of the character set in which a body of plain text, CSV or HL7 is
// read; "" means UTF-8. It reports false for other formats.
func (r *Rules) TextCharset(body []byte, m Media) (label string, ok bool) {
	switch m.Kind {
	case HL7:
		label = hl7.CharsetOf(body, m.label())
	case CSV:
		label = r.csvOptions(m).Charset
	case Text:
		label = m.label()
	default:
		return "", false
	}
	if bytes.HasPrefix(body, []byte(textfile.Mark)) {
		return "", true
	}
	return label, true
}
