package nodetest_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/odb"
)

// far is another system that services call; it notes every order that it gets.
type far struct {
	url  string
	mu   sync.Mutex
	seen map[string]int
}

func newFar(t *testing.T) *far {
	t.Helper()
	f := &far{seen: map[string]int{}}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var order struct{ ID string }
		if err := json.NewDecoder(r.Body).Decode(&order); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		f.mu.Lock()
		f.seen[order.ID]++
		f.mu.Unlock()
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{}`)
	}))
	t.Cleanup(s.Close)
	f.url = s.URL
	return f
}

const ordersCode = `import { service, t } from "@signalbox/sdk";
export const take = service({
  name: "orders.take", input: t.object({ id: t.string() }), output: t.object({ taken: t.string() }),
  handle(ctx, input) { ctx.conn.http("far").post("/orders", { json: input }); return { taken: input.id }; },
});
`

// ordersAt are the definitions by which a cluster takes orders; %s is the far side's address.
const ordersAt = `kind: outgoing
name: far
spec: {type: http, url: "%s", allow: [127.0.0.0/8]}
---
kind: channel
name: orders
spec: {method: POST, path: /orders, service: orders.take}
---
kind: channel
name: look
spec: {method: GET, path: /look, service: signalbox.echo}
`

// everyNode has every node answer its part of the requests, wherever they come; %s is how
// long one may take to say how it is.
const everyNode = `---
kind: balancer
name: balancer
spec: {local_first: false, check_timeout: %s}
`

// takeOrders has a cluster take orders.
func takeOrders(t *testing.T, f *nodetest.Fleet, more string) *far {
	t.Helper()
	there := newFar(t)
	pkg := api.NewPackage("orders", map[string][]byte{"main.ts": []byte(ordersCode)})
	if _, err := f.Boxes[0].API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}})); err != nil {
		t.Fatal(err)
	}
	text := fmt.Sprintf(ordersAt, there.url) + more
	if _, err := f.Boxes[0].API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "orders.yaml", Text: text}}})); err != nil {
		t.Fatal(err)
	}
	level(f, "the definitions")
	return there
}

// rate is how many requests a second clients send.
func rate() int {
	if testkit.In(testkit.Chaos) {
		return 2000
	}
	return 100
}

// Clients know one address. Each of the other nodes is killed, frozen, drained and
// restarted under their requests: no GET fails, and no POST is done twice, or lost without
// an error.
func TestNodesGoUnderLoad(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: builder.Binary(t), Nodes: 3})
	patience := "5s" // the usual one is for nodes that have a processor
	if testkit.In(testkit.Chaos) {
		patience = "500ms"
	}
	there := takeOrders(t, f, fmt.Sprintf(everyNode, patience))
	s := startStream(t, f.Boxes[0], there, rate())
	for _, b := range f.Boxes[1:] {
		s.during("killed "+b.Name, func() {
			b.Kill()
			s.goOn(2 * time.Second)
			b.Start()
		})
		s.during("froze "+b.Name, func() {
			b.Freeze()
			s.goOn(3 * time.Second)
			b.Thaw()
		})
		s.during("drained and restarted "+b.Name, func() {
			rotate(t, f.Boxes[0], b, odb.Draining)
			if err := b.Stop(); err != nil {
				t.Errorf("%s ended with %v", b.Name, err)
			}
			b.Start()
			rotate(t, f.Boxes[0], b, odb.Online)
		})
		s.during("stopped "+b.Name, func() {
			if err := b.Stop(); err != nil {
				t.Errorf("%s ended with %v", b.Name, err)
			}
			b.Start()
		})
		if !testkit.In(testkit.Chaos) {
			break
		}
	}
	s.during("drained the node that the clients know", func() {
		rotate(t, f.Boxes[0], f.Boxes[0], odb.Draining)
		s.goOn(time.Second)
		rotate(t, f.Boxes[0], f.Boxes[0], odb.Online)
	})
	s.end()
}

// rotate gives a node something else to do, and returns when it does that.
func rotate(t *testing.T, by, b *nodetest.Box, to odb.Rotation) {
	t.Helper()
	if _, err := by.API.Call(t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody(b.Name, nodeapi.SetRotation{Rotation: to})); err != nil {
		t.Fatal(err)
	}
	reach(t, b.Name+" is "+string(to), func() bool {
		n := nodeNamed(t, by, b.Name)
		return n.Ready == (to == odb.Online) && (to == odb.Online || n.InFlight == 0)
	})
}

// check compares what clients were answered with what the far side got.
func (f *far) check(t *testing.T, answered map[string]bool) {
	t.Helper()
	f.mu.Lock()
	defer f.mu.Unlock()
	var faults []string
	for id, ok := range answered {
		switch n := f.seen[id]; {
		case n > 1:
			faults = append(faults, fmt.Sprintf("%s was done %d times", id, n))
		case ok && n == 0:
			faults = append(faults, id+" was answered and is lost")
		}
	}
	for id := range f.seen {
		if _, known := answered[id]; !known {
			faults = append(faults, id+" is from nobody")
		}
	}
	if len(faults) > 0 {
		t.Errorf("%d orders are wrong: %s", len(faults), strings.Join(faults[:min(10, len(faults))], "; "))
	}
}
