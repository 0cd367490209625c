package consumer_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/folder"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
)

// importer is the service orders.import: it records its calls and responds with do.
type importer struct {
	mu       sync.Mutex
	calls    []string
	messages []service.Message
	do       func(c *service.Call) error
}

func (*importer) Spec() service.Spec { return service.Spec{Name: "orders.import"} }

func (i *importer) Handle(_ context.Context, c *service.Call) ([]byte, error) {
	i.mu.Lock()
	i.calls = append(i.calls, string(c.Input))
	i.messages = append(i.messages, *c.Message)
	do := i.do
	i.mu.Unlock()
	if do == nil {
		return []byte("null"), nil
	}
	return []byte("null"), do(c)
}

// answers changes what the service does.
func (i *importer) answers(do func(*service.Call) error) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.do = do
}

// seen returns the inputs of all calls.
func (i *importer) seen() []string {
	i.mu.Lock()
	defer i.mu.Unlock()
	return slices.Clone(i.calls)
}

// node is a node whose channel orders watches a folder.
type node struct {
	*consumer.Manager
	t        *testing.T
	folder   string
	registry *service.Registry
	prepared *service.Prepared
	takes    atomic.Bool
	log      testkit.Buffer
	noted    noted
	stop     func()
}

type observer struct{}

func (observer) ChannelStart(string)                                 {}
func (observer) ChannelEnd(string, int, time.Duration, int64, int64) {}

const channelSpec = `"transport":"file","connection":"inbox","service":"orders.import","timeout":"10s"`

const serviceSpec = `{"package":"test","hash":"0000000000000000000000000000000000000000000000000000000000000000"}`

// start runs a node on the folder; more are further fields of the channel.
func start(t *testing.T, name, dir string, s service.Service, more string) *node {
	t.Helper()
	n := &node{t: t, folder: dir, registry: service.NewRegistry()}
	n.takes.Store(true)
	connections := connectortest.New(t, folder.Connector{Own: dir, Node: name})
	var err error
	if n.prepared, err = service.Prepare(service.Compiled("test", s)); err != nil {
		t.Fatal(err)
	}
	host, err := service.NewHost()
	if err != nil {
		t.Fatal(err)
	}
	n.serve(false)
	n.Manager, err = consumer.New(consumer.Config{
		Node: name, Invoker: service.NewInvoker(service.Config{Registry: n.registry, Host: host}), Services: n.registry,
		Connections: connections, Observer: observer{}, Tracer: trace.New(&n.noted), AcceptsWork: n.takes.Load, Drain: 30 * time.Second, BodyMemory: 1 << 20,
		Log: slog.New(slog.NewTextHandler(&n.log, nil)), NodeUp: func(name string) bool { return name != "dead" },
	})
	if err != nil {
		t.Fatal(err)
	}
	specs := connectortest.Specs{"inbox": `{"type":"folder","ping_every":"0s"}`}
	connections.Put(specs)
	specs["service/orders.import"], specs["channel/orders"] = serviceSpec, "{"+channelSpec+more+"}"
	if problems := n.Apply(t.Context(), connectortest.Snapshot(t, specs)); len(problems) > 0 {
		t.Fatalf("problems: %+v", problems)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- n.Run(ctx) }()
	n.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(func() {
		n.stop()
		n.registry.Close()
		n.prepared.Release()
	})
	return n
}

// serve puts the service into force.
func (n *node) serve(disabled bool) {
	n.t.Helper()
	if err := n.registry.Switch([]service.Binding{{Name: "orders.import", From: n.prepared, Settings: service.Settings{Disabled: disabled}}}); err != nil {
		n.t.Fatal(err)
	}
}

// write waits until the nodes are idle, so that none of them sees the file before it has its text.
func write(t *testing.T, path, text string) {
	t.Helper()
	synctest.Wait()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
}

