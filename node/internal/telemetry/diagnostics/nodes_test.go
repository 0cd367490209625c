package diagnostics_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/internal/telemetry/diagnostics"
	"signalbox.internal/odb"
)

// TestNodes collects diagnostics from other nodes, including while one is unavailable.
func TestNodes(t *testing.T) {
	t.Parallel()
	var all []*diagnostics.Nodes
	nodes := peertest.New(t, "one", "two", "away")
	for _, n := range nodes {
		d := &diagnostics.Nodes{Nodes: n.Nodes, Local: &diagnostics.Process{
			Version: "of " + n.Name, Disk: func() string { return "" }, Metrics: func() prometheus.Gatherer { return prometheus.NewRegistry() },
		}}
		d.Handle(n.Mux)
		all = append(all, d)
	}
	nodes[2].Off.Store(true)
	for _, report := range all[0].CollectReports(t.Context(), diagnostics.System) {
		if isThere := report.Node != "away"; isThere != bytes.Contains(report.Text, []byte(`"version": "of `+report.Node)) || isThere == (report.Error != "") {
			t.Errorf("%s: %q, %s", report.Node, report.Error, report.Text)
		}
	}
	profile, err := all[0].Profile(t.Context(), "two", "heap", 0)
	if err != nil || !bytes.HasPrefix(profile, []byte{0x1f, 0x8b}) {
		t.Errorf("the profile has %d bytes, %v", len(profile), err)
	}
	for name, c := range map[string]struct {
		node, kind string
		d          time.Duration
		want       odb.ErrorKind
	}{
		"nobody":       {"three", "heap", 0, odb.NotFound},
		"away":         {"away", "heap", 0, odb.Unavailable},
		"for too long": {"one", "cpu", 2 * diagnostics.MaxProfileDuration, odb.Invalid},
		"no kind":      {"one", "dreams", 0, odb.Invalid},
	} {
		if _, err := all[0].Profile(t.Context(), c.node, c.kind, c.d); odb.KindOf(err) != c.want {
			t.Errorf("%s: %v, want the kind %v", name, err, c.want)
		}
	}
}
