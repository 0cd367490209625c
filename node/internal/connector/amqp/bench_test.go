package amqp_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	amqp091 "github.com/rabbitmq/amqp091-go"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

type order struct {
	ID   int    `json:"id"`
	Note string `json:"note"`
}

// Both consumers decode each 1 kB message and acknowledge it individually, with the same prefetch.
func TestThroughput(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const count, prefetch = 30_000, 256
	message := amqp091.Publishing{MessageId: "order", ContentType: "application/json", Body: []byte(text(order{1, strings.Repeat("x", 1000)}))}
	filled := func() *peer {
		p := newPeer(t).declare(nil)
		p.send(slices.Repeat([]amqp091.Publishing{message}, count)...)
		return p
	}
	var seen atomic.Int64
	var start time.Time
	took := make(chan time.Duration, 1)
	handle := func() {
		switch seen.Add(1) % count {
		case 1:
			start = time.Now()
		case 0:
			took <- time.Since(start)
		}
	}
	handler, err := sdk.Func("orders.handle", func(*sdk.Ctx, *order) (*struct{}, error) { handle(); return &struct{}{}, nil })
	n := nodetest.Start(t, nodetest.Options{Compiled: []service.Module{must(sdk.NewModule("orders", []service.Service{handler}, err))(t)}})
	n.Apply("kind: outgoing\nname: broker\nspec: " + text(connectionSpec(rabbit(t), nil)))

	var bare, channel []time.Duration
	for round := range 3 {
		p := filled()
		check(t, p.Qos(prefetch, 0, false))
		deliveries := must(p.Consume(p.queue, "", false, false, false, false, nil))(t)
		for range count {
			d := <-deliveries
			check(t, json.Unmarshal(d.Body, new(order)))
			handle()
			check(t, d.Ack(false))
		}
		bare = append(bare, <-took)
		n.Apply(fmt.Sprintf("kind: channel\nname: in%d\nspec: %s", round, text(spec{
			"transport": "amqp", "connection": "broker", "service": "orders.handle", "max_in_flight": 8,
			"amqp": spec{"queue": filled().queue, "prefetch": prefetch},
		})))
		channel = append(channel, <-took)
	}
	theirs, ours := testkit.Median(bare), testkit.Median(channel)
	testkit.Report(t, testkit.Measured("AMQP through a Go service", count/ours.Seconds(), "/s").Against("bare consumer", count/theirs.Seconds()).AtLeast(0.6))
}

func BenchmarkPublish(b *testing.B) {
	p, box := newPeer(b).declare(amqp091.Table{"x-max-length": int64(1000)}), open(b, nil)
	args := to(p.queue, `,"json":`+text(order{1, strings.Repeat("x", 1000)}))
	b.SetParallelism(32)
	b.ResetTimer()
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			if _, err := box.Do(b.Context(), "amqp.publish", args); err != nil {
				b.Error(err)
			}
		}
	})
}
