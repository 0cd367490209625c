package tests_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
)

var sampledOrder = orderWithLines(20)

func samplesDir(p *nodetest.Process) string {
	return filepath.Join(filepath.Dir(p.CA), "..", "data", "messages", "samples")
}

// cpuTicksOf returns the user and system time of a node's process.
func cpuTicksOf(t *testing.T, p *nodetest.Process) (ticks float64) {
	t.Helper()
	var info struct{ PID int }
	kittest.Check(t, json.Unmarshal([]byte(kittest.Read(t, filepath.Join(filepath.Dir(p.CA), "..", "run", "node.json"))), &info))
	_, stat, _ := strings.Cut(kittest.Read(t, fmt.Sprintf("/proc/%d/stat", info.PID)), ") ")
	for _, field := range strings.Fields(stat)[11:13] {
		ticks += kittest.Must(strconv.ParseFloat(field, 64))(t)
	}
	return ticks
}

// TestPaceWithSamples also logs the CPU time per request, which depends less on other load.
func TestPaceWithSamples(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	p := upWith(t, kittest.Binary(t), orderMapping, `
- {kind: channel, name: plain, spec: {method: POST, path: /plain, service: order.map}}
- {kind: channel, name: sampled, spec: {method: POST, path: /sampled, service: order.map, messages: {samples: 200}}}`)
	postRate(t, p.Traffic, "/sampled", sampledOrder, time.Second) // warms up the engine
	measure := func(path string) (rate, cpu float64) {
		before := cpuTicksOf(t, p)
		rate = postRate(t, p.Traffic, path, sampledOrder, time.Second)
		return rate, (cpuTicksOf(t, p) - before) / rate
	}
	var ratios, cpuRatios []float64
	for range 21 { // longer than the interval between two writes
		plain, plainCPU := measure("/plain")
		sampled, sampledCPU := measure("/sampled")
		t.Logf("%.0f requests/s with samples, %.0f without", sampled, plain)
		ratios, cpuRatios = append(ratios, sampled/plain), append(cpuRatios, sampledCPU/plainCPU)
	}
	t.Logf("a request with samples takes %.3f times the CPU time", testkit.Median(cpuRatios))
	if len(testkit.Glob(t, samplesDir(p), "*")) != 1 {
		t.Fatal("no samples were stored")
	}
	testkit.Report(t, testkit.Measured("throughput lost to 200 samples", 100*(1-testkit.Median(ratios)), "%").Under(10).Target(5))
}

func TestWritesOfSamples(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const period = 65 * time.Second // two writes
	measure := func(send func(traffic string) (rate float64)) float64 {
		p := upWith(t, kittest.Binary(t), orderMapping, `{kind: channel, name: sampled, spec: {method: POST, path: /sampled, service: order.map, messages: {samples: 200}}}`)
		nodetest.Do(t, "POST", p.Traffic+"/sampled", sampledOrder, "Content-Type", "application/json")
		testkit.Eventually(t, "the first sample is written", func() bool { return len(testkit.Glob(t, samplesDir(p), "*")) == 1 })
		stop := countWrites(samplesDir(p))
		rate := send(p.Traffic)
		written := stop()
		t.Logf("%d bytes written at %.0f requests/s", written, rate)
		if err := p.Stop(); err != nil || written == 0 {
			t.Fatalf("%d bytes were written: %v", written, err)
		}
		return float64(written) / 1e3
	}
	slow := measure(func(traffic string) float64 {
		const rate = 20
		tick := time.Tick(time.Second / rate)
		for range rate * period / time.Second {
			<-tick
			nodetest.Do(t, "POST", traffic+"/sampled", sampledOrder, "Content-Type", "application/json")
		}
		return rate
	})
	fast := measure(func(traffic string) float64 { return postRate(t, traffic, "/sampled", sampledOrder, period) })
	testkit.Report(t, testkit.Measured("samples written at the full request rate", fast, "kB").Against("20 requests/s", slow).AtMost(1.5).Target(1.1))
}

// countWrites watches the one sample file in dir. stop returns the bytes with which it was appended to or replaced.
func countWrites(dir string) (stop func() int64) {
	done, total := make(chan struct{}), make(chan int64)
	stat := func() os.FileInfo {
		entries, _ := os.ReadDir(dir)
		if len(entries) != 1 { // it is absent, or is being replaced
			return nil
		}
		info, _ := entries[0].Info()
		return info
	}
	go func() {
		written, last := int64(0), stat()
		for tick := time.Tick(200 * time.Millisecond); ; {
			select {
			case <-done:
				total <- written
				return
			case <-tick:
			}
			if now := stat(); now != nil {
				written += now.Size()
				if last != nil && os.SameFile(last, now) {
					written -= last.Size()
				}
				last = now
			}
		}
	}()
	return func() int64 {
		close(done)
		return <-total
	}
}
