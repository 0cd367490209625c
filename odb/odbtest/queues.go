package odbtest

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// durableTests are those of [odb.Durable], which a store need not implement.
func durableTests() map[string]func(*testing.T, *world) {
	all := map[string]func(*testing.T, *world){}
	for name, test := range map[string]func(*testing.T, *durable){
		"queues/life of a message":      queueLife,
		"queues/capacity":               queueCapacity,
		"queues/deduplication":          deduplication,
		"queues/digests":                digests,
		"queues/uneven batch":           unevenBatch,
		"queues/delay and purge":        delayAndPurge,
		"queues/move":                   moveQueue,
		"queues/storage usage":          messageUsage,
		"queues/sizes":                  queueSizes,
		"queues/random settlements":     randomSettlements,
		"queues/concurrent publishers":  concurrentPublishers,
		"dead letters/several":          severalDeadLetters,
		"dead letters/life":             deadLetterLife,
		"dead letters/pages":            deadLetterPages,
		"dead letters/concurrent limit": concurrentDeadLetters,
		"cursors/life and fence":        cursorLife,
		"cursors/journal":               journaledChanges,
		"payloads/scan and replace":     payloadScan,
		"workflows/life of a run":       withWorkflows(workflowLife),
		"workflows/pruning":             withWorkflows(workflowPruning),
		"workflows/invalid changes":     withWorkflows(invalidWorkflowChanges),
		"workflows/packages":            withWorkflows(workflowPackages),
		"workflows/pause":               withWorkflows(workflowPause),
		"workflows/queries":             withWorkflows(workflowQueries),
		"workflows/payloads":            withWorkflows(workflowPayloads),
		"workflows/concurrent writers":  withWorkflows(concurrentWorkflows),
	} {
		all[name] = func(t *testing.T, w *world) {
			t.Helper()
			if d, ok := w.Store.(odb.Durable); ok {
				test(t, &durable{w, d})
			}
		}
	}
	return all
}

type durable struct {
	*world
	odb.Durable
}

func (d *durable) ok(err error) {
	d.Helper()
	if err != nil {
		d.Fatal(err)
	}
}

func publication(body string, queues ...string) odb.Publication {
	p := odb.Publication{Topic: "orders", Body: []byte(body)}
	for _, q := range queues {
		p.Queues = append(p.Queues, odb.QueueLimit{Queue: q})
	}
	return p
}

func (d *durable) publish(all ...odb.Publication) []odb.Enqueued {
	d.Helper()
	out, err := d.Enqueue(d.ctx(), all)
	d.ok(err)
	return out
}

func (d *durable) read(q odb.QueueQuery) []odb.Queued {
	d.Helper()
	all, err := d.ReadQueue(d.ctx(), q)
	d.ok(err)
	return all
}

// holds compares the result of a query with "seq:body" pairs.
func (d *durable) holds(q odb.QueueQuery, want string) {
	d.Helper()
	var got []string
	for _, m := range d.read(q) {
		got = append(got, fmt.Sprintf("%d:%s", m.Seq, m.Body))
	}
	if strings.Join(got, " ") != want {
		d.Errorf("ReadQueue(%+v) = %q, want %q", q, got, want)
	}
}

func (d *durable) state(queue string) odb.QueueState {
	d.Helper()
	all, err := d.QueueStates(d.ctx())
	d.ok(err)
	if i := slices.IndexFunc(all, func(s odb.QueueState) bool { return s.Queue == queue }); i >= 0 {
		return all[i]
	}
	return odb.QueueState{}
}

func (d *durable) counts(queue string, messages, delayed, size int64) {
	d.Helper()
	if s := d.state(queue); s.Messages != messages || s.Delayed != delayed || s.Bytes != size {
		d.Errorf("state %+v, want %d messages, %d delayed, %d bytes", s, messages, delayed, size)
	}
}

