package sql

import (
	"context"
	"strings"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/trace"
)

// maxDescribedBytes is the length at which the description of statements ends.
const maxDescribedBytes = 1000

// withoutValues returns SQL text for a trace: with ? for each literal and number, without comments, and on one
// line. Parameters keep their names. The text ends at a token that cannot be read.
func withoutValues(text string, lex lexis) string {
	var out strings.Builder
	for s := (scanner{text: text, lex: lex}); s.pos < len(text); {
		start, c, isComment := s.pos, text[s.pos], s.commentStarts()
		if out.Len() > maxDescribedBytes || s.step() != nil {
			return out.String() + "…"
		}
		token := text[start:s.pos]
		isQuoted := c == '\'' || c == '"' && lex.doubleIsStr || c == '$' && len(token) > 1 || isNameStart(c) && strings.Contains(token, "'")
		switch {
		case isComment || c <= ' ':
			if out.Len() > 0 && !strings.HasSuffix(out.String(), " ") {
				out.WriteByte(' ')
			}
		case c == '.' && strings.HasSuffix(out.String(), "?"): // within a number
		case isQuoted || c >= '0' && c <= '9':
			if !strings.HasSuffix(out.String(), "?") {
				out.WriteByte('?')
			}
		default:
			out.WriteString(token)
		}
	}
	return strings.TrimSpace(out.String())
}

// describe returns [withoutValues] of a statement for l, or "" if the statement is invalid.
func describe(l connector.Link, text string) string {
	if s, ok := l.(*link); ok {
		if sh, err := s.shape(text); err == nil {
			return sh.description
		}
	}
	return ""
}

// Describe implements [connector.Described].
func (a *arguments) Describe(l connector.Link) string { return describe(l, a.SQL) }

// Describe implements [connector.Described].
func (a *manyArgs) Describe(l connector.Link) string { return describe(l, a.SQL) }

// Describe implements [connector.Described]. A statement that repeats its predecessor is omitted.
func (a *transactionArgs) Describe(l connector.Link) (text string) {
	for i, s := range a.Statements {
		if len(text) > maxDescribedBytes {
			return text + "; …"
		}
		if i == 0 {
			text = describe(l, s.SQL)
		} else if s.SQL != a.Statements[i-1].SQL {
			text += "; " + describe(l, s.SQL)
		}
	}
	return text
}

// traceRows records in the trace how many rows a statement returned or changed.
func traceRows[N int | int64](ctx context.Context, n N) {
	trace.SetRows(ctx, int64(n))
}
