package ownnet

import (
	"net"
	"slices"
	"testing"
)

func TestOnly(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"TestA":           "^TestA$",
		"TestA/3_nodes":   "^TestA$/^3_nodes$",
		"TestA/a.b(c)/d+": `^TestA$/^a\.b\(c\)$/^d\+$`,
	} {
		if got := only(name); got != want {
			t.Errorf("only(%q) = %q, want %q", name, got, want)
		}
	}
}

// The namespace has none of the host's addresses.
func TestInside(t *testing.T) {
	t.Parallel()
	if !Inside(t) {
		return
	}
	addresses, err := net.InterfaceAddrs()
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, a := range addresses {
		if n, ok := a.(*net.IPNet); ok && n.IP.IsGlobalUnicast() {
			got = append(got, n.IP.String())
		}
	}
	if !slices.Equal(got, []string{Address}) {
		t.Errorf("addresses are %v, want only %s", got, Address)
	}
}
