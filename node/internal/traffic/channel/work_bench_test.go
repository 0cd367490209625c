package channel_test

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

// TestCostOfCountingWork compares the time to list one call with the time per request of the fastest channel,
// both on all cores. The difference between two throughputs would vary by more than the bound.
func TestCostOfCountingWork(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	price, err := sdk.Func("price", func(_ *sdk.Ctx, in *priceIn) (*priceOut, error) {
		return &priceOut{SKU: in.SKU, Total: 3 * in.Quantity}, nil
	})
	m, err := sdk.NewModule("shop", []service.Service{price}, err)
	if err != nil {
		t.Fatal(err)
	}
	c := newChain(t, m, define("channel", "price", `{"method":"POST","path":"/price","service":"price"}`))
	request := []byte("POST /price HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 27\r\n\r\n" + `{"sku":"4711","quantity":2}`)
	nanoseconds := func(measure func(*testing.B)) func() float64 {
		return func() float64 {
			r := testing.Benchmark(measure)
			if r.N == 0 {
				t.Fatal("the benchmark failed")
			}
			return float64(r.T) / float64(r.N)
		}
	}
	serve := func(b *testing.B) { b.Helper(); load(b, c.balancer, request, []byte(`{"sku":"4711","total":6}`)) }
	var work service.Work
	count := func(b *testing.B) {
		b.Helper()
		b.RunParallel(func(pb *testing.PB) {
			for task := new(service.Task); pb.Next(); {
				*task = service.Task{Kind: base.WorkRequest, Service: "price", Live: true}
				work.Begin(task).End()
			}
		})
	}
	serving, counting := testkit.Medians(3, nanoseconds(serve), nanoseconds(count))
	testkit.Report(t, testkit.Measured("counting running work, as a share of an HTTP request", 100*counting/serving, "%").Under(2))
}
