package services

import (
	"fmt"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/integration/effective"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
)

// buildMessages converts the compiler's messages about a package to those of the API.
func buildMessages(pkg string, messages []engine.Message) []api.BuildMessage {
	var out []api.BuildMessage
	for _, m := range messages {
		out = append(out, api.BuildMessage{Package: pkg, File: m.File, Line: m.Line, Column: m.Column, Text: m.Text})
	}
	return out
}

// showPlace writes a message of the compiler as editors and terminals know it,
// file:line:column: text, with the line of the source and a mark under the column.
// found is the package of the message; nil shows the message alone.
func showPlace(s *screen.Screen, found *deploy.Found, m api.BuildMessage) {
	source := ""
	if found != nil && m.File != "" {
		source = compiledText(found, m.File)
		m.File = found.Path(m.File)
	}
	text := m.Text
	m.Text = ""
	at := strings.TrimSuffix(m.String(), ": ")
	if at != "" {
		at = s.Paint(screen.Bold, screen.Clean(at)+":") + " "
	}
	first, rest, _ := strings.Cut(strings.TrimRight(text, "\n"), "\n")
	s.Line("%s%s", at, screen.CleanLine(first))
	for l := range strings.Lines(rest) {
		s.Line("    %s", screen.CleanLine(strings.TrimRight(l, "\r\n")))
	}
	showExcerpt(s, source, m.Line, m.Column)
}

// compiledText returns the text to which the lines in a file's errors refer.
func compiledText(found *deploy.Found, path string) string {
	return string(effective.Code(found.Files).Over(found.Files)[path])
}

// showExcerpt writes one line of a source and marks a column, counted in characters
// from 1. Nothing is written when the line is not there.
func showExcerpt(s *screen.Screen, source string, line, column int) {
	lines := strings.Split(source, "\n")
	if line < 1 || line > len(lines) || source == "" {
		return
	}
	shown := screen.CleanLine(strings.TrimRight(lines[line-1], "\r"))
	margin := fmt.Sprintf("%5d | ", line)
	s.Line("%s%s", s.Paint(screen.Dim, margin), shown)
	runes := []rune(shown)
	if column < 1 || column > len(runes)+1 {
		return
	}
	// Tabs stay tabs, so that the mark stands under its character at any tab width.
	indent := strings.Map(func(r rune) rune {
		if r == '\t' {
			return r
		}
		return ' '
	}, string(runes[:column-1]))
	s.Line("%s%s%s", s.Paint(screen.Dim, "      | "), indent, s.Paint(screen.Red, "^"))
}
