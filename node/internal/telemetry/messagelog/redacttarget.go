package messagelog

import (
	"net/url"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
)

// maxRedactedValues is how many values of redacted fields are searched for in the targets of a message's spans.
// With more of them, the targets are omitted.
const maxRedactedValues = 100

// redactTargets removes the values of the input's redacted fields from the targets of r's spans, because a
// service may have built a path or a file name from them.
func (r *record) redactTargets(input []byte) {
	if len(r.redact) == 0 || !slices.ContainsFunc(r.summary.Spans, func(s storedSpan) bool { return s.Target != "" }) {
		return
	}
	values := map[string]bool{}
	complete := collectRedacted(gjson.ParseBytes(input), r.redact, false, 64, values)
	var longestFirst []string
	for value := range values {
		longestFirst = append(longestFirst, value, url.PathEscape(value))
	}
	slices.SortFunc(longestFirst, func(a, b string) int { return len(b) - len(a) })
	var pairs []string
	for _, value := range longestFirst {
		pairs = append(pairs, value, redactedText)
	}
	replacer := strings.NewReplacer(pairs...)
	for i, s := range r.summary.Spans {
		span := &r.summary.Spans[i]
		span.Target, span.Template = replacer.Replace(s.Target), replacer.Replace(s.Template)
		if !complete && s.Target != "" {
			span.Target, span.Template = redactedText, ""
		}
	}
}

// collectRedacted adds the strings and numbers that are in a field with one of the names, or anywhere in v if
// hidden is set. It reports false if v has too many of them or more than depth levels.
func collectRedacted(v gjson.Result, names []string, hidden bool, depth int, into map[string]bool) bool {
	complete := depth > 0
	switch {
	case v.Type == gjson.JSON && complete:
		v.ForEach(func(name, item gjson.Result) bool {
			complete = collectRedacted(item, names, hidden || name.Str != "" && matchesName(name.Str, names), depth-1, into)
			return complete
		})
	case hidden && v.Type == gjson.Number:
		into[v.Raw] = true
	case hidden && v.Str != "":
		into[v.Str] = true
	}
	return complete && len(into) <= maxRedactedValues
}
