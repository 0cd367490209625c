package topics_test

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

// contend stores the message "first", and makes its queue appear contended to the nodes.
func contend(nodes ...*clusterNode) {
	nodes[0].publish("first")
	for _, n := range nodes {
		n.contended.Store(true)
	}
	for _, n := range nodes {
		n.awaitPolls()
		n.FreezeContention()
		n.transactions.Store(0)
	}
}

// forwarding returns a node whose publications to c go to the other one.
func forwarding(t *testing.T, cfg topics.Config, c odb.Named[*odb.ChannelSpec]) (origin, writer *clusterNode) {
	t.Helper()
	if cfg.ForwardWait == 0 {
		cfg.ForwardWait = time.Hour
	}
	nodes := newCluster(t, cfg, c, "origin", "writer")
	nodes[0].drained.Store(true)
	contend(nodes[0])
	return nodes[0], nodes[1]
}

func (n *clusterNode) onForward(h http.HandlerFunc) { n.intercept.Store(&h) }

func (n *clusterNode) onEnqueue(f func([]odb.Publication) ([]odb.Enqueued, error)) {
	n.enqueue.Store(&f)
}

// loseReplies has the writer commit each batch, and then disconnect.
func (n *clusterNode) loseReplies() {
	n.onForward(func(_ http.ResponseWriter, r *http.Request) {
		n.routes.ServeHTTP(httptest.NewRecorder(), r)
		panic(http.ErrAbortHandler)
	})
}

// freeze has the writer respond to no batch. thaw processes the first one.
func (n *clusterNode) freeze() (thaw func()) {
	bodies := make(chan []byte, 1)
	n.onForward(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		bodies <- body
		panic(http.ErrAbortHandler)
	})
	return func() {
		n.routes.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, "/topics/forward", bytes.NewReader(<-bodies)))
	}
}

func (n *clusterNode) wantPublished(id string, duplicate bool) string {
	n.t.Helper()
	out, err := n.Publish(n.t.Context(), "", "orders", topicapi.Publish{ID: id, Key: "k"})
	if err != nil || out.Duplicate != duplicate {
		n.t.Fatalf("publishing %q returned %+v, %v; want duplicate=%v", id, out, err, duplicate)
	}
	return out.ID
}

// wantQueue checks that the subscription has exactly these messages.
func (n *clusterNode) wantQueue(c odb.Named[*odb.ChannelSpec], ids ...string) {
	n.t.Helper()
	stored, err := n.db.ReadQueue(n.t.Context(), odb.QueueQuery{Queue: c.ID})
	var got []string
	for _, m := range stored {
		got = append(got, topics.StoredDelivery(c, m).ID)
	}
	if err != nil || fmt.Sprint(got) != fmt.Sprint(ids) {
		n.t.Errorf("the queue has %v, %v; want %v", got, err, ids)
	}
}

func TestNodesShareOneWriter(t *testing.T) {
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	nodes := newCluster(t, topics.Config{ForwardWait: time.Hour}, c, "a", "b", "c", "d")
	contend(nodes...)
	// publishAll returns the only node that writes.
	publishAll := func(round string) (writer *clusterNode) {
		var publishers sync.WaitGroup
		for _, n := range nodes {
			publishers.Go(func() {
				if _, err := n.Publish(t.Context(), "", "orders", topicapi.Publish{ID: round + n.name}); err != nil {
					t.Error(err)
				}
			})
		}
		publishers.Wait()
		for _, n := range nodes {
			if n.transactions.Swap(0) == 0 {
				continue
			}
			if writer != nil {
				t.Fatalf("both %s and %s wrote", writer.name, n.name)
			}
			writer = n
		}
		return writer
	}
	first := publishAll("1")
	first.drained.Store(true)
	if publishAll("2") == first {
		t.Error("a drained node is still the writer")
	}
	nodes[0].awaitDepths(9)
}

