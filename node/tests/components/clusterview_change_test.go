package components_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster"
	"signalbox.internal/node"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

var quick = map[string]string{"network": "bench"}

func nodeNamed(t *testing.T, api *client.Client, name string) nodeapi.Node {
	t.Helper()
	nodes, err := api.List(t.Context(), statusapi.ListNodes, wire.None{})
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range nodes {
		if n.Name == name {
			return n
		}
	}
	t.Fatalf("there is no node %s", name)
	return nodeapi.Node{}
}

// A node that another one drains hands new requests on, ends those it has, stays so
// over a restart from the first moment on, and comes back.
func TestDrain(t *testing.T) {
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{Settings: quick})
	first.Deploy("hello", nodetest.Hello)
	first.Apply(nodetest.HelloAt("/hi"))
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	end := second.BeginHello("/hi")
	nodetest.Eventually(t, func() error {
		if n := nodeNamed(t, first.API, "second"); n.InFlight != 1 || !n.Ready {
			return fmt.Errorf("it is %+v", n)
		}
		return nil
	})
	n, err := first.API.Call(t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody("second", nodeapi.SetRotation{Rotation: odb.Draining}))
	if err != nil || n.Rotation != "draining" {
		t.Fatalf("drain: %+v, %v", n, err)
	}
	if a := second.Do("GET", "/signalbox/ping", ""); a.Status != http.StatusServiceUnavailable || a.Header.Get("Retry-After") == "" || !strings.Contains(a.Body, `"draining"`) {
		t.Errorf("the drained node answers %d %s", a.Status, a.Body)
	}
	testkit.Succeeds(t, func() error { // once the first node has passed its health checks
		if a := second.Do("POST", "/hi", `{"name":"Ada"}`); a.Status != http.StatusOK || !strings.Contains(a.Body, "Hello, Ada") {
			return fmt.Errorf("a request that it hands on: %d %s", a.Status, a.Body)
		}
		return nil
	})
	if a := first.Do("GET", "/signalbox/ping", ""); a.Status != http.StatusOK {
		t.Errorf("the other node answers %d", a.Status)
	}
	testkit.Succeeds(t, func() error { // the forwarded request ends a moment after its response
		if n := nodeNamed(t, first.API, "second"); n.InFlight != 1 || n.Ready || n.State != "up" {
			return fmt.Errorf("while it drains it is %+v", n)
		}
		return nil
	})
	if a := end(); a.Status != http.StatusOK || !strings.Contains(a.Body, "Hello, Ada") {
		t.Errorf("the request in flight: %d %s", a.Status, a.Body)
	}
	nodetest.Eventually(t, func() error {
		if n := nodeNamed(t, first.API, "second"); n.InFlight != 0 {
			return fmt.Errorf("%d in flight", n.InFlight)
		}
		return nil
	})
	if _, err := first.API.Call(t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody("second", nodeapi.SetRotation{Rotation: odb.Maintenance})); err != nil {
		t.Fatal(err)
	}
	if err := second.Stop(); err != nil {
		t.Fatal(err)
	}
	second = nodetest.Start(t, nodetest.Options{Dir: second.Dir})
	if a := second.Do("GET", "/signalbox/ping", ""); a.Status != http.StatusServiceUnavailable {
		t.Errorf("in maintenance it starts with %d", a.Status)
	}
	if _, err := second.API.Call(t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody("second", nodeapi.SetRotation{Rotation: odb.Online})); err != nil { // by itself, too
		t.Fatal(err)
	}
	nodetest.Eventually(t, func() error {
		if a := second.Do("POST", "/hi", `{"name":"Ala"}`); a.Status != http.StatusOK {
			return fmt.Errorf("it answers %d", a.Status)
		}
		return nil
	})
}

// A node that stops is not held up by the nodes that have connections to it.
func TestStopWithCallers(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{Settings: quick})
	// If the node waited for its callers, it would wait for an hour.
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token, map[string]string{"drain_timeout": "1h"})
	for _, n := range []*nodetest.Node{first, second} {
		nodetest.Eventually(t, func() error {
			nodes, err := n.API.List(t.Context(), statusapi.ListNodes, wire.None{})
			if err == nil && (len(nodes) != 2 || !nodes[0].Ready || !nodes[1].Ready) {
				err = fmt.Errorf("nodes are %+v", nodes)
			}
			return err
		})
	}
	begun := time.Now()
	go second.Stop() //nolint:errcheck // Ended returns the same error
	if err := second.Ended(testkit.Patience); err != nil {
		t.Fatal(err)
	}
	testkit.Within(t, "stopping the node", time.Since(begun), 5*time.Second)
}

