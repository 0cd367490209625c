// Package identify derives the IDs of records and results from their content. Marks and idempotency keys are stored
// with them, so one different byte repeats a delivery.
package identify

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"io"

	"signalbox.internal/node/internal/platform/digestmap"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// maxCounted bounds the memory of a counter. Further distinct values are identified by content and position.
const maxCounted = 800_000

// Counter derives an ID from a value's content and from the number of equal values before it. An ID therefore does
// not change when other records are corrected, added or removed, or when its fields are reordered.
type Counter struct {
	blobs   *service.Blobs
	seen    digestmap.Map[struct{}] // by content
	repeats digestmap.Map[uint32]   // of those in seen that have occurred again
	total   uint32
	text    TextForm
	scratch []byte
}

// NewCounter returns a counter that has seen no value.
func NewCounter(blobs *service.Blobs) *Counter { return &Counter{blobs: blobs} }

// Total returns the number of values so far.
func (c *Counter) Total() int { return int(c.total) }

// Values returns the ID of each value. The scope is empty for the source's records. The handle of a blob, which differs
// in each attempt, counts as its bytes.
func (c *Counter) Values(scope string, values []any) ([]string, error) {
	digests, form := make([]uint64, len(values)), valueForm{digestOf: c.digestOfBlob}
	for i, v := range values {
		c.scratch = form.append(c.start(scope), v, 0)
		digests[i] = digest(c.scratch)
	}
	return c.Count(digests), form.err
}

// JSON returns the ID of a value as a reader has encoded it, with the digits of its numbers.
func (c *Counter) JSON(scope, text string) string {
	c.scratch = c.text.Append(c.start(scope), text)
	return c.Count([]uint64{digest(c.scratch)})[0]
}

// Record returns the digest and the size of a record's canonical form, which a function appends. It does not count it.
func (c *Counter) Record(appendForm func(out []byte) []byte) (sum uint64, size int) {
	prefix := c.start("")
	c.scratch = appendForm(prefix)
	return digest(c.scratch), len(c.scratch) - len(prefix)
}

// Count counts the values with some digests, and returns their IDs.
func (c *Counter) Count(digests []uint64) []string {
	c.seen.Prefetch(digests)
	text := c.scratch[:0]
	for _, content := range digests {
		var id [8]byte
		binary.BigEndian.PutUint64(id[:], content+uint64(c.occurrence(content)))
		text = base64.RawURLEncoding.AppendEncode(text, id[:])
	}
	c.scratch = text
	ids, all := make([]string, len(digests)), string(text)
	for i := range ids {
		ids[i] = all[i*idLength : (i+1)*idLength]
	}
	return ids
}

// idLength is that of 8 bytes in unpadded base64url.
const idLength = 11

// start returns the text that precedes a value's canonical form.
func (c *Counter) start(scope string) []byte { return append(append(c.scratch[:0], scope...), 0) }

func digest(text []byte) uint64 {
	sum := sha256.Sum256(text)
	return binary.BigEndian.Uint64(sum[:])
}

// occurrence counts a value, and returns what distinguishes it from the equal ones before it.
func (c *Counter) occurrence(content uint64) uint32 {
	c.total++
	if c.seen.Len() == maxCounted && c.seen.Find(content) == nil {
		return c.total
	}
	if _, known := c.seen.Add(content); !known {
		return 0
	}
	repeats, _ := c.repeats.Add(content)
	*repeats++
	return *repeats
}

// digestOfBlob returns the text itself for data that only resembles a handle.
func (c *Counter) digestOfBlob(id string) (string, error) {
	content, err := c.blobs.Open(service.Blob{ID: id})
	if err != nil {
		return id, nil //nolint:nilerr // see above
	}
	hash := sha256.New()
	_, err = io.Copy(hash, content)
	return hex.EncodeToString(hash.Sum(nil)), err
}

// Hash returns the SHA-256 of a text in hexadecimal.
func Hash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// AppendForm appends the canonical form of a value. It equals [TextForm.Append] for the value's JSON.
func AppendForm(out []byte, v any) []byte { return new(valueForm).append(out, v, 0) }

// valueForm writes the canonical form of values.
type valueForm struct {
	digestOf func(blobID string) (string, error) // optional
	err      error
}

func (f *valueForm) append(out []byte, v any, depth int) []byte {
	if depth == maxScanDepth {
		return value.Append(out, v)
	}
	switch v := v.(type) {
	case string:
		return value.AppendString(out, v)
	case []any:
		out = append(out, '[')
		for _, element := range v {
			out = append(f.append(out, element, depth+1), ',')
		}
		return append(out, ')')
	case *value.Object:
		return f.appendObject(out, v, depth)
	}
	return value.Append(out, v)
}

func (f *valueForm) appendObject(out []byte, o *value.Object, depth int) []byte {
	labels, sorted := o.Shape().Labels()
	values := o.Values()
	out = append(out, '{')
	for _, i := range sorted {
		v := values[i]
		if v == nil {
			continue
		}
		if labels[i] == `"$blob"` {
			v = f.withoutHandle(v)
		}
		out = append(f.append(append(out, labels[i]...), v, depth+1), ',')
	}
	return append(out, ')')
}

func (f *valueForm) withoutHandle(v any) any {
	id, ok := v.(string)
	if !ok || f.digestOf == nil {
		return v
	}
	sum, err := f.digestOf(id)
	if err != nil {
		f.err = err
	}
	return sum
}
