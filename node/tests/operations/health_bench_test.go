package operations_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/statusapi"
)

// TestCostWith500Services times status requests on three nodes. A new revision invalidates the
// cached health, so the first request after each one includes an evaluation.
func TestCostWith500Services(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const count = 500
	first := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"network": "bench", "odb": "replicated"}})
	var code, definitions strings.Builder
	code.WriteString(`import { service } from "@signalbox/sdk";`)
	for i := range count {
		fmt.Fprintf(&code, `export const s%[1]d = service({ name: "s%[1]d", handle(ctx, input: any) { if (input.fail) throw new Error("boom"); return {}; } });`+"\n", i)
		fmt.Fprintf(&definitions, "---\n{kind: channel, name: c%[1]d, spec: {path: /s%[1]d, method: POST, service: s%[1]d}}\n---\n{kind: job, name: j%[1]d, spec: {service: s%[1]d, cron: '0 3 1 1 *'}}\n", i)
	}
	first.Deploy("many", code.String())
	first.Apply(definitions.String())
	nodes := join(t, first, "second", "third")
	for _, step := range []struct {
		name, body    string
		times, status int
	}{{"healthy", `{}`, 1, http.StatusOK}, {"failing", `{"fail":true}`, 2, http.StatusInternalServerError}} {
		for i := range count * len(nodes) {
			post(t, nodes[i%len(nodes)], step.times, fmt.Sprintf("/s%d", i/len(nodes)), step.body, step.status)
		}
		var fresh, cached []time.Duration
		var h *healthapi.ClusterHealth
		for i := range 21 {
			first.Apply(fmt.Sprintf("kind: alert\nname: disk\nspec: {condition: disk, enabled: false, description: %s %d}\n", step.name, i))
			for _, into := range []*[]time.Duration{&fresh, &cached} {
				begin := time.Now()
				h = kittest.Must(first.API.Call(t.Context(), statusapi.GetStatus, wire.None{}))(t).Health
				*into = append(*into, time.Since(begin))
			}
		}
		slices.Sort(fresh)
		slices.Sort(cached)
		t.Logf("%s: %d findings; the median status takes %v with an evaluation and %v without", step.name, len(h.Findings)+h.Omitted, fresh[10], cached[10])
		testkit.Within(t, "status with an evaluation, "+step.name, fresh[10], 250*time.Millisecond)
	}
}
