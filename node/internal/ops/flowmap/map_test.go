package flowmap

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/flowapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

func snapshotOf(t *testing.T, updated time.Time) *odb.Snapshot {
	t.Helper()
	defs := []odb.Definition{
		{Kind: "service", Name: "router", Spec: []byte(`{"engine":"go"}`), Updated: updated},
		{Kind: "outgoing", Name: "erp", Spec: []byte(`{"type":"http","url":"https://erp.example"}`)},
		{Kind: "channel", Name: "billing", Spec: []byte(`{"transport":"topic","topic":{"name":"orders"},"service":"router"}`)},
	}
	snap, err := odb.NewSnapshot(1, defs)
	if err != nil {
		t.Fatal(err)
	}
	return snap
}

func TestWhichObservedEdgesAreShown(t *testing.T) {
	t.Parallel()
	deployed := time.Now()
	for name, c := range map[string]struct {
		to      string
		traffic flowapi.FlowTraffic
		want    bool
	}{
		"recent calls":                     {"erp", flowapi.FlowTraffic{Count: 1, LastCall: deployed.Add(-time.Second)}, true},
		"idle":                             {"erp", flowapi.FlowTraffic{LastCall: deployed.Add(time.Hour)}, true},
		"idle since before the deployment": {"erp", flowapi.FlowTraffic{LastCall: deployed.Add(-time.Hour)}, false},
		"recent calls of an unknown name":  {"gone", flowapi.FlowTraffic{Count: 1, LastCall: deployed.Add(time.Hour)}, true},
		"idle, and the target was deleted": {"gone", flowapi.FlowTraffic{LastCall: deployed.Add(time.Hour)}, false},
	} {
		_, edges := build(snapshotOf(t, deployed), service.NewRegistry(), map[key]flowapi.FlowTraffic{{connectionCall, "router", c.to}: c.traffic}, nil)
		if got := slices.ContainsFunc(edges, func(e flowapi.FlowEdge) bool { return e.To == "outgoing/"+c.to }); got != c.want {
			t.Errorf("%s: shown is %t, want %t", name, got, c.want)
		}
	}
}

func TestMapWithoutAPeerAndTheODB(t *testing.T) {
	t.Parallel()
	snap, counter := snapshotOf(t, time.Now()), NewCounter()
	counter.ServiceUsed("router", "http", "erp", 0)
	flow := New(Config{
		Counter: counter, Nodes: peertest.New(t, "new", "old")[0].Nodes, Services: service.NewRegistry(), Snapshot: func() *odb.Snapshot { return snap },
		Subscriptions: func(context.Context) ([]topicapi.Subscription, error) {
			return nil, errors.New("the ODB is unavailable")
		},
		Consumers: func(context.Context) channelapi.Consumers {
			status := channelapi.ChannelStatus{Channel: "billing", Backlog: &channelapi.ChannelBacklog{Messages: 7}}
			return channelapi.Consumers{Channels: []channelapi.ChannelSummary{{ChannelStatus: status}}}
		},
	}).Flow(t.Context())
	if c := flow.Coverage; c.Nodes != 1 || c.Of != 2 || !slices.Equal(c.Missing, []string{"old"}) {
		t.Errorf("coverage is %+v, want 1 of 2 without old", c)
	}
	if e := flow.Edges; len(e) != 3 || e[1].Count != 1 || e[2].Backlog == nil || *e[2].Backlog != 7 {
		t.Errorf("edges are %+v, want three, with the local call and the consumer's backlog", e)
	}
}