func TestForwardedOutcomes(t *testing.T) {
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	origin, writer := forwarding(t, topics.Config{}, c)
	origin.wantPublished("1", false)
	origin.wantPublished("1", true)
	generated := origin.wantPublished("", false)
	origin.wantPublished(generated, false) // a generated ID is not deduplicated
	origin.wantQueue(c, "first", "1", generated, generated)
	writer.onEnqueue(func([]odb.Publication) ([]odb.Enqueued, error) { return []odb.Enqueued{{Full: c.ID}, {}}, nil })
	if _, err := origin.Publish(t.Context(), "", "orders", topicapi.Publish{}); codeOf(err) != topics.CodeFull {
		t.Errorf("got %v, want %s", err, topics.CodeFull)
	}
	if n := origin.transactions.Load(); n > 0 {
		t.Errorf("the origin ran %d transactions", n)
	}
	if got := origin.forwarded("committed"); got != 5 {
		t.Errorf("the metric counts %v forwarded messages, want 5", got)
	}
}

// forwarded returns the node's signalbox_topic_forwarded_total for a result.
func (n *clusterNode) forwarded(result string) float64 {
	n.t.Helper()
	registry := prometheus.NewRegistry()
	registry.MustRegister(n.Manager)
	families, err := registry.Gather()
	if err != nil {
		n.t.Fatal(err)
	}
	for _, family := range families {
		for _, m := range family.GetMetric() {
			if family.GetName() == "signalbox_topic_forwarded_total" && m.GetLabel()[0].GetValue() == result {
				return m.GetCounter().GetValue()
			}
		}
	}
	return 0
}

func TestNotForwarded(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		settings string
		in       topicapi.Publish
		timeout  time.Duration
	}{
		"no deduplication": {settings: `,"deduplicate":"0s"`},
		"short window":     {settings: `,"deduplicate":"1m"`, in: topicapi.Publish{ID: "1"}},
		"few messages fit": {settings: `,"max_messages":20000`},
		"few bytes fit":    {settings: `,"max_bytes":"64MiB"`},
		"large":            {in: topicapi.Publish{Body: text(300 << 10)}},
		"due soon":         {in: topicapi.Publish{Delay: "1ms"}},
		"short deadline":   {timeout: time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			origin, writer := forwarding(t, topics.Config{}, channel(t, "a", `"name":"orders"`+tc.settings))
			ctx, cancel := context.WithTimeout(t.Context(), cmp.Or(tc.timeout, 24*time.Hour))
			defer cancel()
			if _, err := origin.Publish(ctx, "", "orders", tc.in); err != nil || writer.transactions.Load() > 0 {
				t.Errorf("got %v, and %d transactions of the writer", err, writer.transactions.Load())
			}
		})
	}
}

func TestLonePublisherWritesLocally(t *testing.T) {
	t.Parallel()
	nodes := newCluster(t, topics.Config{}, channel(t, "a", `"name":"orders"`), "origin", "writer")
	origin, writer := nodes[0], nodes[1]
	origin.drained.Store(true)
	origin.awaitPolls()
	for end := origin.polls.Load() + 5; origin.polls.Load() < end; {
		origin.publish("")
	}
	if n := writer.transactions.Load(); n > 0 {
		t.Errorf("the other node ran %d transactions", n)
	}
}

var errAway = fmt.Errorf("publish: %w", &odb.Away{Err: errors.New("connection refused")})

