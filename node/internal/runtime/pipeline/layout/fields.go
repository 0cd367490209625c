package layout

import (
	"cmp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
)

// Field is a column, by its path from a record.
type Field struct {
	Path   model.Path
	Column *Column
}

// At returns the line at a path such as order[].item[], the file for the empty path, or nil.
func (l *Layout) At(path string) *Kind {
	withoutLists := strings.NewReplacer("[]", "").Replace
	for _, k := range append(slices.Clip(l.Kinds), l.File) {
		if withoutLists(k.Path().String()) == withoutLists(path) {
			return k
		}
	}
	return nil
}

// FieldsOf returns the columns of a source's layout: those of a record, and then those of each level of $parent.
func FieldsOf(source model.Source) (fields []Field) {
	l := New(source.Layout)
	_, records := source.RecordsSetting()
	var inner *Kind
	var prefix model.Path
	for around := cmp.Or(l.At(records), l.File); around != nil; inner, around = around, around.Parent {
		for _, k := range l.Kinds {
			if k.IsWithin(around) && (inner == nil || !k.IsWithin(inner)) {
				fields = k.appendFields(fields, slices.Concat(prefix, k.Path()[len(around.Path()):]))
			}
		}
		prefix = append(prefix, model.Segment{Name: model.ParentField})
	}
	return fields
}

func (k *Kind) appendFields(fields []Field, path model.Path) []Field {
	for _, c := range k.Columns {
		if c.Name != "" {
			fields = append(fields, Field{append(slices.Clip(path), model.Segment{Name: c.Name}), c})
		}
	}
	return fields
}
