package quickjs

import "slices"

// contextFinder finds the tokens of a bundle that stand for a call's context, whatever their name. It starts
// at the first parameter of each handler, and follows arguments, variables and fields of this. The bundler
// renames a variable that shadows another, so a name has one meaning within its scope.
type contextFinder struct {
	*uses
	parent, closer []int // of each token: the enclosing bracket or -1, and the bracket that closes it
	functions      map[string][]function
	bound          map[binding]bool
	found          map[int]bool
	pending        []int
}

// function is a function, method or arrow function.
type function struct {
	open, end int // the bracket before its parameters, and its last token
}

// binding is a variable, or a field of this, in a range of tokens.
type binding struct {
	name     string
	from, to int
	field    bool
}

// findContexts returns the positions of the names that stand for a context.
func (u *uses) findContexts() map[int]bool {
	f := &contextFinder{uses: u, functions: map[string][]function{}, bound: map[binding]bool{}, found: map[int]bool{}}
	f.matchBrackets()
	for i := range u.tokens {
		if fn, ok := f.functionAt(i); ok {
			name := f.functionName(i)
			f.functions[name] = append(f.functions[name], fn)
		}
	}
	for _, one := range u.units {
		for i := one.from; one.service != "" && i < one.to; i++ {
			if u.is(i, "handle") && f.parent[i] == one.from+5 { // var NAME = service({
				f.bindHandler(i)
			}
		}
	}
	for ; len(f.pending) > 0; f.pending = f.pending[1:] {
		f.follow(f.pending[0])
	}
	return f.found
}

// isContext reports whether the token at i stands for a context. The name ctx always does.
func (u *uses) isContext(i int) bool { return u.is(i, "ctx") || u.contexts[i] }

func (u *uses) isAny(i int, texts ...string) bool {
	return slices.ContainsFunc(texts, func(text string) bool { return u.is(i, text) })
}

func (f *contextFinder) matchBrackets() {
	f.parent, f.closer = make([]int, len(f.tokens)), make([]int, len(f.tokens))
	open := -1
	for i := range f.tokens {
		f.parent[i], f.closer[i] = open, i
		if f.isAny(i, "(", "[", "{") {
			open = i
		} else if open >= 0 && f.isAny(i, ")", "]", "}") {
			f.closer[open], open = i, f.parent[open]
		}
	}
}

// expressionEnd returns the separator or bracket that follows the expression at i.
func (f *contextFinder) expressionEnd(i int) int {
	for i < len(f.tokens) && !f.isAny(i, ",", ";", ")", "]", "}") {
		i = f.closer[i] + 1
	}
	return i
}

// functionAt returns the function whose parameters open at i.
func (f *contextFinder) functionAt(i int) (function, bool) {
	if !f.is(i, "(") {
		return function{}, false
	}
	switch next := f.closer[i] + 1; {
	case f.is(next, "=") && f.is(next+1, ">"):
		return function{i, f.expressionEnd(next+2) - 1}, true
	case f.is(next, "{") && !f.isAny(i-1, "if", "for", "while", "switch", "catch"):
		return function{i, f.closer[next]}, true
	}
	return function{}, false
}

// functionName returns the name by which the function whose parameters open at i is called.
func (f *contextFinder) functionName(i int) string {
	at := i - 1
	if f.is(at, "constructor") {
		name, _ := f.name(f.unitAt(i).from + 1)
		return name
	}
	for f.isAny(at, "function", "async", "*", "=", ":") {
		at--
	}
	name, _ := f.name(at)
	return name
}

// unitAt returns the statement of the top level that contains a token.
func (f *contextFinder) unitAt(i int) unit {
	n, found := slices.BinarySearchFunc(f.units, i, func(one unit, i int) int { return one.from - i })
	if !found {
		n--
	}
	if n < 0 {
		return unit{}
	}
	return f.units[n]
}

// bindHandler binds the first parameter of the handler whose key is at i. The value can be a function, the
// name of one, or a call that wraps either.
func (f *contextFinder) bindHandler(i int) {
	for at, end := i, f.expressionEnd(i); at < end; at++ {
		if fn, ok := f.functionAt(at); ok {
			f.bindParameter(fn, 0)
			at = fn.end
		} else if f.isAny(at+1, ",", ")", "}") {
			f.bindArgument(at, 0)
		}
	}
}

// bindArgument binds a parameter of the functions that the name at callee can refer to.
func (f *contextFinder) bindArgument(callee, position int) {
	name, ok := f.name(callee)
	if !ok {
		return
	}
	scope := f.unitAt(callee)
	if declaration, global := f.byName[name]; global {
		scope = f.units[declaration]
	}
	isMethod := f.is(callee-1, ".")
	for _, fn := range f.functions[name] {
		if isMethod || f.unitAt(fn.open).from == scope.from {
			f.bindParameter(fn, position)
		}
	}
}

func (f *contextFinder) bindParameter(fn function, position int) {
	at := fn.open + 1
	for range position {
		at = f.expressionEnd(at) + 1
	}
	if name, ok := f.name(at); ok && at < f.closer[fn.open] {
		f.bind(binding{name: name, from: f.closer[fn.open], to: fn.end + 1})
	}
}

func (f *contextFinder) bind(b binding) {
	if f.bound[b] {
		return
	}
	f.bound[b] = true
	for i := b.from; i < b.to; i++ {
		member := f.is(i-1, ".") && !f.is(i-2, ".")
		inPlace := member == b.field && (!member || f.is(i-2, "this"))
		if inPlace && f.is(i, b.name) && !f.found[i] {
			f.found[i] = true
			f.pending = append(f.pending, i)
		}
	}
}

// follow binds what receives the context at i: a variable, a field, or a parameter.
func (f *contextFinder) follow(i int) {
	start, open := i, f.parent[i]
	if f.is(i-1, ".") {
		start = i - 2 // this.name
	}
	if f.is(i+1, ".") && f.is(i+2, "parallel") {
		if fn, ok := f.functionAt(i + 4); ok {
			f.bindParameter(fn, 0)
		}
	}
	if open < 0 || !f.isAny(i+1, ",", ";", ")") {
		return
	}
	switch target, named := f.name(start - 2); {
	case named && f.is(start-1, "=") && f.is(start-3, ".") && f.is(start-4, "this"):
		class := f.unitAt(i)
		f.bind(binding{name: target, from: class.from, to: class.to, field: true})
	case named && f.is(start-1, "=") && !f.is(start-3, "."):
		f.bind(binding{name: target, from: i, to: f.closer[open]})
	case f.is(open, "(") && f.isAny(start-1, "(", ","):
		position := 0
		for at := open + 1; at < start; at = f.expressionEnd(at) + 1 {
			position++
		}
		f.bindArgument(open-1, position)
	}
}
