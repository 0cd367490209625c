package replica

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// publish stores n messages of a size in the queue "q".
func (b *testNode) publish(ctx context.Context, n, size int) error {
	p := odb.Publication{Topic: "t", Queues: []odb.QueueLimit{{Queue: "q"}}, Body: make([]byte, size)}
	_, err := b.Enqueue(ctx, slices.Repeat([]odb.Publication{p}, n))
	return err
}

func TestIdleQueuesWriteNothing(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	b, ctx := newTestNode(t, "one"), t.Context()
	must(t, b.Begin(ctx, b.address))
	must(t, b.publish(ctx, 1, 1))
	before := countCommands(t, b)
	_, err := b.QueueStates(ctx)
	must(t, err)
	_, err = b.CountDeadLetters(ctx)
	must(t, err)
	_, err = b.PruneDurable(ctx)
	must(t, err)
	if n := countCommands(t, b) - before; n != 0 {
		t.Errorf("%d commands were logged", n)
	}
}

// TestBacklogLeavesLogAndDisk has a member catch up with a backlog that the log no longer has,
// and then drains it.
func TestBacklogLeavesLogAndDisk(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	megabytes := int64(4)
	if testkit.In(testkit.Chaos) {
		megabytes = 12
	}
	one, two := newPair(t, func(c *Config) { c.logGrowth = megabytes << 20 / 12 })
	must(t, two.Close())
	for range megabytes {
		must(t, one.publish(t.Context(), 16, 64<<10))
	}
	logIsBelow := func(size int64) bool {
		used, err := one.inst.logStore.usedBytes()
		return err == nil && used < size
	}
	testkit.Eventually(t, "the log is compacted", func() bool { return logIsBelow(megabytes << 20 * 2 / 3) })
	two.open(t)
	requireSameRows(t, []*testNode{one, two})
	for n := 1; n > 0; {
		var err error
		n, err = two.PurgeQueue(t.Context(), "q", 1000)
		must(t, err)
	}
	testkit.Eventually(t, "the files shrink", func() bool {
		state, err := os.Stat(filepath.Join(one.cfg.Folder, "state.sqlite"))
		return err == nil && state.Size() < 2<<20 && logIsBelow(2<<20)
	})
}

// meteredConn breaks when one request has more than a number of bytes, as a timeout would on a
// slow link.
type meteredConn struct {
	net.Conn
	sent atomic.Int64
}

func (c *meteredConn) Read(p []byte) (int, error) {
	c.sent.Store(0)
	return c.Conn.Read(p)
}

func (c *meteredConn) Write(p []byte) (int, error) {
	if c.sent.Add(int64(len(p))) > 2*maxAppendBytes {
		return 0, os.ErrDeadlineExceeded
	}
	return c.Conn.Write(p)
}

func TestCatchUpInSmallRequests(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	one, two := newPair(t, func(c *Config) {
		if c.ID != "one" {
			return
		}
		c.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := dial(ctx, address)
			if err != nil {
				return nil, err
			}
			return &meteredConn{Conn: conn}, nil
		}
	})
	must(t, one.publish(t.Context(), 1, 1))
	must(t, two.Close())
	for range 10 {
		must(t, one.publish(t.Context(), 2, 64<<10))
	}
	two.open(t)
	requireSameRows(t, []*testNode{one, two})
}

// deadlineConn records its deadline and discards writes.
type deadlineConn struct {
	net.Conn
	deadline time.Time
}

func (c *deadlineConn) SetDeadline(t time.Time) error { c.deadline = t; return nil }
func (*deadlineConn) Write(p []byte) (int, error)     { return len(p), nil }

func TestLargeRequestsGetMoreTime(t *testing.T) {
	t.Parallel()
	raw, start := &deadlineConn{}, time.Now()
	c := &scaledDeadlineConn{Conn: raw}
	for size, want := range map[int]time.Duration{100: 0, odb.MaxQueuedBody: 320 * time.Second} {
		must(t, c.SetDeadline(start))
		_, err := c.Write(make([]byte, size))
		if must(t, err); raw.deadline.Sub(start) != want {
			t.Errorf("%d bytes extend the deadline by %s, want %s", size, raw.deadline.Sub(start), want)
		}
	}
}