// files lists the files below a folder; days are DAY.
func files(t *testing.T, dir string) []string {
	t.Helper()
	synctest.Wait() // a node may be moving files at this instant
	var all []string
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			name, _ := filepath.Rel(dir, path)
			all = append(all, strings.ReplaceAll(name, time.Now().Format(time.DateOnly), "DAY"))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func wantFiles(t *testing.T, dir string, want ...string) {
	t.Helper()
	if got := files(t, dir); !slices.Equal(got, want) {
		t.Errorf("the folder has %q, want %q", got, want)
	}
}

func wantCalls(t *testing.T, i *importer, want ...string) {
	t.Helper()
	if got := i.seen(); !slices.Equal(got, want) {
		t.Errorf("the service got %q, want %q", got, want)
	}
}

// A file that is still being written is taken once and whole; others are left alone.
func TestFilesAreConsumedWhole(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		dir, i := t.TempDir(), &importer{}
		start(t, "a", dir, i, `,"file":{"pattern":"ORD*.csv","settle":"5s","every":"1s"}`)
		path, text := filepath.Join(dir, "ord-1.csv"), "no;n\n"
		write(t, filepath.Join(dir, "ORD.csv.part"), "half")
		write(t, filepath.Join(dir, "other.csv"), "a;b\n")
		if err := os.Symlink("other.csv", filepath.Join(dir, "ORD-link.csv")); err != nil {
			t.Fatal(err)
		}
		for n := range 20 { // a minute long
			write(t, path, text)
			time.Sleep(3 * time.Second)
			text += fmt.Sprintf("%d;%d\n", n, n)
		}
		wantCalls(t, i)
		write(t, path, "no;n\n7;8\n")
		time.Sleep(7 * time.Second)
		wantCalls(t, i, `[{"no":"7","n":"8"}]`)
		wantFiles(t, dir, "ORD-link.csv", "ORD.csv.part", "done/DAY/ord-1.csv", "other.csv")

		write(t, path, "no;n\n9;9\n") // a name that comes again
		time.Sleep(7 * time.Second)
		wantCalls(t, i, `[{"no":"7","n":"8"}]`, `[{"no":"9","n":"9"}]`)
		if got := files(t, filepath.Join(dir, "done")); len(got) != 2 {
			t.Errorf("done has %q, want both files", got)
		}
	})
}

func TestAttempts(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		dir := t.TempDir()
		var times []time.Time // of one call after the other
		i := &importer{do: func(c *service.Call) error {
			times = append(times, time.Now())
			if c.Message.Attempt < 3 {
				return errors.New("the database is away")
			}
			return nil
		}}
		n := start(t, "a", dir, i, `,"backoff":"10s","file":{"settle":"0s","after":"delete"}`)
		write(t, filepath.Join(dir, "x.csv"), "a\n1\n")
		time.Sleep(time.Minute)
		n.stop()
		if len(times) != 3 || times[1].Sub(times[0]) != 10*time.Second || times[2].Sub(times[1]) != 20*time.Second {
			t.Fatalf("the service was called at %v", times)
		}
		first, last := i.messages[0], i.messages[2]
		if first.ID != last.ID || first.Attempt != 1 || last.Attempt != 3 || last.Source != "orders" {
			t.Errorf("the service was told %+v, then %+v", first, last)
		}
		wantFiles(t, dir)
	})
}

