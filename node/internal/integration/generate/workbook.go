package generate

import (
	"reflect"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/target/file"
	"signalbox.internal/node/internal/runtime/pipeline/target/output"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// defaultSheet is the name of a sheet for which none is set.
const defaultSheet = "Sheet1"

var (
	formatLiterals = regexp.MustCompile(`"[^"]*"|\[[^\]]*\]|[\\_*].|(?i:general)`)
	// foreignFormat matches an open quote, a decimal comma, and the days and years of other languages.
	foreignFormat = regexp.MustCompile(`["\[]|\.#+0,|0,0+(?:[^0#,.]|$)|(?i:tt|jj|aaaa)`)
)

// checkCellFormat rejects a format that would show another number, or make a spreadsheet repair the file.
func (g *generator) checkCellFormat(at, format string) {
	if g.limit(at, len(format), 255) && foreignFormat.MatchString(formatLiterals.ReplaceAllString(format, "")) {
		g.fail(at, "cell_format_notation")
	}
}

func hasSheetTemplate(out *model.Output) bool {
	return out.Format == "xlsx" && slices.ContainsFunc(templatePaths(out.Sheet), func(path string) bool { return path != "" })
}

// workbookTargets returns the indexes of the targets that share the workbook of one, or nil if it has that alone.
func (g *generator) workbookTargets(t *target) (indexes []int) {
	if t.File == nil || t.File.Format != "xlsx" {
		return nil
	}
	hasSeveralSheets := hasSheetTemplate(t.File)
	for i, other := range g.m.Targets {
		if other.File == nil || other.Connection != t.Connection {
			continue
		}
		a, b := *t.File, *other.File
		a.Sheet, a.Layout, b.Layout = b.Sheet, nil, nil
		if reflect.DeepEqual(withDefaults(a), withDefaults(b)) {
			indexes, hasSeveralSheets = append(indexes, i), hasSeveralSheets || b.Sheet != t.File.Sheet
		}
	}
	if len(indexes) < 2 || !hasSeveralSheets {
		return nil
	}
	return indexes
}

func withDefaults(out model.Output) model.Output {
	if out.Per == "run" {
		out.Per = ""
	}
	if out.IfExists == "fail" {
		out.IfExists = ""
	}
	return out
}

// shareWorkbook makes a target one of several parts of its file.
func (g *generator) shareWorkbook(t *target, o *file.Options) {
	indexes := g.workbookTargets(t)
	if indexes == nil {
		return
	}
	last := indexes[len(indexes)-1]
	o.NamesSheets, t.isShared = true, true
	if t.File.Sheet == "" {
		o.Sheet = defaultSheet
	}
	if o.Sheet != "" && slices.ContainsFunc(g.workbooks[last], func(p output.Part) bool { return strings.EqualFold(p.Sheet, o.Sheet) }) {
		g.fail(t.at+".file.sheet", "duplicate", "name", o.Sheet)
	}
	o.Earlier = g.workbooks[last]
	g.workbooks[last] = o.Parts()
	if last != t.index {
		o.DeliveredBy = g.m.Targets[last].Name
	}
	t.inSheet = g.inSheet(t.at+".file", t.File, &o.Options)
}

// inSheet returns the function that adds its sheet to a row.
func (g *generator) inSheet(at string, out *model.Output, o *output.Options) func(scope, expr.Expr) expr.Expr {
	sheet, part := o.Sheet, len(o.Earlier)
	return func(s scope, row expr.Expr) expr.Expr {
		var result expr.Fields
		if sheet == "" {
			result.Set("sheet", expr.Transform("sheetName", func(v any) any { return textOrEmpty(v) }, g.text(s, at+".sheet", out.Sheet)))
		} else {
			result.Set("sheet", expr.Constant(sheet))
		}
		result.Set("part", expr.Constant(value.Int(part)))
		result.Set("row", row)
		return result.Object()
	}
}
