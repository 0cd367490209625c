package logstore

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"

	"signalbox.internal/node/wire/logapi"
)

// defaultComponent is the component of a log line that has no component attribute.
const defaultComponent = "node"

// entry is a log line with its sequence number on its node.
type entry struct {
	Seq uint64 `json:"seq"`
	logapi.LogLine
}

// parseSeq returns a line's sequence number without parsing the rest.
func parseSeq(text []byte) (uint64, bool) {
	rest, ok := bytes.CutPrefix(text, []byte(`{"seq":`))
	end := bytes.IndexByte(rest, ',')
	if !ok || end < 0 {
		return 0, false
	}
	n, err := strconv.ParseUint(string(rest[:end]), 10, 64)
	return n, err == nil
}

// parseLine parses a stored line. It reports false if the line is corrupt.
func parseLine(text []byte) (entry, bool) {
	out := entry{LogLine: logapi.LogLine{Component: defaultComponent}}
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
		if !out.setField(key, value) {
			name, _ := json.Marshal(key) // a string cannot fail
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

// setField sets the standard field for key. It reports false if the value belongs in Fields
// instead.
func (e *entry) setField(key json.Token, value json.RawMessage) bool {
	var to any
	switch key {
	case "seq":
		to = &e.Seq
	case "time":
		to = &e.At
	case "level":
		to = &e.Level
	case "msg":
		to = &e.Message
	case "component":
		to = &e.Component
	case "cid":
		to = &e.CID
	default:
		return false
	}
	if json.Unmarshal(value, to) != nil {
		return false
	}
	e.At = e.At.UTC()
	e.Level = strings.ToLower(e.Level)
	return true
}

// levels lists the API's levels in order of increasing severity.
var levels = []string{"debug", "info", "warn", "error"}

// levelRank returns the index of level in levels, ignoring an offset such as "+2".
func levelRank(level string) int {
	name, _, _ := strings.Cut(level, "+")
	for i, l := range levels {
		if l == name {
			return i
		}
	}
	return 0
}
