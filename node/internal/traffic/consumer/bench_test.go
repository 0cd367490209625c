package consumer_test

import (
	"context"
	"fmt"
	"strconv"
	"sync/atomic"
	"testing"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// firehose is a source that costs almost nothing.
type firehose struct {
	broker
	keys, total, sent int
	settled           atomic.Int64
	done              chan struct{}
	settle            func(context.Context, connector.Verdict, []byte) error
}

var benchBody = []byte(`{"sensor":"boiler-7","celsius":81.5,"at":"2026-01-01T00:00:00Z"}`)

func (f *firehose) Open(*odb.OutgoingSpec, connector.Host) (connector.Link, error) { return f, nil }
func (*firehose) Prefetch() int                                                    { return 256 }

func (f *firehose) Receive(context.Context, connector.Subscription) (connector.Source, error) {
	return f, nil
}

func (f *firehose) Next(ctx context.Context) (*connector.Delivery, error) {
	if f.sent++; f.sent > f.total {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	d := &connector.Delivery{ID: "id", Type: "application/json", Body: benchBody, Settle: f.settle}
	if f.keys > 0 {
		d.Key = strconv.Itoa(f.sent % f.keys)
	}
	return d, nil
}

type noop struct{ handler }

func (*noop) Handle(context.Context, *service.Call) ([]byte, error) { return nil, nil }

type discard struct{}

func (discard) Take(*trace.Exchange) {}

// BenchmarkRunner measures the path of a message from Next to Settle, with an empty Go service.
func BenchmarkRunner(b *testing.B) {
	for _, c := range []struct{ workers, keys int }{{1, 0}, {16, 0}, {16, 64}} {
		b.Run(fmt.Sprintf("workers=%d/keys=%d", c.workers, c.keys), func(b *testing.B) {
			f := &firehose{keys: c.keys, total: b.N, done: make(chan struct{})}
			f.settle = func(context.Context, connector.Verdict, []byte) error {
				if f.settled.Add(1) == int64(b.N) {
					close(f.done)
				}
				return nil
			}
			b.ReportAllocs()
			run(b, "n", newStore("n"), f, &noop{}, fmt.Sprintf(`,"max_in_flight":%d`, c.workers), func(cfg *consumer.Config) { cfg.Tracer = trace.New(discard{}) })
			b.ResetTimer()
			<-f.done
			b.StopTimer()
		})
	}
}
