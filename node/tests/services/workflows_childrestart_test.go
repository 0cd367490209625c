package services_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

func TestChildrenThroughARollingRestart(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	const children = 200
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: currentBinary(t), Nodes: 3})
	r := &rig{nodeOf(t, f.Boxes[0]), &partner{next: map[string][]http.HandlerFunc{}}}
	server := httptest.NewServer(r.partner)
	t.Cleanup(server.Close)
	r.Apply(fmt.Sprintf("kind: outgoing\nname: partner\nspec: {allow: [127.0.0.0/8], url: %q}", server.URL))
	r.Deploy("shop", steps)
	r.Deploy("flows", `import { workflow } from "@signalbox/sdk";
export const item = workflow({ name: "item", concurrency: 4, run(w, n) {
  w.step("reserve", "shop.reserve", n);
  w.sleep(n * 100 + "ms");
  w.step("charge", "shop.charge", n);
  return n;
} });
export const flow = workflow({ name: "flow", id: (o) => o.no, run(w, o) {
  const results = w.parallel(Array.from({ length: o.children }, (_, input) => ({ name: "item", workflow: item, input })));
  w.step("ship", "shop.ship", results.reduce((a, b) => a + b));
} });`)
	r.text(r.API.Invoke(t.Context(), "flow", fmt.Appendf(nil, `{"no":"1","children":%d}`, children), ""))
	for i, b := range f.Boxes {
		testkit.Eventually(t, "the children advance", func() bool { return len(r.received()) > i*children/2 })
		r.text(nil, b.Stop())
		b.Start()
	}
	r.Node = nodeOf(t, f.Boxes[0])
	if run := r.await("1", "done"); len(run.Children) != children {
		t.Errorf("got %d children, want %d", len(run.Children), children)
	}
	all, effects := r.received(), map[string]bool{}
	for _, q := range all {
		effects[q.name+q.body] = true
	}
	last := all[len(all)-1]
	if len(all) != 2*children+1 || len(effects) != len(all) || last.name != "ship" || last.body != fmt.Sprint(children*(children-1)/2) {
		t.Errorf("the partner received %d requests, %d distinct ones, and last %+v; want each once, and then the sum", len(all), len(effects), last)
	}
}
