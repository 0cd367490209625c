package amqp_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	amqp091 "github.com/rabbitmq/amqp091-go"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
)

type cursor struct {
	mu      sync.Mutex
	entries map[string][]byte
	err     error
}

func (c *cursor) Load(context.Context) (map[string][]byte, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.entries, nil
}

func (c *cursor) Save(_ context.Context, entries map[string][]byte) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err == nil {
		c.entries = entries
	}
	return c.err
}

// streamPeer publishes to a stream, and opens one channel's sources on it.
type streamPeer struct {
	*peer
	state      connectortest.ChannelState
	cursor     cursor
	connection spec
	start      int
}

var streamType = amqp091.Table{"x-queue-type": "stream"}

func newStream(t *testing.T, args amqp091.Table) *streamPeer {
	t.Helper()
	return &streamPeer{peer: newPeer(t).declare(args)}
}

func (p *streamPeer) publish(bodies ...string) {
	p.t.Helper()
	for _, body := range bodies {
		p.send(amqp091.Publishing{Body: []byte(body)})
	}
}

func (p *streamPeer) open() connector.Source {
	p.t.Helper()
	settings := spec{"queue": p.queue, "queue_type": "stream", "start_offset": p.start}
	return must(receiveFrom(p.t, open(p.t, p.connection), spec{"max_in_flight": 10, "amqp": settings}, &p.cursor, &p.state))(p.t)
}

func (p *streamPeer) next(s connector.Source, want string) *connector.Delivery {
	p.t.Helper()
	d := next(p.t, s)
	if string(d.Body) != want {
		p.t.Fatalf("got the message %.40q, want %.40q", d.Body, want)
	}
	return d
}

// consume processes exactly these messages with a new source, and closes it.
func (p *streamPeer) consume(bodies ...string) {
	p.t.Helper()
	s := p.open()
	for _, body := range bodies {
		check(p.t, p.next(s, body).Settle(p.t.Context(), connector.Done, nil))
	}
	if got := problems(p.t, s); got != "[]" {
		p.t.Errorf("the problems are %s, want none", got)
	}
	check(p.t, s.Close())
}

func TestStreamResumes(t *testing.T) {
	t.Parallel()
	testkit.NoRerun(t)
	p := newStream(t, streamType)
	p.start = 1
	p.publish("0", "1", "2")
	p.consume("1", "2")
	p.publish("3", "4", "5", "6")
	s := p.open()
	three, four, five, six := p.next(s, "3"), p.next(s, "4"), p.next(s, "5"), p.next(s, "6")
	for _, d := range []*connector.Delivery{six, four, three} {
		check(t, d.Settle(t.Context(), connector.Done, nil))
	}
	check(t, five.Settle(t.Context(), connector.Returned, nil))
	wantError(t, s.(connector.Prober).Probe(t.Context()), "reconnecting")
	check(t, s.Close())
	s = p.open()
	if again := p.next(s, "5"); again.ID != five.ID || again.ID == six.ID {
		t.Errorf("the IDs are %s and, again, %s", five.ID, again.ID)
	}
	check(t, s.Close())
	p.consume("5", "6")
}

func TestStreamEndsWhenItsOffsetCannotBeStored(t *testing.T) {
	t.Parallel()
	p := newStream(t, streamType)
	p.cursor.err = errors.New("another node has taken over")
	p.publish("0")
	s := p.open()
	d := p.next(s, "0")
	check(t, d.Settle(t.Context(), connector.Done, nil))
	<-d.Revoked
	wantError(t, s.(connector.Prober).Probe(t.Context()), "taken over")
}

func TestRecreatedStream(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	testkit.NoRerun(t)
	p := newStream(t, streamType)
	p.publish("old", "older")
	p.consume("old", "older")
	must(p.QueueDelete(p.queue, false, false, false))(t)
	p.declare(streamType)
	p.publish("a")
	p.connection = spec{"timeout": "5s"}
	s := p.open()
	testkit.Eventually(t, "the missing offset is reported", func() bool { return strings.Contains(problems(t, s), "no message at or after the stored offset 1") })
	p.publish("b")
	_, err := s.Next(t.Context())
	wantError(t, err, "was replaced")
	p.state.WantGap(t, "was recreated")
	check(t, s.Close())
	p.consume("a", "b")
}

func TestStreamRetentionIsReported(t *testing.T) {
	t.Parallel()
	p := newStream(t, amqp091.Table{"x-queue-type": "stream", "x-max-length-bytes": int64(2000), "x-stream-max-segment-size-bytes": int64(1000)})
	p.publish("first")
	p.consume("first")
	testkit.Eventually(t, "deleted messages are reported", func() bool {
		p.publish(strings.Repeat("x", 2000))
		s := p.open()
		defer s.Close()
		p.publish("next") // retention can have emptied the stream
		next(t, s)
		return strings.Contains(fmt.Sprint(p.state.Gaps()), "offsets 1 to ")
	})
}

func TestUndeclaredStreamResumesAfterAReconnect(t *testing.T) {
	t.Parallel()
	testkit.NoRerun(t)
	for _, kind := range []string{"stream", "classic"} {
		p, box := newStream(t, amqp091.Table{"x-queue-type": kind}), open(t, nil)
		s := must(receive(t, box, p.channel()))(t)
		for _, body := range []string{"done", "open"} {
			p.send(amqp091.Publishing{Body: []byte(body), Headers: amqp091.Table{"x-stream-offset": int64(7)}})
		}
		check(t, p.next(s, "done").Settle(t.Context(), connector.Done, nil))
		p.next(s, "open")
		check(t, s.Close())
		p.publish("meanwhile")
		s = must(receive(t, box, p.channel()))(t)
		if got := string(next(t, s).Body) + " " + string(next(t, s).Body); got != "open meanwhile" && got != "meanwhile open" {
			t.Errorf("%s: got %s after the reconnect", kind, got)
		}
	}
}

func TestWrongQueueTypeIsReported(t *testing.T) {
	t.Parallel()
	for kind, want := range map[string]bool{"stream": true, "classic": false, "quorum": false} {
		p := newStream(t, amqp091.Table{"x-queue-type": kind})
		s := must(receive(t, open(t, nil), p.channel()))(t)
		p.send(amqp091.Publishing{Headers: amqp091.Table{"x-stream-offset": int64(7)}}) // as if forwarded from a stream
		next(t, s)
		if got := problems(t, s); strings.Contains(got, "set amqp.queue_type to stream") != want {
			t.Errorf("%s: the problems are %s", kind, got)
		}
		check(t, s.(connector.Prober).Probe(t.Context()))
		if _, err := receiveFrom(t, open(t, nil), spec{"amqp": spec{"queue": p.queue, "queue_type": "stream"}}, &p.cursor, &p.state); (err == nil) != want {
			t.Errorf("%s: consuming it as a stream gives the error %v", kind, err)
		}
	}
}
