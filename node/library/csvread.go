package library

import (
	"errors"
	"strings"

	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
)

// csvReader takes a text apart into records. Lines end with LF, CR LF or CR.
type csvReader struct {
	text    string
	comma   string
	comment string // empty for none
	quote   string // empty for none
	lazy    bool
	padded  bool // blanks after a separator are no text

	at     int
	line   int      // of at
	from   int      // where that line starts
	cells  int      // fields read so far
	first  int      // line on which the record starts
	fields []string // of the record
	quoted bool     // the record has a quoted field
}

func newCSVReader(text string, o CSVOptions) *csvReader {
	r := &csvReader{text: text, comma: string(o.Delimiter), lazy: o.LazyQuotes, padded: o.padded, line: 1}
	if o.Comment != 0 {
		r.comment = string(o.Comment)
	}
	if o.Quote != NoQuote {
		r.quote = string(o.Quote)
	}
	return r
}

// next reads the next record that is not blank: one without quotes that has only
// separators and white space is.
func (r *csvReader) next() (bool, error) {
	for r.at < len(r.text) {
		if r.comment != "" && r.sees(r.comment) {
			r.at += r.plain("")
			r.newline()
			continue
		}
		if err := r.record(); err != nil {
			return false, err
		}
		for _, f := range r.fields {
			if r.quoted || strings.TrimSpace(f) != "" {
				return true, nil
			}
		}
	}
	return false, nil
}

func (r *csvReader) record() error {
	r.first, r.fields, r.quoted = r.line, r.fields[:0], false
	for {
		field, err := r.field()
		if err != nil {
			return err
		}
		r.fields = append(r.fields, field)
		if r.cells++; r.cells > maxCells {
			return fault.New("csv.limit", "the text has more than %d fields", maxCells)
		}
		if !r.sees(r.comma) {
			r.newline()
			return nil
		}
		for r.at += len(r.comma); r.padded && r.sees(" "); {
			r.at++
		}
	}
}

func (r *csvReader) sees(s string) bool { return startsWith(r.text[r.at:], s) }

// startsWith is [strings.HasPrefix] without a call for a prefix of one byte. An empty prefix never matches.
func startsWith(text, prefix string) bool {
	if text == "" || prefix == "" || text[0] != prefix[0] {
		return false
	}
	return len(prefix) == 1 || strings.HasPrefix(text, prefix)
}

// newline steps over the end of a line.
func (r *csvReader) newline() {
	if r.sees("\r\n") {
		r.at++
	}
	if r.at < len(r.text) {
		r.at++
		r.line, r.from = r.line+1, r.at
	}
}

// plain is the number of bytes before the separator or the end of the line.
func (r *csvReader) plain(comma string) int {
	rest, first := r.text[r.at:], byte('\n')
	if comma != "" {
		first = comma[0]
	}
	for i := range len(rest) {
		if c := rest[i]; (c == first || c <= '\r') && endsField(rest[i:], comma) {
			return i
		}
	}
	return len(rest)
}

// endsField says whether rest, which is not empty, begins with a separator or a line's end.
func endsField(rest, comma string) bool {
	c := rest[0]
	return c == '\n' || c == '\r' || startsWith(rest, comma)
}

// field reads one field; afterwards a separator or the end of the line comes.
func (r *csvReader) field() (string, error) {
	if r.quote != "" && r.sees(r.quote) {
		return r.inQuotes()
	}
	from := r.at
	r.at += r.plain(r.comma)
	field := r.text[from:r.at]
	if r.quote != "" && !r.lazy {
		if i := strings.Index(field, r.quote); i >= 0 && opensField(field[:i]) {
			e := r.wrong(r.line, from+i-r.from+1, "a quote opens in the middle of a field; check the delimiter or, if quotes are literal text in this table, disable quoting")
			e.Details.(*Object).Set("option", "quote")
			return "", e
		}
	}
	return field, nil
}

// opensField reports whether a quote after this text was probably meant to start a quoted field.
// Any other quote in an unquoted field is text, as in 24".
func opensField(before string) bool {
	before = strings.TrimRight(before, " ")
	return before == "" || strings.IndexByte(separators, before[len(before)-1]) >= 0
}

var errUnterminated = errors.New("unterminated quoted field")

// inQuotes reads a quoted field; a doubled quote is one, a line break inside stays.
func (r *csvReader) inQuotes() (string, error) {
	line, column := r.line, r.at-r.from+1
	r.quoted = true
	r.at += len(r.quote)
	var text []byte // of the field so far, when it is in several parts
	for {
		size := strings.Index(r.text[r.at:], r.quote)
		if size < 0 && !r.lazy {
			return "", r.wrong(line, column, errUnterminated.Error()).Because(errUnterminated)
		}
		if size < 0 {
			return string(append(text, r.lines(len(r.text)-r.at)...)), nil
		}
		part := r.lines(size)
		r.at += len(r.quote)
		switch {
		case r.sees(r.quote):
			r.at += len(r.quote)
		case r.at == len(r.text) || r.sees(r.comma) || r.sees("\n") || r.sees("\r"):
			if text == nil {
				return part, nil
			}
			return string(append(text, part...)), nil
		case !r.lazy:
			return "", r.wrong(r.line, r.at-len(r.quote)-r.from+1, "unexpected text after the closing quote")
		}
		text = append(append(text, part...), r.quote...)
	}
}

// lines reads some bytes that may hold line breaks; CR LF becomes LF.
func (r *csvReader) lines(size int) string {
	text := r.text[r.at : r.at+size]
	if strings.IndexByte(text, '\n') >= 0 || strings.IndexByte(text, '\r') >= 0 {
		pairs := strings.Count(text, "\r\n")
		r.line += strings.Count(text, "\n") + strings.Count(text, "\r") - pairs
		r.from = r.at + strings.LastIndexAny(text, "\r\n") + 1
		if pairs > 0 {
			text = strings.ReplaceAll(text, "\r\n", "\n")
		}
	}
	r.at += size
	return text
}

func (r *csvReader) wrong(line, column int, why string) *fault.Error {
	return fault.New("csv.syntax", "line %d, column %d: %s", line, column, why).
		With(ordered.Of("line", line, "column", column))
}
