//go:build unix

package systems_test

import (
	"fmt"
	"testing"

	"signalbox.internal/node/internal/connector"
)

// BenchmarkPickup measures the path of a small file from the folder to done, without a service.
func BenchmarkPickup(b *testing.B) {
	for kind, start := range servers() {
		b.Run(kind, func(b *testing.B) {
			s := start(b).site(b)
			for i := range b.N {
				s.put(fmt.Sprintf("%08d", i), "content")
			}
			c := s.channel("", connector.Subscription{})
			b.ResetTimer()
			for i := range b.N {
				s.check(c.next(fmt.Sprintf("%08d", i)).Settle(b.Context(), connector.Done, nil))
			}
		})
	}
}