func TestWriterFails(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		fail      func(writer *clusterNode)
		notStored bool // the origin knows that
	}{
		"dead":     {func(w *clusterNode) { w.unreachable.Store(true) }, true},
		"stopping": {func(w *clusterNode) { _ = w.Close() }, true},
		"without ODB": {func(w *clusterNode) {
			w.onEnqueue(func([]odb.Publication) ([]odb.Enqueued, error) { return nil, errAway })
		}, true},
		"lost request": {func(w *clusterNode) { w.freeze() }, false},
		"lost reply":   {(*clusterNode).loseReplies, false},
		"unconfirmed commit": {func(w *clusterNode) {
			w.onEnqueue(func(p []odb.Publication) ([]odb.Enqueued, error) {
				_, err := w.db.Enqueue(w.t.Context(), p)
				return nil, errors.Join(err, io.ErrUnexpectedEOF)
			})
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := channel(t, "a", `"name":"orders"`)
			start := func() *clusterNode {
				origin, writer := forwarding(t, topics.Config{}, c)
				tc.fail(writer)
				return origin
			}
			origin := start()
			origin.wantPublished("new", false)
			origin.wantPublished("next", false)
			origin.wantQueue(c, "first", "new", "next")

			origin = start()
			ctx, giveUp := context.WithCancel(t.Context())
			defer giveUp()
			origin.onEnqueue(func([]odb.Publication) ([]odb.Enqueued, error) {
				if origin.transactions.Load() > 1 {
					giveUp()
				}
				return nil, errAway
			})
			want := map[bool]string{true: topics.CodeUnavailable, false: topics.CodeOutcomeUnknown}[tc.notStored]
			if _, err := origin.Publish(ctx, "", "orders", topicapi.Publish{}); codeOf(err) != want {
				t.Errorf("without an ODB, got %v, want %s", err, want)
			}
			_ = origin.Close() // waits for the repetition, which must end with its publisher
		})
	}
}

// failOnce has the node's next transaction fail with err, after its commit if commits is set.
func (n *clusterNode) failOnce(err error, commits bool) {
	n.onEnqueue(func(p []odb.Publication) ([]odb.Enqueued, error) {
		n.enqueue.Store(nil)
		if commits {
			_, _ = n.db.Enqueue(n.t.Context(), p)
		}
		return nil, err
	})
}

func TestRepetitionOutlastsAnOutage(t *testing.T) {
	t.Parallel()
	for name, fail := range map[string]func(origin, writer *clusterNode){
		"lost request":       func(o, w *clusterNode) { w.freeze(); o.failOnce(errAway, false) },
		"lost reply":         func(o, w *clusterNode) { w.loseReplies(); o.failOnce(errAway, false) },
		"unconfirmed commit": func(o, w *clusterNode) { w.freeze(); o.failOnce(io.ErrUnexpectedEOF, true) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := channel(t, "a", `"name":"orders"`)
			origin, writer := forwarding(t, topics.Config{}, c)
			fail(origin, writer)
			origin.wantPublished("1", false)
			origin.wantQueue(c, "first", "1")
		})
	}
}

// The origin never reaches the ODB, so only the writer's late response can tell the outcome.
func TestLateResponseDecides(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		writerErr error
		code      string
		queue     []string
	}{
		"committed":  {nil, "", []string{"first", "1"}},
		"not stored": {errAway, topics.CodeUnavailable, []string{"first"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := channel(t, "a", `"name":"orders"`)
			origin, writer := forwarding(t, topics.Config{ForwardWait: 50 * time.Millisecond}, c)
			repeating, started := context.WithCancel(t.Context())
			defer started()
			origin.onEnqueue(func([]odb.Publication) ([]odb.Enqueued, error) {
				started()
				return nil, errAway
			})
			writer.onEnqueue(func(p []odb.Publication) ([]odb.Enqueued, error) {
				<-repeating.Done()
				if tc.writerErr != nil {
					return nil, tc.writerErr
				}
				return writer.db.Enqueue(t.Context(), p)
			})
			out, err := origin.Publish(t.Context(), "", "orders", topicapi.Publish{ID: "1"})
			if codeOf(err) != tc.code || out.Duplicate {
				t.Errorf("got %+v, %v; want the code %q", out, err, tc.code)
			}
			origin.wantQueue(c, tc.queue...)
		})
	}
}

func TestLostReplyRetainsTheOutcome(t *testing.T) {
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	origin, writer := forwarding(t, topics.Config{}, c)
	writer.loseReplies()
	origin.wantPublished("first", true)
	origin.wantQueue(c, "first")

	origin, writer = forwarding(t, topics.Config{}, c)
	writer.loseReplies()
	origin.wantQueue(c, "first", origin.wantPublished("", false))
	if writer.transactions.Load() != 1 {
		t.Error("the message without an ID was not forwarded")
	}
}

