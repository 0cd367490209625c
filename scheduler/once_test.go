package scheduler_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/odb/timetable"
	"signalbox.internal/scheduler/crew"
)

// TestManyMissed catches up on more runs than a leader queues in memory.
func TestManyMissed(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos) // takes a minute
	start(t, func(c *cluster) {
		const jobs, each = 250, 100
		var set []odb.Change
		for i := range jobs {
			set = append(set, odb.Change{Op: odb.Create, Kind: "job", Name: fmt.Sprint("job", i), Spec: []byte(`{"service":"work","cron":"* * * * *","missed":"all"}`)})
		}
		c.change(set...)
		c.advanceTo("00:00:30")
		c.kill("n1")
		c.advanceTo("01:41:30")
		c.boot("n2")
		c.advanceTo("01:59:30")
		done := map[string]int{}
		for _, r := range c.ledger() {
			if r.State != odb.RunDone && r.State != odb.RunSkipped || r.Planned.Minute() > 41 && r.Planned.Hour() == 1 {
				continue
			}
			done[r.Name+" "+string(r.State)]++
		}
		for i := range jobs {
			name := fmt.Sprint("job", i)
			if n := done[name+" done"]; n < each {
				c.Errorf("%s was done %d times; want %d at least", name, n, each)
			}
		}
	}, "n1")
}

// TestExactlyOnce kills, partitions and stops leaders at random times. Afterwards every firing must
// be in the ledger exactly once, as done, and match the calls that the services received.
func TestExactlyOnce(t *testing.T) {
	testkit.NoRerun(t)
	rounds, span := 2, 15*time.Minute
	if testkit.In(testkit.Chaos) {
		rounds, span = 6, 24*time.Hour
	}
	for round := range rounds {
		t.Run(fmt.Sprint("round ", round), func(t *testing.T) {
			t.Parallel()
			dice := testkit.Rand(t)
			start(t, func(c *cluster) { injectFaults(c, dice, span) }, "n0", "n1", "n2")
		})
	}
}

func injectFaults(c *cluster, rng *rand.Rand, span time.Duration) {
	c.service = func(ctx context.Context, o crew.Order) crew.Outcome {
		// Up to 9.6 s, derived from the schedule because run ids are random.
		return sleepingService(time.Duration((o.Planned.Unix()+int64(len(o.Job)))*31%97)*100*time.Millisecond)(ctx, o)
	}
	rules := map[string]timetable.Rule{
		"minutely": {Cron: "* * * * *"}, "odd": {Cron: "*/7 */2 * * * *"}, "quick": {Interval: "13s"}, "hourly": {Cron: "59 * * * *"},
	}
	for name, r := range rules {
		spec := map[string]any{"missed": "all", "max_missed": 10000, "overlap": "allow", "max_running": 10000}
		if r.Cron != "" {
			spec["cron"] = r.Cron
		} else {
			spec["interval"] = r.Interval
		}
		spec["lost"] = "again"
		c.job(name, spec)
	}
	c.advance(5 * time.Second)
	from := time.Now()
	changes := 0
	var stopped *testNode
	for next := 3; time.Since(from) < span; changes++ {
		c.advance(time.Duration(rng.Int64N(int64(4 * time.Minute))))
		if stopped != nil {
			stopped.cut.Store(true) // as the member list would; otherwise every leader polls all former nodes
		}
		b := c.leader()
		switch rng.IntN(3) {
		case 0:
			c.kill(b.name)
			c.boot(fmt.Sprint("n", next))
			next++
		case 1:
			stopped = b
			b.stop()
			c.boot(fmt.Sprint("n", next))
			next++
		case 2:
			b.cut.Store(true)
			c.advance(time.Duration(rng.Int64N(int64(20 * time.Second))))
			b.cut.Store(false)
		}
	}
	c.advance(2 * time.Minute) // let running calls finish
	c.mu.Lock()
	defer c.mu.Unlock()
	to := time.Now().Add(-time.Minute)
	claims := map[string][]odb.Run{}
	for _, r := range c.ledger() {
		key := r.Name + r.Planned.Format(time.RFC3339Nano)
		claims[key] = append(claims[key], r)
	}
	done := map[string]int{}
	for _, call := range c.calls {
		done[call.Run]++
	}
	n := 0
	for name, r := range rules {
		table, faults := timetable.New(r)
		if faults != nil {
			c.Fatal(faults)
		}
		for at, _ := table.Next(from); at.Before(to); at, _ = table.Next(at) {
			n++
			rows := claims[name+at.Format(time.RFC3339Nano)]
			if len(rows) != 1 || rows[0].State != odb.RunDone || done[rows[0].ID] == 0 || done[rows[0].ID] > rows[0].Attempt {
				c.Errorf("%s of %s: the rows are %+v", name, at, rows)
			}
		}
	}
	c.Logf("%d firings, %d calls, %d changes of leader", n, len(c.calls), changes)
}
