//go:build linux

package drill_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/odb"
)

const minOrders = 2000

// After faults, and once the parked runs are settled from the partner's ledger, that ledger shows every
// order completed once or fully undone. Planned operations park and repeat nothing.
func TestWorkflows(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	for _, kind := range []string{"replicated", "postgres", "mariadb"} {
		t.Run(kind, func(t *testing.T) {
			if !isolated(t) {
				return
			}
			network := nodetest.NewNet(t, 3)
			d := orderDrill{newCluster(t, network, builder.Binary(t), odbFactory(t, network, kind)()), &ordersWorkload{}}
			d.deploy(orderWorkflow(1))
			resume := d.run(map[string]workload{"orders": d.orders, "config": &configWorkload{}})
			d.injectFaults()
			parked, repeated := d.quiesce()
			if parked == 0 || repeated == 0 {
				t.Error("the faults must both park and repeat steps")
			}
			resume()
			d.operate()
			if p, r := d.quiesce(); p != parked || r != repeated {
				t.Errorf("planned operations parked %d runs and repeated %d steps", p-parked, r-repeated)
			}
			d.verify()
		})
	}
}

// orderDrill is a cluster that processes orders.
type orderDrill struct {
	*cluster
	orders *ordersWorkload
}

// during runs an action while the node has steps in flight, and waits until all nodes run steps again.
func (d orderDrill) during(name string, n *node, action func()) {
	d.t.Helper()
	d.submit(30)
	d.orders.awaitCharge(d.t, n)
	d.logf("%s, target %s, after %d orders", name, n.Name, d.orders.lastID.Load())
	action()
	d.awaitRecovery()
}

// submit adds orders to the regular traffic.
func (d orderDrill) submit(orders int) {
	var clients sync.WaitGroup
	for i := range orders {
		clients.Go(func() { d.orders.step(d.t.Context(), d.nodes[i%len(d.nodes)]) })
	}
	clients.Wait()
}

func (d orderDrill) injectFaults() {
	rng, shop := testkit.Rand(d.t), d.orders.shop
	shop.locked(func() { shop.lossy = true })
	defer shop.locked(func() { shop.lossy = false })
	kill := func(r round) {
		r.kill(r.target)
		r.awaitFailover()
		r.start(r.target)
	}
	isolate := func(r round) {
		r.net.CutODB(r.target.Index)
		r.partition(true, true)
	}
	const outlastsTakeover = 30 * time.Second // a lease, and the wait of its next holder
	for _, f := range []struct {
		name   string
		leader bool
		linger time.Duration
		inject func(round)
	}{
		{"kill -9", true, 0, kill},
		{"long partition", true, outlastsTakeover, isolate},
		{"clock jump", true, 0, func(r round) { r.jumpClock(r.target, 48*time.Hour, lastingJump) }},
		{"deployment", false, 0, func(round) { d.deployNewFunction() }},
		{"kill -9", false, 18 * time.Second, kill},
		{"short partition", false, 8 * time.Second, isolate},
		{"kill -9 of all nodes", false, 0, func(r round) { r.kill(r.nodes...); r.start(r.nodes...) }},
	} {
		r := round{cluster: d.cluster, target: d.nodes[rng.IntN(len(d.nodes))], rng: rng, linger: f.linger}
		if f.leader && d.replicated {
			r.target = d.leader()
		}
		d.during(f.name, r.target, func() { f.inject(r) })
	}
}

func (d orderDrill) deployNewFunction() {
	from := time.Now()
	d.deploy(orderWorkflow(2))
	d.awaitRecovery() // every node has applied a later revision
	d.orders.deployment = window{from, time.Now()}
}

// operate drains, restarts and upgrades nodes, and then adds the missing orders.
func (d orderDrill) operate() {
	d.during("drain", d.nodes[0], func() { d.drain(d.nodes[0]) })
	d.during("clean restart", d.nodes[1], func() { d.stop(d.nodes[1]); d.start(d.nodes[1]) })
	d.during("rolling restart", d.nodes[2], d.rollingRestart)
	for _, n := range d.nodes {
		d.during("upgrade", n, func() { d.upgrade(n) })
	}
	for d.orders.lastID.Load() < minOrders {
		d.submit(10)
	}
}

