// Package bench measures the figures that the product promises and prints each
// beside what it is compared with, taken in the same run: absolute times of a
// machine say little, ratios hold.
//
// It runs the real binary and real peers as processes and drives them with wrk.
// With arguments it plays one of those peers itself (see peer.go).
package bench

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"signalbox.internal/build/testkit"
)

// bench holds what the measurements share.
type bench struct {
	dir      string // scratch folder
	binary   string // the signalbox binary
	self     string // this binary, for the peers
	short    bool
	failures int      // violated bounds and groups that did not finish
	ports    []func() // releases the reserved ports; the references also keep their locks open
}

// Main runs the command build/bench with the arguments of the process.
func Main() {
	if len(os.Args) > 1 && os.Args[1] == "peer" {
		if err := peer(os.Args[2:]); err != nil {
			fmt.Fprintln(os.Stderr, "peer:", err)
			os.Exit(1)
		}
		return
	}
	short := flag.Bool("short", false, "measure for a second each, to see that it works")
	only := flag.String("only", "start,requests,typescript,mapping,python,noting,convert,outgoing,reply,deploy,odb,cluster,scale,gossip,hop,figures", "measure only these groups of figures")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, *short, *only); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, short bool, only string) error {
	dir, err := os.MkdirTemp("", "signalbox-bench-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	self, err := os.Executable()
	if err != nil {
		return err
	}
	b := &bench{dir: dir, binary: filepath.Join(dir, "signalbox"), self: self, short: short}
	defer b.releasePorts()
	groups := []struct {
		name   string
		f      func(context.Context) error
		binary bool // it runs the signalbox binary
	}{
		{"start", b.start, true},
		{"requests", b.requests, false},
		{"typescript", b.typescript, false},
		{"mapping", b.mapping, true},
		{"python", b.python, true},
		{"noting", b.noting, false},
		{"convert", b.convert, true},
		{"outgoing", b.outgoing, false},
		{"reply", b.reply, true},
		{"deploy", b.deploy, false},
		{"odb", b.odb, false},
		{"cluster", b.cluster, true},
		{"scale", b.scale, true},
		{"gossip", b.gossip, false},
		{"hop", b.hop, false},
		{"figures", b.ranges, false},
	}
	built := false
	for _, g := range groups {
		if ctx.Err() != nil || !slices.Contains(strings.Split(only, ","), g.name) {
			continue
		}
		if g.binary && !built {
			if err := b.build(ctx); err != nil {
				return err
			}
			built = true
		}
		b.runGroup(ctx, g.name, g.f)
	}
	_, _ = fmt.Fprintln(os.Stdout, b.verdictSince(0))
	if b.failures > 0 {
		return fmt.Errorf("%d bounds or groups failed", b.failures)
	}
	return ctx.Err()
}

// runGroup prints a group in the format of go test -v, so that the bench tier can repeat it like a test.
func (b *bench) runGroup(ctx context.Context, name string, measure func(context.Context) error) {
	_, _ = fmt.Fprintf(os.Stdout, "=== RUN   %s\n", name)
	began, before := time.Now(), b.failures
	if err := measure(ctx); err != nil {
		_, _ = fmt.Fprintf(os.Stdout, "measure %s: %v\n", name, err)
		b.failures++ // also in a short run
	}
	_, _ = fmt.Fprintf(os.Stdout, "--- %s: %s (%.2fs)\n", b.verdictSince(before), name, time.Since(began).Seconds())
}

func (b *bench) verdictSince(failures int) string {
	if b.failures > failures {
		return "FAIL"
	}
	return "PASS"
}

func (b *bench) releasePorts() {
	for _, release := range b.ports {
		release()
	}
}

// build builds the signalbox binary, unless make bench has done so.
func (b *bench) build(ctx context.Context) error {
	if built := os.Getenv("SIGNALBOX_TEST_BINARY"); built != "" {
		b.binary = built
		return nil
	}
	build := exec.CommandContext(ctx, "go", "build", "-o", b.binary, "./node/cmd/signalbox")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("build signalbox: %w\n%s", err, out)
	}
	return nil
}

// report is testkit.Report outside a test. A short run enforces no bound.
func (b *bench) report(m testkit.Measurement) {
	_, _ = fmt.Fprintln(os.Stdout, m)
	if m.FailsTest() && !b.short {
		b.failures++
	}
}
