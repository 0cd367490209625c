package amqp_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	amqp091 "github.com/rabbitmq/amqp091-go"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/node/service"
)

func (p *peer) channel() spec { return spec{"max_in_flight": 10, "amqp": spec{"queue": p.queue}} }

func TestDeclarationAndMetadata(t *testing.T) {
	t.Parallel()
	p, b := newPeer(t), open(t, nil)
	_, err := receive(t, b, p.channel())
	wantError(t, err, "no queue", "amqp.declare")
	source := must(receive(t, b, spec{"amqp": spec{
		"queue": p.queue, "declare": true, "arguments": spec{"x-max-length": "100"}, "order_by": "routing_key",
		"exchange": p.queue, "exchange_type": "topic", "routing_keys": []string{"orders.#"},
	}}))(t)
	p.declare(amqp091.Table{"x-max-length": int64(100)}) // fails if the arguments differ
	// An existing queue is used as it is.
	check(t, must(receive(t, b, spec{"amqp": spec{"queue": newPeer(t).declare(nil).queue, "declare": true, "queue_type": "quorum"}}))(t).Close())

	for range 3 {
		check(t, p.Publish(p.queue, "orders.new", false, false, amqp091.Publishing{
			MessageId: "m1", ContentType: "text/plain", ContentEncoding: "ISO-8859-1", Timestamp: time.Unix(1_700_000_000_000, 0),
			Headers: amqp091.Table{"raw": []byte{255}, "big": int64(1 << 60), "price": amqp091.Decimal{Scale: 2, Value: 1990}},
		}))
	}
	d := next(t, source)
	want := fmt.Sprintf(`{"amqp":{"content_type":"text/plain","exchange":%[1]q,"headers":{"big":"1152921504606846976","price":"19.90","raw":"/w=="},`+
		`"message_id":"m1","priority":0,"queue":%[1]q,"redelivered":false,"routing_key":"orders.new","timestamp":"2023-11-14T22:13:20Z"}}`, p.queue)
	if got := text(d.Meta); got != want || d.Type != "text/plain; charset=iso-8859-1" || d.Key != "/orders.new" {
		t.Errorf("got type %q, key %q and\n%s, want\n%s", d.Type, d.Key, got, want)
	}
	testkit.Eventually(t, "prefetch leaves two messages in the queue", func() bool {
		return must(source.(connector.Measurer).Backlog(t.Context()))(t).Messages == 2
	})
}

func TestMessageIDs(t *testing.T) {
	t.Parallel()
	p := newPeer(t).declare(nil)
	source := must(receive(t, open(t, nil), p.channel()))(t)
	messages := []amqp091.Publishing{
		{Body: []byte("a")},
		{Body: []byte("a")},
		{MessageId: "reused", Body: []byte("a")},
		{MessageId: "reused", Body: []byte("b")},
		{MessageId: "\xff\x00", Body: []byte("a")},
	}
	p.send(messages...)
	seen := map[string]*connector.Delivery{}
	var last *connector.Delivery
	for range messages {
		last = next(t, source)
		seen[last.ID] = last
	}
	check(t, last.Settle(t.Context(), connector.Returned, nil))
	if again := next(t, source); len(seen) != len(messages) || again.ID != last.ID || !again.Redelivered {
		t.Errorf("got %d IDs for %d messages, and %s as the redelivery of %s", len(seen), len(messages), again.ID, last.ID)
	}
}

func TestQuorumDeliveryCount(t *testing.T) {
	t.Parallel()
	p := newPeer(t).declare(amqp091.Table{"x-queue-type": "quorum"})
	p.send(amqp091.Publishing{Body: []byte("1")})
	for range 2 { // as consumers that crash
		check(t, p.get(false).Reject(true))
	}
	source := must(receive(t, open(t, nil), p.channel()))(t)
	d := next(t, source)
	if d.Attempt != 3 {
		t.Errorf("the attempt is %d after two deliveries, want 3", d.Attempt)
	}
	d.Failed(t.Context(), 3)
	for range 2 {
		check(t, d.Settle(t.Context(), connector.Returned, nil))
		if d = next(t, source); d.Attempt != 4 {
			t.Errorf("the attempt is %d after one failure and a return, want 4", d.Attempt)
		}
	}
}

func TestConsumerTimeoutUsesNoAttempts(t *testing.T) {
	testkit.NoRerun(t)
	r, p, b := rabbit(t), newPeer(t).declare(amqp091.Table{"x-queue-type": "quorum"}), open(t, nil)
	p.send(amqp091.Publishing{Body: []byte("held")}, amqp091.Publishing{Body: []byte("prefetched")})
	r.Eval(t, `application:set_env(rabbit, consumer_timeout, 2000)`)
	restore := func() { r.Eval(t, `application:set_env(rabbit, consumer_timeout, 1800000)`) }
	defer restore()
	source := must(receive(t, b, p.channel()))(t)
	first := next(t, source)
	restore()
	<-first.Revoked
	wantError(t, source.(connector.Prober).Probe(t.Context()), "timed out")
	check(t, first.Settle(t.Context(), connector.Returned, nil))
	check(t, source.Close())

	source = must(receive(t, b, p.channel()))(t)
	for _, want := range []string{"held", "prefetched"} {
		d := next(t, source)
		if string(d.Body) != want || d.Attempt != 1 || !d.Redelivered || d.Time.Equal(first.Time) != (want == "held") {
			t.Errorf("got %q at attempt %d, waiting since %v; want %q at attempt 1", d.Body, d.Attempt, d.Time, want)
		}
	}
}

