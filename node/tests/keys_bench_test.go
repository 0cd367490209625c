package tests_test

import (
	"slices"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/messageapi"
)

func TestPaceWithBusinessKeys(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	p := upWith(t, kittest.Binary(t), orderMapping, `
- {kind: channel, name: plain, spec: {method: POST, path: /plain, service: order.map}}
- {kind: channel, name: keyed, spec: {method: POST, path: /keyed, service: order.map, track: {order: id, customer: customer.name}}}`)
	order := orderWithLines(20)
	postRate(t, p.Traffic, "/keyed", order, time.Second) // warms up the engine
	var ratios []float64
	for range 11 {
		plain, keyed := postRate(t, p.Traffic, "/plain", order, time.Second), postRate(t, p.Traffic, "/keyed", order, time.Second)
		found, err := p.API.Call(t.Context(), messageapi.MessageTimeline, messageapi.MessageTimelineInput{Key: "order=ORD-17"}) // also flushes the log
		if err != nil || len(found.Messages) == 0 || found.Scope.Lost > 0 {
			t.Fatalf("got %d messages in %+v: %v", len(found.Messages), found.Scope, err)
		}
		t.Logf("%.0f requests/s with two keys, %.0f without", keyed, plain)
		ratios = append(ratios, keyed/plain)
	}
	slices.Sort(ratios)
	cost := 100 * (1 - ratios[len(ratios)/2])
	testkit.Report(t, testkit.Measured("throughput lost to two business keys", cost, "%").AtMost(25).Target(15))
}
