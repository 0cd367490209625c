package topics_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

// withPartitions returns a version of the subscription with the given ID.
func withPartitions(t *testing.T, id string, count int) odb.Named[*odb.ChannelSpec] {
	t.Helper()
	c := channel(t, "a", fmt.Sprintf(`"name":"orders","partitions":%d`, count))
	c.ID = id
	return c
}

// tryNext returns a delivery if one is about ready.
func (r *rig) tryNext(s connector.Source) *connector.Delivery {
	ctx, cancel := context.WithTimeout(r.t.Context(), time.Millisecond)
	defer cancel()
	d, _ := s.Next(ctx)
	return d
}

// The other holder has a lease that the new count does not use, so only the check of the counts excludes it.
func TestNewCountWaitsForTheOldOne(t *testing.T) {
	t.Parallel()
	for _, count := range []int{1, 2} {
		c := withPartitions(t, odb.NewID(), count)
		r := newRig(t, nil, topics.Config{OutageGrace: 300 * time.Millisecond}, c)
		take := func(suffix string) (release func()) {
			l, err := r.db.TakeLease(t.Context(), "topic/"+c.ID+suffix, "old/3 1", time.Hour)
			if err != nil {
				t.Fatal(err)
			}
			return func() { _ = r.db.ReleaseLease(t.Context(), l) }
		}
		take("/1")()
		release := take("/2")
		s := r.receive(c)
		r.publish("1")
		r.awaitProblem("node old uses topic.partitions=3")
		if r.tryNext(s) != nil {
			t.Fatal("a message was delivered while another count was in use")
		}
		release()
		r.settle(connector.Done, r.next(s, "1"))
		r.awaitProblem("")
	}
}

func TestPartitionsShareOneBacklog(t *testing.T) {
	t.Parallel()
	c := channel(t, "a", `"name":"orders","partitions":4,"max_messages":4`)
	r := newRig(t, nil, topics.Config{}, c)
	for _, want := range []string{"", "", "", "", topics.CodeFull} {
		if _, err := r.Publish(t.Context(), "", "orders", topicapi.Publish{}); codeOf(err) != want {
			t.Fatalf("Publish returned %v, want the code %q", err, want)
		}
	}
	r.awaitDepths(4)
	s, byTerm := r.receive(c), map[<-chan struct{}]*connector.Delivery{}
	for range 4 {
		d := r.next(s, "")
		byTerm[d.Revoked] = d
	}
	if n, err := r.Purge(t.Context(), c.ID); n != 4 || err != nil || len(byTerm) != 4 {
		t.Fatalf("purged %d messages of %d partitions, %v; want 4 of 4", n, len(byTerm), err)
	}
	for _, d := range byTerm {
		r.awaitRevoked(d)
	}
}

func TestInternalQueue(t *testing.T) {
	t.Parallel()
	r := newRig(t, nil, topics.Config{Poll: time.Hour})
	q := r.Internal("runs", 4)
	if _, used := q.Backlog(); used {
		t.Error("a new queue is used")
	}
	stored := []odb.Publication{q.Publication("a", []byte("1"), 30*time.Millisecond)}
	if _, err := r.db.Enqueue(t.Context(), stored); err != nil {
		t.Fatal(err)
	}
	q.Stored(stored)
	s, _ := q.Receive(t.Context())
	first := r.next(s, "")
	if first.Key != "a" || string(first.Body) != "1" || first.Fault != nil {
		t.Errorf("the delivery is %+v", first)
	}
	testkit.Succeeds(t, func() error {
		if n, used := q.Backlog(); n != 1 || !used {
			return fmt.Errorf("the backlog is %d, %v", n, used)
		}
		return nil
	})
	r.awaitDepths()
	r.awaitProblem("")
	if _, err := r.Purge(t.Context(), stored[0].Queues[0].Queue); odb.KindOf(err) != odb.NotFound {
		t.Errorf("Purge returned %v", err)
	}
	r.settle(connector.Done, first)
	_ = s.Close()
	if err := q.Publish(t.Context(), q.Publication("a", []byte("2"), 0)); err != nil {
		t.Fatal(err)
	}
	s, _ = q.Receive(t.Context())
	if d := r.next(s, ""); string(d.Body) != "2" {
		t.Errorf("the reopened source delivered %s", d.Body)
	}
}

// orderModel drives several managers on one ODB, and checks each delivery.
type orderModel struct {
	t      *testing.T
	random *rand.Rand
	id     string
	count  int // the latest configuration
	nodes  []*modelNode

	published, completed map[string]int // highest number by key; delayed messages have the number 0
	total                int
	done                 map[string]bool // by message ID; true if a crash may have lost the acknowledgement
}

type modelNode struct {
	*rig
	count   int
	source  connector.Source
	held    []*connector.Delivery
	settled []string
}

