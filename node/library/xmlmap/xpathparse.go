package xmlmap

import (
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/library/fault"
)

// maxNesting is how deep brackets may stand in one another.
const maxNesting = 100

// parser reads an expression by the grammar of XPath 1.0. After a fault it sees the end
// of the expression everywhere.
type parser struct {
	tokens   []token
	at       int
	prefixes map[string]string // empty: any
	depth    int
	places   int    // calls of position() and last() so far
	why      string // what is wrong with the expression
	err      error  // it asks for what is not offered
}

func (p *parser) fail(why string) {
	if p.why == "" {
		p.why = why
	}
	p.at = len(p.tokens)
}

func (p *parser) peek(ahead int) token {
	if p.at+ahead < len(p.tokens) {
		return p.tokens[p.at+ahead]
	}
	return token{}
}

func (p *parser) now() token { return p.peek(0) }

// sees says whether one of some signs comes.
func (p *parser) sees(signs ...string) bool {
	t := p.now()
	return t.kind == signToken && slices.Contains(signs, t.text)
}

// take steps over a sign if it comes.
func (p *parser) take(sign string) bool {
	if !p.sees(sign) {
		return false
	}
	p.at++
	return true
}

func (p *parser) need(sign string) {
	if !p.take(sign) {
		p.fail("expected " + sign + " before " + p.here())
	}
}

// here names the next token.
func (p *parser) here() string {
	if t := p.now(); t.kind != endToken {
		return fault.Quote(t.text)
	}
	return "the end"
}

// levels are the operators from the weakest to the strongest.
var levels = [][]string{{"or"}, {"and"}, {"=", "!="}, {"<", "<=", ">", ">="}, {"+", "-"}, {"*", "div", "mod"}}

// binary reads operators of a level and stronger ones.
func (p *parser) binary(level int) expr {
	if level == len(levels) {
		return p.unary()
	}
	if level == 0 {
		if p.depth++; p.depth > maxNesting {
			p.fail("it is nested deeper than " + strconv.Itoa(maxNesting) + " levels")
		}
		defer func() { p.depth-- }()
	}
	left := p.binary(level + 1)
	for p.sees(levels[level]...) {
		op := p.now().text
		p.at++
		left = operation{op, left, p.binary(level + 1)}
	}
	return left
}

func (p *parser) unary() expr {
	minus := 0
	for p.take("-") {
		minus++
	}
	x := p.path()
	for p.take("|") {
		x = union{x, p.path()}
	}
	if minus > 0 {
		x = negative{x, minus%2 == 0}
	}
	return x
}

// path reads a location path, or another operand and what follows it.
func (p *parser) path() expr {
	x := &route{}
	switch {
	case !p.startsOperand():
		x.root = p.sees("/", "//")
		if p.take("/") && !p.startsStep() {
			return x
		}
	default:
		from := p.operand()
		if p.sees("[") {
			f := &filter{of: from}
			f.tests, _ = p.predicates()
			from = f
		}
		if !p.sees("/", "//") {
			return from
		}
		x.from = from
		p.take("/")
	}
	for {
		inside := p.take("//")
		s := p.step()
		switch {
		case inside && s.axis == "child" && !s.byPlace:
			s.axis = "descendant"
		case inside:
			x.steps = append(x.steps, &step{axis: "descendant-or-self", kind: "node"})
		}
		x.steps = append(x.steps, s)
		if !p.take("/") && !p.sees("//") {
			return x
		}
	}
}

// startsOperand says whether what comes is no location path.
func (p *parser) startsOperand() bool {
	t := p.now()
	if t.kind == nameToken {
		return p.peek(1) == token{signToken, "("} && !isNodeType(t.text)
	}
	return t.kind == numberToken || t.kind == textToken || p.sees("(", "$")
}

func (p *parser) startsStep() bool {
	return p.now().kind == nameToken || p.sees("@", ".", "..")
}

func isNodeType(name string) bool {
	return slices.Contains([]string{"node", "text", "comment", "processing-instruction"}, name)
}

func (p *parser) operand() expr {
	t := p.now()
	p.at++
	switch {
	case t.kind == numberToken:
		return literal{toNumber(t.text)}
	case t.kind == textToken:
		return literal{t.text}
	case t.kind == nameToken:
		return p.call(t.text)
	case t.text == "$":
		p.fail("variables are not supported")
		return literal{}
	}
	x := p.binary(0)
	p.need(")")
	return x
}

// call reads the arguments of a function.
func (p *parser) call(name string) expr {
	f, ok := functions()[name]
	if !ok {
		if slices.Contains([]string{"matches", "replace", "string-join"}, name) && p.why == "" {
			p.err = fault.New("xpath.value", "the function %s is not supported", name)
		}
		p.fail("unknown function " + fault.Quote(name))
		return literal{}
	}
	if name == "position" || name == "last" {
		p.places++
	}
	c := call{function: f}
	p.need("(")
	for !p.take(")") && p.why == "" {
		if len(c.args) > 0 {
			p.need(",")
		}
		c.args = append(c.args, p.binary(0))
	}
	if n := len(c.args); p.why == "" && (n < f.least || n > f.most) {
		p.fail(name + "() does not take " + strconv.Itoa(n) + " arguments")
	}
	return c
}

// predicates reads what stands in brackets; byPlace says that positions may matter.
func (p *parser) predicates() (list []expr, byPlace bool) {
	for p.take("[") {
		before := p.places
		x := p.binary(0)
		p.need("]")
		list = append(list, x)
		byPlace = byPlace || p.places > before || isNumber(x)
	}
	return list, byPlace
}

// isNumber says whether an expression gives a number, which as a predicate is a place.
func isNumber(x expr) bool {
	switch x := x.(type) {
	case literal:
		_, ok := x.val.(float64)
		return ok
	case operation:
		return slices.Contains([]string{"+", "-", "*", "div", "mod"}, x.op)
	case negative:
		return true
	case call:
		return x.number
	}
	return false
}

func (p *parser) step() *step {
	s := &step{axis: "child"}
	switch {
	case p.take("."):
		return &step{axis: "self", kind: "node"}
	case p.take(".."):
		return &step{axis: "parent", kind: "node"}
	case p.take("@"):
		s.axis = "attribute"
	case p.peek(1) == token{signToken, "::"}:
		s.axis = p.now().text
		if p.at += 2; !slices.Contains(axes, s.axis) {
			p.fail("unknown axis " + fault.Quote(s.axis))
		}
	}
	t := p.now()
	if t.kind != nameToken {
		p.fail("expected a name before " + p.here())
		return s
	}
	p.at++
	if isNodeType(t.text) && p.take("(") {
		s.kind = t.text
		if t.text == "processing-instruction" && p.now().kind == textToken {
			p.at++
		}
		p.need(")")
	} else {
		p.name(s, t.text)
	}
	s.tests, s.byPlace = p.predicates()
	return s
}

// name reads the test of a name: a, *, p:a, p:*.
func (p *parser) name(s *step, text string) {
	prefix, local, prefixed := strings.Cut(text, ":")
	switch {
	case !prefixed && text == "*":
		s.kind = "*"
		return
	case !prefixed:
		prefix, local = "", text
	}
	if _, known := p.prefixes[prefix]; prefixed && !known && len(p.prefixes) > 0 && prefix != "xml" {
		p.fail("undeclared namespace prefix " + fault.Quote(prefix))
	}
	s.prefix, s.local = prefix, local
}
