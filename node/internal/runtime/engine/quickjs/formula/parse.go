package formula

import (
	"strconv"
	"strings"
)

// A function beyond these limits is not a formula.
const (
	maxSource = 256 << 10
	maxDepth  = 200
)

// Parse returns the result of a function as an expression, or false if the function is not a formula.
func Parse(source string) (Node, bool) {
	if len(source) > maxSource {
		return Node{}, false
	}
	p := parser{rest: source}
	p.expect("(")
	p.parameter = p.name()
	p.expect(")")
	p.expect("=>")
	var result Node
	if p.accept("{") {
		result = p.statements()
		p.expect("}")
	} else {
		result = p.expression()
	}
	return result, !p.failed && p.rest == ""
}

type parser struct {
	rest      string
	parameter string
	depth     int
	failed    bool
}

// fail discards the remaining source, which ends all loops.
func (p *parser) fail() Node {
	p.failed, p.rest = true, ""
	return Node{}
}

// descend counts a level of the resulting tree, and fails if there are too many.
func (p *parser) descend() {
	p.depth++
	if p.depth > maxDepth {
		p.fail()
	}
}

func (p *parser) skipSpace() { p.rest = strings.TrimLeft(p.rest, " \n") }

func (p *parser) accept(text string) (found bool) {
	p.skipSpace()
	p.rest, found = strings.CutPrefix(p.rest, text)
	return found
}

func (p *parser) expect(text string) {
	if !p.accept(text) {
		p.fail()
	}
}

// statements reads calls and conditional returns, up to the final return.
func (p *parser) statements() Node {
	defer func(depth int) { p.depth = depth }(p.depth)
	p.descend()
	switch {
	case p.failed:
		return Node{}
	case p.accept("return "):
		return p.returned()
	case p.accept("if ("):
		condition := p.expression()
		p.expect(") return ")
		early := p.returned()
		return Node{Kind: If, Parts: []Node{condition, early, p.statements()}}
	}
	check := p.expression()
	if check.Kind != Call {
		return p.fail()
	}
	p.expect(";")
	return Node{Kind: Sequence, Parts: []Node{check, p.statements()}}
}

func (p *parser) returned() Node {
	if strings.HasPrefix(strings.TrimLeft(p.rest, " "), "\n") { // a line break ends a return statement
		return p.fail()
	}
	result := p.expression()
	p.expect(";")
	return result
}

func (p *parser) expression() Node {
	defer func(depth int) { p.depth = depth }(p.depth)
	p.descend()
	conjunction := func() Node { return p.chain(And, "&&", p.unary) }
	result := p.chain(Coalesce, "??", func() Node { return p.chain(Or, "||", conjunction) })
	if !p.accept("? ") {
		return result
	}
	ifTrue := p.expression()
	p.expect(":")
	return Node{Kind: If, Parts: []Node{result, ifTrue, p.expression()}}
}

func (p *parser) chain(kind Kind, operator string, operand func() Node) Node {
	result := operand()
	for p.accept(operator) {
		p.descend()
		result = Node{Kind: kind, Parts: []Node{result, operand()}}
	}
	return result
}

func (p *parser) unary() Node {
	switch {
	case p.accept("void 0"):
		return Node{Kind: Undefined}
	case p.accept("!"):
		p.descend()
		return Node{Kind: Not, Parts: []Node{p.unary()}}
	}
	return p.suffixes(p.primary())
}

// suffixes reads the properties and calls that follow a value.
func (p *parser) suffixes(result Node) Node {
	for {
		switch {
		case p.accept("."):
			result = Node{Kind: Member, Name: p.name(), Parts: []Node{result}}
		case p.accept("["):
			result = p.subscript(result)
			p.expect("]")
		case p.accept("("):
			result = Node{Kind: Call, Parts: append([]Node{result}, p.expressions(")")...)}
		default:
			return result
		}
		p.descend()
	}
}

// subscript reads the name of a property in brackets: a string or a variable.
func (p *parser) subscript(owner Node) Node {
	p.skipSpace()
	if strings.HasPrefix(p.rest, `"`) {
		return Node{Kind: Member, Name: p.text(), Parts: []Node{owner}}
	}
	name := p.name()
	if name == p.parameter {
		return p.fail()
	}
	return Node{Kind: Index, Parts: []Node{owner, {Kind: Variable, Name: name}}}
}

func (p *parser) primary() Node {
	switch {
	case p.accept("("):
		inner := p.expression()
		p.expect(")")
		return inner
	case p.accept("["):
		return Node{Kind: List, Parts: p.expressions("]")}
	case p.accept("{"):
		return p.object()
	case strings.HasPrefix(p.rest, `"`):
		return Node{Kind: Text, Name: p.text()}
	}
	name := p.name()
	if name == "null" {
		return Node{Kind: Null}
	}
	if name == p.parameter {
		return Node{Kind: Record}
	}
	return Node{Kind: Variable, Name: name}
}

// separated calls element for each element of a list with commas.
func (p *parser) separated(end string, element func()) {
	if p.accept(end) {
		return
	}
	for element(); p.accept(","); {
		element()
	}
	p.expect(end)
}

func (p *parser) expressions(end string) (parts []Node) {
	p.separated(end, func() { parts = append(parts, p.expression()) })
	return parts
}

func (p *parser) object() Node {
	result := Node{Kind: Object}
	p.separated("}", func() {
		result.Keys = append(result.Keys, p.key())
		p.expect(":")
		result.Parts = append(result.Parts, p.expression())
	})
	return result
}

func (p *parser) key() string {
	p.skipSpace()
	read := p.name
	if strings.HasPrefix(p.rest, `"`) {
		read = p.text
	}
	key := read()
	if key == "__proto__" { // it sets the prototype
		p.fail()
	}
	return key
}

func isNameStart(c byte) bool { return c == '_' || c == '$' || c|0x20 >= 'a' && c|0x20 <= 'z' }

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

func (p *parser) name() string {
	p.skipSpace()
	end := 0
	for end < len(p.rest) && (isNameStart(p.rest[end]) || isDigit(p.rest[end])) {
		end++
	}
	name := p.rest[:end]
	p.rest = p.rest[end:]
	if name == "" || isDigit(name[0]) {
		p.fail()
	}
	return name
}

// commonEscapes are those that Go and JavaScript read in the same way.
const commonEscapes = `"\nrtxu`

// text reads a string in double quotes.
func (p *parser) text() string {
	p.expect(`"`)
	var text strings.Builder
	for !strings.HasPrefix(p.rest, `"`) {
		character, _, rest, err := strconv.UnquoteChar(p.rest, '"')
		if err != nil || p.rest[0] == '\\' && strings.IndexByte(commonEscapes, p.rest[1]) < 0 {
			p.fail()
			return ""
		}
		text.WriteRune(character)
		p.rest = rest
	}
	p.rest = p.rest[1:]
	return text.String()
}
