package generate

import (
	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/runtime/pipeline/layout"
)

// checkLayout validates the layout of the source, and drops the settings that it replaces.
func (g *generator) checkLayout() {
	s := &g.m.Source
	forFormats(g, "message_type", &s.MessageType, "edifact, x12")
	if len(s.Layout) > 0 && !among(s.Format, "fixed, csv, edifact, x12") {
		g.warn("source.layout", "inapplicable", "with", "format: fixed, csv, edifact, x12")
		s.Layout = nil
	}
	if len(s.Layout) == 0 {
		return
	}
	if g.lines = g.layout("source.layout", s.Layout, s.Format); g.lines == nil {
		s.Layout = nil
	}
	if g.lines == nil || g.isEDI() {
		g.lines = nil
		return
	}
	layoutCheck{&g.report, g.lines, s.Format}.requireDistinct("source.layout")
	const with = "sources without a layout"
	g.onlyWith("source.columns", s.Columns != "", with)
	g.onlyWith("source.no_header", s.NoHeader, with)
	g.onlyWith("source.skip_last", s.SkipLast != 0, with)
	g.onlyWith("source.footer", s.Footer != "", with)
	s.Columns, s.NoHeader, s.SkipLast, s.Footer = "", false, 0, ""
}

// declareLayout declares the columns that source.fields lacks. A number with implied places is always in plain notation.
func (g *generator) declareLayout() {
	if g.lines == nil {
		return
	}
	g.sampled = true
	if at, text := g.m.Source.RecordsSetting(); g.lines.At(text) == nil {
		g.fail(at, "layout_records", "path", text)
	}
	for _, f := range layout.FieldsOf(g.m.Source) {
		path := f.Path.String()
		o, isListed := g.known[path]
		if !isListed {
			o.operand = operand{notation: fromSource}
		}
		if f.Column.IsNumber {
			o.operand = operand{typ: o.typ, notation: plain}
			o.hasImpliedPlaces = f.Column.Decimals != nil && *f.Column.Decimals > 0
		}
		if f.Column.IsNumber && !isNumber(o.typ) {
			o.typ = "decimal"
		}
		g.known[path] = o
		if !isListed && f.Path.ParentDepth() <= len(g.parents) {
			g.declare(f.Path, o)
		}
	}
}

// withPoint returns a number with implied places, unless a correction has made it ambiguous.
func withPoint(number operand) expr.Expr {
	label := number.label
	return expr.Call("withPoint", func(args []any) (any, error) { return args[0], layout.RequirePoint(label, args[0]) }, number.code)
}
