package smallstate

import (
	"context"

	"signalbox.internal/odb"
)

// MarkReader is the part of [odb.Marks] that reads.
type MarkReader interface {
	Mark(ctx context.Context, name string) (odb.Mark, error)
}

// Mark is a declared text of 1 to 4,000 characters. Use [odb.WithFence] to fence its writes.
type Mark struct {
	name    string
	rawHTML bool
}

// unescaped makes [Mark.Save] store <, > and & as one character instead of six.
func (m Mark) unescaped() Mark {
	m.rawHTML = true
	return m
}

// For returns the mark whose name has suffix instead of the * in its declaration.
func (m Mark) For(suffix string) Mark {
	m.name = withSuffix(m.name, suffix)
	return m
}

// Name returns the stored name.
func (m Mark) Name() string { return m.name }

// Read returns the text and when it was written, or the zero value if it never was.
func (m Mark) Read(ctx context.Context, store MarkReader) (odb.Mark, error) {
	stored, err := store.Mark(ctx, m.name)
	if odb.KindOf(err) == odb.NotFound {
		return odb.Mark{}, nil
	}
	return stored, err
}

// Write replaces the text.
func (m Mark) Write(ctx context.Context, store odb.Marks, text string) error {
	return store.SetMark(ctx, m.name, text)
}

// Load decodes the mark's JSON into value. If the mark was never written, value retains its defaults.
func (m Mark) Load(ctx context.Context, store MarkReader, value any) (found bool, err error) {
	stored, err := m.Read(ctx, store)
	if err != nil {
		return false, err
	}
	return stored.Value != "", decode([]byte(stored.Value), value)
}

// Save replaces the text with the JSON of value.
func (m Mark) Save(ctx context.Context, store odb.Marks, value any) error {
	data, err := encode(value, !m.rawHTML)
	if err != nil {
		return err
	}
	return m.Write(ctx, store, string(data))
}
