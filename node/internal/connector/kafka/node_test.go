package kafka_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/statusapi"
)

const forwardCode = `import { service } from "@signalbox/sdk";
export const forward = service({ name: "orders.forward", handle(ctx, json) { ctx.conn.http("sink").post("/", { json }); } });`

// site is a cluster whose channels forward numbered records to an HTTP server.
type site struct {
	*cluster
	api  *client.Client
	sent int

	mu       sync.Mutex
	received []int
}

// newSite starts a broker that deletes the offsets of an empty group after two seconds.
func newSite(t *testing.T, partitions int32, admin *client.Client) *site {
	t.Helper()
	retention := kfake.BrokerConfigs(map[string]string{"offset.retention.ms": "2000", "offsets.retention.check.interval.ms": "100"})
	s := &site{cluster: newCluster(t, partitions, retention), api: admin}
	sink := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPost { // a health check
			return
		}
		var record struct{ N int }
		if err := json.NewDecoder(r.Body).Decode(&record); err != nil {
			t.Error(err)
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.received = append(s.received, record.N)
	}))
	t.Cleanup(sink.Close)
	s.apply("outgoing", "sink", connectortest.HTTPSpec(sink.URL, ""))
	s.apply("outgoing", "broker", text(s.connection(nil, nil)))
	code := api.NewPackage("orders", map[string][]byte{"main.ts": []byte(forwardCode)})
	must(admin.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{code}})))(t)
	return s
}

func (s *site) apply(kind, name, spec string) {
	s.t.Helper()
	document := projectapi.Document{Name: "test.yaml", Text: fmt.Sprintf("kind: %s\nname: %s\nspec: %s", kind, name, spec)}
	must(s.api.Call(s.t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{document}})))(s.t)
}

// setChannel defines a channel with the default start position.
func (s *site) setChannel(name string, more spec) {
	s.t.Helper()
	channel := spec{
		"transport": "kafka", "connection": "broker", "service": "orders.forward", "body": "json",
		"kafka": spec{"topics": []string{topic}, "commit_every": "50ms", "session_timeout": "12s"},
	}
	maps.Copy(channel, more)
	s.apply("channel", name, text(channel))
}

// send publishes the next number to each of the partitions.
func (s *site) send(partitions ...int32) {
	s.t.Helper()
	for _, p := range partitions {
		s.produce(p, text(spec{"n": s.sent}))
		s.sent++
	}
}

func (s *site) awaitMembers(name string, members int) {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error { return s.balanced(name, members) })
}

// awaitAll waits until the server has received every number once, and the group has committed that.
func (s *site) awaitAll(name string) {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		s.mu.Lock()
		defer s.mu.Unlock()
		got := slices.Sorted(slices.Values(s.received))
		if len(got) != s.sent || len(slices.Compact(slices.Clone(got))) != s.sent || got[0] != 0 {
			return fmt.Errorf("the server has received %v, want each number below %d once", got, s.sent)
		}
		for _, p := range s.PartitionInfos(topic) {
			if offset := s.offset(name, p.Partition); offset != p.HighWatermark {
				return fmt.Errorf("the offset in partition %d is %d, want %d", p.Partition, offset, p.HighWatermark)
			}
		}
		return nil
	})
}

func (s *site) awaitExpiry(name string) {
	s.t.Helper()
	testkit.Eventually(s.t, "the offsets expire", func() bool { return s.offset(name, 0) < 0 })
}

// awaitGaps waits until exactly these channels have a finding, each with a part of its detail.
func (s *site) awaitGaps(want map[string]string) {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		got := map[string]string{}
		for _, f := range must(s.api.Call(s.t.Context(), statusapi.GetStatus, wire.None{}))(s.t).Health.Findings {
			if f.Condition == healthapi.ConditionMessagesLost {
				got[f.Name] = f.Detail
			}
		}
		if !maps.EqualFunc(got, want, strings.Contains) {
			return fmt.Errorf("the gaps are %q, want %q", got, want)
		}
		return nil
	})
}

