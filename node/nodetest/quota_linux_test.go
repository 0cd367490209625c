package nodetest_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
)

// quota is the part of a processor that each node gets.
const quota = 0.2

// boundProcessor gives processes a part of a processor each, by control groups of either
// version. Where none can be made the test is skipped.
func boundProcessor(t *testing.T, boxes []*nodetest.Box) {
	t.Helper()
	const all = 100_000 // microseconds
	root, file, text := "/sys/fs/cgroup/cpu", "cpu.cfs_quota_us", strconv.Itoa(quota*all)
	if _, err := os.Stat("/sys/fs/cgroup/cgroup.controllers"); err == nil {
		root, file, text = "/sys/fs/cgroup", "cpu.max", fmt.Sprintf("%d %d", int(quota*all), all)
	}
	for _, b := range boxes {
		group := filepath.Join(root, fmt.Sprintf("signalbox-test-%d-%s", os.Getpid(), b.Name))
		t.Cleanup(func() {
			b.Kill()
			if err := os.Remove(group); err != nil && !errors.Is(err, os.ErrNotExist) {
				t.Error(err)
			}
		})
		err := os.Mkdir(group, 0o755)
		for name, value := range map[string]string{file: text, "cgroup.procs": strconv.Itoa(nodeNamed(t, b, b.Name).PID)} {
			if err == nil {
				err = os.WriteFile(filepath.Join(group, name), []byte(value), 0)
			}
		}
		if err != nil {
			t.Skipf("%scannot set a CPU quota: %v", testkit.MissingMarker, err)
		}
	}
}

const workCode = `import { service, t } from "@signalbox/sdk";
export const work = service({
  name: "work.do", output: t.object({ sum: t.number() }),
  handle() { let sum = 0; for (let i = 0; i < 20000; i++) sum = (sum * 31 + i) % 65521; return { sum }; },
});
`

const workAt = `kind: channel
name: work
spec: {method: POST, path: /work, service: work.do}
`

// throughput is how many requests a second one node answers to clients that wait for each answer.
func throughput(t *testing.T, b *nodetest.Box, clients int, d time.Duration) float64 {
	t.Helper()
	var done atomic.Int64
	var g sync.WaitGroup
	began := time.Now()
	for range clients {
		g.Go(func() {
			for time.Since(began) < d {
				a, err := nodetest.TryDo(t.Context(), http.MethodPost, b.Traffic+"/work", "")
				if err != nil || a.Status != http.StatusOK {
					t.Errorf("%d %s, %v", a.Status, a.Body, err)
					return
				}
				done.Add(1)
			}
		})
	}
	g.Wait()
	return float64(done.Load()) / time.Since(began).Seconds()
}

// All clients call one of three nodes that have a part of a processor each: the work
// spreads, and no other way to choose a node does more of it.
func TestShareSpreadsWork(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: builder.Binary(t), Nodes: 3})
	by := f.Boxes[0]
	pkg := api.NewPackage("work", map[string][]byte{"main.ts": []byte(workCode)})
	if _, err := by.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}})); err != nil {
		t.Fatal(err)
	}
	apply := func(text string) {
		t.Helper()
		if _, err := by.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "work.yaml", Text: text}}})); err != nil {
			t.Fatal(err)
		}
	}
	apply(workAt)
	level(f, "the definitions")
	boundProcessor(t, f.Boxes)
	rules := map[string]struct {
		balancer string
		others   int // weight
	}{
		"usual":          {"{}", 100},
		"alone":          {"{}", 0},
		"round_robin":    {"{local_first: false}", 100},
		"least_requests": {"{local_first: false, policy: least_requests}", 100},
	}
	got := map[string][]float64{}
	for range 7 {
		for name, rule := range rules {
			apply("kind: balancer\nname: balancer\nspec: " + rule.balancer + "\n")
			for _, b := range f.Boxes[1:] {
				if _, err := by.API.Call(t.Context(), nodeapi.SetWeightOp, wire.WithNameAndBody(b.Name, nodeapi.SetWeight{Weight: new(rule.others)})); err != nil {
					t.Fatal(err)
				}
			}
			throughput(t, by, 24, 500*time.Millisecond)
			got[name] = append(got[name], throughput(t, by, 24, 2*time.Second))
		}
	}
	median := map[string]float64{}
	for name, all := range got {
		slices.Sort(all)
		median[name] = all[len(all)/2]
		t.Logf("%-15s %.0f requests/s (%.0f)", name, median[name], all)
	}
	usual := testkit.Measured("default balancing on three nodes", median["usual"], "/s")
	testkit.Report(t, usual.Against("one node", median["alone"]).AtLeast(1.8))
	for _, name := range []string{"round_robin", "least_requests"} {
		testkit.Report(t, usual.Against(name, median[name]).AtLeast(0.75).Target(0.85)) // rounds of one rule differ by more
	}
}
