package services_test

import (
	"database/sql"
	"fmt"
	"net/url"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/workflowapi"
)

// startPostgres returns the URL of a server with PostgreSQL's default durability.
func startPostgres(t *testing.T) string {
	s := testservers.Postgres(t)
	s.Restart("-c", "fsync=on", "-c", "full_page_writes=on", "-c", "shared_buffers=128MB", "-c", "autovacuum=on")
	return (&url.URL{Scheme: "postgres", User: url.UserPassword(s.User, s.Password), Host: s.Address(), Path: s.Database, RawQuery: "sslmode=disable"}).String()
}

// Both engines execute 32 three-step runs at a time on one PostgreSQL, in alternating rounds. A round
// lasts from its first request until its last run has completed.
func TestThroughputAgainstDBOS(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const rounds = 5 // after one to warm up
	round, database := load{runs: 1000, steps: 3, clients: 32}, startPostgres(t)
	n, dbos := startCluster(t, 1, database)[0], testservers.DBOS(t, database)
	defer profile(t, n)()
	measure := func(name string, pid int, run func()) float64 {
		before, _ := usage(t, pid)
		began := time.Now()
		run()
		rate := float64(round.runs) / time.Since(began).Seconds()
		after, _ := usage(t, pid)
		t.Logf("%s: %.0f runs/s, %s of CPU per run without PostgreSQL", name, rate, (after-before)/time.Duration(round.runs))
		return rate
	}
	var ours, theirs []float64
	for range 1 + rounds {
		ours = append(ours, measure("Signalbox", pidOf(t, n), func() { round.execute(t, n, "count") }))
		theirs = append(theirs, measure("DBOS", dbos.PID(), func() { round.send(t, "http://"+dbos.Address()) }))
	}
	wantRuns(t, n, "done", len(ours)*round.runs)
	db, err := sql.Open("pgx", database)
	kittest.Check(t, err)
	defer db.Close()
	var steps int
	kittest.Check(t, db.QueryRowContext(t.Context(), "SELECT count(*) FROM dbos.operation_outputs").Scan(&steps))
	if want := len(theirs) * round.runs * round.steps; steps != want {
		t.Fatalf("DBOS has stored %d steps, want %d", steps, want)
	}
	testkit.Report(t, testkit.Measured("three-step runs", testkit.Median(ours[1:]), "/s").Against("DBOS", testkit.Median(theirs[1:])).AtLeast(2))
}

// Replay is quadratic, but must stay small compared with the writes. The times are those that the runs record.
func TestLongHistory(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	for name, start := range map[string]func(t *testing.T) []*nodetest.Box{
		"sqlite":     func(t *testing.T) []*nodetest.Box { return startCluster(t, 1, "") },
		"postgres":   func(t *testing.T) []*nodetest.Box { return startCluster(t, 1, startPostgres(t)) },
		"replicated": func(t *testing.T) []*nodetest.Box { return startCluster(t, 3, "replicated") },
	} {
		t.Run(name, func(t *testing.T) {
			n := start(t)[0]
			defer profile(t, n)()
			var short, long []time.Duration
			for range 5 {
				short, long = append(short, timeRun(t, n, 50)), append(long, timeRun(t, n, 500))
			}
			wantRuns(t, n, "done", len(short)+len(long))
			testkit.Report(t, testkit.Took("500 steps", testkit.Median(long)).Against("50 steps", testkit.Median(short).Seconds()).AtMost(26).Target(20))
		})
	}
}

// timeRun returns the time from the first step of a new run to its end.
func timeRun(t *testing.T, n *nodetest.Box, steps int) time.Duration {
	load{runs: 1, steps: steps, clients: 1}.execute(t, n, "count")
	run, err := n.API.Call(t.Context(), workflowapi.ShowWorkflowRun, workflowapi.ShowWorkflowRunInput{Workflow: "count", ID: fmt.Sprint("run-", lastID.Load())})
	kittest.Check(t, err)
	return run.Updated.Sub(run.Events[1].Began).Round(time.Millisecond)
}

// Runs that wait for a signal with a timeout cost three replicas little memory and CPU, and are listed quickly.
func TestWaitingRuns(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	nodes, batch := startCluster(t, 3, "replicated"), load{runs: 2000, clients: 128}
	batch.execute(t, nodes[0], "wait") // the baseline includes the code and buffers that any run needs
	before, began, added := idleUsage(t, nodes), time.Now(), 0
	for ; added < *waitingRuns; added += batch.runs {
		batch.execute(t, nodes[0], "wait")
	}
	t.Logf("started %d runs in %s", added, time.Since(began).Round(time.Second))
	for i, after := range idleUsage(t, nodes) {
		testkit.Report(t, testkit.Measured(nodes[i].Name+": RSS growth", after.rss-before[i].rss, "MB").Under(30))
		testkit.Report(t, testkit.Measured(nodes[i].Name+": additional share of a core", after.cpu-before[i].cpu, "%").Under(2))
	}
	profile(t, nodes[0])()
	list := func(q workflowapi.ListWorkflowRunsInput) func() {
		return func() {
			_, err := nodes[1].API.Call(t.Context(), workflowapi.ListWorkflowRuns, q)
			kittest.Check(t, err)
		}
	}
	for name, request := range map[string]func(){
		"the counts":               func() { wantRuns(t, nodes[1], "waiting", batch.runs+added) },
		"the first page":           list(workflowapi.ListWorkflowRunsInput{Workflow: "wait", State: "waiting"}),
		"a search without a match": list(workflowapi.ListWorkflowRunsInput{Q: "missing"}),
	} {
		var took []time.Duration
		for range 5 {
			began := time.Now()
			request()
			took = append(took, time.Since(began))
		}
		testkit.Report(t, testkit.Took(name, testkit.Median(took)).AtMost(0.3))
	}
}

// footprint is a node's use of a core in percent, and its resident megabytes.
type footprint struct{ cpu, rss float64 }

func idleUsage(t *testing.T, nodes []*nodetest.Box) (all []footprint) {
	const window = time.Minute     // includes each periodic task of the runner
	<-time.After(10 * time.Second) // logs are flushed
	before := make([]time.Duration, len(nodes))
	for i, n := range nodes {
		before[i], _ = usage(t, pidOf(t, n))
	}
	<-time.After(window) // the measurement
	for i, n := range nodes {
		cpu, rss := usage(t, pidOf(t, n))
		all = append(all, footprint{100 * (cpu - before[i]).Seconds() / window.Seconds(), rss})
	}
	return all
}