// What the service rejects, and what no attempt is left for, is moved aside with the reason,
// and can be put back.
func TestFailures(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		dir := t.TempDir()
		i := &importer{do: func(c *service.Call) error {
			if strings.Contains(string(c.Input), "bad") {
				return service.Errorf(422, "orders.bad", "the order is bad")
			}
			return errors.New("broken")
		}}
		n := start(t, "a", dir, i, `,"attempts":2,"max_body":"1KiB","file":{"settle":"0s"}`)
		write(t, filepath.Join(dir, "1.csv"), "a\nbad\n")
		write(t, filepath.Join(dir, "2.csv"), "a\ngood\n")
		write(t, filepath.Join(dir, "3.csv"), strings.Repeat("x", 1025))
		time.Sleep(time.Minute)
		wantCalls(t, i, `[{"a":"bad"}]`, `[{"a":"good"}]`, `[{"a":"good"}]`)
		wantFiles(t, dir, "failed/1.csv", "failed/1.csv.error.json", "failed/2.csv", "failed/2.csv.error.json", "failed/3.csv", "failed/3.csv.error.json")
		n.noted.want(
			t, "1.csv, attempt 1: 422 orders.bad", "2.csv, attempt 1: 500 internal", "2.csv, attempt 2: 500 internal", "3.csv, attempt 1: 413 too_large",
		)
		why, err := os.ReadFile(filepath.Join(dir, "failed/1.csv.error.json"))
		if err != nil || !strings.Contains(string(why), `"error": "the order is bad"`) || !strings.Contains(string(why), `"attempts": 1`) {
			t.Errorf("the reason is %s, %v", why, err)
		}
		problems := fmt.Sprint(n.Problems())
		if !strings.Contains(problems, "3 failed") || !strings.Contains(problems, "orders") || !strings.Contains(problems, ", or move it out of failed and back into the channel's folder to retry it") {
			t.Errorf("an administrator sees %s", problems)
		}
		i.answers(nil)
		for _, name := range []string{"1.csv", "2.csv"} {
			if err := os.Rename(filepath.Join(dir, "failed", name), filepath.Join(dir, name)); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(time.Minute)
		wantFiles(t, dir, "done/DAY/1.csv", "done/DAY/2.csv", "failed/3.csv", "failed/3.csv.error.json")
		if problems := fmt.Sprint(n.Problems()); !strings.Contains(problems, "1 failed") {
			t.Errorf("an administrator sees %s", problems)
		}
	})
}

// What the node has no memory for goes to those that failed; its service can read it in parts.
func TestLargeFiles(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		for body, want := range map[string]string{"text": "failed/x.txt", "none": "done/DAY/x.txt"} {
			dir := t.TempDir()
			n := start(t, "a", dir, &importer{}, `,"max_body":"1GiB","file":{"settle":"0s"},"body":"`+body+`"`)
			write(t, filepath.Join(dir, "x.txt"), strings.Repeat("x", 1<<20/12+1))
			write(t, filepath.Join(dir, "y.txt"), "x")
			time.Sleep(20 * time.Second)
			n.stop()
			if got := files(t, dir); !slices.Contains(got, want) || !slices.Contains(got, "done/DAY/y.txt") {
				t.Errorf("with body %s the folder has %q, want %s in it", body, got, want)
			}
		}
	})
}

// A node that was killed finds the files that it had.
func TestKilledNode(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		dir, i := t.TempDir(), &importer{}
		write(t, filepath.Join(dir, "work/a/orders/x.csv"), "a\n1\n")
		write(t, filepath.Join(dir, "work/b/orders/y.csv"), "a\n2\n")
		start(t, "a", dir, i, "")
		time.Sleep(time.Second)
		wantCalls(t, i, `[{"a":"1"}]`)
		wantFiles(t, dir, "done/DAY/x.csv", "work/b/orders/y.csv")
	})
}

// Two nodes share the files of one folder: each is taken once.
func TestTwoNodes(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		dir, i := t.TempDir(), &importer{}
		for _, name := range []string{"a", "b"} {
			start(t, name, dir, i, `,"max_in_flight":4,"file":{"settle":"1s"}`)
		}
		var want []string
		for n := range 100 {
			write(t, filepath.Join(dir, fmt.Sprintf("%03d.csv", n)), fmt.Sprintf("a\n%03d\n", n))
			want = append(want, fmt.Sprintf(`[{"a":"%03d"}]`, n))
		}
		time.Sleep(time.Minute)
		got := i.seen()
		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Errorf("the service got %d of %d files: %q", len(got), len(want), got)
		}
	})
}

// A file whose name is still being worked on waits, and costs no more looks than others.
func TestSameNameAgain(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		dir := t.TempDir()
		i := &importer{do: func(*service.Call) error { time.Sleep(30 * time.Second); return nil }}
		start(t, "a", dir, i, `,"max_in_flight":2,"file":{"settle":"0s"}`)
		write(t, filepath.Join(dir, "x.csv"), "a\n1\n")
		time.Sleep(6 * time.Second)
		write(t, filepath.Join(dir, "x.csv"), "a\n2\n")
		time.Sleep(time.Minute)
		wantCalls(t, i, `[{"a":"1"}]`, `[{"a":"2"}]`)
	})
}

