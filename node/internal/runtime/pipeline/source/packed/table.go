package packed

import "signalbox.internal/node/internal/runtime/pipeline/value"

// chunkSize is the size from which a table starts another allocation.
const chunkSize = 256 << 10

// Table holds values in memory for access by their index. Unlike the values themselves, it gives the garbage collector
// almost nothing to scan. The zero value is empty.
type Table struct {
	encoder Encoder // has the values after the last chunk
	chunks  []string
	places  []place
	size    int // of the chunks
}

type place struct{ chunk, offset int32 }

// Len returns the number of values.
func (t *Table) Len() int { return len(t.places) }

// Size returns the number of bytes that the values need.
func (t *Table) Size() int { return t.size + t.encoder.Size() }

// Add appends a value.
func (t *Table) Add(v any) {
	if t.encoder.Size() >= chunkSize {
		t.flush()
	}
	t.encoder.omitsShapes = true
	t.places = append(t.places, place{int32(len(t.chunks)), int32(t.encoder.Size())}) //nolint:gosec // chunkSize bounds both
	t.encoder.Add(v)
}

func (t *Table) flush() {
	t.chunks = append(t.chunks, string(t.encoder.data))
	t.size += t.encoder.Size()
	t.encoder.data = t.encoder.data[:0]
}

// At returns a copy of the value with an index. Its texts are parts of the table.
func (t *Table) At(index int) any {
	at := t.places[index]
	if int(at.chunk) == len(t.chunks) {
		t.flush()
	}
	d := decoder{rest: t.chunks[at.chunk][at.offset:], shapes: t.encoder.omitted}
	return d.value()
}

// omitShape refers to a new shape by its index in [Encoder.omitted]. Shapes with equal keys share one.
func (e *Encoder) omitShape(shape *value.Shape) {
	shared := e.distinct.Of(shape.Keys())
	index, ok := e.shapes[shared]
	if !ok {
		index = len(e.omitted)
		e.shapes[shared], e.omitted = index, append(e.omitted, shared)
	}
	e.head(kindObject, index)
}
