package kafka_test

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

type order struct {
	ID   int    `json:"id"`
	Note string `json:"note"`
}

// Both consumers are group members that decode each 1 kB record and commit once per second.
func TestThroughput(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const count = 100_000
	c := newCluster(t, 8)
	value, records := []byte(text(order{1, strings.Repeat("x", 1000)})), make([]*kgo.Record, count)
	for i := range records {
		records[i] = &kgo.Record{Key: []byte(strconv.Itoa(i % 1000)), Value: value}
	}
	// Repeated text would compress unrealistically well.
	check(t, c.client(kgo.ProducerBatchCompression(kgo.NoCompression())).ProduceSync(t.Context(), records...).FirstErr())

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
	n.Apply("kind: outgoing\nname: broker\nspec: " + text(c.connection(nil, nil)))

	var bare, channel []time.Duration
	for round := range 3 {
		consumer := c.client(kgo.ConsumerGroup(fmt.Sprint("bare", round)), kgo.ConsumeTopics(topic),
			kgo.AutoCommitInterval(time.Second), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
		for len(took) == 0 {
			fetches := consumer.PollFetches(t.Context())
			check(t, fetches.Err())
			for r := range fetches.RecordsAll() {
				if err := json.Unmarshal(r.Value, new(order)); err != nil {
					t.Fatal(err)
				}
				handle()
			}
		}
		bare = append(bare, <-took)
		consumer.Close()
		n.Apply(fmt.Sprintf("kind: channel\nname: in%d\nspec: %s", round, text(spec{
			"transport": "kafka", "connection": "broker", "service": "orders.handle", "max_in_flight": 8,
			"kafka": spec{"topics": []string{topic}, "from": "oldest", "prefetch": 256},
		})))
		channel = append(channel, <-took)
	}
	theirs, ours := testkit.Median(bare), testkit.Median(channel)
	testkit.Report(t, testkit.Measured("Kafka through a Go service", count/ours.Seconds(), "/s").Against("bare consumer", count/theirs.Seconds()).AtLeast(0.45).Target(0.6))
}

func BenchmarkPublish(b *testing.B) {
	box := newCluster(b, 8).open(nil, nil)
	args := record(`"json":` + text(order{1, strings.Repeat("x", 1000)}))
	b.SetParallelism(32)
	b.ResetTimer()
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			if _, err := box.Do(b.Context(), "kafka.publish", args); err != nil {
				b.Error(err)
			}
		}
	})
}
