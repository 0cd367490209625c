//go:build linux

package drill_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

// A cluster on a replicated ODB loses and duplicates nothing under faults. The integration
// tier aims one fault of each kind at the Redis holder; the chaos tier draws faults and targets.
func TestDrill(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	if !isolated(t) {
		return
	}
	rng := testkit.Rand(t)
	c := newCluster(t, nodetest.NewNet(t, 3), builder.Binary(t), "replicated")
	c.run(allWorkloads())
	if testkit.In(testkit.Chaos) {
		next := shuffled(rng, faults)
		for range *chaosRounds {
			c.inject(next(), c.randomRound(rng))
		}
	} else {
		for _, f := range faults {
			if f.short {
				c.inject(f, round{target: c.holder(), rng: rng})
			}
		}
	}
	c.verify()
}

// The drill for the duration of -soak, with one node that is never restarted and whose
// resident memory is logged.
func TestSoak(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	if *soakDuration == 0 {
		t.Skip(testkit.OtherTierMarker + "go test ./build/drill -soak=1h")
	}
	if !isolated(t) {
		return
	}
	rng := testkit.Rand(t)
	c := newCluster(t, nodetest.NewNet(t, 3), builder.Binary(t), "replicated")
	c.run(allWorkloads())
	survivor := c.nodes[0]
	defer c.logMemory(survivor, *soakDuration/60)()
	next := shuffled(rng, slices.DeleteFunc(slices.Clone(faults), func(f fault) bool { return f.ends == allProcesses }))
	for end := time.Now().Add(*soakDuration); time.Now().Before(end); {
		f, r := next(), c.randomRound(rng)
		if f.ends == targetProcess && r.target == survivor {
			r.target = c.others(survivor)[rng.IntN(2)]
		}
		c.inject(f, r)
	}
	c.verify()
}

// shuffled returns an endless sequence in which every fault occurs once before any repeats.
func shuffled(rng *rand.Rand, all []fault) (next func() fault) {
	var left []int
	return func() fault {
		if len(left) == 0 {
			left = rng.Perm(len(all))
		}
		f := all[left[0]]
		left = left[1:]
		return f
	}
}

// randomRound prefers the nodes with a special role. Some faults outlast the 15 s leases of
// locks and ctx.once.
func (c *cluster) randomRound(rng *rand.Rand) round {
	targets := []*node{c.holder(), c.holder(), c.leader(), c.nodes[rng.IntN(len(c.nodes))]}
	lingers := []time.Duration{0, 0, 0, 2 * time.Second, 8 * time.Second, 18 * time.Second}
	return round{target: targets[rng.IntN(len(targets))], rng: rng, linger: lingers[rng.IntN(len(lingers))]}
}

// logMemory logs a node's resident memory at an interval, until stop is called.
func (c *cluster) logMemory(n *node, every time.Duration) (stop func()) {
	pid, err := n.pid()
	must(c.t, err)
	began, done := time.Now(), make(chan struct{})
	var sampler sync.WaitGroup
	sampler.Go(func() {
		for ticks := time.Tick(every); ; {
			status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
			if err != nil {
				c.t.Errorf("read the memory of %s: %v", n.Name, err)
				return
			}
			c.logf("RSS of %s after %s: %d MiB, of which %d MiB anonymous", n.Name, time.Since(began).Round(time.Second),
				mebibytes(string(status), "VmRSS:"), mebibytes(string(status), "RssAnon:"))
			if *profileDir != "" {
				c.saveProfiles(n, fmt.Sprintf("%05.0f", time.Since(began).Seconds()))
			}
			select {
			case <-done:
				return
			case <-ticks:
			}
		}
	})
	return func() {
		close(done)
		sampler.Wait()
	}
}

// saveProfiles writes a node's metrics and its heap and goroutine profiles to -profiles. It
// skips those that a fault makes unavailable.
func (c *cluster) saveProfiles(n *node, suffix string) {
	ctx, cancel := context.WithTimeout(c.t.Context(), 5*time.Second)
	defer cancel()
	for name, fetch := range map[string]func() ([]byte, error){
		"metrics":   func() ([]byte, error) { return n.admin.Metrics(ctx) },
		"heap":      func() ([]byte, error) { return n.admin.Profile(ctx, n.Name, "heap", 0) },
		"goroutine": func() ([]byte, error) { return n.admin.Profile(ctx, n.Name, "goroutine", 0) },
	} {
		data, err := fetch()
		if err != nil {
			c.logf("  skipped the %s of %s: %v", name, n.Name, err)
		} else if err := os.WriteFile(filepath.Join(*profileDir, name+"-"+suffix), data, 0o600); err != nil {
			c.t.Errorf("save the %s of %s: %v", name, n.Name, err)
		}
	}
}

// mebibytes returns a field of /proc/PID/status.
func mebibytes(status, field string) (n int) {
	_, rest, _ := strings.Cut(status, field)
	fmt.Sscan(rest, &n)
	return n / 1024
}
