package xmlmap

import (
	"cmp"
	"context"
	"math"
	"strings"

	"signalbox.internal/node/library/fault"
)

// Limits of one XPath evaluation.
const (
	maxExpr  = 4096       // bytes of an expression
	maxSteps = 20_000_000 // nodes looked at; about a second of work
)

// XPath evaluates an XPath 1.0 expression on a document. The result is a string, a
// float64 (nil for NaN and infinities), a bool, or, for nodes, a []any of their values
// in document order: an element as Parse maps it, an attribute or a text as string.
// Names in the expression are names as the options make them: with Namespaces the
// chosen prefixes, with Strip local names, else as written in the document.
//
// A wrong expression has code "xpath.syntax", one that fails or asks for what is not
// offered "xpath.value", too much work "xml.limit"; errors of the document are those of
// Parse. The work stops when ctx ends.
//
// The mapping knows no comments, processing instructions and namespace nodes, so no
// expression finds any. Beyond XPath 1.0 there are ends-with() and lower-case().
func XPath(ctx context.Context, doc []byte, expr string, o ParseOptions) (any, error) {
	return evaluate(ctx, doc, expr, o, maxSteps)
}

// evaluate is XPath with another limit of steps.
func evaluate(ctx context.Context, doc []byte, text string, o ParseOptions, steps int) (any, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	x, err := compile(text, o.Namespaces)
	if err != nil {
		return nil, err
	}
	tree, err := read(doc, o)
	if err != nil {
		return nil, err
	}
	e := newEvaluation(ctx, tree, steps, cmp.Or(o.MaxNodes, MaxNodes))
	v := x.eval(e, focus{place: place{tree, -1}, pos: 1, size: 1})
	if e.err != nil {
		return nil, e.err
	}
	return e.result(v, newMapper(o))
}

// evaluation is the state of one: the document and the work that may still be done.
// After an error nothing more is done, and values have no meaning.
type evaluation struct {
	ctx   context.Context
	nodes []*node                    // in document order
	found map[*route]nodes           // what paths from the document have found
	index map[*place]map[string]bool // texts of these, by their first node; nil until asked for
	left  int                        // steps that may still be made
	check int                        // steps since the context was looked at
	room  int                        // nodes that the result may still hold
	err   error
}

func newEvaluation(ctx context.Context, tree *node, steps, room int) *evaluation {
	e := &evaluation{ctx: ctx, found: map[*route]nodes{}, index: map[*place]map[string]bool{}, left: steps, room: room}
	e.list(tree)
	return e
}

// spend counts steps and says whether the work may go on.
func (e *evaluation) spend(steps int) bool {
	if e.err != nil {
		return false
	}
	if e.left -= steps; e.left < 0 {
		e.err = fault.New("xml.limit", "the expression exceeds the step limit")
		return false
	}
	const every = 4096
	if e.check += steps; e.check >= every {
		e.check = 0
		e.err = fault.Context(e.ctx)
	}
	return e.err == nil
}

// fail ends the evaluation.
func (e *evaluation) fail(format string, args ...any) {
	if e.err == nil {
		e.err = fault.New("xpath.value", format, args...)
	}
}

// list puts the nodes in a row, so that what is inside a node, before and after it are ranges.
func (e *evaluation) list(n *node) {
	n.order = len(e.nodes)
	e.nodes = append(e.nodes, n)
	for _, kid := range n.kids {
		e.list(kid)
	}
	n.last = len(e.nodes) - 1
}

// result maps what the expression gave.
func (e *evaluation) result(v any, m *mapper) (any, error) {
	switch v := v.(type) {
	case nodes:
		list := make([]any, 0, len(v))
		for _, at := range v {
			val, err := e.value(at, m)
			if err != nil {
				return nil, err
			}
			list = append(list, val)
		}
		return list, nil
	case float64:
		if math.IsNaN(v) || math.IsInf(v, 0) {
			return nil, nil
		}
		return v + 0, nil // never -0
	}
	return v, nil
}

// value maps a node that was found; the whole result is bounded, for found elements may
// hold one another.
func (e *evaluation) value(at place, m *mapper) (any, error) {
	if at.attr >= 0 {
		return m.string(at.n.attrs[at.attr].val), nil
	}
	if at.n.isText() {
		return m.string(at.n.text), nil
	}
	if at.n.parent == nil {
		at.n = at.n.kids[0] // the document: its root element
	}
	if e.room -= at.n.size(); e.room < 0 {
		return nil, fault.New("xml.limit", "the expression matches too many nodes")
	}
	if !e.spend(1) {
		return nil, e.err
	}
	return m.value(at.n), nil
}

func (n *node) size() int {
	size := 1 + len(n.attrs)
	for _, kid := range n.kids {
		size += kid.size()
	}
	return size
}

// wrongExpr is the error of an expression that cannot be read.
func wrongExpr(text, why string) error {
	return fault.New("xpath.syntax", "invalid XPath expression %s: %s", fault.Quote(text), why)
}

// compile reads an expression; prefixes that ns does not have are refused, unless ns is
// empty: then they are those of the document.
func compile(text string, ns map[string]string) (expr, error) {
	if strings.TrimSpace(text) == "" || len(text) > maxExpr {
		return nil, fault.New("xpath.syntax", "the expression is empty or longer than %d bytes", maxExpr)
	}
	tokens, why := tokensOf(text)
	if why != "" {
		return nil, wrongExpr(text, why)
	}
	p := &parser{tokens: tokens, prefixes: ns}
	x := p.binary(0)
	if p.err == nil && p.why == "" && p.now().kind != endToken {
		p.fail("unexpected " + fault.Quote(p.now().text) + " after the end of the expression")
	}
	if p.err != nil {
		return nil, p.err
	}
	if p.why != "" {
		return nil, wrongExpr(text, p.why)
	}
	return x, nil
}
