package library

import (
	"bufio"
	"bytes"
	"io"
	"slices"
	"unicode/utf8"

	"signalbox.internal/node/library/charset"
)

// charsetWindow is how many bytes, from the first that is not ASCII, decide the character set of a stream.
const charsetWindow = 64 << 10

// isWestern reports whether label names windows-1252, ISO-8859-1 or a close relative.
func isWestern(label string) bool {
	text, err := charset.UTF8(label, []byte("A\xC3"))
	return err == nil && string(text) == "AÃ"
}

// tableCharset returns "utf-8" instead of a Western label if data is UTF-8. Spreadsheet programs save both
// without a byte order mark, and the label would silently turn ü into Ã¼.
func tableCharset(label string, data []byte) string {
	// These bytes start accented letters, punctuation and € in UTF-8. Western text such as "ß»" has none.
	hasLead := slices.ContainsFunc([]byte{0xC2, 0xC3, 0xC4, 0xC5, 0xE2}, func(b byte) bool { return bytes.IndexByte(data, b) >= 0 })
	if isWestern(label) && hasLead && utf8.Valid(data) {
		return "utf-8"
	}
	return label
}

// newTableText is [charset.NewReader] with the rule of [tableCharset].
func newTableText(label string, r io.Reader) (io.Reader, error) {
	if !isWestern(label) {
		return charset.NewReader(label, r)
	}
	return &westernText{label: label, source: bufio.NewReaderSize(r, charsetWindow)}, nil
}

// westernText passes on leading ASCII, and chooses the character set where that ends.
type westernText struct {
	label   string
	source  *bufio.Reader
	decoded io.Reader
}

// Read implements [io.Reader].
func (w *westernText) Read(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	if w.decoded != nil {
		return w.decoded.Read(p)
	}
	head, err := w.source.Peek(charsetWindow)
	if err != nil && err != io.EOF { //nolint:errorlint // a wrapped one is a failure
		return 0, err
	}
	ascii := 0
	for ascii < len(head) && ascii <= len(p) && head[ascii] < utf8.RuneSelf {
		ascii++
	}
	if ascii > 1 { // one byte remains, so that the rest does not start with a byte order mark
		return w.source.Read(p[:ascii-1])
	}
	for cut := 0; err == nil && cut < utf8.UTFMax-1 && !utf8.Valid(head); cut++ { // the window can end inside a character
		head = head[:len(head)-1]
	}
	if w.decoded, err = charset.NewReader(tableCharset(w.label, head), w.source); err != nil {
		return 0, err
	}
	return w.decoded.Read(p)
}
