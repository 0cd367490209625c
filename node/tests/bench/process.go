package bench

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"

	"signalbox.internal/build/testkit"
)

// process is a peer or a node that runs while it is measured.
type process struct {
	cmd    *exec.Cmd
	stderr bytes.Buffer
}

// stop ends the process and waits for it.
func (p *process) stop() {
	_ = p.cmd.Process.Signal(syscall.SIGTERM)
	_ = p.cmd.Wait()
}

// readyLine is what `signalbox up -o json` prints when it is ready.
type readyLine struct {
	Ready   bool   `json:"ready"`
	Traffic string `json:"traffic"`
	Control string `json:"control"`
	CA      string `json:"ca"`
	Token   string `json:"token"`
	Nodes   []struct {
		Traffic string `json:"traffic"`
	} `json:"nodes"`
	Ports map[string]string `json:"ports,omitempty"` // of peers with several, by name
}

// node starts a program that prints a ready line and waits for it.
func startNode(ctx context.Context, name string, args ...string) (*process, readyLine, error) {
	p := &process{cmd: exec.CommandContext(ctx, name, args...)} //nolint:gosec // our own binaries
	p.cmd.Stderr = &p.stderr
	out, err := p.cmd.StdoutPipe()
	if err != nil {
		return nil, readyLine{}, err
	}
	if err := p.cmd.Start(); err != nil {
		return nil, readyLine{}, err
	}
	var ready readyLine
	line, err := bufio.NewReader(out).ReadBytes('\n')
	if err == nil {
		err = json.Unmarshal(line, &ready)
	}
	if err != nil {
		p.stop()
		return nil, ready, fmt.Errorf("start %s: %w\n%s", strings.Join(append([]string{name}, args...), " "), err, p.stderr.String())
	}
	go func() { _, _ = io.Copy(io.Discard, out) }() // ends with the process
	return p, ready, nil
}

// startPeer starts a program that listens on a port of its own and waits until it answers.
func startPeer(ctx context.Context, url, name string, args ...string) (*process, error) {
	p := &process{cmd: exec.CommandContext(ctx, name, args...)} //nolint:gosec // fixed programs
	p.cmd.Stderr = &p.stderr
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	deadline := time.Now().Add(20 * time.Second)
	for {
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		if err != nil {
			return nil, err
		}
		res, err := http.DefaultClient.Do(req)
		if err == nil {
			_ = res.Body.Close()
			return p, nil
		}
		if time.Now().After(deadline) {
			p.stop()
			return nil, fmt.Errorf("%s does not answer at %s: %w\n%s", name, url, err, p.stderr.String())
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// reservePort returns a port that stays reserved until the measurements end.
func (b *bench) reservePort(ctx context.Context) (string, error) {
	port, release, err := testkit.ReservePort(ctx)
	if err != nil {
		return "", err
	}
	b.ports = append(b.ports, release)
	return strconv.Itoa(port), nil
}

// megabytes returns a memory field of /proc/PID/status, such as VmRSS.
func megabytes(pid int, field string) (float64, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}
	for line := range strings.Lines(string(text)) {
		if kb, ok := strings.CutPrefix(line, field+":"); ok {
			n, err := strconv.ParseFloat(strings.Fields(kb)[0], 64)
			return n * 1024 / 1e6, err
		}
	}
	return 0, fmt.Errorf("process %d has no %s", pid, field)
}

// cpuTime returns how long a process and its children have worked.
func (p *process) cpuTime() (time.Duration, error) {
	pid := p.cmd.Process.Pid
	children, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%d/children", pid, pid))
	if err != nil {
		return 0, err
	}
	var ticks int
	for _, one := range append(strings.Fields(string(children)), strconv.Itoa(pid)) {
		text, err := os.ReadFile("/proc/" + one + "/stat")
		if err != nil {
			return 0, err
		}
		_, rest, _ := strings.Cut(string(text), ") ")
		fields := strings.Fields(rest)
		for _, field := range fields[11:13] { // in user mode, and in the system for it
			n, err := strconv.Atoi(field)
			if err != nil {
				return 0, err
			}
			ticks += n
		}
	}
	return time.Duration(ticks) * 10 * time.Millisecond, nil
}

var (
	wrkRate = regexp.MustCompile(`Requests/sec:\s+([0-9.]+)`)
	wrkBad  = regexp.MustCompile(`(Non-2xx or 3xx responses|Socket errors): .*`)
)

// wrk drives url with so many connections for so many seconds and returns the requests per
// second. Any answer but 2xx is an error.
func wrk(ctx context.Context, connections, seconds int, url, script string) (float64, error) {
	args := []string{"-t2", fmt.Sprintf("-c%d", connections), fmt.Sprintf("-d%ds", seconds), "--timeout", "10s"}
	if script != "" {
		args = append(args, "-s", script)
	}
	out, err := exec.CommandContext(ctx, "wrk", append(args, url)...).CombinedOutput() //nolint:gosec // fixed arguments
	if err != nil {
		return 0, fmt.Errorf("run wrk: %w\n%s", err, out)
	}
	if bad := wrkBad.Find(out); bad != nil {
		return 0, fmt.Errorf("load %s: %s", url, bad)
	}
	m := wrkRate.FindSubmatch(out)
	if m == nil {
		return 0, fmt.Errorf("read wrk's output: %s", out)
	}
	rate, err := strconv.ParseFloat(string(m[1]), 64)
	if err == nil && rate == 0 {
		err = fmt.Errorf("load %s: no answer in %d s", url, seconds)
	}
	return rate, err
}

// compare loads two addresses in turns. It returns the median of what x makes of y's requests
// in the same moment, since the machine's speed changes by more than what is looked for, and
// the median rate of each.
func (b *bench) compare(ctx context.Context, x, y, script string) (ratio, mx, my float64, err error) {
	rounds := 11
	if b.short {
		rounds = 1
	}
	var xs, ys []float64
	for range rounds {
		rx, err := wrk(ctx, 64, 1, x, script)
		if err != nil {
			return 0, 0, 0, err
		}
		ry, err := wrk(ctx, 64, 1, y, script)
		if err != nil {
			return 0, 0, 0, err
		}
		xs, ys = append(xs, rx), append(ys, ry)
	}
	return medianRatio(xs, ys), median(xs), median(ys), nil
}
