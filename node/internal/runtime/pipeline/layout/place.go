package layout

import (
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/library/fault"
)

// This file decides which kind a line has, and whether it may be where it is.

// progress has, for the file and each open line, the number of its children up to the last that occurs once and has occurred.
type progress struct {
	kind   *Kind
	line   int
	passed int
}

// missing returns the first child before a place that must have occurred but has not, or nil.
func (p *progress) missing(place int) *Kind {
	for _, k := range p.kind.Children[min(p.passed, place):place] {
		if k.Once {
			return k
		}
	}
	return nil
}

// byPrefix returns the kinds in the order in which a line is compared with them: the longest prefix first, and then the deepest.
func (l *Layout) byPrefix() []*Kind {
	kinds := slices.Clone(l.Kinds)
	slices.SortStableFunc(kinds, func(a, b *Kind) int {
		if len(a.Starts) != len(b.Starts) {
			return len(b.Starts) - len(a.Starts)
		}
		return b.Depth - a.Depth
	})
	return kinds
}

// kindOf returns the kind of the current line. Only those with its longest prefix count, so that a misplaced header is
// never taken for a line without a prefix.
func (p *parser) kindOf(text string) (*Kind, error) {
	var first *Kind
	for _, k := range p.candidates {
		if first != nil && len(k.Starts) < len(first.Starts) {
			break
		}
		if !p.lines.starts(k) {
			continue
		}
		if p.hasParent(k) && k.place >= p.open[k.Depth-1].passed && p.open[k.Depth-1].missing(k.place) == nil {
			return k, nil
		}
		if first == nil {
			first = k
		}
	}
	if first == nil {
		return nil, p.unknownLine(text)
	}
	return nil, p.misplaced(first)
}

func (p *parser) hasParent(k *Kind) bool {
	return k.Depth <= len(p.open) && p.open[k.Depth-1].kind == k.Parent
}

func (p *parser) unknownLine(text string) error {
	prefixes, longest := make([]string, len(p.Kinds)), 1
	for i, k := range p.Kinds {
		prefixes[i], longest = fault.Quote(k.Starts), max(longest, len(k.Starts))
	}
	start := strings.ToValidUTF8(text[:min(len(text), longest)], "")
	return fmt.Errorf("the line starts with %s, but those of the layout start with %s; correct the file, or add the line to the layout",
		fault.Quote(start), strings.Join(prefixes, ", "))
}

const structureAdvice = "; correct the file, or the order and nesting of the layout's lines"

func (p *parser) misplaced(k *Kind) error {
	if !p.hasParent(k) {
		return fmt.Errorf("the line %s is not under a line %s%s", k.Name, k.Parent.Name, structureAdvice)
	}
	parent := &p.open[k.Depth-1]
	switch {
	case k.place >= parent.passed:
		return fmt.Errorf("the line %s is missing before this line %s%s", parent.missing(k.place).Name, k.Name, structureAdvice)
	case k.Once:
		return fmt.Errorf("the line %s occurs a second time%s", k.Name, structureAdvice)
	}
	return fmt.Errorf("the line %s follows the line %s%s", k.Name, parent.kind.Children[parent.passed-1].Name, structureAdvice)
}

// requireComplete fails if a line, or the file, lacks a child that occurs once.
func (p *progress) requireComplete() error {
	switch k := p.missing(len(p.kind.Children)); {
	case k == nil:
		return nil
	case p.kind.Parent == nil:
		return fmt.Errorf("the file ends without its line %s, so it is incomplete; ask its sender for a new one", k.Name)
	default:
		return fmt.Errorf("%s is missing under %s, which starts on line %d, so the file is incomplete; ask its sender for a new one", k.Name, p.kind.Name, p.line)
	}
}
