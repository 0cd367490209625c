package released_test

import (
	"slices"
	"strings"
	"testing"
)

// deliberateRemovals are the fields of definitions and the Go names that were removed on purpose. The
// comparisons accept their absence, and no other change to them.
var deliberateRemovals = []string{
	"hl7_exact", "odb.ChannelSpec.HL7Exact", // HL7 messages are always exact
	"extend_timeout", "odb.OutgoingSpec.ExtendTimeout", // a timeout always limits the time without progress
	"node/library/hl7.ParseExact", "node/library/hl7.DecodeExact", "node/library/hl7.Part.DecodeExact", // Parse and Decode are exact
	"model.order",               // the targets of an integration are always written in the listed order
	"odb/timetable.CronWarning", // an ambiguous schedule is rejected
}

// isRemovedField reports whether the dotted path of a schema's field ends with one of [deliberateRemovals].
func isRemovedField(path string) bool {
	return slices.ContainsFunc(deliberateRemovals, func(name string) bool { return strings.HasSuffix(path, "."+name) })
}

// optionalConfirm is the field whose type was changed on purpose, because its zero value repeated steps.
const optionalConfirm = "node/api.WorkflowAction.Confirm: changed from bool to *bool"

// isDeliberate reports whether a result of [incompatibleChanges] is [optionalConfirm] or one of [deliberateRemovals].
func isDeliberate(change string) bool {
	name, removed := strings.CutSuffix(change, ": removed")
	return removed && slices.Contains(deliberateRemovals, name) || change == optionalConfirm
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
