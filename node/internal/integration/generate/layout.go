package generate

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/layout"
	"signalbox.internal/node/library/edi"
)

// Limits of a layout.
const (
	maxLines       = 100
	maxLineDepth   = 5
	maxColumnWidth = 32_767
	maxImplied     = 20
	maxBlockSize   = 1000
)

// layoutCheck validates the layout of a source or a file.
type layoutCheck struct {
	*report
	*layout.Layout
	format string
}

// layout returns the tree of some lines, or nil if they exceed a limit.
func (g *generator) layout(at string, lines []model.Line, format string) *layout.Layout {
	columns := 0
	for _, line := range lines {
		columns += len(line.Columns)
	}
	if !g.limit(at, len(lines), maxLines) || !g.limit(at, columns, maxFields) {
		return nil
	}
	c := layoutCheck{&g.report, layout.New(lines), format}
	for i, k := range c.Kinds {
		c.line(index(at, i), k, c.Kinds[:i])
		for j := range k.Columns {
			c.column(index(index(at, i)+".columns", j), k, j)
		}
	}
	return c.Layout
}

func (c layoutCheck) isText() bool { return among(c.format, "fixed, csv") }

func (c layoutCheck) name(at, name string) {
	if strings.HasPrefix(name, "$") || strings.TrimSpace(name) != name || strings.ContainsAny(name, `.[]{}|\`) || len(name) > 100 {
		c.fail(at, "layout_name")
	}
}

func (c layoutCheck) line(at string, k *layout.Kind, earlier []*layout.Kind) {
	isEDI := edi.IsStandard(c.format)
	c.name(at+".name", c.require(at+".name", k.Name))
	if isEDI && k.Name != "" && !edi.IsTag(k.Name) {
		c.fail(at+".name", "edi_tag")
	}
	hasName := func(other *layout.Kind) bool { return other.Name == k.Name && (!isEDI || other.Parent == k.Parent) }
	if slices.ContainsFunc(earlier, hasName) || k.Parent.Column(k.Name) != nil {
		c.fail(at+".name", "duplicate", "name", k.Name)
	}
	if k.Under != "" && k.Depth == 1 {
		c.fail(at+".under", "layout_under", "name", k.Under)
	}
	c.limit(at+".under", k.Depth, maxLineDepth)
	c.onlyWith(at+".starts", k.Starts != "" && !c.isText(), "format: fixed, csv")
	c.onlyWith(at+".columns", len(k.Columns) > 0 && !c.isText(), "format: fixed, csv")
	c.onlyWith(at+".bold", k.Bold && c.format != "xlsx", "format: xlsx")
	c.onlyWith(at+".once", k.Once && k.Depth == 1 && c.format == "xlsx", "under, in a workbook")
	c.onlyWith(at+".pad_to", k.PadTo != 0 && !c.isText(), "format: fixed, csv")
	if !c.isText() {
		return
	}
	if c.upTo(at+".pad_to", k.PadTo, maxBlockSize) > 0 && !c.canPad(k) {
		c.fail(at+".pad_to", "layout_padding")
	}
	if k.Starts == "" && len(k.Columns) == 0 {
		c.fail(at+".columns", "required")
	}
	if strings.ContainsFunc(k.Starts, func(r rune) bool { return r < ' ' || r > '~' }) && c.format == "fixed" {
		c.fail(at+".starts", "layout_prefix")
	}
}

func (c layoutCheck) canPad(k *layout.Kind) bool {
	hasValues := slices.ContainsFunc(k.Columns, func(column *layout.Column) bool { return column.Name != "" })
	return k == c.Kinds[len(c.Kinds)-1] && k.Depth == 1 && !k.Once && !hasValues
}

// requireDistinct reports a line that no file can have, because an earlier one takes its place.
func (c layoutCheck) requireDistinct(at string) {
	for i, k := range c.Kinds {
		for _, other := range slices.Backward(k.Parent.Children[:slices.Index(k.Parent.Children, k)]) {
			if other.Once {
				break
			}
			if other.Starts == k.Starts {
				c.fail(index(at, i)+".starts", "layout_starts", "name", other.Name)
			}
		}
	}
}

func (c layoutCheck) column(at string, k *layout.Kind, i int) {
	spec, isFixed := k.Line.Columns[i], c.format == "fixed"
	c.name(at+".name", spec.Name)
	if first := k.Column(spec.Name); first != nil && first != k.Columns[i] {
		c.fail(at+".name", "duplicate", "name", spec.Name)
	}
	if c.upTo(at+".width", spec.Width, maxColumnWidth); spec.Width == 0 && isFixed {
		c.fail(at+".width", "required")
	}
	c.onlyWith(at+".width", spec.Width != 0 && !isFixed, "format: fixed")
	c.onlyWith(at+".align", c.choice(at+".align", spec.Align, "left, right") != "" && !isFixed, "format: fixed")
	c.onlyWith(at+".fill", spec.Fill != "" && !isFixed, "format: fixed")
	c.choice(at+".sign", spec.Sign, "leading, trailing, none")
	if spec.Decimals != nil {
		c.upTo(at+".decimals", *spec.Decimals, maxImplied)
	}
	fill, size := utf8.DecodeRuneInString(spec.Fill)
	altersNumber := unicode.IsDigit(fill) && spec.Name != "" && (fill != '0' || spec.Align == "left")
	isPrintable := size == 1 && len(spec.Fill) == 1 && !unicode.IsControl(fill)
	if spec.Fill != "" && (!isPrintable || altersNumber) {
		c.fail(at+".fill", "layout_fill")
	}
	if spec.Total != nil {
		c.require(at+".name", spec.Name)
		c.total(at+".total", k, spec.Total, spec.Decimals)
		c.codes(at+".total", spec.Total)
		c.onlyWith(at+".total.skip_check_digit", spec.Total.SkipCheckDigit && spec.Total.Op != "sum", "op: sum")
		c.onlyWith(at+".total.last_digits", spec.Total.LastDigits && !isFixed, "format: fixed")
	}
}

func (c layoutCheck) total(at string, k *layout.Kind, total *model.LineTotal, places *int) {
	if c.requireChoice(at+".op", total.Op, "count, sum, blocks") == "sum" && len(total.From) == 0 {
		c.fail(at+".from", "required")
		return
	}
	c.onlyWith(at+".from", total.Op == "blocks" && len(total.From) > 0, "op: count, sum")
	if total.Op == "blocks" && (c.BlockSize == 0 || k.Depth > 1) {
		c.fail(at+".op", "layout_blocks")
	}
	scope := c.Scope(k, total)
	for i, from := range total.From {
		source, column := c.Source(total.Op, from)
		isTotal := column != nil && column.Total != nil
		if source == nil || !source.IsWithin(scope) || isTotal || slices.Contains(total.From[:i], from) {
			c.fail(at+".from", "layout_total", "name", from)
			return
		}
		if column != nil && column.Decimals != nil && places != nil && *places < *column.Decimals {
			c.fail(strings.TrimSuffix(at, "total")+"decimals", "layout_total_places", "name", from)
			return
		}
	}
	if scope != k && !k.Once {
		c.fail(at, "layout_total_once")
	}
}

// codes validates the column and the codes by which a total selects its lines.
func (c layoutCheck) codes(at string, total *model.LineTotal) {
	codes := mapped(slices.Concat(total.Include, total.Subtract), layout.Code)
	if total.By == "" && len(codes) == 0 {
		return
	}
	if c.require(at+".by", total.By) == "" {
		return
	}
	if len(codes) == 0 {
		c.fail(at+".include", "required")
	}
	if len(total.From) == 0 {
		c.fail(at+".from", "required")
	}
	for i, code := range codes[:min(len(codes), maxFields)] {
		if slices.Contains(codes[:i], code) {
			c.fail(at+".include", "duplicate", "name", code)
		}
	}
	c.limit(at+".include", len(codes), maxFields)
	for _, from := range total.From {
		source, _ := c.Source(total.Op, from)
		if source != nil && (source.Column(total.By) == nil || source.Column(total.By).Total != nil) {
			c.fail(at+".by", "layout_code", "name", source.Name)
		}
	}
}