func queueLife(t *testing.T, d *durable) {
	d.holds(odb.QueueQuery{Queue: "a"}, "")
	d.publish(publication("one", "a", "b"), publication("", "a"), publication("\x00\xff3", "b", "a"), publication("unheard"))
	d.holds(odb.QueueQuery{Queue: "a"}, "1:one 2: 3:\x00\xff3")
	d.holds(odb.QueueQuery{Queue: "a", After: 1, Limit: 1}, "2:")
	d.holds(odb.QueueQuery{Queue: "a", MaxBytes: 5}, "1:one 2:")
	d.holds(odb.QueueQuery{Queue: "b", MaxBytes: 1}, "1:one")
	if s := d.state("a"); s.Topic != "orders" || s.LastSeq != 3 || s.Published != 3 {
		t.Errorf("state %+v", s)
	}
	for range 2 {
		d.ok(d.SettleQueued(d.ctx(), []odb.Settlement{{Queue: "a", Seq: 1}, {Queue: "a", Seq: 1}, {Queue: "a", Seq: 3, Attempts: 2}, {Queue: "a", Seq: 9}, {Queue: "none", Seq: 1}}))
		d.counts("a", 2, 0, 3)
	}
	if m := d.read(odb.QueueQuery{Queue: "a"}); len(m) != 2 || m[0].Attempts != 0 || m[1].Attempts != 2 || m[0].At.IsZero() {
		t.Errorf("after settling: %+v", m)
	}
	testkit.Eventually(t, "the first message ages", func() bool { return d.state("a").Oldest > 0 })
	d.ok(d.SettleQueued(d.ctx(), []odb.Settlement{{Queue: "a", Seq: 3}, {Queue: "a", Seq: 2}}))
	if s := d.state("a"); s != (odb.QueueState{Queue: "a", Topic: "orders", LastSeq: 3, Published: 3}) {
		t.Errorf("drained: %+v", s)
	}
	d.publish(publication("four", "a"))
	d.holds(odb.QueueQuery{Queue: "a"}, "4:four")
	testkit.Eventually(t, "the new first message ages", func() bool { return d.state("a").Oldest > 0 })
	d.counts("b", 2, 0, 6)
}

func queueCapacity(t *testing.T, d *durable) {
	limited := func(id, body string, delay time.Duration) odb.Publication {
		return odb.Publication{
			Topic: "t", ID: id, Remember: time.Hour, Delay: delay, Body: []byte(body),
			Queues: []odb.QueueLimit{{Queue: "wide", MaxMessages: 100, MaxBytes: 100}, {Queue: "narrow", MaxMessages: 2, MaxBytes: 5}},
		}
	}
	got := d.publish(limited("1", "123", time.Hour), limited("2", "456", 0), limited("3", "45", 0), limited("4", "", 0))
	if want := []odb.Enqueued{{}, {Full: "narrow"}, {}, {Full: "narrow"}}; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	d.counts("wide", 1, 1, 5)
	d.ok(d.SettleQueued(d.ctx(), []odb.Settlement{{Queue: "narrow", Seq: 1}}))
	if got := d.publish(limited("2", "45", 0)); got[0] != (odb.Enqueued{}) {
		t.Errorf("a rejected ID was remembered: %+v", got)
	}
}

func deduplication(t *testing.T, d *durable) {
	with := func(topic, id string, remember time.Duration) odb.Publication {
		p := publication("x", "q")
		p.Topic, p.ID, p.Remember = topic, id, remember
		return p
	}
	prune := func() int {
		n, err := d.PruneDurable(d.ctx())
		d.ok(err)
		return n
	}
	got := d.publish(with("t", "a", time.Hour), with("t", "a", time.Hour), with("t", "a ", time.Hour), with("t", "\xff\x00", time.Hour), with("u", "a", time.Hour), with("t", "a", 0))
	if want := []odb.Enqueued{{}, {Duplicate: true}, {}, {}, {}, {}}; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if n := prune(); n != 0 {
		t.Errorf("pruned %d IDs that have not expired", n)
	}
	d.publish(with("t", "short", time.Millisecond))
	testkit.Eventually(t, "an expired ID is accepted again", func() bool { return !d.publish(with("t", "short", time.Millisecond))[0].Duplicate })
	testkit.Eventually(t, "an expired ID is pruned", func() bool { return prune() == 1 })
	if !d.publish(with("t", "a", time.Hour))[0].Duplicate {
		t.Error("an ID was forgotten")
	}
	d.counts("q", 7, 0, 7)
}

