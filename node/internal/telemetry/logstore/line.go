package logstore

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"

	"signalbox.internal/node/api"
)

// nobody is the component of lines that name none.
const nobody = "node"

// numbered is a line with its place in the book of its node.
type numbered struct {
	Seq uint64 `json:"seq"`
	api.LogLine
}

// numberOf reads the number of a line without reading the rest.
func numberOf(text []byte) (uint64, bool) {
	rest, ok := bytes.CutPrefix(text, []byte(`{"seq":`))
	end := bytes.IndexByte(rest, ',')
	if !ok || end < 0 {
		return 0, false
	}
	n, err := strconv.ParseUint(string(rest[:end]), 10, 64)
	return n, err == nil
}

// read takes a line apart; false when it is damaged.
func read(text []byte) (numbered, bool) {
	out := numbered{LogLine: api.LogLine{Component: nobody}}
	d := json.NewDecoder(bytes.NewReader(text))
	if t, err := d.Token(); err != nil || t != json.Delim('{') {
		return out, false
	}
	var fields bytes.Buffer
	for d.More() {
		key, err := d.Token()
		if err != nil {
			return out, false
		}
		var value json.RawMessage
		if err := d.Decode(&value); err != nil {
			return out, false
		}
		if !out.take(key, value) {
			name, _ := json.Marshal(key) //nolint:errchkjson // a text
			fields.WriteByte(',')
			fields.Write(name)
			fields.WriteByte(':')
			fields.Write(value)
		}
	}
	if _, err := d.Token(); err != nil {
		return out, false
	}
	if fields.Len() > 0 {
		fields.Bytes()[0] = '{'
		fields.WriteByte('}')
		out.Fields = fields.Bytes()
	}
	return out, true
}

// take puts a value where it belongs; false when it is one of the fields.
func (n *numbered) take(key json.Token, value json.RawMessage) bool {
	var to any
	switch key {
	case "seq":
		to = &n.Seq
	case "time":
		to = &n.At
	case "level":
		to = &n.Level
	case "msg":
		to = &n.Message
	case "component":
		to = &n.Component
	case "cid":
		to = &n.CID
	default:
		return false
	}
	if json.Unmarshal(value, to) != nil {
		return false
	}
	n.At = n.At.UTC()
	n.Level = strings.ToLower(n.Level)
	return true
}

// levels are those of the API, the least first.
var levels = []string{"debug", "info", "warn", "error"}

// weigh returns the place of a level, also of one between two.
func weigh(level string) int {
	name, _, _ := strings.Cut(level, "+")
	for i, l := range levels {
		if l == name {
			return i
		}
	}
	return 0
}
