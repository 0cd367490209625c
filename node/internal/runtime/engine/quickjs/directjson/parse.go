//go:build amd64 || arm64

package directjson

import (
	lib "modernc.org/libquickjs"
	"modernc.org/quickjs"
)

// Parse returns an array whose only element is what JSON.parse makes of data; the caller owns
// it. Parse declines invalid JSON, invalid UTF-8, nesting deeper than 200 levels and values
// that exceed the VM's memory limit.
func (c *Codec) Parse(data []byte) (list quickjs.Value, ok bool) { return c.parse(data, false) }

// ParseExact is [Codec.Parse] that also declines numbers whose digits a script could change: those with
// an exponent, a fraction that ends in zero, or more than 15 characters.
func (c *Codec) ParseExact(data []byte) (list quickjs.Value, ok bool) { return c.parse(data, true) }

func (c *Codec) parse(data []byte, exact bool) (list quickjs.Value, ok bool) {
	if c.vm == nil {
		return quickjs.UndefinedValue, false
	}
	if c.shapes.entries >= maxEntries {
		c.forgetShapes()
	}
	p := parser{Codec: c, data: data, exact: exact}
	array := lib.XJS_NewArray(c.tls, c.ctx)
	if !failed(array) {
		v, parsed := p.value(0)
		ok = parsed && c.push(array, v) && p.peek() == 0 && p.at == len(data)
	}
	if cap(c.units) > maxScratch {
		c.units = nil
	}
	if !ok {
		c.free(array)
		c.dropException()
		return quickjs.UndefinedValue, false
	}
	return c.wrap(array), true
}

// parser reads one text. A method that fails has freed everything that it allocated.
type parser struct {
	*Codec
	data  []byte
	at    int
	exact bool // see ParseExact
}

func isSpace(b byte) bool { return b == ' ' || b == '\n' || b == '\r' || b == '\t' }

// peek skips white space and returns the next byte, or 0 at the end.
func (p *parser) peek() byte {
	for ; p.at < len(p.data); p.at++ {
		if b := p.data[p.at]; b > ' ' || !isSpace(b) {
			return b
		}
	}
	return 0
}

func (p *parser) accept(b byte) bool {
	if p.peek() != b {
		return false
	}
	p.at++
	return true
}

func (p *parser) acceptText(text string) bool {
	end := p.at + len(text)
	if end > len(p.data) || string(p.data[p.at:end]) != text {
		return false
	}
	p.at = end
	return true
}

func (p *parser) value(depth int) (value, bool) {
	switch b := p.peek(); b {
	case '"':
		return p.string()
	case '{', '[':
		if depth == maxDepth {
			return value{}, false
		}
		p.at++
		if b == '{' {
			return p.object(depth + 1)
		}
		return p.array(depth + 1)
	case 't':
		return tagged(lib.EJS_TAG_BOOL, 1), p.acceptText("true")
	case 'f':
		return tagged(lib.EJS_TAG_BOOL, 0), p.acceptText("false")
	case 'n':
		return tagged(lib.EJS_TAG_NULL, 0), p.acceptText("null")
	}
	return p.number()
}

func (p *parser) array(depth int) (value, bool) {
	array := lib.XJS_NewArray(p.tls, p.ctx)
	if failed(array) || p.accept(']') {
		return array, !failed(array)
	}
	for {
		v, ok := p.value(depth)
		if ok = ok && p.push(array, v); ok && p.accept(',') {
			continue
		}
		if ok && p.accept(']') {
			return array, true
		}
		p.free(array)
		return value{}, false
	}
}

// object collects the members on a stack while their keys are cacheable, and then builds the object.
func (p *parser) object(depth int) (value, bool) {
	base, k := len(p.values), &p.shapes.root
	closed, ok := p.accept('}'), true
	for ok && !closed {
		next := p.cachedKey(k)
		if next == nil {
			break
		}
		var v value
		if v, ok = p.member(depth); ok {
			p.values, k = append(p.values, v), next
			closed, ok = p.separator()
		}
	}
	values := p.values[base:]
	p.values = p.values[:base]
	if !ok {
		p.freeAll(values)
		return value{}, false
	}
	object, ok := p.newObject(k, values)
	if ok && !closed && !p.remainingMembers(object, depth) {
		p.free(object)
		return value{}, false
	}
	return object, ok
}

// member reads the colon and the value that follow a key.
func (p *parser) member(depth int) (value, bool) {
	if !p.accept(':') {
		return value{}, false
	}
	return p.value(depth)
}

func (p *parser) separator() (closed, ok bool) {
	if p.accept(',') {
		return false, true
	}
	return true, p.accept('}')
}

// remainingMembers adds members to an object one at a time, up to the closing brace.
func (p *parser) remainingMembers(object value, depth int) bool {
	for {
		atom := p.atom()
		if atom == 0 {
			return false
		}
		v, ok := p.member(depth)
		ok = ok && p.define(object, atom, v)
		lib.XJS_FreeAtom(p.tls, p.ctx, atom)
		if !ok {
			return false
		}
		if closed, ok := p.separator(); closed {
			return ok
		}
	}
}

// cachedKey reads the key that follows k. It consumes nothing and returns nil if the key cannot be cached.
func (p *parser) cachedKey(k *key) *key {
	if p.peek() != '"' {
		return nil
	}
	if k.likely != nil && p.acceptText(k.likely.text) {
		return k.likely
	}
	start := p.at
	if end := plainEnd(p.data, start+1); end < len(p.data) {
		if next := p.shapes.keys[edge{k, string(p.data[start : end+1])}]; next != nil {
			p.at, k.likely = end+1, next
			return next
		}
	}
	atom := p.atom()
	if atom == 0 {
		p.at = start
		return nil
	}
	text := p.data[start:p.at]
	next := p.shapes.keys[edge{k, string(text)}]
	if next != nil {
		lib.XJS_FreeAtom(p.tls, p.ctx, atom)
	} else if next = p.shapes.add(k, text, atom); next == nil {
		lib.XJS_FreeAtom(p.tls, p.ctx, atom)
		p.at = start
		return nil
	}
	k.likely = next
	return next
}

// atom reads a key and returns a reference to its atom, or 0.
func (p *parser) atom() lib.TJSAtom {
	if p.peek() != '"' {
		return 0
	}
	s, ok := p.string()
	if !ok {
		return 0
	}
	defer p.free(s)
	return lib.XJS_ValueToAtom(p.tls, p.ctx, s)
}
