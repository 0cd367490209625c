package testkit_test

import (
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// recorder notes the first skip or failure of a test and lets it continue.
type recorder struct {
	testing.TB
	outcome string
}

func (r *recorder) note(kind, format string, args []any) {
	if r.outcome == "" {
		r.outcome = kind + ": " + fmt.Sprintf(format, args...)
	}
}

func (r *recorder) Skipf(format string, args ...any)  { r.note("skip", format, args) }
func (r *recorder) Errorf(format string, args ...any) { r.note("fail", format, args) }
func (r *recorder) Fatalf(format string, args ...any) { r.note("fail", format, args) }

func TestTiers(t *testing.T) {
	for running, want := range map[string]string{
		"": "unit", "unit": "unit", "integration": "unit integration", "chaos": "unit integration chaos", "bench": "unit integration bench",
	} {
		t.Setenv(testkit.TierVariable, running)
		var ran []string
		for _, name := range []string{"unit", "integration", "chaos", "bench"} {
			r := &recorder{TB: t}
			if testkit.Needs(r, testkit.Tier(name)); r.outcome == "" {
				ran = append(ran, name)
			}
		}
		if got := strings.Join(ran, " "); got != want {
			t.Errorf("tier %q runs %q, want %q", running, got, want)
		}
		slow, fast := &recorder{TB: t}, &recorder{TB: t}
		testkit.Within(slow, "the call", 2*time.Second, time.Second)
		testkit.Within(fast, "the call", time.Second, time.Second)
		if (slow.outcome != "") != (running == "bench") || fast.outcome != "" {
			t.Errorf("tier %q: a missed target gives %q, a met one %q", running, slow.outcome, fast.outcome)
		}
	}
}

func TestUnknownTier(t *testing.T) {
	t.Setenv(testkit.TierVariable, "integ")
	r := &recorder{TB: t}
	if testkit.Needs(r, testkit.Integration); !strings.HasPrefix(r.outcome, "fail: ") {
		t.Errorf("an unknown tier gives %q", r.outcome)
	}
}

func TestRand(t *testing.T) {
	t.Setenv(testkit.SeedVariable, "")
	first := testkit.Rand(t).Uint64()
	if again := testkit.Rand(t).Uint64(); again != first {
		t.Errorf("the default seed gives %d, then %d", first, again)
	}
	t.Setenv(testkit.SeedVariable, "7")
	if testkit.Seed(t) != 7 || testkit.Rand(t).Uint64() == first {
		t.Error("the override has no effect")
	}
	t.Setenv(testkit.SeedVariable, "seven")
	r := &recorder{TB: t}
	if testkit.Seed(r); !strings.HasPrefix(r.outcome, "fail: ") {
		t.Errorf("an invalid seed gives %q", r.outcome)
	}
}

func TestPort(t *testing.T) {
	t.Parallel()
	seen := map[int]bool{}
	for range 20 {
		port := testkit.Port(t)
		if seen[port] || port >= 32768 {
			t.Fatalf("port %d is ephemeral or was reserved twice", port)
		}
		seen[port] = true
		l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if err != nil {
			t.Fatal(err)
		}
		l.Close()
		if lock, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port+4000)); err == nil {
			lock.Close()
			t.Errorf("another process could reserve port %d", port)
		}
	}
}