// While the service is disabled, or the node in maintenance, files wait and lose no attempt.
func TestFilesWait(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		dir, i := t.TempDir(), &importer{}
		n := start(t, "a", dir, i, `,"attempts":1,"file":{"settle":"0s"}`)
		n.serve(true)
		write(t, filepath.Join(dir, "x.csv"), "a\n1\n")
		time.Sleep(time.Hour)
		if problems := fmt.Sprint(n.Problems()); !strings.Contains(problems, "orders.import is disabled") {
			t.Errorf("an administrator sees %s", problems)
		}
		n.serve(false)
		time.Sleep(5 * time.Minute)
		wantCalls(t, i, `[{"a":"1"}]`)

		n.takes.Store(false)
		time.Sleep(5 * time.Second)
		write(t, filepath.Join(dir, "y.csv"), "a\n2\n")
		time.Sleep(time.Hour)
		wantFiles(t, dir, "done/DAY/x.csv", "y.csv")
		n.takes.Store(true)
		time.Sleep(10 * time.Second)
		wantCalls(t, i, `[{"a":"1"}]`, `[{"a":"2"}]`)
		if problems := n.Problems(); len(problems) > 0 {
			t.Errorf("problems are left: %v", problems)
		}
	})
}

// A node that stops lets a call end, and puts back what waits for another attempt.
func TestStop(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		dir := t.TempDir()
		i := &importer{do: func(c *service.Call) error {
			if strings.Contains(string(c.Input), "slow") {
				time.Sleep(5 * time.Second)
				return nil
			}
			return errors.New("broken")
		}}
		n := start(t, "a", dir, i, `,"max_in_flight":2,"backoff":"1m","file":{"settle":"0s"}`)
		write(t, filepath.Join(dir, "slow.csv"), "a\nslow\n")
		write(t, filepath.Join(dir, "wait.csv"), "a\nb\n")
		time.Sleep(6 * time.Second)
		n.stop()
		if got := i.seen(); len(got) != 2 {
			t.Errorf("the service got %q, want both files", got)
		}
		wantFiles(t, dir, "done/DAY/slow.csv", "wait.csv")
	})
}

// A node that goes into maintenance and cannot return a claimed file reports it: no other node
// gets it.
func TestFailedReturnIsReported(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		dir := t.TempDir()
		n := start(t, "a", dir, &importer{do: func(*service.Call) error { return errors.New("broken") }}, `,"backoff":"1h","file":{"settle":"0s"}`)
		write(t, filepath.Join(dir, "x.csv"), "a\n1\n")
		time.Sleep(10 * time.Second)
		synctest.Wait() // the node polls the folder at this instant
		if err := os.RemoveAll(filepath.Join(dir, "work")); err != nil {
			t.Fatal(err)
		}
		n.takes.Store(false)
		time.Sleep(10 * time.Second)
		if log := n.log.String(); !strings.Contains(log, "cannot return unacknowledged messages") || !strings.Contains(log, "list folder work/a/orders") {
			t.Errorf("the log says\n%s", log)
		}
	})
}

// A definition that cannot work says so.
func TestWrongConnection(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		n := start(t, "a", t.TempDir(), &importer{}, "")
		specs := connectortest.Specs{"service/orders.import": serviceSpec, "channel/orders": "{" + strings.Replace(channelSpec, "inbox", "crm", 1) + "}", "crm": connectortest.HTTPSpec("http://127.0.0.1:1", "")}
		n.Apply(t.Context(), connectortest.Snapshot(t, specs))
		time.Sleep(time.Minute)
		if problems := fmt.Sprint(n.Problems()); !strings.Contains(problems, `outgoing connection "crm" not found`) {
			t.Errorf("an administrator sees %s", problems)
		}
	})
}
