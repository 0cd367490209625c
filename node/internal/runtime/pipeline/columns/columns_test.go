package columns_test

import (
	"fmt"
	"testing"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
)

// The round trip in node/tests/integration covers the fields that have their column's type.
func TestFieldThatDiffersFromItsColumn(t *testing.T) {
	for _, c := range []struct {
		driver string
		field  model.Field
		want   string
	}{
		{"postgres", model.Field{Type: "text", Declared: "smallint"}, "{toInteger [{guessed true} {min -32768} {max 32767}]} column_type_differs"},
		{"postgres", model.Field{Type: "boolean", Declared: "integer"}, "{toBoolean [{as number}]}"},
		{"postgres", model.Field{Type: "datetime", Declared: "date", Write: "yyyy"}, "{toDate []} column_type_differs"},
		{"postgres", model.Field{Type: "decimal", Declared: "varchar(5)", Write: "comma", MaxLength: 9}, "{toDecimal [{as comma} {maxLength 5}]}"},
		{"postgres", model.Field{Declared: "numeric(5,2)[]"}, "{toText []} column_unknown"},
		{"mysql", model.Field{Type: "integer", Declared: "tinyint(1)"}, "{toInteger [{min -128} {max 127}]}"},
		{"mysql", model.Field{Declared: "datetime", Value: &model.Value{From: "$meta.time"}}, "{toDateTime [{truncate 0} {scale 0} {localZone Europe/Berlin}]}"},
		{"sqlite", model.Field{Type: "text", Declared: "DATE", Required: true, Retain: true}, "{toText [{kind affinity}]}"},
	} {
		got := fmt.Sprint(columns.Convert(c.field, columns.Context{Driver: c.driver, Zone: "Europe/Berlin"}))
		for _, warning := range columns.Check(c.driver, c.field, "") {
			got += " " + warning.Code
		}
		if got != c.want {
			t.Errorf("%s into %s:\n got %s\nwant %s", c.field.Type, c.field.Declared, got, c.want)
		}
	}
}
