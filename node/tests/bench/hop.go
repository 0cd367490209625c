package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"signalbox.internal/build/testkit"
)

// vegeta is the generator that asks at a fixed rate, however long the answers take.
const vegeta = "github.com/tsenart/vegeta/v12@v12.13.0"

// installVegeta returns its program, which is built once.
func installVegeta(ctx context.Context) (string, error) {
	_, version, _ := strings.Cut(vegeta, "@")
	dir, err := filepath.Abs(filepath.Join(".tools", "vegeta-"+version))
	if err != nil {
		return "", err
	}
	program := filepath.Join(dir, "vegeta")
	if _, err := os.Stat(program); err == nil {
		return program, nil
	}
	fmt.Fprintf(os.Stderr, "==> go install %s into .tools\n", vegeta)
	install := exec.CommandContext(ctx, "go", "install", vegeta)
	install.Env = append(os.Environ(), "GOBIN="+dir)
	if out, err := install.CombinedOutput(); err != nil {
		return "", fmt.Errorf("install vegeta: %w\n%s", err, out)
	}
	return program, nil
}

// A hop is measured by these programs: far has the server that all of them have behind
// them, and the others stand before it.
type hopPeers struct {
	far, ours, haproxy, nginx *process
	ports, mine               map[string]string // of far and ours
	theirs                    map[string]string // of the other balancers
}

// hop measures the way of a request over one node to another, beside HAProxy and nginx in
// front of the same server.
func (b *bench) hop(ctx context.Context) error {
	p, err := b.startHop(ctx)
	if err != nil {
		return err
	}
	defer p.stop()
	if b.short {
		return b.hopPlain(ctx, p, few)
	}
	if err := b.hopLocal(ctx, p); err != nil {
		return err
	}
	for _, l := range []hopLoad{few, {64, "/large", ""}, {1000, "/small", ""}, {1000, "/large", ""}} {
		if err := b.hopPlain(ctx, p, l); err != nil {
			return err
		}
	}
	if err := b.hopTLS(ctx, p); err != nil {
		return err
	}
	return b.hopRate(ctx, p)
}

// hopLoad is how many clients ask for what.
type hopLoad struct {
	connections int
	path        string
	script      string // of wrk; empty: it sends GET
}

var few = hopLoad{connections: 64, path: "/small"}

func (l hopLoad) String() string {
	return fmt.Sprintf("%d connections, %s", l.connections, map[string]string{"/small": "200 B", "/large": "16 kB"}[l.path])
}

// contender is a program under load.
type contender struct {
	url              string
	program          *process
	requests, micros []float64
}

// rounds loads the contenders in turns, so that all of them have the same weather.
func (b *bench) rounds(ctx context.Context, l hopLoad, all ...*contender) error {
	rounds, seconds := 5, 1
	if b.short {
		rounds = 1
	}
	if l.connections > 100 || strings.HasPrefix(all[0].url, "https:") {
		seconds = 2 // it takes a moment until all are open
	}
	for range rounds {
		for _, c := range all {
			before, err := c.program.cpuTime()
			if err != nil {
				return err
			}
			rate, err := wrk(ctx, l.connections, seconds, c.url+l.path, l.script)
			if err != nil {
				return err
			}
			after, err := c.program.cpuTime()
			if err != nil {
				return err
			}
			c.requests = append(c.requests, rate)
			c.micros = append(c.micros, float64((after-before).Microseconds())/(rate*float64(seconds)))
		}
	}
	return nil
}

func (b *bench) hopLocal(ctx context.Context, p *hopPeers) error {
	local, bare := contender{url: p.ports["clients"], program: p.far}, contender{url: p.ports["bare"], program: p.far}
	if err := b.rounds(ctx, few, &local, &bare); err != nil {
		return err
	}
	x, y := median(local.requests), median(bare.requests)
	b.report(testkit.Measured("balancer, in process", x, "/s").Against("net/http", y).AtLeast(0.95))
	return nil
}

