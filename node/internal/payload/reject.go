package payload

import (
	"fmt"
	"strings"

	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/service"
	"signalbox.internal/odb/textlimit"
)

// Limits of a [Reject]. They keep it within one spreadsheet cell.
const (
	maxPerRecord  = 20
	maxRejectText = 8000 // bytes
)

// Reject describes a record that cannot be read or does not match the input schema.
type Reject struct {
	File   string `json:"file"` // name of the document in a zip archive, or of the file
	Line   int    `json:"line"`
	Field  string `json:"field,omitempty"` // the first invalid one
	Error  string `json:"error"`
	Record string `json:"record,omitempty"` // as written; truncated if it is very long

	Message *RejectedMessage `json:"message,omitempty"` // nil unless it is an HL7 message
}

// RejectedMessage retains a rejected HL7 message for a resend.
type RejectedMessage struct {
	File []byte `json:"file"` // a file with only this message; nil if it exceeds max_body

	Number   int    `json:"number"`             // in its document, from 1
	Outgoing string `json:"outgoing,omitempty"` // the connection that rejected it
}

// String returns the location and the error.
func (r Reject) String() string {
	place := fmt.Sprintf("line %d", r.Line)
	if r.File != "" {
		place = r.File + ", " + place
	}
	if r.Field != "" {
		place += ", field " + shorten(r.Field)
	}
	return place + ": " + r.Error
}

func rejectOf(entry string, r records.Record, violations []service.Violation) Reject {
	reject := Reject{File: clip(entry), Line: r.Line, Record: clip(r.Raw)}
	if r.Part != nil {
		reject.Record, reject.Message = clip(r.Part.Text()), &RejectedMessage{File: r.Part.File(), Number: r.Part.Number}
	}
	var all []string
	for i, v := range violations[:min(len(violations), maxPerRecord)] {
		_, field := v.Element()
		if i == 0 {
			reject.Field, field = clip(field), ""
		}
		all = append(all, strings.TrimPrefix(field+": "+v.Message, ": "))
	}
	reject.Error = clip(strings.Join(all, "; "))
	return reject
}

func clip(text string) string {
	return strings.Clone(textlimit.Bytes(strings.ToValidUTF8(text, "\uFFFD"), maxRejectText))
}
