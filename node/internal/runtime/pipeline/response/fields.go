package response

import (
	"net/url"
	"regexp"
	"slices"
	"unicode/utf8"

	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library"
)

const (
	// MaxStored limits a stored response, in characters of JSON. A run holds those of a whole batch.
	MaxStored = 4096
	// TooLarge is stored instead of a response that is too large.
	TooLarge = ""

	// maxShort is the length up to which an unused field of a large response is stored.
	maxShort = 200
)

var (
	xmlType     = regexp.MustCompile(`(?i)^[^;]*[/+]xml\s*(;|$)`)
	outsidePath = regexp.MustCompile(`^\w+://[^/]*|[?#].*`)
	endOfPath   = regexp.MustCompile(`([^/(')]+)'?\)?/?$`)
)

// DocumentOf returns the body as JSON, as XML or else as text, whatever its media type claims. It returns nil for an
// empty one.
func DocumentOf(r *Response) any {
	text := value.Trim(r.Text)
	switch {
	case r.JSON != nil || text == "":
		return r.JSON
	case text[0] == '{' || text[0] == '[':
		if document, err := value.Parse([]byte(text)); err == nil {
			return document
		}
	case xmlType.MatchString(r.Headers["content-type"]):
		if document, err := library.ParseXML([]byte(text), library.XMLOptions{Strip: true, Unicode: true}); err == nil {
			return value.From(document)
		}
	}
	return text
}

// lastPart returns the last part of a URL's path, or the key in a last part such as accounts(17), or nil.
func lastPart(location string) any {
	match := endOfPath.FindStringSubmatch(outsidePath.ReplaceAllString(location, ""))
	if match == nil {
		return nil
	}
	if part, err := url.PathUnescape(match[1]); err == nil && utf8.ValidString(part) {
		return part
	}
	return match[1]
}

// FieldsOf returns the fields of a response. A body that is not an object is the field value. location may be empty.
func FieldsOf(document any, status int, location string) *value.Object {
	fields := value.AsObject(document)
	if fields == nil {
		fields = valueShape.New([]any{value.Or(document, nil)})
	}
	var link, id any
	if location != "" {
		link, id = location, lastPart(location)
	}
	return fields.Merge(value.Of("$status", status, "$location", link, "$location_id", id))
}

// selected returns the parts of a value at some paths, which pass through lists.
func selected(v any, paths [][]string) any {
	if slices.ContainsFunc(paths, func(path []string) bool { return len(path) == 0 }) {
		return v
	}
	switch v := v.(type) {
	case []any:
		list := make([]any, len(v))
		for i, element := range v {
			list[i] = selected(element, paths)
		}
		return list
	case *value.Object:
		var parts value.Builder
		for name, inner := range v.All() {
			var below [][]string
			for _, path := range paths {
				if path[0] == name {
					below = append(below, path[1:])
				}
			}
			if below != nil {
				parts.Set(name, selected(inner, below))
			}
		}
		return parts.Object()
	}
	return v
}

// StoredText returns as much of a response's fields as fits, because a repaired mapping may use others than used.
func StoredText(fields any, used [][]string) string {
	if fields == nil {
		return TooLarge
	}
	if whole := value.JSON(fields); value.Length(whole) <= MaxStored {
		return whole
	}
	withShort := slices.Clone(used)
	for name, v := range value.AsObject(fields).All() {
		switch v.(type) {
		case *value.Object, []any:
		default:
			if value.Length(value.String(v)) <= maxShort {
				withShort = append(withShort, []string{name})
			}
		}
	}
	for _, paths := range [][][]string{withShort, used} {
		if text := value.JSON(selected(fields, paths)); value.Length(text) <= MaxStored {
			return text
		}
	}
	return TooLarge
}

// Merged returns a copy of base with the values of changes.
func Merged(base, changes any) any {
	old, changed := value.AsObject(base), value.AsObject(changes)
	if old == nil || changed == nil {
		return value.Or(changes, base)
	}
	values := make([]any, changed.Len())
	for i, name := range changed.Keys() {
		values[i] = Merged(old.Get(name), changed.Values()[i])
	}
	return old.Merge(value.NewShape(changed.Keys()...).New(values))
}
