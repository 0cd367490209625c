package integration_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire/rehearsalapi"
)

// TestRehearsalSpeed measures a rehearsal of an integration, from the request until its result.
func TestRehearsalSpeed(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const messages = 1000
	s := newSite(t)
	s.connectPartner()
	s.Apply(countries)
	s.deploy("rehearsed", "samples: 100", fmt.Sprint("samples: ", messages))
	for i := range messages {
		const order = `{"id": %d, "price": 10.25, "qty": 2, "country": "PL", "at": "2027-03-01T23:30:00Z", "note": %q}`
		s.sendTo(s.Node, "/orders", fmt.Sprintf(order, i, strings.Repeat("x", 1900)))
	}
	s.awaitSamples(s.ordersChange("args: [price, 2]", "args: [price, 3]"), "orders", messages)
	change := s.ordersChange("args: [price, 2]", "args: [price, 1]")
	var r rehearsalapi.Rehearsal
	start := time.Now()
	cpu := s.nodeCPU(func() { r = s.rehearse(change) })
	took := time.Since(start)
	t.Logf("%.2f s of CPU time, including the partner's", cpu)
	s.wantRehearsal(r, rehearsalapi.VerdictDifferent, rehearsalapi.Counts{Different: messages})
	testkit.Within(t, "rehearsing 1,000 messages of 2 kB", took, 5*time.Second)
}
