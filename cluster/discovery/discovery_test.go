package discovery_test

import (
	"context"
	"fmt"
	"net"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/ownnet"
	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster/discovery"
)

var someCA = strings.Repeat("ab", 32)

// listener collects what a discovery finds.
type listener struct {
	mu    sync.Mutex
	found []discovery.Beacon
}

func (l *listener) add(b discovery.Beacon) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.found = append(l.found, b)
}

func (l *listener) clusters() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	seen := map[string]bool{}
	var out []string
	for _, b := range l.found {
		if key := b.Cluster + "/" + b.Node; !seen[key] {
			seen[key] = true
			out = append(out, key)
		}
	}
	return strings.Join(out, " ")
}

func discover(t *testing.T, port int, targets []string, beacon discovery.Beacon) *listener {
	t.Helper()
	l := &listener{}
	d, err := discovery.New(t.Context(), discovery.Config{
		Beacon: func() discovery.Beacon { return beacon }, Found: l.add, Port: port, Targets: targets,
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- d.Run(ctx) }()
	t.Cleanup(func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return l
}

// A box that asks hears of the clusters that are there, though it comes right
// after their first announcement.
func TestDiscovery(t *testing.T) {
	t.Parallel()
	if !ownnet.Inside(t) {
		return
	}
	memberPort, askerPort := testkit.Port(t), testkit.Port(t)
	at := func(port int) []string { return []string{fmt.Sprintf("127.0.0.1:%d", port)} }
	discover(t, memberPort, at(askerPort), discovery.Beacon{Cluster: "field", CA: someCA, Node: "box-1", Control: []string{"10.0.0.1:8183"}})
	asker := discover(t, askerPort, at(memberPort), discovery.Beacon{Ask: true})
	testkit.Eventually(t, "the asker finds the cluster", func() bool { return asker.clusters() == "field/box-1" })
	asker.mu.Lock()
	defer asker.mu.Unlock()
	if b := asker.found[0]; b.From == "" || b.CA != someCA || !reflect.DeepEqual(b.Control, []string{"10.0.0.1:8183"}) {
		t.Errorf("found %+v", b)
	}
}

func TestParse(t *testing.T) {
	t.Parallel()
	got, err := discovery.Parse([]byte(`SIGNALBOX1 {"cluster":"c","ca":"` + someCA + `","node":"n","control":["a:1"],"gossip":"a:2"}`))
	if want := (discovery.Beacon{Cluster: "c", CA: someCA, Node: "n", Control: []string{"a:1"}, Gossip: "a:2"}); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
	for name, packet := range map[string]string{
		"no prefix":          `{"ask":true}`,
		"invalid JSON":       `SIGNALBOX1 {"ask":`,
		"packet too long":    `SIGNALBOX1 {"ask":true}` + strings.Repeat(" ", 1024),
		"name too long":      `SIGNALBOX1 {"node":"` + strings.Repeat("n", 201) + `"}`,
		"control character":  `SIGNALBOX1 {"node":"\u001b"}`,
		"cluster without CA": `SIGNALBOX1 {"cluster":"c"}`,
		"too many addresses": `SIGNALBOX1 {"control":[` + strings.Repeat(`"a:1",`, 8) + `"a:1"]}`,
	} {
		if b, err := discovery.Parse([]byte(packet)); err == nil {
			t.Errorf("%s: accepted as %+v", name, b)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(`SIGNALBOX1 {"cluster":"c","ca":"` + someCA + `","control":["a:1"]}`))
	f.Add([]byte(`SIGNALBOX1 {"ask":true}`))
	f.Add([]byte(`SIGNALBOX1 {"cluster":"\u0000"}`))
	f.Fuzz(func(t *testing.T, packet []byte) {
		b, err := discovery.Parse(packet)
		if err == nil && (len(b.Control) > 8 || strings.ContainsAny(b.Cluster+b.Node, "\x00\n\x1b")) {
			t.Errorf("taken: %+v", b)
		}
	})
}

// Several processes of one box share the port, and each hears the others.
func TestDiscoverySharesThePort(t *testing.T) {
	t.Parallel()
	if !ownnet.Inside(t) {
		return
	}
	port := testkit.Port(t)
	one := discover(t, port, nil, discovery.Beacon{Cluster: "field", CA: someCA, Node: "box-1", Control: []string{"127.0.0.1:1"}})
	two := discover(t, port, nil, discovery.Beacon{Cluster: "field", CA: someCA, Node: "box-2", Control: []string{"127.0.0.1:2"}, Ask: true})
	asker := discover(t, port, nil, discovery.Beacon{Ask: true})
	testkit.Eventually(t, "all hear of all", func() bool {
		for _, l := range []*listener{one, two, asker} {
			if c := l.clusters(); !strings.Contains(c, "box-1") || !strings.Contains(c, "box-2") {
				return false
			}
		}
		return true
	})
}

// Who asks all the time gets no more than an answer a second, and who only asks
// answers nobody.
func TestDiscoveryIsNotLoud(t *testing.T) {
	t.Parallel()
	if !ownnet.Inside(t) {
		return
	}
	port, askerPort := testkit.Port(t), testkit.Port(t)
	begun := time.Now()
	member := discover(t, port, []string{fmt.Sprintf("127.0.0.1:%d", askerPort)}, discovery.Beacon{Cluster: "field", CA: someCA, Node: "box-1"})
	asker := discover(t, askerPort, nil, discovery.Beacon{Ask: true})
	c, err := net.Dial("udp4", fmt.Sprintf("127.0.0.1:%d", port))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close() //nolint:errcheck // only written to
	// Each announcement goes to the asker once as a target of its own.
	answers := 0
	testkit.Eventually(t, "three answers arrive", func() bool {
		if _, err := c.Write([]byte(`SIGNALBOX1 {"ask":true}`)); err != nil {
			t.Fatal(err)
		}
		asker.mu.Lock()
		defer asker.mu.Unlock()
		answers = len(asker.found)
		return answers >= 3
	})
	if took := time.Since(begun); answers > 1+int(took/time.Second) {
		t.Errorf("%d answers in %s, want at most one per second", answers, took)
	}
	member.mu.Lock()
	defer member.mu.Unlock()
	for _, b := range member.found {
		if b.Node != "box-1" {
			t.Errorf("the one who only asks announced %+v", b)
		}
	}
}

// Somebody who asks once gets everybody who is there, each once and in order, though
// everybody announces again and again.
func TestAsk(t *testing.T) {
	t.Parallel()
	if !ownnet.Inside(t) {
		return
	}
	port := testkit.Port(t)
	for _, name := range []string{"box-2", "box-1"} {
		discover(t, port, nil, discovery.Beacon{Cluster: "field", CA: someCA, Node: name, Control: []string{"127.0.0.1:1"}})
	}
	discover(t, port, nil, discovery.Beacon{Cluster: "field", CA: someCA, Node: "no-address"})
	testkit.Succeeds(t, func() error { // a slow node misses the deadline of one round
		found, err := discovery.Ask(t.Context(), discovery.AskConfig{For: 3 * time.Second, Port: port})
		if err != nil {
			return err
		}
		var names []string
		for _, b := range found {
			names = append(names, b.Node)
		}
		if strings.Join(names, " ") != "box-1 box-2" || found[0].From == "" {
			return fmt.Errorf("found %+v", found)
		}
		return nil
	})
}

// Who floods the network fills no memory.
func TestAskIsBounded(t *testing.T) {
	t.Parallel()
	if !ownnet.Inside(t) {
		return
	}
	port := testkit.Port(t)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	flooded := make(chan struct{})
	go func() {
		defer close(flooded)
		c, err := net.Dial("udp4", fmt.Sprintf("127.0.0.1:%d", port))
		if err != nil {
			return
		}
		defer c.Close() //nolint:errcheck // only written to
		for i := 0; ctx.Err() == nil; i++ {
			_, _ = fmt.Fprintf(c, `SIGNALBOX1 {"cluster":"c","ca":"%s","node":"n%d","control":["a:1"]}`, someCA, i)
		}
	}()
	testkit.Eventually(t, "the flood reaches the limit of 1000 nodes", func() bool {
		found, err := discovery.Ask(t.Context(), discovery.AskConfig{For: time.Second, Port: port})
		if err != nil || len(found) > 1000 {
			t.Fatalf("found %d, %v", len(found), err)
		}
		return len(found) == 1000
	})
	stop()
	<-flooded
}