func TestSourceEnds(t *testing.T) {
	t.Parallel()
	for want, disturb := range map[string]func(*peer, *sourcetest.Proxy){
		"canceled the consumer":      func(p *peer, _ *sourcetest.Proxy) { must(p.QueueDelete(p.queue, false, false, false))(p.t) },
		"stopped sending heartbeats": func(_ *peer, proxy *sourcetest.Proxy) { proxy.Freeze() },
		"was lost":                   func(_ *peer, proxy *sourcetest.Proxy) { proxy.Stop() },
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			p, proxy := newPeer(t).declare(nil), sourcetest.NewProxy(t, rabbit(t).Address())
			heartbeat := map[bool]string{true: "2s", false: "1m"}[want == "stopped sending heartbeats"]
			source := must(receive(t, open(t, spec{"port": proxy.Port, "amqp": spec{"heartbeat": heartbeat}}), p.channel()))(t)
			disturb(p, proxy)
			ctx, cancel := context.WithTimeout(t.Context(), testkit.Patience)
			defer cancel()
			_, err := source.Next(ctx)
			wantError(t, err, want)
			wantError(t, source.(connector.Prober).Probe(ctx), want)
		})
	}
}

func compressed(body []byte) amqp091.Publishing {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write(body)
	_ = w.Close()
	return amqp091.Publishing{ContentEncoding: "gzip", Body: packed.Bytes()}
}

func TestLargeAndCompressedBodies(t *testing.T) {
	dead := newPeer(t).declare(nil)
	p := newPeer(t).declare(amqp091.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": dead.queue})
	const large, huge = 5 << 20, 64<<20 + 1<<18
	stored := amqp091.Publishing{Body: make([]byte, large)}
	p.send(amqp091.Publishing{Body: make([]byte, huge)}, stored, stored, stored,
		compressed(make([]byte, large)), amqp091.Publishing{ContentEncoding: "gzip", Body: []byte("plain")}, compressed([]byte("small")))
	source := must(receive(t, open(t, nil), spec{"amqp": spec{"queue": p.queue}}))(t)
	for i, want := range []struct {
		code string
		size int
	}{
		{service.CodeTooLarge, 0},
		{service.CodeTooLarge, large},
		{service.CodeTooLarge, large},
		{service.CodeTooLarge, large},
		{service.CodeTooLarge, large},
		{service.CodeGzip, 5},
		{"", 5},
	} {
		d := next(t, source)
		if code := d.Fault.Fault().Code; code != want.code || len(d.Body) != want.size {
			t.Errorf("message %d has the fault %q and %d bytes, want %+v", i, code, len(d.Body), want)
		}
		check(t, d.Settle(t.Context(), connector.Dead, []byte("{}")))
	}
	// The broker reports the size, because a second download is slow under the race detector.
	size := fmt.Sprintf(`{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<%q>>)),
		[{_, Bytes}] = rabbit_amqqueue:info(Q, [message_bytes]), Bytes`, dead.queue)
	testkit.Eventually(t, "the message is dead-lettered", func() bool { return dead.depth() > 0 })
	if got := rabbit(t).Eval(t, size); got != fmt.Sprint(huge) {
		t.Errorf("the dead-letter exchange received %s bytes, want %d", got, huge)
	}
}

func TestUnreadableHeadersDoNotBlockTheQueue(t *testing.T) {
	t.Parallel()
	nested := func(depth int) amqp091.Table {
		table := amqp091.Table{}
		for range depth {
			table = amqp091.Table{"a": table}
		}
		return table
	}
	p := newPeer(t).declare(nil)
	source := must(receive(t, open(t, nil), p.channel()))(t)
	for i, c := range []struct {
		headers  amqp091.Table
		readable bool
	}{
		{nested(33), false},
		{amqp091.Table{"a": make([]any, 8193)}, false},
		{nested(32), true},
		{amqp091.Table{"a": make([]any, 8192), "b": 1.5, "c": float32(1), "d": time.Now(), "e": int16(1), "f": int32(1), "g": true}, true},
	} {
		p.send(amqp091.Publishing{ContentType: "text/plain", Headers: c.headers, MessageId: "m", Body: []byte("body")})
		d := next(t, source)
		if (d.Fault == nil) != c.readable || string(d.Body) != "body" || d.Type != "text/plain" || !strings.HasPrefix(d.ID, "m.") {
			t.Errorf("message %d has the ID %s, the type %q, the body %q and the fault %v", i, d.ID, d.Type, d.Body, d.Fault)
		}
		check(t, d.Settle(t.Context(), connector.Dead, []byte("{}")))
	}
}

// Some versions of RabbitMQ cannot parse NaN. They must then not confirm the message.
func TestNaNHeaderArrivesOrIsNotConfirmed(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"classic", "quorum"} {
		p := newPeer(t).declare(amqp091.Table{"x-queue-type": kind})
		source := must(receive(t, open(t, nil), p.channel()))(t)
		closed := p.NotifyClose(make(chan *amqp091.Error, 1))
		ctx, cancel := context.WithTimeout(t.Context(), testkit.Patience)
		err := p.sendAll(ctx, amqp091.Publishing{Headers: amqp091.Table{"n": math.NaN()}, Body: []byte("nan")})
		check(t, ctx.Err())
		cancel()
		if err != nil {
			t.Logf("%s: the broker closed the publisher: %v", kind, <-closed)
		} else if d := next(t, source); !strings.Contains(text(d.Meta), `"n":"NaN"`) {
			t.Errorf("%s: the metadata is %s", kind, text(d.Meta))
		}
		other := newPeer(t)
		other.queue = p.queue
		other.send(amqp091.Publishing{Body: []byte("next")})
		if d := next(t, source); string(d.Body) != "next" {
			t.Errorf("%s: got %q, want the next message", kind, d.Body)
		}
	}
}
