package nodetest_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

const (
	jobsOfPlant = 25
	jobInterval = 3 * time.Second // so they make 500 firings a minute
	// deadLeader and leavingLeader are how long a cluster may be without a leader.
	deadLeader    = 5 * time.Second
	leavingLeader = time.Second
)

// noteCode is the service that all jobs call: it keeps a log of its own.
const noteCode = `import { service } from "@signalbox/sdk";
export const note = service({ name: "log.note", handle(ctx) {
  const job = ctx.job!;
  ctx.conn.file("log").write({ path: job.name + "/" + job.run + "-" + job.attempt, text: job.planned });
  return job.attempt;
} });`

// plant is three nodes in a network of their own that do jobs.
type plant struct {
	*nodetest.Fleet
	t     *testing.T
	rng   *rand.Rand
	net   *nodetest.Net
	store *sqldb.DB // of the test itself; nil: the nodes keep the ODB, and are asked
	frees bool      // that server ends the transaction of a node that hangs
	made  time.Time // the jobs
	over  time.Time // they were disabled
	log   string    // folder where the services write
	lives []*nodetest.Process
	worst map[string]time.Duration // without a leader, by what befell it
}

// newPlant starts the nodes with the ODB of a DSN; one on a server is reached through the
// network, so that a node can be cut off from it.
func newPlant(t *testing.T, server *testservers.Server, scheme string) *plant {
	t.Helper()
	p := &plant{t: t, rng: testkit.Rand(t), net: nodetest.NewNet(t, 3), frees: scheme == "postgres", log: t.TempDir(), worst: map[string]time.Duration{}}
	dsn := func(host string, port int) string {
		u := url.URL{Scheme: scheme, User: url.UserPassword(server.User, server.Password), Host: fmt.Sprintf("%s:%d", host, port), Path: server.Database}
		return u.String()
	}
	near := "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")
	far := near
	switch {
	case scheme == "replicated":
		far = scheme
	case server != nil:
		near, far = dsn(server.Host, server.Port), dsn(p.net.ODB(), p.net.Forward(fmt.Sprintf("%s:%d", server.Host, server.Port)))
	}
	p.Fleet = nodetest.NewFleet(t, nodetest.FleetConfig{
		Binary: builder.Binary(t), Nodes: 3, Net: p.net, ODB: far, Fixed: far == "replicated", Settings: map[string]string{"file_roots": p.log, "log_level": "info"},
	})
	if far != "replicated" {
		var err error
		if p.store, err = sqldb.Open(t.Context(), sqldb.Config{DSN: near}); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = p.store.Close() })
	}
	pkg := api.NewPackage("log", map[string][]byte{"main.ts": []byte(noteCode)})
	if _, err := p.Boxes[0].API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}})); err != nil {
		t.Fatal(err)
	}
	reach(t, "the leader to know that it is not alone, so that others do not wait a minute for it", func() bool {
		if p.store == nil {
			return p.leader(nil) != nil && p.bearsLoss()
		}
		l, err := p.store.ReadLease(t.Context(), "scheduler")
		return err == nil && l.Left > 0 && l.Left <= 5*time.Second
	})
	p.apply(fmt.Sprintf("kind: outgoing\nname: log\nspec: {type: folder, folder: {root: %q}}\n", p.log) + jobsYAML(true))
	p.made = time.Now()
	return p
}

// jobsYAML are the jobs; their times are spread over the seconds.
func jobsYAML(enabled bool) string {
	var b strings.Builder
	for i := range jobsOfPlant {
		fmt.Fprintf(&b, "---\nkind: job\nname: j%02d\nspec: {service: log.note, interval: %s, start: \"2026-01-01 00:00:0%d\", enabled: %t, missed: all, max_missed: 10000, overlap: allow, lost: again}\n",
			i, jobInterval, i%3, enabled)
	}
	return b.String()
}

func (p *plant) apply(yaml string) {
	p.t.Helper()
	if _, err := p.Boxes[0].API.Call(p.t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "jobs.yaml", Text: yaml}}})); err != nil {
		p.t.Fatal(err)
	}
}

// leader returns the box that has the lease; nil when none has, or only one that does not count.
func (p *plant) leader(except *nodetest.Box) *nodetest.Box {
	var name string
	if p.store == nil {
		name = p.leaderByNodes(except)
	} else if l, err := p.store.ReadLease(p.t.Context(), "scheduler"); err == nil && l.Left > 0 {
		name, _, _ = strings.Cut(l.Holder, " ")
	}
	for _, b := range p.Boxes {
		if b.Name == name && b != except {
			return b
		}
	}
	return nil
}

// leaderByNodes is the leader's name as another box than one tells it.
func (p *plant) leaderByNodes(than *nodetest.Box) string {
	for _, b := range p.Boxes {
		if b == than || !b.Up() {
			continue
		}
		ctx, cancel := context.WithTimeout(p.t.Context(), time.Second)
		s, err := b.API.Call(ctx, jobapi.GetSchedule, wire.None{})
		cancel()
		if err == nil && s.Leader != "" {
			return s.Leader
		}
	}
	return ""
}

// bearsLoss says whether the ODB stays when any box goes; three that keep it bear that of one.
func (p *plant) bearsLoss() bool {
	if p.store != nil {
		return true
	}
	g, err := p.Boxes[0].API.Call(p.t.Context(), placementapi.ShowODBGroup, wire.None{})
	return err == nil && g.Spare > 0
}

