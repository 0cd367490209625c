package setup

import (
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// Each client may send wrongCodeBurst wrong codes, and then one per wrongCodeInterval.
const (
	wrongCodeBurst    = 5
	wrongCodeInterval = 10 * time.Second
	maxThrottled      = 10_000 // clients; further ones share one limit
)

// throttle limits wrong codes per client. Wrong codes never invalidate the right one, because
// anyone on the network could then force a visit to the host.
type throttle struct {
	mu      sync.Mutex
	clients map[netip.Prefix]*rate.Limiter
}

// admit records an attempt. It returns how long the client must wait, or 0 if the attempt may
// be evaluated. A throttled client learns nothing about its code.
func (t *throttle) admit(remoteAddr string, correct bool, now time.Time) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	l := t.limiter(clientOf(remoteAddr), now)
	if tokens := l.TokensAt(now); tokens < 1 {
		return max(time.Second, time.Duration((1-tokens)*float64(wrongCodeInterval)))
	}
	if !correct {
		l.AllowN(now, 1)
	}
	return 0
}

func (t *throttle) limiter(client netip.Prefix, now time.Time) *rate.Limiter {
	if t.clients[client] == nil && len(t.clients) >= maxThrottled {
		for key, l := range t.clients {
			if l.TokensAt(now) >= wrongCodeBurst {
				delete(t.clients, key)
			}
		}
		if len(t.clients) >= maxThrottled {
			client = netip.Prefix{}
		}
	}
	if t.clients[client] == nil {
		t.clients[client] = rate.NewLimiter(rate.Every(wrongCodeInterval), wrongCodeBurst)
	}
	return t.clients[client]
}

// clientOf identifies a client by its IPv4 address or its IPv6 /64.
func clientOf(remoteAddr string) netip.Prefix {
	a, err := netip.ParseAddrPort(remoteAddr)
	if err != nil {
		return netip.Prefix{}
	}
	ip := a.Addr().Unmap().WithZone("")
	return netip.PrefixFrom(ip, min(ip.BitLen(), 64)).Masked()
}
