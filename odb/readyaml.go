package odb

import (
	"fmt"
	"iter"
	"strings"

	"signalbox.internal/odb/yamltree"
)

// yamlPart is one document of a stream.
type yamlPart struct {
	text string
	line int // lines before it
}

// splitDocuments cuts a stream at its document markers. A line that begins with
// --- or ... is one wherever it stands: nothing else in YAML may begin so.
func splitDocuments(text string) iter.Seq[yamlPart] {
	return func(yield func(yamlPart) bool) {
		var body strings.Builder
		start, line := 0, 0
		for l := range strings.Lines(text) {
			marker := ""
			if len(l) >= 3 && (len(l) == 3 || strings.ContainsAny(l[3:4], " \t\r\n")) {
				marker = l[:3]
			}
			if marker == "---" || marker == "..." {
				if !yield(yamlPart{body.String(), start}) {
					return
				}
				body.Reset()
				start = line
				l = "   " + l[3:] // what follows a marker belongs to the document
			}
			body.WriteString(l)
			line++
		}
		yield(yamlPart{body.String(), start})
	}
}

// read parses one document; nil when there is nothing in it.
func (p yamlPart) read() (any, error) {
	if p.empty() {
		return nil, nil
	}
	if len(p.text) > maxDocument {
		return nil, fmt.Errorf("the document at line %d is too large: %d bytes, the limit is %d", p.line+1, len(p.text), maxDocument)
	}
	return yamltree.Read(p.text, yamltree.Options{Line: p.line})
}

// empty reports whether there are only comments and directives.
func (p yamlPart) empty() bool {
	for l := range strings.Lines(p.text) {
		if l = strings.TrimSpace(l); l != "" && l[0] != '#' && l[0] != '%' {
			return false
		}
	}
	return true
}
