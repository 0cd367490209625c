package quickjs

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/evanw/esbuild/pkg/api"
)

// messagesOf reads what the bundler says.
func messagesOf(said []api.Message) []Message {
	out := make([]Message, 0, len(said))
	for _, s := range said {
		m := Message{Text: strings.NewReplacer(namespaceFiles+":", "", namespaceOwn+":", "", namespaceNPM+":", "", moduleSuffix, "").Replace(s.Text)}
		if l := s.Location; l != nil {
			if file, ours := strings.CutPrefix(l.File, namespaceFiles+":"); ours {
				m.File, m.Line, m.Column = file, l.Line, column(l.LineText, l.Column)
			} else if inDependency(s) {
				m.Text += fmt.Sprintf(" (%s:%d)", dependencyName(l.File), l.Line)
			}
		}
		out = append(out, m)
	}
	return out
}

// column counts characters where the bundler counts bytes.
func column(line string, offset int) int {
	if offset > len(line) {
		return offset + 1
	}
	return utf8.RuneCountInString(line[:offset]) + 1
}
