package joining_test

import (
	"context"
	"encoding/hex"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/ownnet"
	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster/discovery"
	"signalbox.internal/node/internal/ops/joining"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/joinapi"
)

// Nodes that announce themselves are found, and find each other again.
func TestNodesAnnounceThemselves(t *testing.T) {
	t.Parallel()
	if !ownnet.Inside(t) {
		return
	}
	port := testkit.Port(t)
	any0 := net.JoinHostPort(ownnet.Address, "0")
	loud := map[string]string{"network": "bench", "announce": "true", "control": any0, "gossip": any0}
	first := nodetest.Start(t, nodetest.Options{Settings: loud, DiscoveryPort: port})
	j := startJoin(t, "second", joining.Config{Token: first.JoinToken(joinapi.CreateJoinToken{}).Token})
	if err := <-j.done; err != nil {
		t.Fatal(err)
	}
	// It forgets where the others are; what it was told when it joined is wrong now.
	for _, file := range []string{"data/seeds.json", "data/members.json"} {
		_ = os.Remove(filepath.Join(j.dir, file))
	}
	settings := filepath.Join(j.dir, "node.toml")
	text, err := os.ReadFile(settings)
	if err == nil {
		heard := strings.NewReplacer("announce = false", "announce = true", `control = "127.0.0.1:0"`, `control = "`+any0+`"`, `gossip = "127.0.0.1:0"`, `gossip = "`+any0+`"`)
		err = os.WriteFile(settings, []byte(heard.Replace(string(text))), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	nodetest.Start(t, nodetest.Options{Dir: j.dir, DiscoveryPort: port})
	testkit.Succeeds(t, func() error {
		found, err := joining.Discover(t.Context(), joining.DiscoverConfig{For: 2 * time.Second, Port: port})
		if err == nil && (len(found) != 2 || found[0].Node != "second" || found[1].Node != "test" || found[1].CA != first.Fingerprint() ||
			len(found[1].Control) != 1 || found[1].Control[0] != first.ControlAddress()) {
			err = fmt.Errorf("found %+v", found)
		}
		return err
	})
	own, foreign := listen(t, first.Fingerprint(), port), listen(t, "another", port)
	nodetest.Eventually(t, func() error {
		if _, err := joining.Discover(t.Context(), joining.DiscoverConfig{For: time.Second, Port: port}); err != nil { // who asks has all nodes announce themselves
			return err
		}
		if s := own.List(); len(s) != 2 || !strings.HasPrefix(s[0], ownnet.Address+":") {
			return fmt.Errorf("a node of the cluster looks for members at %v", s)
		}
		return nil
	})
	if s := foreign.List(); len(s) > 0 {
		t.Errorf("a node of another cluster looks for members at %v", s)
	}
}

// listen hears announcements until the test ends, as a node of a cluster does, and
// returns where that one looks for members.
func listen(t *testing.T, ca string, port int) *joining.Seeds {
	t.Helper()
	a := joining.Announcer{
		Beacon: func() discovery.Beacon { return discovery.Beacon{CA: ca} }, Seeds: joining.NewSeeds(t.TempDir()), Port: port, Log: slog.New(slog.DiscardHandler),
	}
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- a.Run(ctx) }()
	t.Cleanup(func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return a.Seeds
}

// A node that was given loopback addresses has no socket beyond them, though announcing
// is what nodes do by default.
func TestLoopbackNodeKeepsToItself(t *testing.T) {
	t.Parallel()
	if !ownnet.Inside(t) {
		return
	}
	outside := func() []string {
		var out []string
		for _, a := range ownSockets(t) {
			if host, _, err := net.SplitHostPort(a); err != nil || !net.ParseIP(host).IsLoopback() {
				out = append(out, a)
			}
		}
		return out
	}
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"announce": "true"}})
	if out := outside(); len(out) > 0 {
		t.Errorf("sockets that others reach: %v", out)
	}
	if err := n.Stop(); err != nil {
		t.Error(err)
	}
	public := map[string]string{"announce": "true", "control": net.JoinHostPort(ownnet.Address, "0")}
	nodetest.Start(t, nodetest.Options{Settings: public})
	testkit.Eventually(t, "a node that others reach listens for announcements", func() bool { return slices.Contains(outside(), "0.0.0.0:7947") })
}

// ownSockets are the local addresses of all IP sockets of this process.
func ownSockets(t *testing.T) []string {
	t.Helper()
	own := map[string]bool{}
	files, err := filepath.Glob("/proc/self/fd/*")
	if err != nil || len(files) == 0 {
		t.Fatalf("the process has no open files: %v", err)
	}
	for _, f := range files {
		if to, err := os.Readlink(f); err == nil && strings.HasPrefix(to, "socket:[") {
			own[strings.Trim(to, "socket:[]")] = true
		}
	}
	var out []string
	for _, table := range []string{"tcp", "tcp6", "udp", "udp6", "raw", "raw6"} {
		text, err := os.ReadFile("/proc/net/" + table)
		if err != nil {
			continue // a box without IPv6
		}
		for line := range strings.Lines(string(text)) {
			if f := strings.Fields(line); len(f) > 9 && own[f[9]] {
				out = append(out, kernelAddress(t, f[1]))
			}
		}
	}
	if len(out) < 3 {
		t.Fatalf("a node has three ports at least, found %v", out)
	}
	return out
}

// kernelAddress reads an address as /proc/net writes it: words of four bytes, each
// turned round, and the port.
func kernelAddress(t *testing.T, text string) string {
	t.Helper()
	host, port, _ := strings.Cut(text, ":")
	ip, err := hex.DecodeString(host)
	if err != nil {
		t.Fatal(err)
	}
	for word := range slices.Chunk(ip, 4) {
		slices.Reverse(word)
	}
	var n int
	if _, err := fmt.Sscanf(port, "%x", &n); err != nil {
		t.Fatal(err)
	}
	return net.JoinHostPort(net.IP(ip).String(), fmt.Sprint(n))
}
