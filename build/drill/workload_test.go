//go:build linux

package drill_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/serviceapi"
)

// workload exercises one feature. To add one, write a file for it and list it in [allWorkloads].
// An embedded [ledger] provides progress and summary.
type workload interface {
	// setup is called once, before any traffic.
	setup(c *cluster) fixture
	// step runs and records one operation. It is called concurrently.
	step(ctx context.Context, n *node)
	// progress succeeds if work that began after since has been completed through the node.
	progress(n *node, since time.Time) error
	// verify compares the record with the state of a healthy cluster without traffic. It may be
	// called again after more traffic.
	verify(t *testing.T, c *cluster, f findings)
	summary() string
}

// fixture is what a workload needs.
type fixture struct {
	code        string        // TypeScript, without the import of service and ServiceError
	routes      []string      // services that get a channel for [node.call]
	definitions string        // YAML
	every       time.Duration // between steps on each node
}

func allWorkloads() map[string]workload {
	return map[string]workload{
		"batches": &batchesWorkload{},
		"config":  &configWorkload{},
		"counter": &counterWorkload{},
		"echo":    &echoWorkload{},
		"files":   &filesWorkload{},
		"jobs":    &jobsWorkload{},
		"keys":    &keysWorkload{},
		"list":    &listWorkload{},
		"locks":   &locksWorkload{},
		"once":    &onceWorkload{},
		"topics":  &topicsWorkload{},
	}
}

// run deploys the workloads and starts their traffic. It returns the function that starts
// the traffic again after [cluster.verify].
func (c *cluster) run(workloads map[string]workload) (resume func()) {
	c.t.Helper()
	c.workloads = workloads
	var packages []api.Package
	definitions := []string{partnerConnection(c)}
	pauses := map[string]time.Duration{}
	for _, name := range slices.Sorted(maps.Keys(workloads)) {
		f := workloads[name].setup(c)
		pauses[name] = f.every
		packages = append(packages, newPackage(name, f.code))
		for _, s := range f.routes {
			definitions = append(definitions, fmt.Sprintf("kind: channel\nname: %[1]s\nspec: {method: POST, path: /%[1]s, service: %[1]s}\n", s))
		}
		if f.definitions != "" {
			definitions = append(definitions, f.definitions)
		}
	}
	c.deploy(packages...)
	c.apply(strings.Join(definitions, "---\n"))
	c.t.Cleanup(func() { c.stopTraffic() })
	resume = func() {
		c.startTraffic(pauses)
		c.awaitRecovery()
	}
	resume()
	return resume
}

func newPackage(name, code string) api.Package {
	return api.NewPackage(name, map[string][]byte{"main.ts": []byte(`import { service, ServiceError } from "@signalbox/sdk";` + code)})
}

func (c *cluster) deploy(packages ...api.Package) {
	c.t.Helper()
	await(c.t, "the deployment", func() error {
		_, err := c.nodes[0].admin.Call(c.t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: packages}))
		return err
	})
}

// maxWait is how long a client waits for one step before it begins the next, so that a
// request that hangs does not hide that the node has recovered.
const maxWait = 3 * time.Second

// startTraffic starts one client per workload and node. A client pauses at least as long as
// its last step took, so the load adapts to a slow machine.
func (c *cluster) startTraffic(pauses map[string]time.Duration) {
	running, stop := context.WithCancel(c.t.Context())
	var all sync.WaitGroup
	for name, w := range c.workloads {
		for _, n := range c.nodes {
			all.Go(func() {
				for running.Err() == nil {
					began := time.Now()
					ctx, done := context.WithTimeout(c.t.Context(), patience/2)
					all.Go(func() {
						defer done()
						w.step(ctx, n)
					})
					select {
					case <-ctx.Done():
						pause(running, max(c.interval(name, pauses[name]), min(time.Since(began), maxWait)))
						c.yield(running, w, n)
					case <-time.After(maxWait):
					}
				}
			})
		}
	}
	c.stopTraffic = func() {
		stop()
		all.Wait()
	}
}

// idleInterval is the shortest interval between a client's steps in the integration tier, except
// during a burst. Most of a run is spent waiting for leases, when more operations show nothing new.
const idleInterval = time.Second

// burstLength is how long a burst continues after the clients have reached their full rate.
const burstLength = 1500 * time.Millisecond

// interval returns the current interval of a workload whose full rate is one step per every.
// Stateless requests are cheap and measure availability, so they keep their full rate.
func (c *cluster) interval(workload string, every time.Duration) time.Duration {
	if workload == "echo" || c.fullRate() {
		return every
	}
	return max(every, idleInterval)
}

func (c *cluster) fullRate() bool {
	return testkit.In(testkit.Chaos) || time.Now().UnixNano() < c.burstEnd.Load()
}

// maxYield is the longest delay that [cluster.yield] adds to a client's interval.
const maxYield = 5 * time.Second

// yield delays a client whose workload has made progress on its node while the test still waits
// for other workloads. Its load would only slow their recovery on a busy machine.
func (c *cluster) yield(ctx context.Context, w workload, n *node) {
	for end := time.Now().Add(maxYield); ctx.Err() == nil && time.Now().Before(end); pause(ctx, idleInterval/4) {
		if since := c.waitingSince.Load(); since == nil || c.fullRate() || w.progress(n, *since) != nil {
			return
		}
	}
}

// startWaiting returns the time after which the test expects progress. Clients may yield until
// stop is called.
func (c *cluster) startWaiting() (since time.Time, stop func()) {
	since = time.Now()
	c.waitingSince.Store(&since)
	return since, func() { c.waitingSince.Store(nil) }
}

// burst returns when the clients run at their full rate, so that the next fault hits operations
// in flight.
func (c *cluster) burst() {
	if !testkit.In(testkit.Chaos) {
		c.burstEnd.Store(time.Now().Add(idleInterval + burstLength).UnixNano())
		pause(c.t.Context(), idleInterval)
	}
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// progress succeeds if every workload has made progress on each of the nodes.
func (c *cluster) progress(since time.Time, nodes ...*node) error {
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(c.workloads)) {
		for _, n := range nodes {
			if err := c.workloads[name].progress(n, since); err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", name, err))
			}
		}
	}
	return errors.Join(errs...)
}

// verify stops the traffic and checks every workload in a subtest.
func (c *cluster) verify() {
	c.t.Helper()
	c.stopTraffic()
	for _, name := range slices.Sorted(maps.Keys(c.workloads)) {
		c.t.Run(name, func(t *testing.T) {
			w, f := c.workloads[name], findings{}
			defer f.report(t)
			t.Log(w.summary())
			w.verify(t, c, f)
		})
	}
}

func (f findings) report(t *testing.T) {
	for _, violation := range slices.Sorted(maps.Keys(f)) {
		all := f[violation]
		t.Errorf("%s (%d):\n%s", violation, len(all), strings.Join(all[:min(len(all), 5)], "\n"))
	}
}

// read calls a service that changes nothing, with retries.
func (c *cluster) read(t *testing.T, service string, input, output any) {
	t.Helper()
	await(t, service, func() error { return c.nodes[0].call(t.Context(), service, input, output) })
}
