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

// jsonText returns JSON in the form that the SDK parses.
func jsonText(data []byte, found ordered.Findings) string {
	if found.Long {
		return longMark + string(data)
	}
	return string(data)
}

// inspect examines the numbers in the result of a host operation, and remembers the result if necessary.
func (d *digits) inspect(op string, result []byte) ordered.Findings {
	found, _ := ordered.Inspect(result, len(result)+1) //nolint:errcheck // nothing is nested deeper than it is long
	switch {
	case !found.Styled:
	case op == "parallel":
		for _, value := range gjson.GetBytes(result, "#.value").Array() {
			kind := ""
			if value.Get("status").Exists() && value.Get("headers").Exists() {
				kind = "http.request"
			}
			d.inspect(kind, []byte(value.Raw))
		}
	case op == "workflow.history":
		for _, entry := range gjson.GetBytes(result, "history").Array() {
			value := entry.Get("4")
			if entry.Get("0").Str == "wait" {
				value = value.Get("data")
			}
			d.inspect("", []byte(value.Raw))
		}
	default:
		d.keep(op, result)
	}
	return found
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

// arguments is out for the arguments of a host operation, and for each entry of a parallel one.
func (d *digits) arguments(op string, args []byte) []byte {
	if op != "parallel" || len(d.originals) == 0 {
		return d.out(args)
	}
	restored := []byte(`{"calls":[`)
	for i, call := range gjson.GetBytes(args, "calls").Array() {
		if i > 0 {
			restored = append(restored, ',')
		}
		restored = append(restored, d.out([]byte(call.Raw))...)
	}
	return append(restored, "]}"...)
}

// out takes the script's JSON: what it passes on unchanged has its own digits again.
func (d *digits) out(text []byte) []byte {
	return ordered.Restore(text, d.originals)
}
