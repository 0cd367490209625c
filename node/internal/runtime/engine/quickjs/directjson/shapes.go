//go:build amd64 || arm64

package directjson

import (
	lib "modernc.org/libquickjs"
)

// Bounds of the shape cache. Objects beyond them are built one property at a time.
const (
	maxKeys      = 128  // of one object
	maxKeyLength = 80   // bytes
	maxEntries   = 2048 // keys in the tree plus properties of its templates
)

// shapes caches the key sequences of parsed objects as a tree. An object with a known sequence
// needs no atom lookups and shares the shape of a template object.
type shapes struct {
	root    key
	keys    map[edge]*key
	entries int
}

type edge struct {
	from *key
	text string
}

// key is the end of a sequence of distinct keys.
type key struct {
	text     string // as in the JSON, with its quotes
	atom     lib.TJSAtom
	depth    int
	parent   *key
	likely   *key  // the key that followed last time
	template value // an object with these keys; zero until one is needed
}

func (k *key) hasTemplate() bool { return k.template.Ftag == lib.EJS_TAG_OBJECT }

// add extends a sequence and takes ownership of the atom. It returns nil, and does not, if the
// key is a duplicate or exceeds a bound.
func (s *shapes) add(parent *key, text []byte, atom lib.TJSAtom) *key {
	if parent.depth == maxKeys || len(text) > maxKeyLength || s.entries >= maxEntries {
		return nil
	}
	for k := parent; k.depth > 0; k = k.parent {
		if k.atom == atom {
			return nil
		}
	}
	if s.keys == nil {
		s.keys = map[edge]*key{}
	}
	k := &key{text: string(text), atom: atom, depth: parent.depth + 1, parent: parent}
	s.keys[edge{parent, k.text}] = k
	s.entries++
	return k
}

func (c *Codec) forgetShapes() {
	for _, k := range c.shapes.keys {
		c.free(k.template)
		lib.XJS_FreeAtom(c.tls, c.ctx, k.atom)
	}
	if c.shapes.root.hasTemplate() {
		c.free(c.shapes.root.template)
	}
	c.shapes = shapes{}
}

// newObject builds an object with the keys that end in k. It takes ownership of the values,
// also on failure.
func (c *Codec) newObject(k *key, values []value) (value, bool) {
	if !k.hasTemplate() && c.shapes.entries < maxEntries {
		c.addTemplate(&c.shapes.root) // keeps the shape of empty objects alive, as fill requires
		c.addTemplate(k)
	}
	object := lib.XJS_NewObject(c.tls, c.ctx)
	if failed(object) {
		c.freeAll(values)
		return object, false
	}
	if k.hasTemplate() && c.fill(object, at[lib.TJSObject](address(k.template)).Fshape, values) || c.defineAll(object, k, values) {
		return object, true
	}
	c.free(object)
	return object, false
}

func (c *Codec) addTemplate(k *key) {
	if k.hasTemplate() {
		return
	}
	object := lib.XJS_NewObject(c.tls, c.ctx)
	if failed(object) || !c.defineAll(object, k, make([]value, k.depth)) {
		c.free(object)
		c.dropException()
		return
	}
	k.template = object
	c.shapes.entries += k.depth
}

// defineAll takes ownership of the values, also on failure.
func (c *Codec) defineAll(object value, k *key, values []value) bool {
	if k.depth == 0 {
		return true
	}
	last := len(values) - 1
	if !c.defineAll(object, k.parent, values[:last]) {
		c.free(values[last])
		return false
	}
	return c.define(object, k.atom, values[last])
}

// define takes ownership of v, also on failure.
func (h heap) define(object value, atom lib.TJSAtom, v value) bool {
	return lib.XJS_DefinePropertyValue(h.tls, h.ctx, object, atom, v, lib.MJS_PROP_C_W_E) > 0
}

func (c *Codec) freeAll(values []value) {
	for _, v := range values {
		c.free(v)
	}
}