func TestForwardTimesOut(t *testing.T) {
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	origin, writer := forwarding(t, topics.Config{ForwardWait: 50 * time.Millisecond}, c)
	writer.onForward(func(http.ResponseWriter, *http.Request) { <-t.Context().Done() })
	origin.wantPublished("1", false)
	origin.wantQueue(c, "first", "1")
}

func TestLateCommitChangesNothing(t *testing.T) {
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	for _, id := range []string{"1", ""} {
		origin, writer := forwarding(t, topics.Config{}, c)
		thaw := writer.freeze()
		id = origin.wantPublished(id, false)
		origin.wantPublished("2", false)
		thaw()
		if writer.transactions.Load() != 1 {
			t.Error("the writer did not commit")
		}
		origin.wantQueue(c, "first", id, "2")
	}
}

// The IDs of its repetition may have expired too.
func TestExpiredBatchIsDeclined(t *testing.T) {
	t.Parallel()
	var frozenFor atomic.Int64
	now := func() time.Time { return time.Now().Add(time.Duration(frozenFor.Load())) }
	origin, writer := forwarding(t, topics.Config{Now: now}, channel(t, "a", `"name":"orders"`))
	thaw := writer.freeze()
	origin.publish("")
	frozenFor.Store(int64(5 * time.Minute))
	if thaw(); writer.transactions.Load() > 0 {
		t.Error("the writer stored the batch")
	}
}

// enqueueIntoFull is the ODB's Enqueue if the message "first" fills every queue that has a limit.
func (n *clusterNode) enqueueIntoFull(publications []odb.Publication) ([]odb.Enqueued, error) {
	publications = slices.Clone(publications)
	for i := range publications {
		p := &publications[i]
		p.Queues = slices.Clone(p.Queues)
		for j, limit := range p.Queues {
			p.Queues[j].MaxMessages, p.Queues[j].MaxBytes = min(limit.MaxMessages, 1), min(limit.MaxBytes, 1)
		}
	}
	return n.db.Enqueue(n.t.Context(), publications)
}

// The writer can still store the message, so "not stored" could be wrong.
func TestFullQueueDuringRepetition(t *testing.T) {
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	origin, writer := forwarding(t, topics.Config{}, c)
	thaw := writer.freeze()
	origin.onEnqueue(origin.enqueueIntoFull)
	origin.wantPublished("1", false)
	thaw()
	if _, err := origin.Publish(t.Context(), "", "orders", topicapi.Publish{ID: "2"}); codeOf(err) != topics.CodeFull {
		t.Errorf("the next message got %v, want %s", err, topics.CodeFull)
	}
	origin.wantQueue(c, "first", "1")
}

// The writer's late response says that the queue is full. That is final unless a repetition may still commit.
func TestFullQueueInLateResponse(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		originErr error
		code      string
		queue     []string
	}{
		"failed repetition":      {errAway, topics.CodeFull, []string{"first"}},
		"unconfirmed repetition": {io.ErrUnexpectedEOF, "", []string{"first", "1"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := channel(t, "a", `"name":"orders"`)
			origin, writer := forwarding(t, topics.Config{ForwardWait: 50 * time.Millisecond}, c)
			repeating, started := context.WithCancel(t.Context())
			defer started()
			responded, respond := context.WithCancel(t.Context())
			defer respond()
			writer.onEnqueue(func(p []odb.Publication) ([]odb.Enqueued, error) {
				<-repeating.Done()
				defer respond()
				return writer.enqueueIntoFull(p)
			})
			origin.onEnqueue(func(p []odb.Publication) ([]odb.Enqueued, error) {
				if tc.code == "" && responded.Err() != nil { // the ODB is available again
					return origin.enqueueIntoFull(p)
				}
				started()
				return nil, tc.originErr
			})
			out, err := origin.Publish(t.Context(), "", "orders", topicapi.Publish{ID: "1"})
			if codeOf(err) != tc.code || out.Duplicate {
				t.Errorf("got %+v, %v; want the code %q", out, err, tc.code)
			}
			origin.wantQueue(c, tc.queue...)
		})
	}
}