func (m *orderModel) publish(n *modelNode) {
	in := topicapi.Publish{Key: fmt.Sprint("k", m.random.IntN(12)), Body: []byte("0"), Delay: "30ms"}
	if m.random.IntN(6) > 0 {
		m.published[in.Key]++
		in.Body, in.Delay = fmt.Append(nil, m.published[in.Key]), ""
	}
	if _, err := n.Publish(m.t.Context(), "", "orders", in); err != nil {
		m.t.Fatal(err)
	}
	m.total++
}

func (m *orderModel) fetch(n *modelNode) {
	for d := n.tryNext(n.source); d != nil; d = n.tryNext(n.source) {
		for _, other := range m.nodes {
			if slices.ContainsFunc(other.held, func(h *connector.Delivery) bool { return h.Key == d.Key && h.Revoked != d.Revoked }) {
				m.t.Fatalf("the key %s is being delivered under two leases", d.Key)
			}
		}
		if mayRepeat, done := m.done[d.ID]; done && !mayRepeat {
			m.t.Fatalf("message %s of %s was repeated without a crash", d.Body, d.Key)
		}
		n.held = append(n.held, d)
	}
}

// process settles the oldest deliveries of a node.
func (m *orderModel) process(n *modelNode, limit int, v connector.Verdict) {
	for range min(limit, len(n.held)) {
		d, verdict := n.held[0], v
		n.held = n.held[1:]
		select {
		case <-d.Revoked:
			verdict = connector.Returned
		default:
		}
		if n.settle(verdict, d); verdict == connector.Returned {
			continue
		}
		var number int
		if err := json.Unmarshal(d.Body, &number); err != nil || number > m.completed[d.Key]+1 {
			m.t.Fatalf("message %s of %s followed %d", d.Body, d.Key, m.completed[d.Key])
		}
		m.completed[d.Key], m.done[d.ID], n.settled = max(number, m.completed[d.Key]), false, append(n.settled, d.ID)
	}
}

// restart drains a node, and starts it with the latest configuration.
func (m *orderModel) restart(n *modelNode) {
	if m.process(n, len(n.held), connector.Returned); n.source != nil {
		_ = n.source.Close()
	}
	c := withPartitions(m.t, m.id, m.count)
	n.apply(c)
	n.source, n.count = n.receive(c), m.count
}

// crash expires a node's leases, so that its unwritten acknowledgements are lost.
func (m *orderModel) crash(n *modelNode) {
	for _, suffix := range []string{"", "/1", "/2", "/3", "/4"} {
		if l, err := n.db.ReadLease(m.t.Context(), "topic/"+m.id+suffix); err == nil && strings.HasPrefix(l.Holder, n.name) {
			_ = n.db.ReleaseLease(m.t.Context(), l)
		}
	}
	for _, id := range n.settled {
		m.done[id] = true
	}
	n.held, n.settled = nil, nil
	m.restart(n)
}

func (m *orderModel) step() {
	n := m.nodes[m.random.IntN(len(m.nodes))]
	m.fetch(n)
	switch x := m.random.IntN(100); {
	case x < 2:
		m.count = 1 + m.random.IntN(5)
	case x < 3:
		m.crash(n)
	case x < 5:
		m.process(n, 1, connector.Returned)
	case x < 6, x < 22 && n.count != m.count:
		m.restart(n)
	case x < 60:
		m.publish(n)
	default:
		m.process(n, 3, connector.Done)
	}
}

// Nodes apply each new count at different times, and publish and consume with the old one until then.
func TestOrderPerKeyModel(t *testing.T) {
	t.Parallel()
	for seed := range uint64(3) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			m := &orderModel{
				t: t, random: rand.New(rand.NewPCG(seed, 0)), id: odb.NewID(), count: 3,
				published: map[string]int{}, completed: map[string]int{}, done: map[string]bool{},
			}
			var db *database
			for range 3 {
				n := &modelNode{rig: newRig(t, db, topics.Config{})}
				db, m.nodes = n.db, append(m.nodes, n)
				m.restart(n)
			}
			for range 1000 {
				m.step()
			}
			t.Logf("%d of %d messages were completed during the changes", len(m.done), m.total)
			for _, n := range m.nodes {
				m.restart(n)
			}
			testkit.Succeeds(t, func() error {
				for _, n := range m.nodes {
					m.fetch(n)
					m.process(n, len(n.held), connector.Done)
				}
				if len(m.done) != m.total {
					return fmt.Errorf("%d of %d messages were completed", len(m.done), m.total)
				}
				return nil
			})
		})
	}
}

func TestOneNodeMeansOnePartition(t *testing.T) {
	t.Parallel()
	c := withPartitions(t, odb.NewID(), 2)
	c.S.Nodes = "one"
	r := newRig(t, nil, topics.Config{}, c)
	for range 2 {
		if _, err := r.Publish(t.Context(), "", "orders", topicapi.Publish{}); err != nil {
			t.Fatal(err)
		}
	}
	s := r.receive(c)
	if first, second := r.next(s, ""), r.next(s, ""); first.Revoked != second.Revoked {
		t.Error("the messages were delivered under two leases")
	}
}
