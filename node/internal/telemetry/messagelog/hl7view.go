package messagelog

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/library/hl7"
	"signalbox.internal/node/wire/messageapi"
)

// maxHL7Rows limits the segments and values of a view.
const maxHL7Rows = 5000

// hl7Viewer builds an [messageapi.HL7View].
type hl7Viewer struct {
	messageapi.HL7View
	mask func(string) string
	rows int
	seen map[string]int // the segments of the current message, by name
}

// hl7ViewOf returns the view of content that is already redacted and masked; nil unless it is valid
// HL7, parsed or not. It masks each value again, because decoding can reveal a secret.
func hl7ViewOf(c *messageapi.Content, charset string, mask func(string) string) *messageapi.HL7View {
	v := hl7Viewer{mask: mask, seen: map[string]int{}}
	var valid bool
	if gjson.Valid(c.Text) {
		valid = v.addJSON(gjson.Parse(c.Text))
	} else {
		valid = v.addBytes(append([]byte(c.Text), c.Base64...), charset)
	}
	if !valid || len(v.Segments) == 0 {
		return nil
	}
	return &v.HL7View
}

func (v *hl7Viewer) addBytes(data []byte, charset string) bool {
	s, err := hl7.NewSplitter(bytes.NewReader(data), charset, 2*len(data))
	for err == nil && !v.Truncated {
		var part hl7.Part
		var m hl7.Message
		if part, err = s.Next(); err == nil {
			m, err = part.Decode()
		}
		v.addSegments(m)
	}
	return err == nil || errors.Is(err, io.EOF)
}

func (v *hl7Viewer) addJSON(content gjson.Result) bool {
	if content.Type == gjson.String {
		m, err := hl7.Parse(content.Str)
		v.addSegments(m)
		return err == nil
	}
	for _, message := range content.Array() { // a batch, or one message
		if !message.Get("segments.0.MSH").Exists() {
			return false
		}
		for _, segment := range message.Get("segments").Array() {
			if segment.Raw == "{}" || v.Truncated { // redaction leaves an empty object
				continue
			}
			var m hl7.Message
			if m.UnmarshalJSON([]byte(`{"segments":[`+segment.Raw+`]}`)) != nil {
				return false
			}
			v.addSegments(m)
		}
	}
	return true
}

// addRow reports whether the view can have another row.
func (v *hl7Viewer) addRow() bool {
	v.rows++
	v.Truncated = v.rows > maxHL7Rows
	return !v.Truncated
}

func (v *hl7Viewer) addSegments(m hl7.Message) {
	for _, s := range m.Segments {
		if !v.addRow() {
			return
		}
		name := s.Name
		if name == "MSH" {
			clear(v.seen)
		}
		if v.seen[name]++; v.seen[name] > 1 {
			name = fmt.Sprintf("%s[%d]", name, v.seen[name])
		}
		v.Segments = append(v.Segments, messageapi.HL7Segment{Name: name, Values: []messageapi.HL7Value{}})
		for _, number := range slices.Sorted(maps.Keys(s.Fields)) {
			v.addValue(fmt.Sprintf("%s-%d", name, number), s.Fields[number])
		}
	}
}

func (v *hl7Viewer) addValue(path string, value any) {
	switch value := value.(type) {
	case nil:
	case hl7.Repeat:
		for i, item := range value {
			v.addValue(fmt.Sprintf("%s[%d]", path, i+1), item)
		}
	case []any:
		for i, item := range value {
			v.addValue(fmt.Sprintf("%s.%d", path, i+1), item)
		}
	default:
		if text := fmt.Sprint(value); text != "" && v.addRow() {
			last := &v.Segments[len(v.Segments)-1]
			last.Values = append(last.Values, messageapi.HL7Value{Path: path, Text: v.mask(text)})
		}
	}
}
