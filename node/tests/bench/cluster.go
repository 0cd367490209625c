package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/config"
	"signalbox.internal/node/resources"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
)

// clusterNodes is how many nodes the figures of the cluster are about.
const clusterNodes = 5

// cluster measures how soon a fresh box serves, and how soon a change is in force
// on every node: by hint, and with all hints lost.
func (b *bench) cluster(ctx context.Context) error {
	dir := filepath.Join(b.dir, "cluster")
	up, ready, err := startNode(ctx, b.binary, "up", "--nodes", fmt.Sprint(clusterNodes), "--dir", dir,
		"--traffic", "127.0.0.1:0", "--control", "127.0.0.1:0", "--log-level", "error", "-o", "json")
	if err != nil {
		return err
	}
	changes, rounds, few := 200, 5, 10
	if b.short {
		changes, rounds, few = 20, 1, 2
	}
	hinted, err := spread(ctx, ready.traffics(), []readyLine{ready}, changes)
	var joins []float64
	for i := 0; i < rounds && err == nil; i++ {
		var n member
		if n, err = b.join(ctx, dir, fmt.Sprintf("fresh%d", i)); err == nil {
			joins = append(joins, n.joinedIn.Seconds())
			n.stop()
		}
	}
	up.stop()
	if err != nil {
		return err
	}
	polled, err := b.deafSpread(ctx, dir, few)
	if err != nil {
		return err
	}
	b.report(testkit.Measured("a new node joins and serves", median(joins), "s").Under(2))
	change := fmt.Sprintf("a change reaches %d nodes", clusterNodes)
	b.report(testkit.Took(change+" by hint, p50", percentile(hinted, 50)))
	b.report(testkit.Took(change+" by hint, p99", percentile(hinted, 99)).Under(0.3))
	b.report(testkit.Took(change+" without hints, p50", percentile(polled, 50)))
	b.report(testkit.Took(change+" without hints, p99", percentile(polled, 99)).Under(2))
	return nil
}

func ms(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

func percentile(all []time.Duration, p int) time.Duration {
	slices.Sort(all)
	return all[min(len(all)-1, len(all)*p/100)]
}

// traffics are the traffic addresses of all nodes of a ready line.
func (r readyLine) traffics() []string {
	var out []string
	for _, n := range r.Nodes {
		out = append(out, n.Traffic)
	}
	return out
}

// spread makes changes by one of the writers after the other and measures, from
// the moment that a change is asked for, how long it takes until every node serves it.
func spread(ctx context.Context, traffics []string, writers []readyLine, changes int) ([]time.Duration, error) {
	var apis []*client.Client
	for _, w := range writers {
		api, err := apiOf(w.Control, w.CA, w.Token)
		if err != nil {
			return nil, err
		}
		defer api.Close()
		apis = append(apis, api)
	}
	var took []time.Duration
	for i := range changes {
		text := fmt.Sprintf("kind: channel\nname: pace\nspec: {method: POST, path: /pace/%d, service: signalbox.echo}\n", i)
		began := time.Now()
		if _, err := apis[i%len(apis)].Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "pace.yaml", Text: text}}})); err != nil {
			return nil, err
		}
		g, work := errgroup.WithContext(ctx)
		for _, t := range traffics {
			g.Go(func() error { return serves(work, fmt.Sprintf("%s/pace/%d", t, i)) })
		}
		if err := g.Wait(); err != nil {
			return nil, err
		}
		took = append(took, time.Since(began))
	}
	return took, nil
}

// serves asks until the answer is 200.
func serves(ctx context.Context, url string) error {
	tick := time.NewTicker(2 * time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(30 * time.Second); time.Now().Before(deadline); {
		req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader("{}"))
		if err != nil {
			return err
		}
		req.Header.Set("Content-Type", "application/json")
		res, err := http.DefaultClient.Do(req)
		if err != nil {
			return err
		}
		_, err = io.Copy(io.Discard, res.Body) // the connection is used again
		_ = res.Body.Close()
		if err != nil || res.StatusCode == http.StatusOK {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
	}
	return errors.New("the change is not in force after 30 s at " + url)
}

// member is a running node of a cluster.
type member struct {
	*process
	readyLine
	dir      string
	joinedIn time.Duration // from the join command to readiness
}

// loopbackPorts are the flags of a member on this host.
var loopbackPorts = []string{"--traffic", "127.0.0.1:0", "--control", "127.0.0.1:0", "--gossip", "127.0.0.1:0", "--advertise", "127.0.0.1"}

// join starts a new member of the cluster in a data directory, with the commands that an operator would use.
func (b *bench) join(ctx context.Context, cluster, name string) (member, error) {
	token, err := exec.CommandContext(ctx, b.binary, "token", "create", "--dir", cluster).Output() //nolint:gosec // our own binary
	if err != nil {
		return member{}, fmt.Errorf("make a join token: %w", err)
	}
	dir := filepath.Join(b.dir, name)
	args := append([]string{"join", strings.TrimSpace(string(token)), "--dir", dir, "--node", name}, loopbackPorts...)
	began := time.Now()
	if out, err := exec.CommandContext(ctx, b.binary, args...).CombinedOutput(); err != nil { //nolint:gosec // our own binary
		return member{}, fmt.Errorf("join: %w\n%s", err, out)
	}
	p, ready, err := b.startMember(ctx, "run", "--dir", dir)
	return member{p, ready, dir, time.Since(began)}, err
}

// startMember starts a node that does not announce itself to the network.
func (b *bench) startMember(ctx context.Context, args ...string) (*process, readyLine, error) {
	return startNode(ctx, "env", slices.Concat([]string{"SIGNALBOX_ANNOUNCE=false", b.binary}, args, []string{"--log-level", "error", "-o", "json"})...)
}

// deafSpread runs the nodes of a box so that they heed no hints.
func (b *bench) deafSpread(ctx context.Context, dir string, changes int) ([]time.Duration, error) {
	var all []readyLine
	var traffics []string
	for i := range clusterNodes {
		p, ready, err := startNode(ctx, b.self, "peer", "deaf", filepath.Join(dir, fmt.Sprintf("node-%d", i+1)))
		if err != nil {
			return nil, err
		}
		defer p.stop()
		all, traffics = append(all, ready), append(traffics, ready.Traffic)
	}
	return spread(ctx, traffics, all, changes)
}

// deafNode runs the node of a folder, which heeds no hints, and prints its ready line.
func deafNode(ctx context.Context, dir string) error {
	resources.NewMemory().Tune(true, true)
	cfg, _, err := config.Load(dir, func(string) (string, bool) { return "", false }, nil)
	if err != nil {
		return err
	}
	log := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))
	n, err := node.Open(ctx, node.Options{Config: cfg, Memory: resources.NewMemory(), Deaf: true, Log: log})
	if err != nil {
		return err
	}
	done := make(chan error, 1)
	go func() { done <- n.Run(ctx) }()
	select {
	case err := <-done:
		return err
	case <-n.Ready():
	}
	info := n.Info()
	token, err := os.ReadFile(filepath.Join(dir, "keys", "local.token"))
	if err == nil {
		err = json.NewEncoder(os.Stdout).Encode(readyLine{
			Ready: true, Traffic: info.Traffic, Control: info.Control, CA: info.CA, Token: strings.TrimSpace(string(token)),
		})
	}
	return errors.Join(err, <-done)
}
