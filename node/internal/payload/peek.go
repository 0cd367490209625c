package payload

import (
	"bytes"
	"errors"
	"strings"

	"signalbox.internal/node/library"
	"signalbox.internal/node/library/xmlmap"
)

// peekFrom is how long the beginning of a body must be to be looked at: a shorter one
// reaches no limit of the parsers.
const peekFrom = 1 << 20

// mostCells is from where a CSV text may have too many fields.
const mostCells = 1_000_000

// Peek looks at the beginning of a long body while the rest is coming, and refuses one that
// has too much in it already. The beginning is only parsed when its marks are so many that
// it may be.
func (r *Rules) Peek(begin []byte, m Media) error {
	marks := 0
	switch {
	case len(begin) < peekFrom:
		return nil
	case m.Kind == XML: // before each < may be a text, and after it an element
		marks = 2*bytes.Count(begin, []byte("<")) + bytes.Count(begin, []byte("=")) - xmlmap.MaxNodes
	case m.Kind == CSV:
		for _, mark := range []string{",", ";", "\t", "|", "\n", "\r"} {
			marks += bytes.Count(begin, []byte(mark))
		}
		marks -= mostCells
	}
	if marks <= 0 {
		return nil
	}
	_, err := r.decode(begin, m)
	if e, ok := errors.AsType[*library.Error](err); ok && strings.HasSuffix(e.Code, ".limit") {
		return err
	}
	return nil // such as a document that is cut off
}
