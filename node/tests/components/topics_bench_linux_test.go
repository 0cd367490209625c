package components_test

import (
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

const (
	publishers = 64
	consumers  = 16
)

var perPublisher = flag.Int("per-publisher", 300, "messages that each publisher of the bench tier sends")

type padded struct {
	Pad string `json:"pad"`
}

// load has services that publish, consume and call ctx.once.
type load struct{ done atomic.Int64 }

func (l *load) options(t *testing.T) nodetest.Options {
	t.Helper()
	repeat := func(do func(*sdk.Ctx) error) func(*sdk.Ctx, *int) (*int, error) {
		return func(ctx *sdk.Ctx, n *int) (*int, error) {
			for range *n {
				if err := do(ctx); err != nil {
					return nil, err
				}
			}
			return n, nil
		}
	}
	body := padded{strings.Repeat("x", 990)}
	publish, err1 := sdk.Func("load.publish", repeat(func(ctx *sdk.Ctx) error {
		_, err := ctx.Publish("load", body, sdk.PublishOptions{})
		return err
	}), sdk.Timeout(5*time.Minute))
	once, err2 := sdk.Func("load.once", repeat(func(ctx *sdk.Ctx) error {
		_, err := sdk.Once(ctx, odb.NewID(), sdk.OnceOptions{}, func() (int, error) { return 1, nil })
		return err
	}), sdk.Timeout(5*time.Minute))
	consume, err3 := sdk.Func("load.consume", func(*sdk.Ctx, *padded) (*int64, error) { return new(l.done.Add(1)), nil })
	if err := errors.Join(err1, err2, err3); err != nil {
		t.Fatal(err)
	}
	return nodetest.Options{Compiled: []service.Module{service.Compiled("load", publish, once, consume)}}
}

// callAll has every publisher repeat a service's work so many times.
func callAll(t *testing.T, n *nodetest.Node, name string, each int) {
	t.Helper()
	var all errgroup.Group
	for range publishers {
		all.Go(func() error {
			_, err := n.API.Invoke(t.Context(), name, fmt.Append(nil, each), "")
			return err
		})
	}
	if err := all.Wait(); err != nil {
		t.Fatal(err)
	}
}

// publishToDone returns the time per message until all are acknowledged in the ODB.
func (l *load) publishToDone(t *testing.T, n *nodetest.Node) time.Duration {
	t.Helper()
	l.done.Store(0)
	n.Apply(fmt.Sprintf("kind: channel\nname: load\nspec: {transport: topic, topic: {name: load}, service: load.consume, max_in_flight: %d, nodes: %q}\n", consumers, n.Name))
	start, total := time.Now(), int64(publishers**perPublisher)
	callAll(t, n, "load.publish", *perPublisher)
	awaitSubscription(t, n, "load", func(s topicapi.Subscription) bool { return s.Depth == 0 })
	each := time.Since(start) / time.Duration(total)
	if done := l.done.Load(); done < total {
		t.Fatalf("%d of %d messages were processed", done, total)
	}
	t.Logf("topic: %d messages/s, %d duplicates", time.Second/each, l.done.Load()-total)
	return each
}

func TestRateOnPostgres(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	server, l := testservers.Postgres(t), &load{}
	o := l.options(t)
	dsn := url.URL{Scheme: "postgres", User: url.UserPassword(server.User, server.Password), Host: server.Address(), Path: server.Database, RawQuery: "sslmode=disable"}
	o.Settings = map[string]string{"odb": dsn.String()}
	n := nodetest.Start(t, o)
	plain, topic := testkit.Medians(3, func() time.Duration { return skipLocked(t, server.DSN()) }, func() time.Duration { return l.publishToDone(t, n) })
	testkit.Report(t, testkit.Measured("topic on PostgreSQL", 1/topic.Seconds(), "/s").Against("SKIP LOCKED queue", 1/plain.Seconds()).AtLeast(1))
}

// skipLocked returns the time per message of a queue with one transaction for each insert and delete.
func skipLocked(t *testing.T, dsn string) time.Duration {
	t.Helper()
	db, err := sql.Open("pgx", dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	db.SetMaxIdleConns(publishers + consumers)
	if _, err := db.ExecContext(t.Context(), "drop table if exists plain; create table plain (id bigserial primary key, body bytea)"); err != nil {
		t.Fatal(err)
	}
	all, ctx := errgroup.WithContext(t.Context())
	start, total, body := time.Now(), int64(publishers**perPublisher), make([]byte, 1000)
	for range publishers {
		all.Go(func() (err error) {
			for i := 0; i < *perPublisher && err == nil; i++ {
				_, err = db.ExecContext(ctx, "insert into plain (body) values ($1)", body)
			}
			return err
		})
	}
	var done atomic.Int64
	for range consumers {
		all.Go(func() error {
			for done.Load() < total {
				var body []byte
				switch err := db.QueryRowContext(ctx, "delete from plain where id = (select id from plain order by id for update skip locked limit 1) returning body").Scan(&body); {
				case errors.Is(err, sql.ErrNoRows):
					<-time.After(5 * time.Millisecond) // the polling interval
				case err != nil:
					return err
				default:
					done.Add(1)
				}
			}
			return nil
		})
	}
	if err := all.Wait(); err != nil {
		t.Fatal(err)
	}
	return time.Since(start) / time.Duration(total)
}

func TestRateReplicated(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	l := &load{}
	nodes := replicated(t, "wired", l.options(t))
	const rounds = 3
	var written int
	once, topic := testkit.Medians(rounds, func() time.Duration {
		start, each := time.Now(), max(*perPublisher/10, 1)
		callAll(t, nodes[0], "load.once", each)
		return time.Since(start) / time.Duration(publishers*each)
	}, func() time.Duration {
		before := writtenBytes(t)
		each := l.publishToDone(t, nodes[0])
		written += writtenBytes(t) - before
		return each
	})
	// The baseline varies more between hosts than the topic does: ratios range from 2.4 to 5.2.
	testkit.Report(t, testkit.Measured("topic on three replicas", 1/topic.Seconds(), "/s").Against("ctx.once", 1/once.Seconds()).AtLeast(2).Target(5))
	written /= rounds * len(nodes) * publishers * *perPublisher
	testkit.Report(t, testkit.Measured("written per message and node", float64(written), "B").AtMost(8000)) // includes the network and the message log

	latencies := make([]time.Duration, 21)
	for i := range latencies {
		start, done := time.Now(), l.done.Load()
		if _, err := nodes[1].API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("load", topicapi.Publish{Body: []byte(`{"pad":""}`)})); err != nil {
			t.Fatal(err)
		}
		for l.done.Load() == done && time.Since(start) < time.Minute {
			<-time.After(200 * time.Microsecond) // the polling interval
		}
		latencies[i] = time.Since(start)
	}
	slices.Sort(latencies)
	testkit.Within(t, "median time from publishing on one node to the call on another", latencies[len(latencies)/2], 50*time.Millisecond)
}

func writtenBytes(t *testing.T) (n int) {
	t.Helper()
	text, err := os.ReadFile("/proc/self/io")
	if err == nil {
		_, after, _ := strings.Cut(string(text), "wchar: ")
		_, err = fmt.Sscan(after, &n)
	}
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func TestIdleChannels(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const channels, period = 200, 10 * time.Second
	n := nodetest.Start(t, nodetest.Options{})
	var definitions []string
	for i := range channels {
		definitions = append(definitions, fmt.Sprintf("kind: channel\nname: c%d\nspec: {transport: topic, topic: {name: all}, service: signalbox.echo}\n", i))
	}
	n.Apply(strings.Join(definitions, "---\n"))
	if _, err := n.API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("all", topicapi.Publish{Body: []byte("1")})); err != nil { // so that every queue exists
		t.Fatal(err)
	}
	nodetest.Eventually(t, func() error {
		all, err := n.API.List(t.Context(), topicapi.ListSubscriptions, wire.None{})
		if slices.ContainsFunc(all, func(s topicapi.Subscription) bool { return s.Depth > 0 }) {
			return errors.New("a subscription has a backlog")
		}
		return err
	})
	cpu := func() time.Duration {
		<-time.After(period) // the measured period
		var u syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
			t.Fatal(err)
		}
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	cpu()
	before := cpu() // after the leases have been released
	// The median excludes work that happens once, such as the delayed write of the message log.
	samples := make([]time.Duration, 3)
	for i := range samples {
		after := cpu()
		samples[i], before = after-before, after
	}
	share := 100 * testkit.Median(samples).Seconds() / period.Seconds()
	testkit.Report(t, testkit.Measured("share of a core with 200 idle subscriptions", share, "%").AtMost(3).Target(2))
}
