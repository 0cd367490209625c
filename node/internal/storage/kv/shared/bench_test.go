package shared_test

import "testing"

// BenchmarkFromAnotherNode reads over the members' TLS, 16 at a time and one after the other.
func BenchmarkFromAnotherNode(b *testing.B) {
	_, others := holder(b, nodes(b, patient, "n1", "n2")...)
	other := others[0]
	get := func() {
		if _, err := other.Do(b.Context(), []string{"GET", "a"}); err != nil {
			b.Error(err)
		}
	}
	b.Run("one", func(b *testing.B) {
		for b.Loop() {
			get()
		}
	})
	b.Run("many", func(b *testing.B) {
		b.SetParallelism(8)
		b.RunParallel(func(pb *testing.PB) {
			for pb.Next() {
				get()
			}
		})
	})
}
