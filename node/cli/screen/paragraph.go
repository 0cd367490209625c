package screen

import (
	"cmp"
	"strings"
	"unicode/utf8"
)

// paragraphWidth is the width of a paragraph if the output is not a terminal.
const paragraphWidth = 100

// Paragraph writes a prefix and a text that is wrapped between words. The following lines are
// indented by the width of the prefix.
func (s *Screen) Paragraph(style Style, prefix, text string) {
	indent := utf8.RuneCountInString(prefix)
	bounded := Screen{width: cmp.Or(s.width, paragraphWidth)}
	for _, line := range bounded.wrap(Clean(text), indent) {
		s.Write(s.Paint(style, prefix+line) + "\n")
		prefix = strings.Repeat(" ", indent)
	}
}
