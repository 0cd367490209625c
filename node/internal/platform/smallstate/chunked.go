package smallstate

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/odb"
)

// layout is one of the stored forms of a [Chunked] record. Older releases read only one form of each record.
type layout struct {
	headFormat string // for the set, the number of parts and the checksum
	partLength int    // in characters
}

var (
	sumLayout    = layout{`{"turn":%d,"parts":%d,"sum":%q}`, 3500}
	digestLayout = layout{`{"set":%d,"parts":%d,"digest":%q}`, 4000}
)

// Head locates the text of a [Chunked] record.
type Head struct {
	Set      int // 0 or 1
	Parts    int
	Checksum string // computed and verified by the record's owner
}

// Chunked is a declared text of any length. Its parts alternate between two sets of marks and its head is
// written last, so an interrupted write leaves the previous text intact. It has one writer at a time.
type Chunked struct {
	head    Mark
	layout  layout
	timeout time.Duration
}

// Name returns the stored name of the head.
func (c Chunked) Name() string { return c.head.name }

// Title returns the name for use in messages.
func (c Chunked) Title() string { return strings.ReplaceAll(c.head.name, "_", " ") }

// WithTimeout returns the same record with a limit on each request to the ODB.
func (c Chunked) WithTimeout(timeout time.Duration) Chunked {
	c.timeout = timeout
	return c
}

// ReadHead returns the head in either layout, and the mark that holds it. Both are zero if it was never written.
func (c Chunked) ReadHead(ctx context.Context, store MarkReader) (Head, odb.Mark, error) {
	stored, err := c.read(ctx, store, c.head)
	if err != nil {
		return Head{}, odb.Mark{}, err
	}
	var h struct {
		Turn, Set, Parts int
		Sum, Digest      string
	}
	if err := decode([]byte(stored.Value), &h); err != nil {
		return Head{}, odb.Mark{}, err
	}
	return Head{Set: max(h.Turn, h.Set), Parts: h.Parts, Checksum: h.Sum + h.Digest}, stored, nil
}

// ReadText joins the parts of a head. The caller must verify the text, because later writes reuse the parts.
func (c Chunked) ReadText(ctx context.Context, store MarkReader, h Head) (string, error) {
	var text strings.Builder
	for i := range h.Parts {
		part, err := c.read(ctx, store, c.part(h.Set, i))
		if err != nil {
			return "", err
		}
		if part.Value == "" {
			break
		}
		text.WriteString(part.Value)
	}
	return text.String(), nil
}

// Write replaces the text whose head is current, and returns the new head. checksum is hexadecimal or empty.
func (c Chunked) Write(ctx context.Context, store odb.Marks, current Head, text, checksum string) (Head, error) {
	next := Head{Set: 1 - current.Set, Checksum: checksum}
	for part := range slices.Chunk([]rune(text), c.layout.partLength) {
		if err := c.write(ctx, store, c.part(next.Set, next.Parts), string(part)); err != nil {
			return Head{}, err
		}
		next.Parts++
	}
	return next, c.write(ctx, store, c.head, fmt.Sprintf(c.layout.headFormat, next.Set, next.Parts, next.Checksum))
}

func (c Chunked) part(set, index int) Mark {
	return Mark{name: fmt.Sprintf("%s_%d_%d", c.head.name, set, index)}
}

func (c Chunked) read(ctx context.Context, store MarkReader, m Mark) (odb.Mark, error) {
	ctx, cancel := withOptionalTimeout(ctx, c.timeout)
	defer cancel()
	return m.Read(ctx, store)
}

func (c Chunked) write(ctx context.Context, store odb.Marks, m Mark, text string) error {
	ctx, cancel := withOptionalTimeout(ctx, c.timeout)
	defer cancel()
	return m.Write(ctx, store, text)
}

// ClearAfterRestore empties the [Cleared] records of an ODB that has just been restored.
func ClearAfterRestore(ctx context.Context, store odb.Marks) error {
	for _, d := range table {
		if d.Restore != Cleared {
			continue
		}
		c := Chunked{head: Mark{name: d.Name}}
		if err := c.head.Write(ctx, store, "{}"); err != nil { // a head without parts
			return fmt.Errorf("discard the latest %s: %w", c.Title(), err)
		}
	}
	return nil
}