func digests(t *testing.T, d *durable) {
	with := func(id, digest string) odb.Publication {
		p := publication("x", "q")
		p.ID, p.Digest, p.Remember = id, digest, time.Hour
		return p
	}
	duplicate, conflict := odb.Enqueued{Duplicate: true}, odb.Enqueued{Conflict: true}
	full := with("full", "1")
	full.Queues[0].MaxMessages = 1
	got := d.publish(with("a", "1"), with("a", "2"), with("a", "1"), with("plain", ""), full)
	if want := []odb.Enqueued{{}, conflict, duplicate, {}, {Full: "q"}}; !slices.Equal(got, want) {
		t.Errorf("in one transaction: got %+v, want %+v", got, want)
	}
	got = d.publish(with("a", "2"), with("a", "1"), with("a", ""), with("plain", "1"), with("plain", "2"), with("full", "2"), with("full", "1"))
	if want := []odb.Enqueued{conflict, duplicate, duplicate, duplicate, duplicate, {}, conflict}; !slices.Equal(got, want) {
		t.Errorf("in a later one: got %+v, want %+v", got, want)
	}
	d.counts("q", 3, 0, 3)
}

// unevenBatch publishes a number of messages that needs each size of a multi-row insert.
func unevenBatch(t *testing.T, d *durable) {
	var batch []odb.Publication
	var want []string
	for i := range 16 + 4 + 3 {
		p := publication(fmt.Sprint("m", i), "q")
		p.ID, p.Remember = fmt.Sprint("id", i), time.Hour
		batch = append(batch, p)
		want = append(want, fmt.Sprintf("%d:m%d", i+1, i))
	}
	d.publish(batch...)
	if got := d.publish(batch...); slices.Contains(got, odb.Enqueued{}) {
		t.Errorf("the second time, got %+v, want only duplicates", got)
	}
	d.holds(odb.QueueQuery{Queue: "q"}, strings.Join(want, " "))
}

func delayAndPurge(t *testing.T, d *durable) {
	after := func(body string, delay time.Duration) odb.Publication {
		p := publication(body, "q")
		p.Delay = delay
		return p
	}
	d.publish(after("late", time.Hour), after("b", 2*time.Microsecond), after("c", 2*time.Microsecond), after("a", time.Microsecond), after("now", 0))
	d.holds(odb.QueueQuery{Queue: "q"}, "1:now")
	d.counts("q", 1, 4, 10)
	testkit.Eventually(t, "messages are due", func() bool { return d.state("q").NextDue < -time.Millisecond })
	for _, want := range []int{2, 1, 0} {
		if n, err := d.ReleaseDelayed(d.ctx(), "q", 2); err != nil || n != want {
			t.Errorf("released %d (%v), want %d", n, err, want)
		}
	}
	d.holds(odb.QueueQuery{Queue: "q"}, "1:now 2:a 3:b 4:c")
	if s := d.state("q"); s.NextDue < 30*time.Minute || s.NextDue > time.Hour || s.LastSeq != 4 {
		t.Errorf("state %+v", s)
	}
	for _, want := range []int{3, 2, 0} {
		if n, err := d.PurgeQueue(d.ctx(), "q", 3); err != nil || n != want {
			t.Errorf("purged %d (%v), want %d", n, err, want)
		}
	}
	d.counts("q", 0, 0, 0)
	d.publish(after("next", 0))
	d.holds(odb.QueueQuery{Queue: "q"}, "5:next")
}

