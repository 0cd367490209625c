// Package packed stores lists of values in a blob, in a binary form that costs far less than JSON: nothing is escaped,
// a list has the keys of equal objects once, and decoded texts share one allocation. The form never outlives a call.
package packed

import (
	"encoding/binary"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// A value starts with a varint. Its lowest bits have the kind, and the others the number that is described here.
const (
	kindConstant = iota // the index in constants
	kindString          // the length of the text that follows
	kindNumber          // likewise
	kindDate            // likewise
	kindList            // the number of elements that follow
	kindObject          // the index of an earlier shape; the values follow
	kindShape           // the number of keys, which follow as strings before the values

	kindBits = 3
)

var constants = [...]any{nil, value.Null, false, true}

// Encoder encodes one list at a time. The zero value is ready for use.
type Encoder struct {
	data   []byte
	count  int
	shapes map[*value.Shape]int

	// In a [Table], the data has no shapes, so that each value can be decoded alone.
	omitsShapes bool
	omitted     []*value.Shape
	distinct    value.Shapes
}

// Reset starts another list.
func (e *Encoder) Reset() {
	e.data, e.count = e.data[:0], 0
	clear(e.shapes)
}

// Size returns the number of bytes so far.
func (e *Encoder) Size() int { return len(e.data) }

// Add appends an element to the list.
func (e *Encoder) Add(v any) {
	e.count++
	e.value(v)
}

func (e *Encoder) head(kind, number int) {
	e.data = binary.AppendUvarint(e.data, uint64(number<<kindBits|kind)) //nolint:gosec // it is not negative
}

func (e *Encoder) text(kind int, text string) {
	e.head(kind, len(text))
	e.data = append(e.data, text...)
}

func (e *Encoder) value(v any) {
	switch typed := v.(type) {
	case string:
		e.text(kindString, typed)
	case value.Number:
		e.text(kindNumber, string(typed))
	case value.Date:
		e.text(kindDate, string(typed))
	case []any:
		e.head(kindList, len(typed))
		e.values(typed)
	case *value.Object:
		e.shape(typed.Shape())
		e.values(typed.Values())
	default:
		index := len(constants) - 1
		for index > 0 && constants[index] != v {
			index--
		}
		e.head(kindConstant, index)
	}
}

func (e *Encoder) values(list []any) {
	for _, v := range list {
		e.value(v)
	}
}

func (e *Encoder) shape(shape *value.Shape) {
	if index, ok := e.shapes[shape]; ok {
		e.head(kindObject, index)
		return
	}
	if e.shapes == nil {
		e.shapes = map[*value.Shape]int{}
	}
	if e.omitsShapes {
		e.omitShape(shape)
		return
	}
	e.shapes[shape] = len(e.shapes)
	e.head(kindShape, len(shape.Keys()))
	for _, key := range shape.Keys() {
		e.text(kindString, key)
	}
}

// decoder reads what an [Encoder] has written. The objects of all its lists share their shapes.
type decoder struct {
	rest   string
	shapes []*value.Shape // of the current list
	known  value.Shapes
	boxes  value.Boxes
}

func (d *decoder) list(data string, count int) []any {
	d.rest, d.shapes = data, d.shapes[:0]
	return d.values(count)
}

func (d *decoder) head() (kind, number int) {
	head := 0
	for i := 0; ; i++ {
		b := d.rest[i]
		head |= int(b&0x7f) << (7 * i)
		if b < 0x80 {
			d.rest = d.rest[i+1:]
			return head & (1<<kindBits - 1), head >> kindBits
		}
	}
}

func (d *decoder) text(length int) (text string) {
	text, d.rest = d.rest[:length], d.rest[length:]
	return text
}

func (d *decoder) value() any {
	switch kind, number := d.head(); kind {
	case kindString:
		return d.boxes.Text(d.text(number))
	case kindNumber:
		return d.boxes.Number(value.Number(d.text(number)))
	case kindDate:
		return value.Date(d.text(number))
	case kindList:
		return d.values(number)
	case kindObject:
		return d.object(d.shapes[number])
	case kindShape:
		return d.object(d.shape(number))
	default:
		return constants[number]
	}
}

func (d *decoder) values(count int) []any {
	list := make([]any, count)
	for i := range list {
		list[i] = d.value()
	}
	return list
}

func (d *decoder) object(shape *value.Shape) *value.Object {
	object, values := shape.Blank()
	for i := range values {
		values[i] = d.value()
	}
	return object
}

func (d *decoder) shape(count int) *value.Shape {
	keys := make([]string, count)
	for i := range keys {
		_, length := d.head()
		keys[i] = d.text(length)
	}
	shape := d.known.Of(keys)
	d.shapes = append(d.shapes, shape)
	return shape
}
