package generate

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/layout"
	"signalbox.internal/node/internal/runtime/pipeline/target/output"
)

// parseLayout is [generator.parseDocument] for a file with a layout. It sets t.fields to those of the lines that repeat.
func (g *generator) parseLayout(t *target, at string, out *model.Output, o *output.Options) {
	g.onlyWith(t.at+".unchanged", t.Unchanged, "files without a layout")
	g.onlyWith(at+".header", out.Header != nil, "files without a layout")
	lines := g.layout(at+".layout", out.Layout, out.Format)
	if lines == nil {
		return
	}
	g.checkStreams(at+".layout", lines)
	o.Layout, t.hasLayout, t.flat, t.Unchanged = out.Layout, true, false, false
	t.Fields = slices.Clone(t.Fields)
	for i := range t.Fields {
		g.placeField(index(t.at+".fields", i), &t.Fields[i], lines, o)
	}
	g.parseFields(t)
	t.flat = true
	if out.Format == "xlsx" {
		o.Columns = g.sharedColumns(out, t.fields)
	}
	g.warnOfEmptyColumns(t, lines)
	if out.Format != "xlsx" && writesTotals(t.Target) && transportOf(g.m.Source) == "file" && !passesKeyOnce(g.m.ChangedStep()) {
		g.warn(t.at, "layout_repeats")
	}
	all := slices.DeleteFunc(t.fields, func(f field) bool { return !f.isMapped() || len(f.path) < 2 })
	t.fields = nil
	for _, f := range all {
		if f.path[1].List {
			t.fields = append(t.fields, f)
		} else {
			t.frame = append(t.frame, f)
		}
	}
	if !perRecord(out) {
		o.Frame = expr.MetaFunc[any](g.structure(runScope(), t, t.frame, 0))
	}
}

// passesKeyOnce reports whether a step, which may be nil, also skips a known record that has other values.
func passesKeyOnce(step *model.Changed) bool {
	isNoKey := func(path string) bool { return !slices.Contains(step.Key, path) }
	return step != nil && len(step.Compare) > 0 && !slices.ContainsFunc(step.Compare, isNoKey)
}

// warnOfEmptyColumns names the columns without a value in the lines that are written.
func (g *generator) warnOfEmptyColumns(t *target, lines *layout.Layout) {
	hasValue := func(prefix string, isWhole bool) bool {
		return slices.ContainsFunc(t.Fields, func(f model.Field) bool {
			return f.Value != nil && (f.To == prefix || !isWhole && strings.HasPrefix(f.To, prefix+"."))
		})
	}
	const maxNames = 8
	var names []string
	for _, k := range lines.Kinds {
		if !k.Once && !hasValue(k.Path().String(), false) {
			continue
		}
		for _, c := range k.Columns {
			if c.Name != "" && c.Total == nil && !hasValue(child(k.Path(), c.Name).String(), true) {
				names = append(names, k.Name+"."+c.Name)
			}
		}
	}
	if len(names) > maxNames {
		names = append(names[:maxNames], "…")
	}
	if len(names) > 0 {
		g.warn(t.at+".fields", "layout_unmapped", "names", strings.Join(names, ", "))
	}
}

// checkStreams rejects a top-level line that occurs once between others that repeat.
func (g *generator) checkStreams(at string, lines *layout.Layout) {
	repeats := func(k *layout.Kind) bool { return !k.Once && k.PadTo == 0 }
	top := lines.File.Children
	for i, k := range top {
		if k.Once && slices.ContainsFunc(top[:i], repeats) && slices.ContainsFunc(top[i:], repeats) {
			g.fail(index(at, slices.Index(lines.Kinds, k))+".once", "layout_middle")
		}
	}
}

// placeField completes the path of a field, of which only the names of its line and its column count.
func (g *generator) placeField(at string, f *model.Field, lines *layout.Layout, o *output.Options) {
	names := namesOf(new(report).path("", f.To))
	var k *layout.Kind
	if len(names) >= 2 {
		k = lines.Find(names[len(names)-2])
	}
	if k == nil || o.Format != "xlsx" && k.Column(names[len(names)-1]) == nil {
		g.fail(at+".to", "layout_field", "path", f.To)
		f.Value = nil
		return
	}
	name := names[len(names)-1]
	f.To = child(k.Path(), name).String()
	c := k.Column(name)
	if c == nil {
		return
	}
	if c.Total != nil && f.Value != nil {
		g.fail(at+".value", "layout_total_mapped")
	}
	if f.Type == "date" && f.Value != nil && f.Value.From == "$meta.time" { // the date of the file
		f.Value = &model.Value{Op: "date_part", Args: []model.Value{*f.Value}}
	}
	if c.HasNumbers() && !isNumber(f.Type) {
		f.Type, f.Exact = "decimal", false
	}
	if isNumber(f.Type) && f.Value != nil {
		o.Numbers, o.Comma = append(o.Numbers, k.Name+"."+name), o.Comma || c.IsSummed() && f.Write == "comma"
	}
}

// sharedColumns returns the columns of a workbook with a layout, in which fields of the same name share one.
func (g *generator) sharedColumns(out *model.Output, fields []field) (columns []output.Column) {
	for _, f := range fields {
		c := fileColumn(out, f)
		i := slices.IndexFunc(columns, func(other output.Column) bool { return other.Name == c.Name })
		if i < 0 {
			columns = append(columns, c)
			continue
		}
		shared := &columns[i]
		switch {
		case !f.isMapped():
		case c.Type == "date" || shared.Type == "date":
			shared.Type = "date"
		case c.Type != shared.Type: // each value then retains its own
			shared.Type = ""
		}
		if shared.Format == "" {
			shared.Format = c.Format
		} else if c.Format != "" && c.Format != shared.Format {
			g.fail(f.at+".cell_format", "cell_format_differs", "name", c.Name)
		}
	}
	return columns
}

// commonList returns the innermost list in which the lists of all fields are, for a line that only has other lines.
func (g *generator) commonList(fields []field) (common model.Path) {
	for _, f := range fields {
		list := deepestList(valuePaths(*f.Value))
		if common == nil {
			common = list
		}
		for list != nil && !hasPrefix(list, common) {
			lists := listsOf(common)
			if len(lists) == 1 {
				return nil
			}
			common = lists[len(lists)-2]
		}
	}
	return common
}