func queueSizes(t *testing.T, d *durable) {
	largest := bytes.Repeat([]byte{0, 1, 255, '\''}, odb.MaxQueuedBody/4)
	d.publish(publication(string(largest), "q"))
	if m := d.read(odb.QueueQuery{Queue: "q", MaxBytes: 1}); len(m) != 1 || !bytes.Equal(m[0].Body, largest) {
		t.Error("the largest body was not returned intact")
	}
	for name, batch := range map[string][]odb.Publication{
		"body":        {publication(string(largest)+strings.Repeat("x", odb.EncryptionOverhead+1), "q")},
		"batch bytes": slices.Repeat([]odb.Publication{publication(string(largest), "q")}, 2),
		"batch items": slices.Repeat([]odb.Publication{publication("x", "q")}, odb.MaxBatch+1),
		"ID":          {{ID: strings.Repeat("i", odb.MaxMessageID+1)}},
		"queue name":  {publication("x", "q"), publication("x", "")},
		"queue twice": {publication("x", "q", "q")},
	} {
		if _, err := d.Enqueue(d.ctx(), batch); odb.KindOf(err) != odb.Invalid {
			t.Errorf("%s: %v", name, err)
		}
	}
	d.counts("q", 1, 0, odb.MaxQueuedBody)
}

func randomSettlements(t *testing.T, d *durable) {
	r := rand.New(rand.NewPCG(27, 1))
	sizes, last := map[int64]int64{}, int64(0)
	for range 8 {
		var batch []odb.Publication
		for range r.IntN(40) {
			last++
			sizes[last] = r.Int64N(50)
			batch = append(batch, publication(strings.Repeat("x", int(sizes[last])), "q"))
		}
		d.publish(batch...)
		var done []odb.Settlement
		for range r.IntN(60) {
			done = append(done, odb.Settlement{Queue: "q", Seq: r.Int64N(last + 2)})
			delete(sizes, done[len(done)-1].Seq)
		}
		d.ok(d.SettleQueued(d.ctx(), done))
		left, total := d.read(odb.QueueQuery{Queue: "q", Limit: 1000}), int64(0)
		for _, m := range left {
			if size, ok := sizes[m.Seq]; !ok || size != int64(len(m.Body)) {
				t.Fatalf("unexpected message %+v", m)
			}
			total += int64(len(m.Body))
		}
		if len(left) != len(sizes) {
			t.Fatalf("%d messages, want %d", len(left), len(sizes))
		}
		d.counts("q", int64(len(sizes)), 0, total)
	}
}

// concurrentPublishers has two processes publish the same IDs to queues in opposite orders,
// while a consumer that only reads forward must see each message once.
func concurrentPublishers(t *testing.T, d *durable) {
	const publishers, each = 3, 12
	other, _ := d.again(t, d.Store).(odb.Durable)
	var work sync.WaitGroup
	defer work.Wait()
	for i := range 2 * publishers {
		store, queues := d.Durable, []string{"a", "b", "c"}
		if i%2 == 1 {
			store = other
			slices.Reverse(queues)
		}
		work.Go(func() {
			for n := range each {
				p := publication(fmt.Sprintf("%d %02d", i/2, n), queues...)
				p.ID, p.Remember = string(p.Body), time.Hour
				if _, err := store.Enqueue(d.ctx(), []odb.Publication{p}); err != nil {
					t.Error(err)
				}
			}
		})
	}
	latest, after := map[byte]string{}, int64(0)
	testkit.Eventually(t, "all messages arrive", func() bool {
		var done []odb.Settlement
		for _, m := range d.read(odb.QueueQuery{Queue: "b", After: after}) {
			if m.Seq != after+1 || string(m.Body) <= latest[m.Body[0]] {
				t.Errorf("message %d %q follows %d and %q", m.Seq, m.Body, after, latest[m.Body[0]])
			}
			after, latest[m.Body[0]] = m.Seq, string(m.Body)
			done = append(done, odb.Settlement{Queue: "c", Seq: m.Seq}, odb.Settlement{Queue: "b", Seq: m.Seq})
		}
		d.ok(other.SettleQueued(d.ctx(), done))
		return after >= publishers*each || t.Failed()
	})
	work.Wait()
	d.counts("a", publishers*each, 0, 4*publishers*each)
	d.counts("b", 0, 0, 0)
}
