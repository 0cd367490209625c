package http

import (
	"net/url"
	"slices"
	"strings"
)

// query is a query string whose parameters retain their order and encoding.
type query []parameter

type parameter struct {
	name    string // decoded
	text    string // as it is sent
	sortKey string // empty if it was written in a URL, and so retains its position
}

// parseQuery escapes only the characters that a URL cannot contain.
func parseQuery(raw string) (q query) {
	if raw == "" {
		return nil
	}
	var escaped strings.Builder
	escapeLiteral(&escaped, raw, "?[]")
	for text := range strings.SplitSeq(escaped.String(), "&") {
		name, _, _ := strings.Cut(text, "=")
		name, _ = url.QueryUnescape(name) // all escapes are valid now
		q = append(q, parameter{name: name, text: text})
	}
	return q
}

// with replaces parameters by name; an empty list removes one. Parameters that were not written in a URL
// come last, sorted by name.
func (q query) with(values url.Values) query {
	q = slices.DeleteFunc(slices.Clone(q), func(p parameter) bool { return values.Has(p.name) })
	for name, list := range values {
		for _, value := range list {
			// Some OData servers do not decode the $ of their options.
			text := strings.ReplaceAll(escapeQuery(name), "%24", "$") + "=" + escapeQuery(value)
			q = append(q, parameter{name: name, text: text, sortKey: "=" + name})
		}
	}
	slices.SortStableFunc(q, func(a, b parameter) int { return strings.Compare(a.sortKey, b.sortKey) })
	return q
}

// or appends the defaults whose names q lacks.
func (q query) or(defaults query) query {
	own := q
	for _, d := range defaults {
		if !slices.ContainsFunc(own, func(p parameter) bool { return p.name == d.name }) {
			q = append(q, d)
		}
	}
	return q
}

func (q query) String() string {
	texts := make([]string, len(q))
	for i, p := range q {
		texts[i] = p.text
	}
	return strings.Join(texts, "&")
}

// escapeQuery writes a space as %20, because not every server decodes +.
func escapeQuery(text string) string { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") }
