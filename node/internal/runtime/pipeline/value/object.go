package value

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
)

// maxScanned is the number of keys up to which a scan is faster than a map.
const maxScanned = 12

// Shape is the list of keys that objects share, such as the columns of a table. It is safe for concurrent use.
type Shape struct {
	keys     []string
	keyBytes int // their total length
	// places has the index in keys of each key that was given to NewShape, unless those are the same.
	places []int

	indexOnce  sync.Once
	index      map[string]int
	labelsOnce sync.Once
	labels     []string // the JSON of each key
	sorted     []int    // the indexes of the keys, ordered by their labels

	extended atomic.Pointer[extension] // the latest result of with
}

type extension struct {
	key   string
	shape *Shape
}

var noKeys = &Shape{}

// NewShape returns the shape for some keys, and retains the slice. As in JavaScript, integers come first, and a
// repeated key has its first place and its last value.
func NewShape(keys ...string) *Shape {
	keyBytes := 0
	for _, key := range keys {
		keyBytes += len(key)
	}
	s := &Shape{keys: keys, keyBytes: keyBytes}
	if !s.needsReordering() {
		return s
	}
	distinct := make([]string, 0, len(keys))
	for i, key := range keys {
		if s.Index(key) == i {
			distinct = append(distinct, key)
		}
	}
	slices.SortStableFunc(distinct, func(a, b string) int { return cmp.Compare(rankOf(a), rankOf(b)) })
	s = &Shape{keys: distinct, keyBytes: keyBytes, places: make([]int, len(keys))}
	for i, key := range keys {
		s.places[i] = s.Index(key)
	}
	return s
}

func (s *Shape) needsReordering() bool {
	previous := uint64(0)
	for i, key := range s.keys {
		rank := rankOf(key)
		if rank < previous || s.Index(key) != i {
			return true
		}
		previous = rank
	}
	return false
}

// rankOf returns the number of a key that is the index of an array, and a larger one for all others.
func rankOf(key string) uint64 {
	if key == "" || key[0]-'0' > 9 || key[0] == '0' && len(key) > 1 {
		return math.MaxUint32
	}
	n, err := strconv.ParseUint(key, 10, 32)
	if err != nil {
		return math.MaxUint32
	}
	return n
}

// Keys returns the keys in their order. It is read-only.
func (s *Shape) Keys() []string { return s.keys }

// Index returns the place of a key, or -1.
func (s *Shape) Index(key string) int {
	if len(s.keys) <= maxScanned {
		return slices.Index(s.keys, key)
	}
	s.indexOnce.Do(func() {
		s.index = make(map[string]int, len(s.keys))
		for i, key := range slices.Backward(s.keys) {
			s.index[key] = i
		}
	})
	if i, ok := s.index[key]; ok {
		return i
	}
	return -1
}

// Labels returns the JSON of each key, and the indexes of the keys in the order of those. Both are read-only.
func (s *Shape) Labels() (labels []string, sorted []int) {
	s.labelsOnce.Do(func() {
		s.labels, s.sorted = make([]string, len(s.keys)), make([]int, len(s.keys))
		for i, key := range s.keys {
			s.labels[i], s.sorted[i] = string(AppendString(nil, key)), i
		}
		slices.SortFunc(s.sorted, func(a, b int) int { return cmp.Compare(s.labels[a], s.labels[b]) })
	})
	return s.labels, s.sorted
}

// New returns an object with a value for each key that was given to [NewShape]. It retains the slice.
func (s *Shape) New(values []any) *Object {
	if s.places == nil {
		return s.InOrder(values)
	}
	placed := make([]any, len(s.keys))
	for i, v := range values {
		placed[s.places[i]] = v
	}
	return &Object{shape: s, values: placed}
}

// Place returns the index in [Shape.Keys] of a key that was given to [NewShape].
func (s *Shape) Place(given int) int {
	if s.places == nil {
		return given
	}
	return s.places[given]
}

// InOrder is like [Shape.New] for a value for each of [Shape.Keys].
func (s *Shape) InOrder(values []any) *Object { return &Object{shape: s, values: slices.Clip(values)} }

func (s *Shape) with(key string) *Shape {
	if known := s.extended.Load(); known != nil && known.key == key {
		return known.shape
	}
	shape := NewShape(append(slices.Clip(s.keys), key)...)
	s.extended.Store(&extension{key, shape})
	return shape
}

// Object has values by key. A key can be present with an absent value, which JSON omits. A nil *Object is empty, but
// must not be used as a value.
type Object struct {
	shape  *Shape
	values []any // its spare capacity belongs to the first copy that adds a key
	hidden *any  // see Attach

	isExtended atomic.Bool // such a copy exists
}

