package amqp_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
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
	const huge = 20 << 20
	p.send(amqp091.Publishing{Body: make([]byte, huge)}, amqp091.Publishing{Body: make([]byte, 2<<20)},
		compressed(make([]byte, huge)), amqp091.Publishing{ContentEncoding: "gzip", Body: []byte("plain")}, compressed([]byte("small")))
	source := must(receive(t, open(t, nil), spec{"amqp": spec{"queue": p.queue}}))(t)
	for i, want := range []struct {
		code string
		size int
	}{{service.CodeTooLarge, 0}, {service.CodeTooLarge, 2 << 20}, {service.CodeTooLarge, 0}, {service.CodeGzip, 5}, {"", 5}} {
		d := next(t, source)
		if code := d.Fault.Fault().Code; code != want.code || len(d.Body) != want.size {
			t.Errorf("message %d has the fault %q and %d bytes, want %+v", i, code, len(d.Body), want)
		}
		check(t, d.Settle(t.Context(), connector.Dead, []byte("{}")))
	}
	if got := len(dead.get(true).Body); got != huge {
		t.Errorf("the dead-letter exchange received %d bytes, want %d", got, huge)
	}
}
