package mail

import (
	"fmt"
	"strings"

	"signalbox.internal/node/service"
)

// The codes of defects.
const (
	defectHeader    = "header"
	defectBoundary  = "boundary"
	defectTruncated = "truncated"
	defectEncoding  = "encoding"
	defectFooter    = "footer"
	defectCharset   = "charset"
)

// Defect is a flaw that did not prevent the delivery of a message.
type Defect struct {
	Code    string        `json:"code"`
	Message string        `json:"message"`
	Name    string        `json:"name"`                 // of the attachment; empty for any other part
	Damaged bool          `json:"damaged" input:"loss"` // the part's content is only in Blob, and may be incomplete or still encoded
	Blob    *service.Blob `json:"blob,omitempty"`       // Parse sets only its Type

	Content []byte `json:"-"` // the bytes that the rest of the message omits; nil if there are none
}

func defectf(code, format string, args ...any) *Defect {
	return &Defect{Code: code, Message: strings.ToValidUTF8(fmt.Sprintf(format, args...), "?")}
}

// omitting attaches the bytes that the rest of the message omits.
func (d *Defect) omitting(content []byte, mediaType string) *Defect {
	if len(content) > 0 {
		d.Content, d.Blob = content, &service.Blob{Type: mediaType}
	}
	return d
}

// damaged marks the whole part as unusable; content is what remains of it.
func (d *Defect) damaged(content []byte, mediaType string) *Defect {
	d.Damaged = true
	return d.omitting(content, mediaType)
}

// report records a defect, which may be nil, of a part with this type and attachment name.
func (p *parser) report(d *Defect, kind, name string) {
	switch {
	case d == nil:
		return
	case name != "":
		d.Message = fmt.Sprintf("the %.50s part %q: %s", kind, name, d.Message)
	case kind != "":
		d.Message = fmt.Sprintf("the %.50s part: %s", kind, d.Message)
	}
	d.Name = name
	p.defects = append(p.defects, *d)
}
