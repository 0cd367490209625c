package xmlmap

import "math"

// focus is what an expression is evaluated for: a node and its place among others.
type focus struct {
	place
	pos, size int
}

// expr is a part of an expression. Its value is a node-set (nodes), string, float64 or
// bool.
type expr interface {
	eval(e *evaluation, at focus) any
}

type literal struct{ val any }

func (x literal) eval(*evaluation, focus) any { return x.val }

// route goes by steps from the document, from the nodes of another expression, or from
// the node at hand.
type route struct {
	root  bool
	from  expr
	steps []*step
}

func (x *route) eval(e *evaluation, at focus) any {
	set := nodes{at.place}
	switch {
	case x.root: // it finds the same from every node
		if known, ok := e.found[x]; ok {
			return known
		}
		defer func() { e.keep(x, set) }()
		set = nodes{{e.nodes[0], -1}}
	case x.from != nil:
		set = e.toNodes(x.from.eval(e, at))
	}
	for _, s := range x.steps {
		set = s.from(e, set)
	}
	return set
}

// keep remembers what a path from the document has found.
func (e *evaluation) keep(x *route, set nodes) {
	e.found[x] = set
	if len(set) > 0 {
		e.index[&set[0]] = nil
	}
}

// toNodes refuses what is no node-set.
func (e *evaluation) toNodes(v any) nodes {
	set, ok := v.(nodes)
	if !ok {
		e.fail("a step, union, count() or sum() requires a node set, not a string, number or boolean")
	}
	return set
}

// filter is a node-set with tests in brackets: (…)[3].
type filter struct {
	of    expr
	tests []expr
}

func (x *filter) eval(e *evaluation, at focus) any {
	set := append(nodes{}, e.toNodes(x.of.eval(e, at))...)
	for _, test := range x.tests {
		set = pass(e, set, test)
	}
	return set
}

type union struct{ a, b expr }

func (x union) eval(e *evaluation, at focus) any {
	a, b := e.toNodes(x.a.eval(e, at)), e.toNodes(x.b.eval(e, at))
	e.spend(len(a) + len(b))
	return sorted(append(append(nodes{}, a...), b...))
}

// negative is a value after one or more minus signs.
type negative struct {
	of   expr
	even bool
}

func (x negative) eval(e *evaluation, at focus) any {
	f := e.toNumber(x.of.eval(e, at))
	if x.even {
		return f
	}
	return -f
}

type operation struct {
	op   string
	a, b expr
}

func (x operation) eval(e *evaluation, at focus) any {
	e.spend(1)
	a := x.a.eval(e, at)
	switch x.op {
	case "or":
		return toBool(a) || toBool(x.b.eval(e, at))
	case "and":
		return toBool(a) && toBool(x.b.eval(e, at))
	}
	b := x.b.eval(e, at)
	switch x.op {
	case "+":
		return e.toNumber(a) + e.toNumber(b)
	case "-":
		return e.toNumber(a) - e.toNumber(b)
	case "*":
		return e.toNumber(a) * e.toNumber(b)
	case "div":
		return e.toNumber(a) / e.toNumber(b)
	case "mod":
		return math.Mod(e.toNumber(a), e.toNumber(b))
	}
	return e.compares(x.op, a, b)
}

type call struct {
	function
	args []expr
}

func (x call) eval(e *evaluation, at focus) any {
	vals := make([]any, len(x.args))
	for i, arg := range x.args {
		vals[i] = arg.eval(e, at)
	}
	if !e.spend(1) {
		return nil
	}
	return x.do(e, at, vals)
}
