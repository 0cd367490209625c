package quickjs

import (
	"bytes"
	"unicode/utf8"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/library/ordered"
)

// longMark begins JSON with numbers that no 64-bit float holds: the SDK reads it the
// slow way, which keeps them.
const longMark = "\x02"

// maxOriginals bounds the texts that a call keeps to give numbers their digits back.
const maxOriginals = 4

// digits keeps the digits of numbers on their way through one call's script.
type digits struct {
	originals [][]byte // what came in and has numbers that the script writes in another way
}

// in makes a script's text of JSON: the input, or the result of a host operation.
func (d *digits) in(op string, data []byte, found ordered.Findings) string {
	if found.Styled {
		d.keep(op, data)
	}
	if found.Long {
		return longMark + string(data)
	}
	return string(data)
}

// keep remembers a text. Of another system's answer it is the body that services pass on.
func (d *digits) keep(op string, data []byte) {
	if op == "http.request" {
		data = []byte(gjson.GetBytes(data, "json").Raw)
	}
	if data = bytes.TrimSpace(data); len(data) == 0 || !utf8.Valid(data) {
		return
	}
	if len(d.originals) == maxOriginals { // the input stays, the oldest result goes
		d.originals = append(d.originals[:1], d.originals[2:]...)
	}
	d.originals = append(d.originals, data)
}

// out takes the script's JSON: what it passes on unchanged has its own digits again.
func (d *digits) out(text []byte) []byte {
	return ordered.Restore(text, d.originals)
}
