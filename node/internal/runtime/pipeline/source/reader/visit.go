package reader

import (
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/ordered"
)

// recordValues finds the values of a record by the paths that an integration uses.
type recordValues struct{ record any }

// set selects a record, and gives its values the names that the integration sees.
func (r *recordValues) set(format string, record any) {
	if text, ok := record.(records.JSONText); ok {
		record, _ = ordered.Decode([]byte(text)) //nolint:errcheck // the run rejects an invalid record
	}
	switch v := record.(type) {
	case *records.TextRow, *ordered.Object, *value.Object:
		r.record = record
	case []string:
		r.record = numbered(v)
	case []any:
		r.record = ordered.Of("value", v)
		if payload.FormatOf(format).Columns {
			r.record = numbered(v)
		}
	default:
		r.record = ordered.Of("value", v, "text", v)
	}
}

// Visit implements [notation.Record].
func (r *recordValues) Visit(path []string, visit func(value any)) { visitPath(r.record, path, visit) }

func visitPath(field any, path []string, visit func(value any)) {
	switch v := field.(type) {
	case *value.Object:
		if len(path) > 0 {
			visitPath(v.Get(path[0]), path[1:], visit)
		}
	case *records.TextRow:
		if len(path) == 1 {
			visit(v.Field(path[0]))
		}
	case *ordered.Object:
		if len(path) == 0 { // an XML element with attributes
			path = []string{"#text"}
		}
		member, _ := v.Get(path[0])
		visitPath(member, path[1:], visit)
	case []any:
		for _, element := range v {
			visitPath(element, path, visit)
		}
	default:
		if len(path) == 0 || path[0] == "#text" {
			visit(v)
		}
	}
}
