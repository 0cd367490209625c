package wording

import (
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/odb/message"
	"signalbox.internal/odb/textlimit"
)

// Withheld is the key of the sentence for a cause that cannot be described without content.
const Withheld = "failures.other"

// maxParam limits a parameter, in bytes.
const maxParam = 150

// A parameter reaches a notification only if it is listed here, so that a new one is hidden by default.
var (
	// names come from the configuration, or are the names of fields. They tell one cause from another.
	names = []string{"column", "connection", "element", "field", "fields", "host", "list", "missing", "notifier", "security", "service", "table", "target"}
	// settings come from the configuration too.
	settings = []string{"assumed", "at", "by", "format", "function", "kind", "max_wait", "response", "scopes", "targets", "type", "workflow", "zone"}
	// numbers must consist of digits.
	numbers = []string{"absent", "count", "expected", "limit", "line", "minimum", "places", "port", "record", "rows", "status", "step"}
	// exceptions are given as CODE.PARAMETER.
	exceptions = map[string]bool{
		"cell_too_long.field":            false, // it can come from the record
		"cluster_paused.name":            true,
		"contains_nul.field":             false, // it can be a key of an object in the record
		"dictionary_empty.name":          true,
		"dictionary_empty.source":        true,
		"field_renamed.name":             true,
		"formula.field":                  false, // it can come from the record, and be the formula itself
		"hl7_rejected.code":              true,
		"list_missing.path":              true,
		"list_renamed.path":              true,
		"not_listed.values":              true,
		"outside_period.max":             true,
		"outside_period.min":             true,
		"readings_value_unknown.name":    true,
		"total_code_unlisted.name":       true,
		"output_column_missing.field":    false, // it comes from the record
		"possible_gap.from":              true,
		"possible_gap.to":                true,
		"readings_missing.from":          true,
		"readings_missing.to":            true,
		"segment_ambiguous.each":         true,
		"segment_ambiguous.name":         true,
		"segment_missing.each":           true,
		"unique_index_missing.key":       true,
		"unique_index_missing.statement": true,
	}
	// places precede a sentence that does not name them.
	places = []string{"connection", "table", "column", "field", "status"}
)

// valueAsSubject matches a value that a noun can replace without changing the sentence's grammar.
var valueAsSubject = regexp.MustCompile(`^(\{field\}: )?\{value\} `)

// Params returns the parameters of a cause that are no content.
func Params(c *message.Cause) map[string]string {
	params := map[string]string{}
	for name, value := range c.Params {
		allowed, isException := exceptions[c.Code+"."+name]
		if !isException {
			isNumber := slices.Contains(numbers, name) && strings.Trim(value, "0123456789.,-") == ""
			allowed = isNumber || slices.Contains(names, name) || slices.Contains(settings, name)
		}
		if allowed {
			params[name] = textlimit.Bytes(strings.ToValidUTF8(value, "?"), maxParam)
		}
	}
	return params
}

// Names returns the values of the parameters that tell causes with one code apart.
func Names(params map[string]string) (values []string) {
	for _, name := range names {
		values = append(values, params[name])
	}
	return values
}

// Cause returns the text of a key for the result of [Params]. It starts with the connection, table and field, unless
// the sentence names them. A general sentence replaces one that would have a gap.
func (l Language) Cause(key string, params map[string]string) string {
	template := l.template(key)
	if template == "" {
		return ""
	}
	template = valueAsSubject.ReplaceAllString(template, "${1}"+l.Text("value")+" ")
	if strings.Contains(elide(template, params), "…") {
		template = l.template(Withheld)
	}
	sentence := strings.TrimSuffix(fill(template, params), ".") + "."
	var where []string
	for _, name := range places {
		if params[name] != "" && !strings.Contains(template, "{"+name+"}") {
			where = append(where, l.Text("place."+name, "name", params[name]))
		}
	}
	if len(where) == 0 {
		return sentence
	}
	return strings.Join(where, ", ") + ": " + sentence
}
