package bench

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/platform/datadir"
)

// postgresCluster is a cluster of node processes with its own PostgreSQL server.
type postgresCluster struct {
	*bench
	nodes  []member
	apis   []*client.Client // by node
	server *testservers.Server
	db     *sql.DB // for the server's statistics

	retries              atomic.Int64 // of publishers
	statementsPerMessage float64      // of a topic with one partition
}

// scale measures what a cluster of 3 and of 12 nodes costs. All processes share one host, so the
// rates show the overhead of more nodes, not their additional capacity.
func (b *bench) scale(ctx context.Context) error {
	statements := map[int]float64{}
	for _, nodes := range []int{3, 12} {
		err := testservers.Outside(ctx, func(t testing.TB) error {
			server := testservers.Postgres(t) //nolint:contextcheck // it uses the context of t
			defaults := []string{"-c", "fsync=on", "-c", "full_page_writes=on", "-c", "shared_buffers=128MB", "-c", "autovacuum=on"}
			server.Restart(append(defaults, "-c", "shared_preload_libraries=pg_stat_statements")...) //nolint:contextcheck // as above
			c := &postgresCluster{bench: b, server: server}
			err := c.measure(ctx, nodes)
			statements[nodes] = c.statementsPerMessage
			return err
		})
		if err != nil {
			return fmt.Errorf("%d nodes: %w", nodes, err)
		}
	}
	b.report(testkit.Measured("12 nodes on PostgreSQL: statements per topic message", statements[12], "").Against("3 nodes", statements[3]).AtMost(1.5))
	return nil
}

func (c *postgresCluster) measure(ctx context.Context, nodes int) (err error) {
	if c.db, err = sql.Open("pgx", c.server.DSN()); err != nil {
		return err
	}
	defer func() { _ = c.db.Close() }()
	if _, err := c.db.ExecContext(ctx, "CREATE EXTENSION pg_stat_statements"); err != nil {
		return err
	}
	received := &deliveries{}
	partner := httptest.NewServer(received)
	defer partner.Close()
	defer c.stopNodes()
	if err := c.startNodes(ctx, nodes); err != nil {
		return err
	}
	if err := c.subscribe(ctx, partner.URL); err != nil {
		return err
	}
	if err := c.measureIdle(ctx); err != nil {
		return err
	}
	var traffics []string
	for _, n := range c.nodes {
		traffics = append(traffics, n.Traffic)
	}
	took, err := spread(ctx, traffics, []readyLine{c.nodes[0].readyLine}, 21)
	if err != nil {
		return err
	}
	c.report(c.measured("a change reaches all, p50", percentile(took, 50).Seconds(), "s").Under(1)) // the poll interval
	if err := c.measureTopics(ctx, received); err != nil {
		return err
	}
	// A pool retains unused connections for five minutes, so their number is still at its peak.
	loaded, err := c.sample(ctx)
	if err == nil {
		const defaultPool = 8
		c.report(c.measured("peak database connections", loaded.connections, "").AtMost(float64(defaultPool * nodes)))
	}
	return err
}

// startNodes avoids up --nodes, whose nodes gossip more often than those of a real cluster.
func (c *postgresCluster) startNodes(ctx context.Context, count int) error {
	s, dir := c.server, filepath.Join(c.dir, fmt.Sprint("scale", count))
	dsn := url.URL{Scheme: "postgres", User: url.UserPassword(s.User, s.Password), Host: s.Address(), Path: s.Database, RawQuery: "sslmode=disable"}
	p, ready, err := c.startMember(ctx, append([]string{"up", "--dir", dir, "--odb", dsn.String()}, loopbackPorts...)...)
	if err != nil {
		return err
	}
	c.nodes = []member{{process: p, readyLine: ready, dir: dir}}
	for len(c.nodes) < count {
		n, err := c.join(ctx, dir, fmt.Sprintf("scale%d-%d", count, len(c.nodes)))
		if err != nil {
			return err
		}
		c.nodes = append(c.nodes, n)
	}
	for _, n := range c.nodes {
		token, err := os.ReadFile(filepath.Join(n.dir, datadir.LocalToken))
		if err != nil {
			return err
		}
		api, err := apiOf(n.Control, n.CA, strings.TrimSpace(string(token)))
		if err != nil {
			return err
		}
		c.apis = append(c.apis, api)
	}
	return nil
}

func (c *postgresCluster) stopNodes() {
	for _, api := range c.apis {
		api.Close()
	}
	var all sync.WaitGroup
	for _, n := range c.nodes {
		all.Go(n.stop)
	}
	all.Wait()
}

func (c *postgresCluster) measured(work string, value float64, unit string) testkit.Measurement {
	return testkit.Measured(fmt.Sprintf("%d nodes on PostgreSQL: %s", len(c.nodes), work), value, unit)
}

// clusterUsage is a reading of the server's counters, and of the sums over all nodes.
type clusterUsage struct {
	at                                   time.Time
	connections, transactions, megabytes float64
	serverCPU, nodeCPU                   time.Duration
}

func (c *postgresCluster) sample(ctx context.Context) (u clusterUsage, err error) {
	const query = `SELECT xact_commit + xact_rollback,
		(SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid())
		FROM pg_stat_database WHERE datname = current_database()`
	if err := c.db.QueryRowContext(ctx, query).Scan(&u.transactions, &u.connections); err != nil {
		return u, err
	}
	u.at = time.Now()
	u.serverCPU, err = processTime(c.server.PID())
	for _, n := range c.nodes {
		cpu, cpuErr := processTime(n.cmd.Process.Pid)
		mb, memoryErr := megabytes(n.cmd.Process.Pid, "RssAnon")
		u.nodeCPU, u.megabytes, err = u.nodeCPU+cpu, u.megabytes+mb, errors.Join(err, cpuErr, memoryErr)
	}
	return u, err
}

func (c *postgresCluster) measureIdle(ctx context.Context) (err error) {
	// PostgreSQL counts a session's transactions up to 10 s late. The window includes one heartbeat per node.
	waits := [2]time.Duration{11 * time.Second, 15 * time.Second}
	if c.short {
		waits = [2]time.Duration{0, time.Second}
	}
	var before, after clusterUsage
	for _, wait := range waits {
		if err := pause(ctx, wait); err != nil {
			return err
		}
		before = after
		if after, err = c.sample(ctx); err != nil {
			return err
		}
	}
	seconds, nodes := after.at.Sub(before.at).Seconds(), float64(len(c.nodes))
	c.report(c.measured("idle database connections", after.connections, ""))
	c.report(c.measured("idle transactions", (after.transactions-before.transactions)/seconds, "/s"))
	c.report(c.measured("idle database CPU", 100*(after.serverCPU-before.serverCPU).Seconds()/seconds, "% of a core"))
	c.report(c.measured("idle CPU per node", 100*(after.nodeCPU-before.nodeCPU).Seconds()/seconds/nodes, "% of a core"))
	c.report(c.measured("idle anonymous memory per node", after.megabytes/nodes, "MB"))
	return nil
}
