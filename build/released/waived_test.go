package released_test

import (
	"slices"
	"strings"
	"testing"
)

// deliberateRemovals maps the fields and Go names that were removed on purpose to the text with which the
// changelog names them. The comparisons accept their absence.
var deliberateRemovals = map[string]string{
	"hl7_exact":      "hl7_exact",
	"extend_timeout": "extend_timeout",
	"model.order":    "Omit `order`",
	"work_unknown":   "work_unknown",
	"Fault.Cause":    "trace.Fault.Cause",
	"ParseExact":     "ParseExact",
	"DecodeExact":    "DecodeExact",
}

// isRemoved reports whether the dotted path of a field or Go name ends with one of [deliberateRemovals].
func isRemoved(path string) bool {
	for name := range deliberateRemovals {
		if strings.HasSuffix(path, "."+name) {
			return true
		}
	}
	return false
}

func TestChangelogListsRemovals(t *testing.T) {
	t.Parallel()
	newest := strings.Split(string(readFile(t, "../../CHANGELOG.md")), "\n## ")[1]
	for name, text := range deliberateRemovals {
		if !strings.Contains(newest, text) {
			t.Errorf("%s is removed, but the newest section of the changelog lacks %q", name, text)
		}
	}
}

// requiredWithReleasedValues returns the fields that only a new value of another field makes optional, as body=mcp
// does for a channel's service. Every definition that the release knows still has them.
func requiredWithReleasedValues(was, is object) (fields []any) {
	for _, variant := range asList(is["allOf"]) {
		for name, condition := range at(variant, "if", "properties") {
			if released := enumOf(at(was, "properties", name)); released != nil && !slices.Contains(released, at(condition)["const"]) {
				fields = append(fields, asList(at(variant, "else")["required"])...)
			}
		}
	}
	return fields
}

// enumOf returns the values of a schema and of its alternatives.
func enumOf(schema object) []any {
	values := slices.Clone(asList(schema["enum"]))
	for _, alternative := range asList(schema["anyOf"]) {
		values = append(values, enumOf(at(alternative))...)
	}
	return values
}

func TestOnlyANewValueCanMakeAFieldOptional(t *testing.T) {
	t.Parallel()
	const properties = `"properties":{"body":{"enum":["json"]},"service":{}}`
	was := parse(t, `{"required":["service"],`+properties+`}`)
	for value, faults := range map[string]int{"mcp": 0, "json": 1} {
		is := parse(t, `{"allOf":[{"if":{"required":["body"],"properties":{"body":{"const":"`+value+`"}}},"else":{"required":["service"]}}],`+properties+`}`)
		c := comparison{}
		c.schema("channel", was, is)
		if len(c.faults) != faults {
			t.Errorf("optional with body=%s: got %q, want %d differences", value, c.faults, faults)
		}
	}
}
