package verdict

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/library/xmlmap"
	"signalbox.internal/odb/textfile"
)

const maxQuote = 300

// htmlStart matches a web page, but no other XML document.
var htmlStart = regexp.MustCompile(`(?is)^(<\?xml.*?\?>|<!--.*?-->|\s)*<(!doctype\s+html|html)[\s>]`)

// document is a parsed body.
type document struct {
	root  any // as from [ordered.Decode]; nil unless the body is a JSON object or array, or XML
	isXML bool

	isMalformedXML bool
}

func trimmed(body []byte) []byte { return bytes.TrimSpace(textfile.TrimMark(body)) }

func isWebPage(text []byte) bool { return htmlStart.Match(text[:min(len(text), 4096)]) }

// parse ignores the media type, because servers mislabel errors.
func parse(body []byte) document {
	switch text := trimmed(body); {
	case len(text) == 0:
	case text[0] == '{' || text[0] == '[':
		if root, err := ordered.Decode(text); err == nil {
			return document{root: root}
		}
	case text[0] == '<' && !isWebPage(text):
		root, err := xmlmap.Parse(text, xmlmap.ParseOptions{Strip: true, Trim: true, Unicode: utf8.Valid(text)})
		if err != nil {
			return document{isMalformedXML: fault.Code(err) == "xml.syntax"}
		}
		return document{root: root, isXML: true}
	}
	return document{}
}

// simplified returns the letters of a name in lowercase.
func simplified(name string) string {
	return strings.Map(func(r rune) rune {
		if r |= 0x20; r >= 'a' && r <= 'z' {
			return r
		}
		return -1
	}, name)
}

// names is a set of simplified names.
type names map[string]bool

func namesOf(list string) names {
	set := names{}
	for name := range strings.FieldsSeq(list) {
		set[name] = true
	}
	return set
}

// textOf returns a single value, or the text of an XML element with attributes. XML has no other types, so all compare as text.
func textOf(value any) string {
	switch v := value.(type) {
	case string:
		return strings.TrimSpace(v)
	case json.Number:
		return v.String()
	case bool:
		return strconv.FormatBool(v)
	case *ordered.Object:
		text, _ := v.Get("#text")
		return textOf(text)
	}
	return ""
}

func is(value any, text string) bool { return strings.EqualFold(textOf(value), text) }

// member returns the value of the first field that has one of some names.
func member(value any, among names) any {
	if object, ok := value.(*ordered.Object); ok {
		for key, inner := range object.All() {
			if among[simplified(key)] {
				return inner
			}
		}
	}
	return nil
}

// elements also accepts a single element, which is how XML has a list of one.
func elements(value any) []any {
	if list, ok := value.([]any); ok || value == nil || value == "" {
		return list
	}
	return []any{value}
}

func isBlank(value any) bool {
	switch v := value.(type) {
	case *ordered.Object:
		return v.Len() == 0
	case []any:
		return len(v) == 0
	}
	return textOf(value) == ""
}

func encode(value any) string {
	text, _ := ordered.Append(nil, value, 0) //nolint:errcheck // it was decoded
	return string(text)
}

func excerpt(text string) string {
	text = strings.TrimSpace(text)
	return strings.ToValidUTF8(text[:min(len(text), maxQuote)], "")
}
