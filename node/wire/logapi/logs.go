package logapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode"

	"signalbox.internal/node/api"
)

// LogLine is a line of a node's log.
type LogLine struct {
	At        time.Time       `json:"at"`
	Node      string          `json:"node"`
	Level     string          `json:"level" jsonschema:"debug, info, warn or error"`
	Component string          `json:"component,omitempty"`
	Message   string          `json:"message"`
	CID       string          `json:"cid,omitempty"`
	Fields    json.RawMessage `json:"fields,omitempty" jsonschema:"object with the remaining fields"`
}

// LogQuery selects lines; zero fields do not restrict.
type LogQuery struct {
	Node      string
	CID       string
	Level     string // the least one
	Component string
	Search    string // a text anywhere in the line
	From, To  time.Time
	Limit     int    // the newest so many; 0: 500; at most 5,000
	Oldest    bool   // the oldest so many in the place of the newest
	Before    string // older of an answer: the newest lines before those that it had
	After     string // cursor of an answer: the oldest lines since
	Wait      bool   // with After: wait up to 20 s for a line
	Service   string // only lines whose field "service" has this value
}

// LogLines are those of all nodes that answered, the oldest first.
type LogLines struct {
	Items    []LogLine    `json:"items"`
	Older    string       `json:"older,omitempty" jsonschema:"value of before for older lines; absent if there are none"`
	Cursor   string       `json:"cursor,omitempty" jsonschema:"value of after for subsequent lines; absent in responses to before"`
	More     bool         `json:"more,omitempty" jsonschema:"with after or oldest, more lines are already available"`
	Coverage api.Coverage `json:"coverage"`
}

// LogFields writes the fields of a line as people read them: name=value, with quotes where
// the value has blanks or nothing in it.
func LogFields(fields json.RawMessage) string {
	d := json.NewDecoder(bytes.NewReader(fields))
	if _, err := d.Token(); err != nil {
		return ""
	}
	var b strings.Builder
	for d.More() {
		name, err := d.Token()
		var value json.RawMessage
		if err != nil || d.Decode(&value) != nil {
			break
		}
		var text string
		if json.Unmarshal(value, &text) != nil {
			text = string(value)
		} else if text == "" || strings.ContainsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || r == '"' || !unicode.IsPrint(r) }) {
			text = strconv.Quote(text)
		}
		if b.Len() > 0 {
			b.WriteByte(' ')
		}
		fmt.Fprintf(&b, "%v=%s", name, text)
	}
	return b.String()
}