// A node that was removed is refused by the others, stops, and does not start again.
func TestRemoveNode(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{Settings: quick})
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	keys := filepath.Join(second.Dir, "keys")
	authority, err := cluster.OpenAuthority(keys, "")
	if err != nil {
		t.Fatal(err)
	}
	id, err := cluster.OpenIdentity(keys)
	if err != nil {
		t.Fatal(err)
	}
	cert, err := authority.NodeCertificate(id, "second", nil)
	if err != nil {
		t.Fatal(err)
	}
	as := peer.NewClient(cluster.PeerConfig{Certificate: func() *tls.Certificate { return &cert }, Pool: authority.Pool, Member: func(string) bool { return true }})
	defer as.Close()
	ask := func() error {
		as.Close() // a connection that is there is another matter
		ctx, cancel := context.WithTimeout(t.Context(), testkit.Patience)
		defer cancel()
		return as.Call(ctx, peer.Target{ID: nodeNamed(t, first.API, "test").ID, Control: first.ControlAddress()}, "/hello", nil, nil)
	}
	if err := ask(); err != nil {
		t.Fatalf("while it is a member: %v", err)
	}
	if err := second.API.Do(t.Context(), nodeapi.RemoveNode, wire.Name{Name: "second"}); err == nil {
		t.Error("it removed itself")
	}
	if err := first.API.Do(t.Context(), nodeapi.RemoveNode, wire.Name{Name: "second"}); err != nil {
		t.Fatal(err)
	}
	if err := ask(); err == nil {
		t.Error("its certificate is still taken")
	}
	if err := second.Ended(testkit.Patience); !errors.Is(err, node.ErrRemoved) {
		t.Errorf("it ended with %v", err)
	}
	if _, err := nodetest.TryStart(t, nodetest.Options{Dir: second.Dir}); !errors.Is(err, node.ErrRemoved) {
		t.Errorf("started again: %v", err)
	}
	if nodes, err := first.API.List(t.Context(), statusapi.ListNodes, wire.None{}); err != nil || len(nodes) != 1 {
		t.Errorf("nodes are %+v, %v", nodes, err)
	}
	// The name is free, the key is not.
	nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token)
}

// A node restarts when something supervises it, and else says why not.
func TestRestart(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{Settings: quick})
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	for _, name := range []string{"test", "second"} {
		testkit.Succeeds(t, func() error { // once the first node sees the second as up
			_, err := first.API.Call(t.Context(), nodeapi.RestartNode, wire.Name{Name: name})
			if p, ok := errors.AsType[*api.Problem](err); !ok || p.Status != http.StatusConflict || !strings.Contains(p.Error(), "nothing would restart it") {
				return fmt.Errorf("restart %s: %w", name, err)
			}
			return nil
		})
	}
	if err := second.Stop(); err != nil {
		t.Fatal(err)
	}
	_, err := first.API.Call(t.Context(), nodeapi.RestartNode, wire.Name{Name: "second"})
	if p, ok := errors.AsType[*api.Problem](err); !ok || p.Status != http.StatusConflict {
		t.Errorf("restart of a node that is down: %v", err)
	}
	second = nodetest.Start(t, nodetest.Options{Dir: second.Dir, Supervised: true})
	var before nodeapi.Node
	nodetest.Eventually(t, func() error {
		before, err = first.API.Call(t.Context(), nodeapi.RestartNode, wire.Name{Name: "second"})
		return err
	})
	if !before.Supervised || before.Started.IsZero() || before.Name != "second" {
		t.Errorf("it was %+v", before)
	}
	if err := second.Ended(testkit.Patience); !errors.Is(err, node.ErrRestart) {
		t.Errorf("it ended with %v", err)
	}
	nodetest.Start(t, nodetest.Options{Dir: second.Dir, Supervised: true})
	nodetest.Eventually(t, func() error {
		if n := nodeNamed(t, first.API, "second"); !n.Ready || !n.Started.After(before.Started) {
			return fmt.Errorf("it is %+v", n)
		}
		return nil
	})
}
