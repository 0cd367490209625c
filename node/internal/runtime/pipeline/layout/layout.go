// Package layout reads and writes files with several kinds of line, and arranges the segments of EDI messages in loops.
// See DESIGN.md.
package layout

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Layout is the tree of the kinds of line. It is not changed after [New].
type Layout struct {
	File  *Kind   // it has no line of its own
	Kinds []*Kind // as listed
	// BlockSize is the number of lines to whose multiple a file is padded, or 0.
	BlockSize int
}

// Kind is one kind of line.
type Kind struct {
	model.Line
	Parent   *Kind
	Children []*Kind
	Columns  []*Column
	Depth    int // 0 for the file

	index   int // in [Layout.Kinds]
	place   int // among its siblings
	width   int // including its prefix
	shape   *value.Shape
	named   int    // the columns that are no filler; the children follow them in shape
	slots   int    // the totals over its content
	counted []slot // the totals that count it
}

// Column is a column of a [Kind].
type Column struct {
	model.Column
	// IsNumber means that the file has digits with implied places, and the record a number in plain notation.
	IsNumber bool
	// IsAmount means that it has a sign or a sum other than a hash total, so its decimal places matter.
	IsAmount bool

	places int
	from   int // its first position, from 0
	field  int // its index among the named ones
	summed []slot
	total  *slot
	isCode bool // a total depends on it
}

// New returns the tree of some lines. It ignores a reference that leads nowhere, which the compiler reports.
func New(lines []model.Line) *Layout {
	l := &Layout{File: &Kind{Line: model.Line{Once: true}}}
	for i, line := range lines {
		k := &Kind{Line: line, Parent: l.File, index: i}
		if parent := l.Find(line.Under); parent != nil {
			k.Parent = parent
		}
		k.Depth, k.place = k.Parent.Depth+1, len(k.Parent.Children)
		k.Parent.Children, l.Kinds = append(k.Parent.Children, k), append(l.Kinds, k)
		k.addColumns()
		l.BlockSize = max(l.BlockSize, line.PadTo)
	}
	for _, k := range append(slices.Clip(l.Kinds), l.File) {
		k.setShape()
		for _, c := range k.Columns {
			if c.Total != nil {
				l.linkTotal(k, c)
			}
		}
	}
	return l
}

func (k *Kind) addColumns() {
	k.width = len([]rune(k.Starts))
	for _, spec := range k.Line.Columns {
		c := &Column{Column: spec, IsAmount: spec.Sign != "", from: k.width, field: k.named}
		isPaddedCount := spec.Total != nil && spec.Total.Op != "sum" && spec.Width > 0
		c.IsNumber = spec.Decimals != nil || spec.Sign != "" || isPaddedCount
		c.Width = max(c.Width, 0)
		if spec.Decimals != nil {
			c.places = max(*spec.Decimals, 0)
		}
		if c.Name != "" {
			k.named++
		}
		k.width, k.Columns = k.width+c.Width, append(k.Columns, c)
	}
}

func (k *Kind) setShape() {
	var names []string
	for _, c := range k.Columns {
		if c.Name != "" {
			names = append(names, c.Name)
		}
	}
	for _, child := range k.Children {
		names = append(names, child.Name)
	}
	k.shape = value.NewShape(names...)
}

// Find returns the last line with a name, or nil.
func (l *Layout) Find(name string) *Kind {
	for _, k := range slices.Backward(l.Kinds) {
		if k.Name == name && name != "" {
			return k
		}
	}
	return nil
}

// Column returns a column by its name, or nil.
func (k *Kind) Column(name string) *Column {
	if i := slices.IndexFunc(k.Columns, func(c *Column) bool { return c.Name == name }); i >= 0 && name != "" {
		return k.Columns[i]
	}
	return nil
}

// IsWithin reports whether a line is another one, or under that at any depth.
func (k *Kind) IsWithin(other *Kind) bool {
	for k != nil && k != other {
		k = k.Parent
	}
	return k != nil
}

// Path returns the place of a line in the document.
func (k *Kind) Path() model.Path {
	if k.Parent == nil {
		return nil
	}
	path := append(k.Parent.Path(), model.Segment{Name: k.Name})
	if k.Once {
		return path
	}
	return append(path, model.Segment{List: true})
}

// Source returns the line that an entry of a total's from names, and for a sum its column. Both are nil if one is unknown.
func (l *Layout) Source(op, from string) (*Kind, *Column) {
	if op != "sum" {
		return l.Find(from), nil
	}
	name, column, _ := strings.Cut(from, ".")
	if k := l.Find(name); k != nil && k.Column(column) != nil {
		return k, k.Column(column)
	}
	return nil, nil
}

// Scope returns the line whose content a total in k covers: k itself if all its sources are under k, and otherwise its parent.
func (l *Layout) Scope(k *Kind, total *model.LineTotal) *Kind {
	isOutside := func(from string) bool {
		source, _ := l.Source(total.Op, from)
		return source == nil || source == k || !source.IsWithin(k)
	}
	if len(total.From) == 0 || slices.ContainsFunc(total.From, isOutside) {
		return k.Parent
	}
	return k
}

// linkTotal makes the sources of a total add to it. A sum without places of its own has those of its first source.
func (l *Layout) linkTotal(k *Kind, c *Column) {
	scope := l.Scope(k, c.Total)
	c.total = &slot{depth: scope.Depth, index: scope.slots, owner: k, skipsDigit: c.Total.SkipCheckDigit}
	scope.slots++
	for _, other := range l.Kinds {
		if other.IsWithin(scope) && c.Total.Op != "sum" && (len(c.Total.From) == 0 || slices.Contains(c.Total.From, other.Name)) {
			other.counted = append(other.counted, c.slotFor(other))
		}
	}
	for _, from := range c.Total.From {
		source, column := l.Source(c.Total.Op, from)
		if column == nil || !source.IsWithin(scope) {
			continue
		}
		column.summed = append(column.summed, c.slotFor(source))
		column.IsAmount = column.IsAmount || !c.Total.LastDigits && !c.Total.SkipCheckDigit
		if c.Decimals == nil && column.Decimals != nil {
			c.Decimals, c.places, c.IsNumber = column.Decimals, column.places, true
		}
	}
}

// slotFor returns the total of a column as a kind of line adds to it.
func (c *Column) slotFor(source *Kind) slot {
	s, code := *c.total, source.Column(c.Total.By)
	if code != nil {
		code.isCode, s.codes = true, newCodes(slices.Index(source.Columns, code), c.Total)
	}
	return s
}

// IsSummed reports whether a total adds the column.
func (c *Column) IsSummed() bool { return len(c.summed) > 0 }

// HasNumbers reports whether the layout says that the column has nothing else.
func (c *Column) HasNumbers() bool { return c.IsNumber || c.total != nil || c.IsSummed() }