// taken waits until another node leads. The bench tier limits how long that may take.
func (p *plant) taken(what string, from *nodetest.Box, begun time.Time, most time.Duration) {
	p.t.Helper()
	reach(p.t, "another leader after one was "+what, func() bool { return p.leader(from) != nil })
	took := time.Since(begun)
	p.worst[what] = max(p.worst[what], took.Round(time.Millisecond))
	testkit.Within(p.t, "failover after the leader was "+what, took, most)
}

// restart starts a box again and keeps what its process before has said.
func (p *plant) restart(b *nodetest.Box) {
	p.t.Helper()
	p.lives = append(p.lives, b.Process)
	b.Start()
}

// round lets something befall the leader at a random moment.
func (p *plant) round(trouble int) {
	p.t.Helper()
	var b *nodetest.Box
	reach(p.t, "a leader, whom the others can do without", func() bool { b = p.leader(nil); return b != nil && b.Up() && p.bearsLoss() })
	wait(p.t, time.Duration(p.rng.Int64N(int64(jobInterval/2))))
	begun := time.Now()
	switch trouble % 5 {
	case 0:
		b.Kill()
		p.taken("killed", b, begun, deadLeader)
		p.restart(b)
	case 1:
		b.Freeze()
		if p.frees { // elsewhere whoever is frozen as it writes keeps all others from it
			p.taken("frozen", b, begun, deadLeader)
		}
		wait(p.t, time.Duration(p.rng.Int64N(int64(5*time.Second))))
		b.Thaw()
	case 2:
		p.net.Split([]int{b.Index}, false)
		if p.frees { // as above
			p.taken("cut off", b, begun, deadLeader)
		}
		wait(p.t, time.Duration(p.rng.Int64N(int64(2*time.Second))))
		p.net.Heal()
	case 3:
		p.slow(b, time.Duration(1+p.rng.Int64N(int64(3*time.Second))))
	case 4:
		ended := make(chan error, 1)
		go func() { ended <- b.Stop() }()
		p.taken("stopped", b, begun, leavingLeader)
		if err := <-ended; err != nil {
			p.t.Errorf("%s ended with %v", b.Name, err)
		}
		p.restart(b)
	}
}

// slow gives a box a tenth of its time.
func (p *plant) slow(b *nodetest.Box, d time.Duration) {
	p.t.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); {
		for _, s := range []struct {
			signal syscall.Signal
			lasts  time.Duration
		}{{syscall.SIGSTOP, 90 * time.Millisecond}, {syscall.SIGCONT, 10 * time.Millisecond}} {
			if err := b.Signal(s.signal); err != nil {
				p.t.Fatal(err)
			}
			wait(p.t, s.lasts)
		}
	}
}

// rest has the jobs end, and waits until each run is over.
func (p *plant) rest() {
	p.t.Helper()
	p.net.Heal()
	p.over = time.Now() // from here on one more firing of each job may come, or none
	reach(p.t, "all firings that are due are in the ledger", func() bool {
		s, err := p.Boxes[0].API.Call(p.t.Context(), jobapi.GetSchedule, wire.None{})
		return err == nil && !s.Until.Before(p.over)
	})
	p.apply(jobsYAML(false))
	var unsettled []odb.Run
	var schedule jobapi.Schedule
	defer func() {
		if p.t.Failed() {
			p.t.Logf("%d open: %+v\nschedule %+v", len(unsettled), unsettled, schedule)
		}
	}()
	reach(p.t, "all is written down", func() bool {
		last, open, err := p.newest()
		unsettled = open
		if err != nil || len(last) < jobsOfPlant || len(open) > 0 {
			return false
		}
		newest := slices.MaxFunc(last, func(a, b odb.Run) int { return a.Planned.Compare(b.Planned) }).Planned
		schedule, err = p.Boxes[0].API.Call(p.t.Context(), jobapi.GetSchedule, wire.None{})
		aware := !schedule.Until.Before(newest.Add(jobInterval)) // the leader is, of the jobs being disabled
		return err == nil && aware && schedule.Waiting+schedule.Running == 0
	})
}

// Whatever befalls the leaders, each firing of each job has exactly one row in the ledger and
// its service was called, which the services' own log confirms.
func TestJobsWithoutTheirLeader(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	rounds, databases := 5, []string{"postgres"} // each fault once, on the database that fails over after all of them
	if testkit.In(testkit.Chaos) {
		rounds, databases = 270, []string{"sqlite", "postgres", "mysql", "replicated"}
	}
	for i, database := range databases {
		t.Run(database, func(t *testing.T) {
			testkit.NoRerun(t)
			t.Parallel()
			if !isolated(t) {
				return
			}
			var server *testservers.Server
			switch database {
			case "postgres":
				server = testservers.Postgres(t)
			case "mysql":
				server = testservers.MariaDB(t)
			}
			p := newPlant(t, server, database)
			for n := i; n < rounds; n += len(databases) {
				p.round(n)
			}
			p.rest()
			p.check()
		})
	}
}

// entries reads the log of the services: the attempts that were made, and when they were planned.
func (p *plant) entries(job string) map[string]string {
	p.t.Helper()
	found := map[string]string{}
	files, err := os.ReadDir(filepath.Join(p.log, job))
	if err != nil {
		p.t.Fatal(err)
	}
	for _, f := range files {
		if strings.HasPrefix(f.Name(), ".") { // a node was killed as it wrote: the file is not there yet
			continue
		}
		planned, err := os.ReadFile(filepath.Join(p.log, job, f.Name()))
		if err != nil {
			p.t.Fatal(err)
		}
		found[f.Name()] = string(planned)
	}
	return found
}
