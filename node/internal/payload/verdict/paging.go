package verdict

import (
	"regexp"
	"slices"
	"strings"
)

var (
	linkStart  = regexp.MustCompile(`^(https?://|/[^?]*\?|/\w+/.*/|\?)`)
	nextPrefix = regexp.MustCompile(`(?i)^next[_-]?`)
)

// Paging is a way to request further pages, with the terms of integration.yaml.
type Paging struct {
	Style    string
	Param    string
	Next     []string // the path of the cursor or URL
	FromZero bool     // the first page has the number 0
}

// ShownPaging returns the paging that a source's first page shows, from the fields that [Judge] reads. It also does so
// for a complete list, because tomorrow's can have more pages. records are the names that lead to the list.
func ShownPaging(r Response, records []string) (Paging, bool) {
	v := envelopeOf(r, Expectation{Role: Source, Records: records}, parse(r.Body))
	if v.link != "" || v.hasLinks {
		return Paging{Style: "link"}, true
	}
	isNext := func(f field) bool { return f.path != nil && textOf(f.value) != "" && namesNextPage(f) }
	if f, ok := v.find(func(f field) bool { return isNext(f) && linkStart.MatchString(textOf(f.value)) }); ok {
		return Paging{Style: "url", Next: f.path}, true
	}
	if f, ok := v.find(isNext); ok {
		return Paging{Style: "cursor", Param: cursorParameter(f.path[len(f.path)-1]), Next: f.path}, true
	}
	hasFlag := slices.ContainsFunc(v.fields, announcesMore) || slices.ContainsFunc(v.fields, says(false))
	if len(v.totals()) == 0 && !hasFlag {
		return Paging{}, false
	}
	return v.position()
}

// cursorParameter derives the usual name of a parameter from that of its value: pageToken from nextPageToken.
func cursorParameter(key string) string {
	rest := nextPrefix.ReplaceAllString(key, "")
	switch {
	case rest == "":
		return "cursor"
	case rest == key || strings.EqualFold(rest, "token"):
		return key
	}
	return strings.ToLower(rest[:1]) + rest[1:]
}

// position recognizes a response that repeats the position of its request.
func (v *envelope) position() (Paging, bool) {
	for _, f := range v.fields {
		isZero := is(f.value, "0")
		switch {
		case slices.Contains([]string{"page", "currentpage", "pagenumber", "number"}, f.name) && (isZero || is(f.value, "1")):
			return Paging{Style: "page", Param: "page", FromZero: isZero}, true
		case slices.Contains([]string{"offset", "skip", "startat"}, f.name) && isZero && f.path != nil:
			return Paging{Style: "offset", Param: f.path[len(f.path)-1]}, true
		}
	}
	return Paging{}, false
}