// drain takes a node out of rotation until it has stopped running steps.
func (d orderDrill) drain(n *node) {
	_, err := n.admin.Call(d.t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody(n.Name, nodeapi.SetRotation{Rotation: odb.Draining}))
	must(d.t, err)
	await(d.t, n.Name+" to run no steps", func() error {
		since := time.Now().Add(-5 * time.Second)
		if last := d.orders.shop.lastRequest(n); last.After(since) {
			return fmt.Errorf("it ran one at %s", last.Format(clock))
		}
		return d.progress(since, d.others(n)...)
	})
	_, err = n.admin.Call(d.t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody(n.Name, nodeapi.SetRotation{Rotation: odb.Online}))
	must(d.t, err)
}

// quiesce stops the traffic and waits for the running steps. It returns the numbers of parked runs and of
// repeated requests to the shop.
func (d orderDrill) quiesce() (parked, repeated int) {
	d.stopTraffic()
	await(d.t, "the running steps", func() error {
		open, err := listRuns(d.t.Context(), d.nodes[0], "open")
		parked = 0
		for _, run := range open {
			if run.State == "parked" {
				parked++
			} else if run.State == "running" || time.Until(run.Due) < time.Minute {
				return fmt.Errorf("a run is not idle: %+v", run)
			}
		}
		return err
	})
	d.orders.shop.locked(func() {
		for _, requests := range d.orders.shop.requests {
			repeated += requests - 1
		}
	})
	d.logf("%d orders, %d parked runs, %d repeated steps", d.orders.lastID.Load(), parked, repeated)
	return parked, repeated
}

// Runs that the latest release has started continue while its cluster is upgraded node by node.
func TestReleasedWorkflowsAreUpgraded(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	older := binaryOf(t, testkit.PreviousRelease)
	if !isolated(t) {
		return
	}
	c := newCluster(t, nodetest.NewNet(t, 3), older, "replicated")
	d := orderDrill{c, &ordersWorkload{}}
	d.deploy(orderWorkflow(1))
	d.run(map[string]workload{"orders": d.orders})
	c.binary = builder.Binary(t)
	c.fleet.Upgrade(c.binary)
	for _, n := range c.nodes {
		d.during("upgrade", n, func() { c.upgrade(n) })
	}
	if parked, repeated := d.quiesce(); parked+repeated > 0 {
		t.Errorf("the upgrade parked %d runs and repeated %d steps", parked, repeated)
	}
	d.verify()
}

// beforeWorkflows is the last commit without workflows and partitions.
const beforeWorkflows = "7b9c8d4e"

// Workflows and partitions are rejected until the last member has been upgraded.
func TestWorkflowsWaitForEveryMember(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	older := binaryOf(t, beforeWorkflows)
	if !isolated(t) {
		return
	}
	c := newCluster(t, nodetest.NewNet(t, 3), older, "replicated")
	c.run(map[string]workload{"topics": &topicsWorkload{}})
	c.binary = builder.Binary(t)
	c.fleet.Upgrade(c.binary)
	last := c.nodes[2]
	for _, n := range c.others(last) {
		c.upgrade(n)
		c.awaitRecovery()
	}
	partitioned := strings.Replace(topicsChannel, "name: drill", "name: drill, partitions: 4", 1)
	_, applyErr := c.nodes[0].apply(t.Context(), partitioned, "")
	_, deployErr := c.nodes[0].admin.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{orderWorkflow(1)}}))
	for feature, err := range map[string]error{"partitions": applyErr, "workflow": deployErr} {
		t.Logf("%s: %v", feature, err)
		for _, want := range []string{feature, last.Name, "finish upgrading"} {
			if !strings.Contains(strings.ToLower(fmt.Sprint(err)), want) {
				t.Errorf("got %v, want an error that mentions %q", err, want)
			}
		}
	}
	c.upgrade(last)
	c.apply(partitioned)
	c.awaitRecovery()
	c.verify()

	d := orderDrill{c, &ordersWorkload{}}
	d.deploy(orderWorkflow(1))
	d.run(map[string]workload{"orders": d.orders})
	d.submit(30)
	d.verify()
}
