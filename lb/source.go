package lb

import (
	"net/netip"
	"sync"
)

// sourceLimiter limits concurrent requests per client address. It stores only addresses with
// requests in flight.
type sourceLimiter struct {
	mu       sync.Mutex
	inFlight map[netip.Addr]int
}

// sourceKey returns the key under which a client is counted: its IPv4 address or its IPv6 /64
// prefix.
func sourceKey(remoteAddr string) netip.Addr {
	a, err := netip.ParseAddrPort(remoteAddr)
	if err != nil {
		return netip.Addr{}
	}
	addr := a.Addr().Unmap().WithZone("")
	if addr.Is6() {
		p, _ := addr.Prefix(64) // cannot fail
		return p.Addr()
	}
	return addr
}

// acquire counts a new request from source. It returns false if source already has limit requests
// in flight.
func (s *sourceLimiter) acquire(source netip.Addr, limit int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.inFlight[source] >= limit {
		return false
	}
	if s.inFlight == nil {
		s.inFlight = map[netip.Addr]int{}
	}
	s.inFlight[source]++
	return true
}

// release records that a request counted by acquire has finished.
func (s *sourceLimiter) release(source netip.Addr) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.inFlight[source]--; s.inFlight[source] <= 0 {
		delete(s.inFlight, source)
	}
}
