package value

import "unsafe"

// Boxes converts texts and numbers to values. A plain conversion allocates each one; this allocates eight at a time,
// which then retain each other. The zero value is ready for use.
type Boxes struct{ free []string }

// Text returns a text as a value.
func (b *Boxes) Text(text string) any { return b.box("", text) }

// Number returns a number as a value.
func (b *Boxes) Number(n Number) any { return b.box(Number(""), string(n)) }

// box returns a value with the type of an example, whose underlying type must be string.
func (b *Boxes) box(example any, text string) any {
	if text == "" {
		return example
	}
	if len(b.free) == 0 {
		b.free = new([8]string)[:]
	}
	b.free[0] = text
	// An interface has a type, and a pointer to data that never changes.
	type layout struct{ kind, data unsafe.Pointer }
	(*layout)(unsafe.Pointer(&example)).data = unsafe.Pointer(&b.free[0]) //nolint:gosec // see above
	b.free = b.free[1:]
	return example
}

// Blank returns an object whose values are absent, and those values in the order of [Shape.Keys]. The caller sets them
// before another part can see the object. A small one needs a single allocation.
func (s *Shape) Blank() (*Object, []any) {
	var o *Object
	var values []any
	switch count := len(s.keys); {
	case count <= 3:
		block := new(inline[[3]any])
		o, values = &block.Object, block.slots[:count]
	case count <= 5:
		block := new(inline[[5]any])
		o, values = &block.Object, block.slots[:count]
	case count <= 7:
		block := new(inline[[7]any])
		o, values = &block.Object, block.slots[:count]
	default:
		o, values = new(Object), make([]any, count)
	}
	o.shape, o.values = s, values
	return o, values
}

type inline[Slots any] struct {
	Object
	slots Slots
}
