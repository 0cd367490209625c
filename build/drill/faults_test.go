//go:build linux

package drill_test

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire/stateapi"
)

// scope is which processes a fault ends.
type scope int

const (
	noProcess scope = iota
	targetProcess
	allProcesses
)

// fault breaks the cluster and removes the cause again. It does not wait for recovery.
type fault struct {
	name   string
	ends   scope
	short  bool // part of the integration tier
	inject func(r round)
}

// round is one injection of a fault.
type round struct {
	*cluster
	target *node
	rng    *rand.Rand
	linger time.Duration // the minimum duration of the fault
}

var faults = []fault{
	{name: "clean restart", ends: targetProcess, short: true, inject: func(r round) {
		r.stop(r.target)
		r.awaitFailover()
		r.start(r.target)
	}},
	{name: "kill -9", ends: targetProcess, short: true, inject: func(r round) {
		r.kill(r.target)
		r.awaitFailover()
		r.start(r.target)
	}},
	{name: "freeze", short: true, inject: func(r round) {
		r.target.Freeze()
		r.awaitFailover()
		r.target.Thaw()
	}},
	{name: "inbound partition", short: true, inject: func(r round) { r.partition(true, false) }},
	{name: "outbound partition", inject: func(r round) { r.partition(false, true) }},
	{name: "full partition", inject: func(r round) { r.partition(true, true) }},
	{name: "one broken link", inject: func(r round) {
		r.net.CutOneWay(r.target.Index, r.others(r.target)[r.rng.IntN(2)].Index)
		<-time.After(5*time.Second + r.linger) // no side has a majority of its own to wait for
		r.net.Heal()
	}},
	{name: "clock jump on the leader", short: true, inject: func(r round) { r.jumpClock(r.leader(), 48*time.Hour, 0) }},
	{name: "lasting clock jump", inject: func(r round) { r.jumpClock(r.target, 48*time.Hour, lastingJump) }},
	{name: "backward clock jump", inject: func(r round) { r.jumpClock(r.target, -2*time.Minute, lastingJump) }},
	{name: "power cut", ends: allProcesses, short: true, inject: round.powerCut},
	{name: "clean shutdown", ends: allProcesses, inject: round.shutdown},
}

// inject runs one round and waits for the cluster to recover.
func (c *cluster) inject(f fault, r round) {
	c.t.Helper()
	r.cluster = c
	c.burst()
	c.logf("%s, target %s", f.name, r.target.Name)
	f.inject(r)
	c.logf("  fault removed")
	c.awaitRecovery()
}

// failoverLimit bounds waits for progress that the cluster does not guarantee.
const failoverLimit = 15 * time.Second

// awaitFailover keeps the fault in place until the other nodes serve all workloads.
//
// An overloaded Redis holder may have dropped both followers from its in-sync set, and then
// ctx.kv is rightly unavailable until it returns. So only the chaos tier requires a failover.
func (r round) awaitFailover() {
	r.t.Helper()
	since, stop := r.startWaiting()
	defer stop()
	lingered := time.After(r.linger)
	survive := func() error { return r.progress(since, r.others(r.target)...) }
	if testkit.In(testkit.Chaos) {
		limit := testkit.Patience
		if !r.replicated {
			limit += failoverLimit // a database server frees the target's lock on the configuration only after a minute
		}
		if err := poll(limit, survive); err != nil {
			r.t.Errorf("no failover from %s within %s:\n%v", r.target.Name, limit, err)
		}
	} else if err := poll(failoverLimit, survive); err != nil {
		r.logf("  no failover within %s:\n%v", failoverLimit, err)
	}
	<-lingered
}

// partition drops the packets between the target and its peers. Clients still reach all nodes.
func (r round) partition(inbound, outbound bool) {
	for _, peer := range r.others(r.target) {
		if inbound {
			r.net.CutOneWay(peer.Index, r.target.Index)
		}
		if outbound {
			r.net.CutOneWay(r.target.Index, peer.Index)
		}
	}
	r.awaitFailover()
	r.net.Heal()
}

// powerCut kills all nodes, which may lose the last second of writes to ctx.kv.
//
// On a slow machine a node may flush late. So the writes that must survive are those confirmed
// before a point in time after which one second passed and every node then completed more writes.
func (r round) powerCut() {
	r.t.Helper()
	from := time.Now()
	<-time.After(time.Second) // the flush interval
	for _, n := range slices.Repeat(r.nodes, 2) {
		await(r.t, "writes on "+n.Name, func() error {
			if _, err := n.apply(r.t.Context(), dictionary("barrier", time.Now().UnixNano()), ""); err != nil {
				return err
			}
			_, err := n.admin.Call(r.t.Context(), stateapi.PutKeyValue, stateapi.PutKeyValueInput{Key: "barrier", Body: stateapi.SetKeyValue{Value: json.RawMessage("1")}})
			return err
		})
	}
	r.kill(r.nodes...)
	r.kvLoss = append(r.kvLoss, window{from, time.Now()})
	r.logf("  all nodes killed; ctx.kv may lose the last %s", time.Since(from).Round(time.Millisecond))
	r.startTargetLast()
}

// shutdown stops all nodes, together or one by one. It may lose nothing.
func (r round) shutdown() {
	if r.rng.IntN(2) == 0 {
		r.stop(r.nodes...)
	} else {
		for _, i := range r.rng.Perm(len(r.nodes)) {
			r.stop(r.nodes[i])
		}
	}
	r.startTargetLast()
}

// startTargetLast starts the other nodes in a random order and gives them the chance to accept
// writes without the target. They may also wait for it, if only it has the newest data.
func (r round) startTargetLast() {
	first := r.others(r.target)
	if r.rng.IntN(2) == 0 {
		slices.Reverse(first)
	}
	r.launch(first[0])
	<-time.After(r.linger / 2) // the first node runs without a quorum
	r.launch(first[1])
	r.awaitReady(first...)
	since, stop := r.startWaiting()
	defer stop()
	if poll(failoverLimit, func() error { return r.progress(since, first...) }) != nil {
		r.logf("  %s and %s wait for %s", first[0].Name, first[1].Name, r.target.Name)
	}
	r.start(r.target)
}
