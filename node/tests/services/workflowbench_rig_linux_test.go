package services_test

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/workflowapi"
)

var (
	waitingRuns = flag.Int("waiting", 100_000, "number of runs in TestWaitingRuns")
	profileDir  = flag.String("profiles", "", "existing directory for CPU and heap profiles of the nodes")
)

const workflows = `import { service, workflow } from "@signalbox/sdk";
export const add = service({ name: "add", handle: (_ctx, n: number) => n + 1 });
export const count = workflow({ name: "count", concurrency: 32, id: (o) => o.id, run(w, o) {
  let n = 0;
  for (let i = 0; i < o.steps; i++) n = w.step("step" + i, add, n);
  if (n !== o.steps) w.fail("wrong result");
  return n;
} });
export const wait = workflow({ name: "wait", id: (o) => o.id, run: (w) => w.wait("approved", { timeout: "3d" }) });`

// startCluster starts nodes with a channel for each of the workflows.
func startCluster(t *testing.T, nodes int, odb string) []*nodetest.Box {
	t.Helper()
	fleet := nodetest.NewFleet(t, nodetest.FleetConfig{
		Binary: kittest.Binary(t), Nodes: nodes, ODB: odb, Settings: map[string]string{"log_level": "info", "network": "wired"},
	})
	admin := fleet.Boxes[0].API
	testkit.Succeeds(t, func() error { // until all members have announced their features
		_, err := admin.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{api.NewPackage("bench", map[string][]byte{"main.ts": []byte(workflows)})}}))
		return err
	})
	for _, name := range []string{"count", "wait"} {
		text := fmt.Sprintf("{kind: channel, name: %[1]s, spec: {method: POST, path: /%[1]s, service: %[1]s}}", name)
		_, err := admin.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "bench.yaml", Text: text}}}))
		kittest.Check(t, err)
	}
	fleet.Level("the definitions") // a node under load forwards requests to the others
	return fleet.Boxes
}

var lastID atomic.Int64

// load describes requests that each start a new run.
type load struct{ runs, steps, clients int }

func (l load) send(t *testing.T, url string) {
	t.Helper()
	c := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: l.clients}, Timeout: testkit.Patience}
	defer c.CloseIdleConnections()
	group, ctx := errgroup.WithContext(t.Context())
	group.SetLimit(l.clients)
	for range l.runs {
		group.Go(func() error {
			input := fmt.Sprintf(`{"id":"run-%d","steps":%d}`, lastID.Add(1), l.steps)
			req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(input))
			if err != nil {
				return err
			}
			req.Header.Set("Content-Type", "application/json")
			res, err := c.Do(req)
			if err != nil {
				return err
			}
			defer res.Body.Close()
			body, err := io.ReadAll(res.Body)
			if res.StatusCode/100 != 2 {
				return fmt.Errorf("POST %s: %s: %s", url, res.Status, body)
			}
			return err
		})
	}
	kittest.Check(t, group.Wait())
}

// execute starts the runs, and returns when none is running any more.
func (l load) execute(t *testing.T, n *nodetest.Box, workflow string) {
	t.Helper()
	l.send(t, n.Traffic+"/"+workflow)
	for deadline := time.Now().Add(testkit.Patience); time.Now().Before(deadline); <-time.After(50 * time.Millisecond) { // frequent polls would distort the measurement
		page, err := n.API.Call(t.Context(), workflowapi.ListWorkflowRuns, workflowapi.ListWorkflowRunsInput{State: "running", Limit: 1})
		if kittest.Check(t, err); len(page.Items) == 0 {
			return
		}
	}
	t.Fatalf("runs are still running after %s", testkit.Patience)
}

func wantRuns(t *testing.T, n *nodetest.Box, state string, want int) {
	t.Helper()
	all, err := n.API.List(t.Context(), workflowapi.ListWorkflows, wire.None{})
	kittest.Check(t, err)
	got := map[string]int{}
	for _, w := range all {
		for _, c := range w.Counts {
			got[c.State] += int(c.Runs)
		}
	}
	if got[state] != want {
		t.Fatalf("the runs are %v, want %d %s", got, want, state)
	}
}

func pidOf(t *testing.T, n *nodetest.Box) int {
	t.Helper()
	var info struct{ PID int }
	text, err := os.ReadFile(filepath.Join(n.Dir, "run", "node.json"))
	kittest.Check(t, err)
	kittest.Check(t, json.Unmarshal(text, &info))
	return info.PID
}

// usage returns the CPU time and the resident megabytes of a process.
func usage(t *testing.T, pid int) (cpu time.Duration, rss float64) {
	t.Helper()
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	kittest.Check(t, err)
	_, rest, _ := strings.Cut(string(stat), ") ")
	fields := strings.Fields(rest)
	var user, system, pages int
	_, err = fmt.Sscan(fields[11]+" "+fields[12]+" "+fields[21], &user, &system, &pages)
	kittest.Check(t, err)
	return time.Duration(user+system) * 10 * time.Millisecond, float64(pages*os.Getpagesize()) / 1e6
}

// profile saves a CPU profile of the next ten seconds and then a heap profile, if -profiles is set.
func profile(t *testing.T, n *nodetest.Box) (wait func()) {
	var group errgroup.Group
	save := func(kind string, d time.Duration) error {
		data, err := n.API.Profile(t.Context(), n.Name, kind, d)
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(*profileDir, filepath.Base(t.Name())+"."+kind), data, 0o600)
	}
	if *profileDir != "" {
		group.Go(func() error { return cmp.Or(save("cpu", 10*time.Second), save("heap", 0)) })
	}
	return func() { kittest.Check(t, group.Wait()) }
}