func (b *bench) hopPlain(ctx context.Context, p *hopPeers, l hopLoad) error {
	ours, haproxy, nginx := contender{url: p.mine["plain"], program: p.ours}, contender{url: p.theirs["haproxy"], program: p.haproxy}, contender{url: p.theirs["nginx"], program: p.nginx}
	all := []*contender{&ours, &haproxy, &nginx}
	if p.nginx == nil {
		all = all[:2]
	}
	if err := b.rounds(ctx, l, all...); err != nil {
		return err
	}
	least := 0.9 // with few clients, both cost about the same
	if l.connections > few.connections {
		least = 1
	}
	b.reportHop("hop, "+l.String(), "HAProxy", least, &ours, &haproxy)
	if p.nginx != nil {
		b.reportHop("hop, "+l.String(), "nginx", 0, &ours, &nginx)
	}
	return nil
}

func (b *bench) hopTLS(ctx context.Context, p *hopPeers) error {
	ours, haproxy := contender{url: p.mine["tls"], program: p.ours}, contender{url: p.theirs["haproxy tls"], program: p.haproxy}
	if err := b.rounds(ctx, few, &ours, &haproxy); err != nil {
		return err
	}
	b.reportHop("hop, TLS on both sides, "+few.String(), "HAProxy", 1, &ours, &haproxy)
	return nil
}

// reportHop compares two contenders. If least is 0, the ratio of their rates has no bound.
func (b *bench) reportHop(name, baseline string, least float64, ours, other *contender) {
	rate := testkit.Measured(name, median(ours.requests), "/s").Against(baseline, median(other.requests))
	if least > 0 {
		rate = rate.AtLeast(least)
	}
	b.report(rate)
	b.report(testkit.Measured(name+": CPU time", median(ours.micros), "µs").Against(baseline, median(other.micros)))
}

// hopRate measures how long the slowest answers take while there is time enough for all.
func (b *bench) hopRate(ctx context.Context, p *hopPeers) error {
	const rounds, length = 5, 2 * time.Second
	program, err := installVegeta(ctx)
	if err != nil {
		return err
	}
	urls := []string{p.mine["plain"], p.theirs["haproxy"], p.theirs["nginx"]}
	took := make([][]float64, len(urls))
	for range rounds {
		for i, url := range urls {
			p99, err := b.attack(ctx, program, url+"/small", length)
			if err != nil {
				return err
			}
			took[i] = append(took[i], ms(p99))
		}
	}
	ours, haproxy, nginx := median(took[0]), median(took[1]), median(took[2])
	latency := testkit.Measured("hop, 5,000 requests a second, p99", ours, "ms")
	b.report(latency.Against("HAProxy", haproxy))
	b.report(latency.Against("nginx", nginx))
	return nil
}

// attack asks 5,000 times a second and returns how long 99 of 100 answers took at most.
func (b *bench) attack(ctx context.Context, program, url string, length time.Duration) (time.Duration, error) {
	results := filepath.Join(b.dir, "attack")
	ask := exec.CommandContext(ctx, program, "attack", "-rate", "5000", "-duration", length.String(), "-output", results)
	ask.Stdin = strings.NewReader("GET " + url + "\n")
	if out, err := ask.CombinedOutput(); err != nil {
		return 0, fmt.Errorf("run vegeta: %w\n%s", err, out)
	}
	out, err := exec.CommandContext(ctx, program, "report", "-type", "json", results).Output()
	if err != nil {
		return 0, fmt.Errorf("have vegeta report: %w", err)
	}
	var report struct {
		Latencies map[string]time.Duration `json:"latencies"`
		Success   float64                  `json:"success"`
		Errors    []string                 `json:"errors"`
	}
	if err := json.Unmarshal(out, &report); err != nil {
		return 0, fmt.Errorf("read vegeta's report: %w", err)
	}
	if report.Success < 1 {
		return 0, fmt.Errorf("ask %s: %.2f %% succeed: %s", url, 100*report.Success, strings.Join(slices.Compact(report.Errors), ", "))
	}
	return report.Latencies["99th"], nil
}
