package integration_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// nodeCPU returns the CPU seconds that the node of a [processSite] spends during work.
func (s *site) nodeCPU(work func()) float64 {
	s.t.Helper()
	before := s.totalCPU()
	work()
	return s.totalCPU() - before
}

// totalCPU returns the CPU seconds that the node of a [processSite] has spent since it started.
func (s *site) totalCPU() (seconds float64) {
	s.t.Helper()
	_, rest, _ := strings.Cut(s.procFile("stat"), ") ")
	for _, field := range strings.Fields(rest)[11:13] { // user and system time
		ticks, err := strconv.ParseFloat(field, 64)
		s.must(err)
		seconds += ticks / 100
	}
	return seconds
}

// TestLookupInLargeTable loads 150,000 records. In the large table, each has its own key. With -short, it loads a
// fifth of them, once.
func TestLookupInLargeTable(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	records, rounds := 150_000, 3
	if testing.Short() {
		records, rounds = records/5, 1
	}
	for _, driver := range []string{"postgres", "mysql", "sqlite"} {
		t.Run(driver, func(t *testing.T) {
			s := processSite(t)
			db := s.useDatabase(driver)
			load := func(rows int, constraint string) func() float64 {
				table := fmt.Sprint("customers_", rows)
				s.exec(db, fmt.Sprintf("CREATE TABLE %s (id integer, code varchar(20) %s)", table, constraint),
					fmt.Sprintf("INSERT INTO %s VALUES %s", table, numbered(rows, "(%d, 'K%[1]d')", ",")))
				var file strings.Builder
				file.WriteString("id;customer\n")
				for i := range records {
					fmt.Fprintf(&file, "%d;K%d\n", i, i*7919%rows+1)
				}
				return func() float64 {
					s.deploy("lookup", "postgres", driver, "customers", table)
					defer s.done(int64(records), 0, 0)
					return s.nodeCPU(func() { s.dropLarge(file.String()) })
				}
			}
			small, large := testkit.Medians(rounds, load(2000, "PRIMARY KEY"), load(150_000, "PRIMARY KEY"))
			testkit.Report(t, testkit.Measured("CPU with 20,000 rows and no index", load(20_000, "")(), "s"))
			ratio := testkit.Measured("CPU with 150,000 rows", large, "s").Against("2,000 rows", small)
			if !testing.Short() && driver != "sqlite" { // the CPU of SQLite itself counts as the node's
				ratio = ratio.AtMost(1.9).Target(1.5)
			}
			testkit.Report(t, ratio)
		})
	}
}

// TestResolvingAfterOthers compares resending or discarding 40 rejected records after 500 others with the first 40.
func TestResolvingAfterOthers(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const step, others, rounds = 40, 500, 3
	const records = others + 2*rounds*step
	actions := map[string]func(s *site, key string, q *messageapi.MessageQuery) (resolved int, next string){
		"resend": func(s *site, key string, q *messageapi.MessageQuery) (resolved int, next string) {
			out, err := s.API.Call(s.t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{Query: q, Key: key}))
			s.must(err)
			for _, item := range out.Items {
				s.equal("outcome", item.Outcome+item.Error, "done")
			}
			return len(out.Items), out.Next
		},
		"discard": func(s *site, _ string, q *messageapi.MessageQuery) (resolved int, next string) {
			out, err := s.API.Call(s.t.Context(), messageapi.DiscardMessages, wire.WithBody(messageapi.Discard{Query: q}))
			s.must(err)
			for _, item := range out.Items {
				s.equal("outcome", item.Outcome+item.Error, "discarded")
			}
			return len(out.Items), out.Next
		},
	}
	for name, act := range actions {
		t.Run(name, func(t *testing.T) {
			s := processSite(t)
			db := s.useDatabase("sqlite")
			s.exec(db, "CREATE TABLE customers (id integer, code varchar(20))", "INSERT INTO customers VALUES (1, 'known')")
			s.deploy("lookup", "postgres", "sqlite")
			s.drop("1.csv", "id;customer\n0;known\n"+numbered(records, "%d;new\n", ""))
			s.done(1, 0, records)
			s.exec(db, "INSERT INTO customers VALUES (2, 'new')")
			resolve := func(count int) { // as the CLI does
				key, q := odb.NewID(), messageapi.MessageQuery{Service: "lookup.run"}
				for left := count; left > 0; {
					q.Limit = wire.Limit(min(20, left))
					resolved, next := act(s, key, &q)
					if left, q.After = left-resolved, next; left > 0 && next == "" {
						t.Fatalf("%d records are missing", left)
					}
				}
			}
			measure := func() (elapsed, cpu float64) {
				var times, cpus []float64
				for range rounds {
					start := time.Now()
					cpus = append(cpus, s.nodeCPU(func() { resolve(step) }))
					times = append(times, time.Since(start).Seconds())
				}
				return testkit.Median(times), testkit.Median(cpus)
			}
			first, firstCPU := measure()
			resolve(others)
			later, laterCPU := measure()
			testkit.Report(t, testkit.Measured("40 after 500 others", later, "s").Against("the first 40", first).AtMost(1.5))
			testkit.Report(t, testkit.Measured("their CPU", laterCPU, "s").Against("the first 40", firstCPU))
		})
	}
}
