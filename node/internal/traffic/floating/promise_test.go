package floating

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
)

// idle returns node b of two. It does not run, so it has not reached the ODB.
func idle() *Floating {
	views := func() []member.View { return []member.View{{}, {Local: true}} }
	return New(Config{
		Address: netip.MustParsePrefix("192.0.2.100/24"), Interface: "none0", Node: "b", ID: "b",
		Nodes: peer.NewNodes(nil, views), Ready: func() bool { return true },
	})
}

// promises reports whether f promises the address to the node with that id.
func promises(t *testing.T, f *Floating, id string) bool {
	t.Helper()
	a, err := f.handlePromise(t.Context(), peerRequest{ID: id, Name: id})
	if err != nil {
		t.Fatal(err)
	}
	return a.Granted
}

// A node promises the address to one node at a time, until the term expires or that node
// releases the address.
func TestPromiseIsExclusive(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		f := idle()
		time.Sleep(f.timing.leaseTTL)
		if !f.mayAcquire() || !promises(t, f, "a") {
			t.Fatal("a node without a promise may not take the address, or makes no promise")
		}
		time.Sleep(f.timing.leaseTTL - time.Millisecond)
		if promises(t, f, "c") || f.mayAcquire() || f.View().Node != "a" {
			t.Errorf("the promise to a ended early: %+v", f.promised)
		}
		time.Sleep(time.Millisecond)
		if !promises(t, f, "c") {
			t.Error("the promise to a did not expire")
		}
		for _, id := range []string{"a", "c"} {
			if _, err := f.handleRelease(t.Context(), peerRequest{ID: id}); err != nil || f.mayAcquire() != (id == "c") {
				t.Errorf("after %s released the address the promise is %+v, %v", id, f.promised, err)
			}
		}
	})
}

func TestPromiseIsDenied(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		prepare func(*Floating)
		asker   string
		want    bool
	}{
		"it has the address":       {func(f *Floating) { f.assigned = true }, "a", false},
		"the others promised it":   {func(f *Floating) { f.grantedUntil = time.Now().Add(time.Hour) }, "a", false},
		"both ask, it goes first":  {func(f *Floating) { f.requesting = true }, "c", false},
		"both ask, it goes second": {func(f *Floating) { f.requesting = true }, "a", true},
	} {
		f := idle()
		tc.prepare(f)
		if got := promises(t, f, tc.asker); got != tc.want {
			t.Errorf("%s: promised %t, want %t", name, got, tc.want)
		}
	}
}

func TestMissingInterfaceIsReported(t *testing.T) {
	t.Parallel()
	f := idle()
	f.checkHost()
	if p := f.Problems(); len(p) != 1 || !strings.Contains(p[0].Reason, "interface none0 in floating_address does not exist") || f.isEligible() {
		t.Errorf("problems are %+v, want the missing interface", p)
	}
}
