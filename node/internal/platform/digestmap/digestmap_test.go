package digestmap

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"unsafe"
)

func TestMapEqualsGoMap(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	keys := []uint64{0, 1, 2, 1 << 62, 1<<63 - 1, 1 << 63, math.MaxUint64}
	for range 5000 {
		keys = append(keys, random.Uint64())
	}
	var m Map[int]
	want := map[uint64]int{}
	for step := range 100_000 {
		key := keys[random.IntN(len(keys))]
		value, exists := want[key]
		if got := m.Find(key); (got != nil) != exists || exists && *got != value {
			t.Fatalf("step %d: Find(%d) = %v; want %d, %t", step, key, got, value, exists)
		}
		if step%4 == 0 {
			m.Delete(key)
			delete(want, key)
			continue
		}
		got, existed := m.Add(key)
		if *got != value || existed != exists {
			t.Fatalf("step %d: Add(%d) = %d, %t; want %d, %t", step, key, *got, existed, value, exists)
		}
		*got, want[key] = step, step
	}
	var listed []uint64
	for key, value := range m.All() {
		listed = append(listed, key)
		if *value != want[key] {
			t.Errorf("%d has the value %d; want %d", key, *value, want[key])
		}
	}
	if m.Len() != len(want) || !slices.Equal(listed, slices.Sorted(maps.Keys(want))) {
		t.Errorf("Len is %d, and All yields %d keys; want the %d sorted keys", m.Len(), len(listed), len(want))
	}
}

func TestMapIsCompact(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var m Map[uint32]
	for m.Len() < 100_000 {
		m.Add(random.Uint64())
	}
	size := 0
	for _, b := range m.buckets {
		size += int(unsafe.Sizeof(b)) + 8*cap(b.keys) + 4*cap(b.values)
	}
	if size > 15*m.Len() {
		t.Errorf("%d entries of 12 bytes need %d bytes; want at most 15 each", m.Len(), size)
	}
}