func TestNodeResumesWhatTheBrokerForgets(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"odb": "replicated"}})
	s := newSite(t, 1, n.API)
	whileStopped := func(change func()) {
		check(t, n.Stop())
		change()
		n = nodetest.Start(t, nodetest.Options{Dir: n.Dir})
		s.api = n.API
	}
	s.produce(0, `{"n":-1}`) // precedes the channel
	s.setChannel(group, spec{"enabled": false})
	s.setChannel(group, nil)
	s.awaitMembers(group, 1)
	s.send(0)
	s.awaitAll(group)

	whileStopped(func() {
		s.grow(3)
		s.send(0, 1, 2)
		s.awaitExpiry(group)
	})
	s.awaitAll(group)

	s.setChannel(group, spec{"enabled": false})
	s.awaitExpiry(group)
	s.send(0, 2)
	must(s.api.RenameDefinition(t.Context(), must(s.api.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "channel", Name: group}))(t), definitionapi.RenameDefinition{Name: "renamed"}))(t)
	s.setChannel("renamed", nil)
	s.awaitAll("renamed")
	s.awaitGaps(nil)

	whileStopped(func() {
		s.recreateTopic()
		s.send(0, 0)
	})
	s.awaitAll("renamed")
	gap := map[string]string{"renamed": "topic orders was recreated"}
	s.awaitGaps(gap)
	whileStopped(func() {})
	s.awaitGaps(gap)

	must(s.api.DeleteDefinition(t.Context(), must(s.api.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "channel", Name: "renamed"}))(t), ""))(t)
	s.awaitExpiry("renamed")
	s.setChannel("renamed", nil)
	s.awaitAll("renamed")
	s.awaitGaps(nil)
}

func TestRestoredNodeResumes(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	t.Parallel()
	const phrase = "a passphrase for this backup"
	n := nodetest.Start(t, nodetest.Options{})
	s := newSite(t, 1, n.API)
	s.setChannel(group, nil)
	s.awaitMembers(group, 1)
	s.send(0)
	s.awaitAll(group)
	s.setChannel(group, spec{"enabled": false})
	s.awaitExpiry(group)
	var backup bytes.Buffer
	must(n.API.Backup(t.Context(), phrase, &backup))(t)
	check(t, n.Stop())
	s.send(0, 0)

	file, dir := filepath.Join(t.TempDir(), "site.sbx"), filepath.Join(t.TempDir(), "node")
	check(t, os.WriteFile(file, backup.Bytes(), 0o600))
	ports := map[string]string{"traffic": "127.0.0.1:0", "control": "127.0.0.1:0"}
	must(recovery.Restore(t.Context(), recovery.RestoreConfig{File: file, Passphrase: phrase, Dir: dir, Values: ports}))(t)
	s.api = nodetest.Start(t, nodetest.Options{Dir: dir}).API
	s.setChannel(group, nil)
	s.awaitAll(group)
	s.awaitGaps(nil)
}

// beforeStoredPositions is the last release that has its positions only in the consumer group.
const beforeStoredPositions = "e047736"

func TestUpgradeAdoptsOffsets(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	testkit.NoRerun(t)
	var builder nodetest.Builder
	t.Cleanup(builder.Remove)
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: testkit.BinaryOf(t, beforeStoredPositions), Older: true, Nodes: 2})
	first, second := f.Boxes[0], f.Boxes[1]
	s := newSite(t, 2, second.API)
	s.setChannel("paused", nil)
	s.awaitMembers("paused", 2)
	s.setChannel("paused", spec{"enabled": false})
	s.awaitExpiry("paused")
	s.setChannel(group, nil)
	s.awaitMembers(group, 2)

	f.Upgrade(builder.Binary(t))
	check(t, second.Stop())
	check(t, first.Stop())
	f.Start(first, second)
	s.api = first.API
	s.awaitMembers(group, 2)
	s.send(0, 1)
	s.awaitAll(group)

	check(t, second.Stop())
	check(t, first.Stop())
	s.send(0, 1)
	s.awaitExpiry(group)
	f.Start(first, second)
	s.api = first.API
	s.awaitAll(group)
	s.awaitGaps(nil)

	s.setChannel("new", nil)
	s.awaitMembers("new", 2)
	s.setChannel("paused", nil)
	s.awaitGaps(map[string]string{"paused": "after an upgrade"})
}
