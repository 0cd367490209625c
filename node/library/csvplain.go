package library

import "strings"

// plainRecord reads the next record if it is one whole line that is not blank, and has quotes only around fields.
// Otherwise it consumes nothing, and [csvReader.next] must read it. It returns the line without its end.
func (r *csvReader) plainRecord() (line string, ok bool) {
	if len(r.comma) != 1 || len(r.quote) != 1 || r.comment != "" || r.padded {
		return "", false
	}
	rest := r.text[r.at:]
	length := strings.IndexByte(rest[:min(len(rest), maxPlainLine)], '\n')
	if length < 0 {
		return "", false
	}
	line = strings.TrimSuffix(rest[:length], "\r")
	if strings.IndexByte(line, '\r') >= 0 || !r.splitPlain(line) || strings.TrimSpace(r.fields[0]) == "" {
		return "", false
	}
	r.at += length + 1
	r.first, r.line, r.from = r.line, r.line+1, r.at
	return line, true
}

// maxPlainLine limits the search for a line feed, which a table may lack altogether.
const maxPlainLine = 2 << 10

func (r *csvReader) splitPlain(line string) bool {
	comma, quote := r.comma[0], r.quote[0]
	fields, from := r.fields[:0], 0
	r.quoted = false
	for i := 0; i < len(line); i++ {
		switch line[i] {
		case comma:
			fields, from = append(fields, line[from:i]), i+1
		case quote:
			size := strings.IndexByte(line[i+1:], quote)
			after := i + size + len(`""`)
			if i != from || size < 0 || after < len(line) && line[after] != comma {
				return false
			}
			fields, r.quoted = append(fields, line[i+1:after-1]), true
			i, from = after, after+1
		}
	}
	if from <= len(line) {
		fields = append(fields, line[from:])
	}
	r.fields = fields
	return true
}
