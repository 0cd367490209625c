// Package digestmap stores a value for each of millions of 64-bit digests. An entry needs about 20% more than its key
// and value; in a Go map, it needs up to twice as much.
package digestmap

import (
	"iter"
	"math/bits"
	"slices"
)

// maxLoad is the average size of a bucket at which all are split.
const maxLoad = 128

// Map has sorted buckets, which the first bits of a key select. It is fast only if the keys are evenly distributed.
// The zero value is empty. It is not safe for concurrent use.
type Map[V any] struct {
	buckets []bucket[V] // 1<<bits, once it has had an entry
	bits    int
	size    int
	touched uint64 // see Prefetch
}

// bucket has two lists, so that a small value needs no padding.
type bucket[V any] struct {
	keys   []uint64
	values []V
}

// Len returns the number of entries.
func (m *Map[V]) Len() int { return m.size }

// estimate predicts the place of a key from its remaining bits, so that few cache lines are read.
func (m *Map[V]) estimate(key uint64) (*bucket[V], int) {
	b := &m.buckets[key>>(64-m.bits)]
	place, _ := bits.Mul64(key<<m.bits, uint64(len(b.keys)))
	return b, int(place) //nolint:gosec // at most len(b.keys)
}

// Prefetch loads the places of some keys into the processor's cache. Those loads overlap, whereas each lookup would wait
// for its own.
func (m *Map[V]) Prefetch(keys []uint64) {
	if m.size == 0 {
		return
	}
	for _, key := range keys {
		if b, i := m.estimate(key); i < len(b.keys) {
			m.touched += b.keys[i] + b.keys[len(b.keys)-1]
		}
	}
}

// search returns the place that a key has, or would have. The map must have a bucket.
func (m *Map[V]) search(key uint64) (b *bucket[V], i int, found bool) {
	b, i = m.estimate(key)
	keys := b.keys
	for i > 0 && keys[i-1] >= key {
		i--
	}
	for i < len(keys) && keys[i] < key {
		i++
	}
	return b, i, i < len(keys) && keys[i] == key
}

// Find returns the value of a key, or nil. The pointer is valid until an entry is added or deleted.
func (m *Map[V]) Find(key uint64) *V {
	if m.size == 0 {
		return nil
	}
	b, i, found := m.search(key)
	if !found {
		return nil
	}
	return &b.values[i]
}

// Add is like [Map.Find], but adds a missing key with the zero value.
func (m *Map[V]) Add(key uint64) (value *V, existed bool) {
	if m.buckets == nil {
		m.buckets = make([]bucket[V], 1)
	} else if m.size > maxLoad<<m.bits {
		m.split()
	}
	b, i, found := m.search(key)
	if !found {
		var zero V
		b.keys, b.values = insert(b.keys, i, key), insert(b.values, i, zero)
		m.size++
	}
	return &b.values[i], found
}

// insert grows a list by an eighth, where append would double it.
func insert[T any](list []T, i int, element T) []T {
	n := len(list)
	if n == cap(list) {
		list = append(slices.Grow([]T(nil), n+n/8+4), list...)
	}
	list = list[:n+1]
	copy(list[i+1:], list[i:])
	list[i] = element
	return list
}

// split doubles the number of buckets.
func (m *Map[V]) split() {
	m.bits++
	halves := make([]bucket[V], 0, 1<<m.bits)
	for i, b := range m.buckets {
		n, _ := slices.BinarySearch(b.keys, uint64(2*i+1)<<(64-m.bits)) //nolint:gosec // an index
		halves = append(halves, b.clone(0, n), b.clone(n, len(b.keys)))
		m.buckets[i] = bucket[V]{} // so that the entries are never held twice
	}
	m.buckets = halves
}

func (b bucket[V]) clone(start, end int) bucket[V] {
	return bucket[V]{slices.Clone(b.keys[start:end]), slices.Clone(b.values[start:end])}
}

// Delete removes a key, if the map has it.
func (m *Map[V]) Delete(key uint64) {
	if m.size == 0 {
		return
	}
	if b, i, found := m.search(key); found {
		b.keys, b.values = slices.Delete(b.keys, i, i+1), slices.Delete(b.values, i, i+1)
		m.size--
	}
}

// All yields the entries in the order of their keys. The loop may change values, but must not add or delete entries.
func (m *Map[V]) All() iter.Seq2[uint64, *V] {
	return func(yield func(uint64, *V) bool) {
		for _, b := range m.buckets {
			for i, key := range b.keys {
				if !yield(key, &b.values[i]) {
					return
				}
			}
		}
	}
}
