package tests_test

import (
	"context"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/internal/ops/alerts"
	"signalbox.internal/node/internal/ops/autobackup"
	"signalbox.internal/node/internal/ops/demo"
	"signalbox.internal/node/internal/ops/flowmap"
	"signalbox.internal/node/internal/ops/health"
	"signalbox.internal/node/internal/ops/joining"
	"signalbox.internal/node/internal/ops/keysync"
	"signalbox.internal/node/internal/ops/rehearsal"
	"signalbox.internal/node/internal/ops/rejoin"
	"signalbox.internal/node/internal/ops/rolling"
	"signalbox.internal/node/internal/ops/tunnel"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/platform/certificates"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/oauth"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine/python"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/internal/runtime/jobs"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/runtime/pipeline/ledger"
	"signalbox.internal/node/internal/runtime/secrets"
	"signalbox.internal/node/internal/runtime/state"
	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/node/internal/storage/adoption"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/node/internal/storage/lastgood"
	"signalbox.internal/node/internal/storage/level"
	"signalbox.internal/node/internal/storage/link"
	"signalbox.internal/node/internal/storage/odbtime"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/node/internal/storage/reconcile"
	"signalbox.internal/node/internal/telemetry/accesslog"
	"signalbox.internal/node/internal/telemetry/audit"
	"signalbox.internal/node/internal/telemetry/logstore"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/internal/telemetry/otlp"
	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/node/internal/telemetry/timeseries"
	"signalbox.internal/node/internal/traffic/acme"
	"signalbox.internal/node/internal/traffic/channel"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/internal/traffic/floating"
	"signalbox.internal/node/internal/traffic/limits"
	"signalbox.internal/node/internal/traffic/mesh"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/resources"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// A node finds the roles of its parts by type assertion, which silently skips a mistyped method.
// These lists make that a compile error.
var (
	_ = []interface{ Run(context.Context) error }{
		(*access.Manager)(nil), (*alerts.Manager)(nil), (*audit.Writer)(nil), (*certificates.Manager)(nil), (*channel.Manager)(nil), (*cluster.Renewal)(nil),
		(*consumer.Manager)(nil), (*datadir.Folder)(nil), (*deadletter.Store)(nil), (*demo.Demo)(nil), (*deploy.Watcher)(nil),
		(*floating.Floating)(nil), (*flowmap.Counter)(nil), (*health.Monitor)(nil), (*timeseries.Archive)(nil), (*jobs.Schedule)(nil),
		joining.Announcer{},
		(*adoption.Manager)(nil),
		(*oauth.Manager)(nil),
		(*outcomes.Store)(nil), (*secrets.Manager)(nil), (*ledger.Ledger)(nil),
		(*keysync.Gossip)(nil), (*keysync.Replacement)(nil), (*keysync.Secrets)(nil), (*kv.Store)(nil),
		(*lastgood.Cache)(nil), (*link.Link)(nil), (*odbtime.Follower)(nil), (*logstore.Store)(nil), (*member.Roster)(nil), (*mesh.Mesh)(nil),
		(*messagelog.Log)(nil), (*otlp.Exporter)(nil), (*outgoing.Manager)(nil), (*quickjs.Engine)(nil), (*raftgroup.Group)(nil), (*rejoin.Manager)(nil),
		(*reconcile.Reconciler)(nil), (*rehearsal.Manager)(nil),
		resources.HeapTuner{},
		(*rolling.Restarts)(nil), (*rolling.Upgrades)(nil), (*security.Manager)(nil), (*state.State)(nil),
		(*stats.Recorder)(nil), (*topics.Manager)(nil), (*workflow.Runner)(nil),
	}
	_ = []reconcile.Manager{
		(*outcomes.Store)(nil), (*ledger.Ledger)(nil),
		(*accesslog.Log)(nil), (*certificates.Manager)(nil), (*channel.Manager)(nil), (*consumer.Manager)(nil), (*deadletter.Store)(nil),
		(*deploy.Manager)(nil), (*jobs.Schedule)(nil), (*kv.Store)(nil), (*limits.Manager)(nil), (*logstore.Store)(nil),
		(*messagelog.Log)(nil), (*oauth.Manager)(nil), (*otlp.Exporter)(nil), (*outgoing.Manager)(nil), (*security.Manager)(nil),
		(*state.State)(nil), (*topics.Manager)(nil), (*workflow.Runner)(nil),
	}
	_ = []interface{ Problems() []odb.Problem }{
		(*certificates.Manager)(nil), (*consumer.Manager)(nil), (*datadir.Folder)(nil), (*deadletter.Store)(nil), (*floating.Floating)(nil),
		(*jobs.Schedule)(nil), (*kv.Store)(nil), (*mesh.Mesh)(nil), (*messagelog.Log)(nil), (*otlp.Exporter)(nil),
		(*odbtime.Follower)(nil), (*outgoing.Manager)(nil), (*reconcile.Reconciler)(nil), (*security.Manager)(nil), (*topics.Manager)(nil),
		(*raftgroup.Group)(nil), (*rejoin.Manager)(nil), (*member.Roster)(nil),
	}
	_ interface {
		reconcile.Manager
		prometheus.Collector
		Run(context.Context) error
	} = (*autobackup.Manager)(nil)
	_ interface {
		reconcile.Manager
		prometheus.Collector
		Run(context.Context) error
	} = (*acme.Manager)(nil)
	_ interface {
		reconcile.Manager
		prometheus.Collector
		Run(context.Context) error
		Problems() []odb.Problem
	} = (*tunnel.Manager)(nil)
	_ interface {
		Run(context.Context) error
		Problems() []odb.Problem
	} = health.Clock{}
	_ interface {
		reconcile.Manager
		Run(context.Context) error
	} = (*level.Watch)(nil)
	_ = []trace.Sink{
		(*flowmap.Counter)(nil), (*health.Monitor)(nil), (*messagelog.Log)(nil), (*otlp.Exporter)(nil),
	}
	_ = []prometheus.Collector{
		(*accesslog.Log)(nil), (*alerts.Manager)(nil), (*certificates.Manager)(nil), (*channel.Manager)(nil), (*consumer.Manager)(nil),
		(*deadletter.Store)(nil), (*health.Monitor)(nil), (*timeseries.Archive)(nil), (*jobs.Schedule)(nil), (*kv.Store)(nil),
		(*logstore.Store)(nil), (*messagelog.Log)(nil), (*oauth.Manager)(nil), (*otlp.Exporter)(nil), (*python.Engine)(nil),
		(*state.State)(nil), stats.Refusals(nil), (*ledger.Ledger)(nil),
		stats.Spool{},
		(*topics.Manager)(nil),
	}
)

func TestEveryPartHasAnAssertion(t *testing.T) {
	find := func(file, pattern string) string {
		text, err := os.ReadFile(file)
		match := regexp.MustCompile(pattern).FindSubmatch(text)
		if match == nil {
			t.Fatalf("%s does not match %s (read error: %v)", file, pattern, err)
		}
		return string(match[1])
	}
	assertions := find("parts_test.go", `(?s)\nvar \((.*?)\n\)`)
	list := find("../parts.go", `(?s)\) parts\(\) \[\]any \{(.*?)\n\}`)
	// A part is a field of the node, or a value of another package's type.
	parts := regexp.MustCompile(`(?:\t|, )(?:n\.(\w+)[,)]|(\w+\.[A-Z]\w*)[{(])`).FindAllStringSubmatch(list, -1)
	if len(parts) == 0 {
		t.Fatal("found no parts in node/parts.go")
	}
	for _, part := range parts {
		name := part[2]
		if field := part[1]; field != "" {
			name = "(" + find("../node.go", `\n\t`+field+` +(\*\S+)`) + ")"
		}
		if !strings.Contains(assertions, name) {
			t.Errorf("add the part %s to the list of each interface that it must implement", name)
		}
	}
}

// Managers apply a configuration, and sinks receive an exchange, in the order of the list.
func TestOrderOfParts(t *testing.T) {
	text, err := os.ReadFile("../parts.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, rule := range []struct{ first, later, reason string }{
		{"n.secrets,", "n.messages, n.traces, n.health, n.edges,", "it masks an exchange for the other sinks"},
		{"n.messages,", "n.channels, n.intake, n.schedule,", "a new source's first message must be redacted and have its business keys"},
	} {
		_, rest, _ := strings.Cut(string(text), rule.first)
		rest, _, _ = strings.Cut(rest, "return list")
		for later := range strings.FieldsSeq(rule.later) {
			if !strings.Contains(rest, later) {
				t.Errorf("list %s before %s because %s", rule.first, later, rule.reason)
			}
		}
	}
}
