package generate

import (
	"iter"
	"maps"
	"slices"

	"signalbox.internal/node/internal/integration/model"
)

// The elements that the step list adds are copies, so each of their fields has an original. That has its type and
// notation, and is what a lookup must retain and the step changed must compare.

// listCopy describes the field that a step list adds.
type listCopy struct {
	name    string     // of the step's field
	root    model.Path // such as $gift, or the members of its groups
	element model.Path // the root, or its elements
	from    model.Path

	mayBeMissing bool         // it is a single element, with on_missing: empty
	hl7          *detachedHL7 // nil unless its originals are read from an HL7 message
}

func (g *generator) newCopy(root, from model.Path, l model.List) listCopy {
	c := listCopy{name: root[len(root)-1].Name, root: root, element: root, from: from, mayBeMissing: l.OnMissing == "empty", hl7: g.newDetachedHL7(from)}
	if l.Pick == "" {
		c.element = append(slices.Clip(root), model.Segment{List: true})
	}
	return c
}

// inRows returns the copy as the members of a group have it.
func (c listCopy) inRows() listCopy {
	c.root, c.element, c.from = slices.Concat(rowsPath, c.root), slices.Concat(rowsPath, c.element), slices.Concat(rowsPath, c.from)
	return c
}

// fieldsBelow returns the declared fields of a list's elements, in their order.
func (g *generator) fieldsBelow(list model.Path) (paths []model.Path) {
	for _, f := range g.fields {
		if p := new(report).path("", f.Path); hasPrefix(p, list) {
			paths = append(paths, p)
		}
	}
	return paths
}

// declareCopy makes the fields of a copy available. If its step is invalid, a preview's records lack them.
func (g *generator) declareCopy(c listCopy, isInvalid bool) {
	root := origin{optional: true, added: g.m.Source.Format == "hl7"}
	root.notation = fromSource
	g.known[c.root.String()] = root
	if c.hl7 != nil {
		g.declareDetachedHL7(c)
	} else {
		g.declareCopiedFields(c, isInvalid)
	}
	root = g.known[c.root.String()]
	root.isCopy = true
	g.known[c.root.String()] = root
	g.copies = append(g.copies, c)
}

func (g *generator) declareCopiedFields(c listCopy, isInvalid bool) {
	copyOf := func(p model.Path) string { return slices.Concat(c.element, p[len(c.from):]).String() }
	for _, f := range g.fields {
		if p := new(report).path("", f.Path); hasPrefix(p, c.from) {
			f.Path = copyOf(p)
			g.fields = append(g.fields, f)
		}
	}
	for text, o := range maps.Clone(g.known) {
		if p := new(report).path("", text); hasPrefix(p, c.from) {
			o.optional = o.optional || isInvalid
			g.known[copyOf(p)] = o
		}
	}
}

// trace yields each copy through which the value at a path has passed, latest first, with the path that it had before.
func (g *generator) trace(p model.Path) iter.Seq2[listCopy, model.Path] {
	return func(yield func(listCopy, model.Path) bool) {
		for _, c := range slices.Backward(g.copies) {
			switch {
			case hasPrefix(p, c.element):
				p = slices.Concat(c.from, p[len(c.element):])
			case slices.Equal(p, c.root):
				p = c.from
			default:
				continue
			}
			if !yield(c, p) {
				return
			}
		}
	}
}

// original returns the path from which a field was first copied, or else its own.
func (g *generator) original(p model.Path) model.Path {
	for _, earlier := range g.trace(p) {
		p = earlier
	}
	return p
}

// lineage returns a path and all its originals, as the records have them before a group.
func (g *generator) lineage(p model.Path) []model.Path {
	paths := []model.Path{g.withinRow(p)}
	for _, earlier := range g.trace(p) {
		paths = append(paths, g.withinRow(earlier))
	}
	return paths
}

// describedBy returns the path whose declaration applies to p: its original, if it is an undeclared part of a copy.
func (g *generator) describedBy(p model.Path) model.Path {
	for c, earlier := range g.trace(p) {
		if c.hl7 != nil || !g.nearestDeclared(p).isCopy || len(p) == len(c.root) {
			break
		}
		p = earlier
	}
	return p
}

// nearestDeclared describes a path, or else the innermost declared field around it.
func (g *generator) nearestDeclared(p model.Path) origin {
	for n := len(p); n > 0; n-- {
		if o, ok := g.known[p[:n].String()]; ok {
			return o
		}
	}
	return origin{}
}

// mayBeMissing reports whether a path is inside an element that a step may not have found.
func (g *generator) mayBeMissing(p model.Path) bool {
	for c := range g.trace(p) {
		if c.mayBeMissing {
			return true
		}
	}
	return false
}

// textsOf returns the field of the source or of a lookup that a read returns, if any.
func (g *generator) textsOf(p model.Path, o origin) []fieldText {
	paths := g.lineage(p)
	if i := slices.IndexFunc(paths, func(p model.Path) bool { return g.lookupOf(p) != nil }); i >= 0 {
		return []fieldText{{path: paths[i]}}
	}
	if original := paths[len(paths)-1]; !o.added && len(original) > 0 {
		return []fieldText{{path: original}}
	}
	return nil
}

// beforeLaterCopies returns the path that a field has at the step changed.
func (g *generator) beforeLaterCopies(at comparedStep, p model.Path) model.Path {
	for c, earlier := range g.trace(p) {
		if slices.Contains(at.added, c.name) {
			break
		}
		p = earlier
	}
	return p
}
