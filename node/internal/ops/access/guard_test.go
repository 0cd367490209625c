package access

import (
	"strings"
	"testing"
	"time"
)

func TestGuard(t *testing.T) {
	t.Parallel()
	now := time.Now()
	g := newGuard(func() time.Time { return now })
	for range 10 {
		if w := g.wait("a"); w != 0 {
			t.Fatalf("wait is %s while failures are free", w)
		}
		g.failed("a")
	}
	want := []float64{1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300}
	for i, w := range want {
		if got := g.wait("a"); got.Seconds() != w {
			t.Errorf("failure %d: wait is %s, want %v s", 10+i, got, w)
		}
		g.failed("a")
	}
	if g.wait("b") != 0 {
		t.Error("b pays for a")
	}
	now = now.Add(100 * time.Second)
	if got := g.wait("a"); got != 200*time.Second {
		t.Errorf("100 s later: wait is %s", got)
	}
	g.good("a")
	if got := g.wait("a"); got != 0 {
		t.Errorf("after a good one: wait is %s", got)
	}
	for i := range 25_000 {
		g.failed(strings.Repeat("x", i%7) + time.Duration(i).String())
	}
	if len(g.tries) > 10_000 {
		t.Errorf("the guard keeps %d keys", len(g.tries))
	}
	for addr, key := range map[string]string{
		"10.1.2.3": "addr 10.1.2.3", "::ffff:10.1.2.3": "addr 10.1.2.3", "2001:db8:1:2:3:4:5:6": "addr 2001:db8:1:2::/64", "fe80::1%eth0": "addr fe80::/64", "@": "addr @",
	} {
		if got := AddrKey(addr); got != key {
			t.Errorf("AddrKey(%s) = %q, want %q", addr, got, key)
		}
	}
}