// Of returns an object for alternating keys and values. The values pass through [From].
func Of(pairs ...any) *Object {
	keys, values := make([]string, len(pairs)/2), make([]any, len(pairs)/2)
	for i := range keys {
		keys[i], values[i] = AsString(pairs[2*i]), From(pairs[2*i+1])
	}
	return NewShape(keys...).New(values)
}

// Shape returns the keys, which the rows of a table share.
func (o *Object) Shape() *Shape {
	if o == nil {
		return noKeys
	}
	return o.shape
}

// Keys returns the keys in their order. It is read-only.
func (o *Object) Keys() []string { return o.Shape().keys }

// Values returns the value of each key. It is read-only.
func (o *Object) Values() []any {
	if o == nil {
		return nil
	}
	return slices.Clip(o.values)
}

// Len returns the number of keys.
func (o *Object) Len() int { return len(o.Keys()) }

// Lookup returns the value of a key, and whether the key is present.
func (o *Object) Lookup(key string) (any, bool) {
	if i := o.Shape().Index(key); i >= 0 {
		return o.values[i], true
	}
	return nil, false
}

// Get returns the value of a key, or nil.
func (o *Object) Get(key string) any {
	v, _ := o.Lookup(key)
	return v
}

// Has reports whether a key is present.
func (o *Object) Has(key string) bool { return o.Shape().Index(key) >= 0 }

// All yields the keys with their values.
func (o *Object) All() iter.Seq2[string, any] {
	return func(yield func(string, any) bool) {
		for i, key := range o.Keys() {
			if !yield(key, o.values[i]) {
				return
			}
		}
	}
}

// Attach returns a copy with an attachment, which JSON omits. [Object.With] and [Object.Merge] retain it.
func (o *Object) Attach(attachment any) *Object {
	return &Object{shape: o.Shape(), values: o.Values(), hidden: &attachment}
}

// Attachment returns what was passed to [Object.Attach], or nil.
func (o *Object) Attachment() any {
	if o == nil || o.hidden == nil {
		return nil
	}
	return *o.hidden
}

// With returns a copy in which a key has a value.
func (o *Object) With(key string, v any) *Object {
	var changed *Object
	if i := o.Shape().Index(key); i >= 0 {
		changed = o.shape.InOrder(slices.Clone(o.values))
		changed.values[i] = v
	} else if shape := o.Shape().with(key); shape.places != nil {
		changed = shape.New(append(o.Values(), v))
	} else {
		changed = &Object{shape: shape, values: append(o.extensible(), v)}
	}
	if o != nil {
		changed.hidden = o.hidden
	}
	return changed
}

// extensible returns the values with room for more, so that successive steps add their fields without copying the others.
func (o *Object) extensible() []any {
	const spare = 4
	if o != nil && len(o.values) < cap(o.values) && !o.isExtended.Swap(true) {
		return o.values
	}
	return append(make([]any, 0, o.Len()+spare), o.Values()...)
}

// Merge returns a copy that also has the keys of other, whose values prevail.
func (o *Object) Merge(other *Object) *Object {
	merged := NewShape(slices.Concat(o.Keys(), other.Keys())...).New(slices.Concat(o.Values(), other.Values()))
	if attachment := cmp.Or(other.Attachment(), o.Attachment()); attachment != nil {
		return merged.Attach(attachment)
	}
	return merged
}

// Filter returns a copy with the keys for which keep is true.
func (o *Object) Filter(keep func(key string, v any) bool) *Object {
	var b Builder
	for key, v := range o.All() {
		if keep(key, v) {
			b.Set(key, v)
		}
	}
	return b.Object()
}

// Without returns a copy that lacks some keys.
func (o *Object) Without(keys ...string) *Object {
	return o.Filter(func(key string, _ any) bool { return !slices.Contains(keys, key) })
}

// MarshalJSON implements json.Marshaler.
func (o *Object) MarshalJSON() ([]byte, error) { return Append(nil, o), nil }

// UnmarshalJSON implements json.Unmarshaler. A value that is no object gives an empty one.
func (o *Object) UnmarshalJSON(data []byte) error {
	v, err := Parse(data)
	*o = Object{shape: AsObject(v).Shape(), values: AsObject(v).Values()}
	return err
}

// Builder collects the keys of an object. The zero value is ready for use.
type Builder struct {
	keys   []string
	values []any
}

// Set adds a key, or replaces its value.
func (b *Builder) Set(key string, v any) {
	b.keys, b.values = append(b.keys, key), append(b.values, v)
}

// Object returns the object. The builder must not be used afterwards.
func (b *Builder) Object() *Object { return NewShape(b.keys...).New(b.values) }
