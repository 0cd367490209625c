package clusterview

import (
	"context"
	"fmt"
	"reflect"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
)

// Who hears whom in one direction only is not connected.
func TestParts(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		hears map[string]map[string]bool
		want  string
	}{
		"nobody":      {nil, "[]"},
		"one":         {map[string]map[string]bool{"a": {}}, "[[a]]"},
		"through b":   {map[string]map[string]bool{"a": {"b": true}, "b": {"a": true, "c": true}, "c": {"b": true}}, "[[a b c]]"},
		"one way":     {map[string]map[string]bool{"a": {"b": true}, "b": {}}, "[[a] [b]]"},
		"two and two": {map[string]map[string]bool{"d": {"b": true}, "b": {"d": true}, "a": {"c": true}, "c": {"a": true}}, "[[a c] [b d]]"},
	} {
		if got := fmt.Sprint(parts(tc.hears)); got != tc.want {
			t.Errorf("%s: the parts are %s, want %s", name, got, tc.want)
		}
	}
}

// The worst state counts, and of equal ones that which began first.
func TestMergeConnections(t *testing.T) {
	t.Parallel()
	now := time.Now()
	conn := func(name, state string, age time.Duration) connectionapi.Connection {
		return connectionapi.Connection{Name: name, Enabled: true, State: state, Since: now.Add(-age)}
	}
	got := mergeConnections([]connectionsOf{
		{"two", []connectionapi.Connection{conn("crm", "down", time.Minute), conn("bank", "up", time.Minute)}},
		{"one", []connectionapi.Connection{conn("crm", "down", time.Hour), conn("bank", "up", time.Hour), conn("alone", "unknown", 0)}},
		{"three", []connectionapi.Connection{conn("crm", "up", 2*time.Hour), conn("bank", "unknown", 2*time.Hour)}},
	})
	crm := conn("crm", "down", time.Hour)
	crm.DownOn = []string{"one", "two"}
	if want := []connectionapi.Connection{conn("alone", "unknown", 0), conn("bank", "up", time.Hour), crm}; !reflect.DeepEqual(got, want) {
		t.Errorf("together they are %+v, want %+v", got, want)
	}
	if d := down(got); len(d) != 1 || d[0].Name != "crm" {
		t.Errorf("down are %+v", d)
	}
}

// Figures come from all nodes that answer, and those that are missing are named.
func TestGather(t *testing.T) {
	t.Parallel()
	nodes := peertest.New(t, "one", "two", "three", "off")
	nodes[3].Off.Store(true)
	nodes[1].Mux.HandleFunc("GET /requests", peer.Tell(func(context.Context) stats.Recent { return stats.Recent{Seconds: 60, Counts: stats.Counts{Count: 5}} }))
	own := func(context.Context) stats.Recent { return stats.Recent{Counts: stats.Counts{Count: 2}} }
	testkit.Succeeds(t, func() error { // a slow node misses the deadline of one round
		got, coverage := gather(t.Context(), nodes[0].Nodes, "/requests", own)
		if len(got) != 2 || got[0].Count+got[1].Count != 7 {
			return fmt.Errorf("figures are %+v", got)
		}
		if want := (api.Coverage{Nodes: 2, Of: 4, Missing: []string{"three", "off"}}); !reflect.DeepEqual(coverage, want) {
			return fmt.Errorf("they cover %+v, want %+v", coverage, want)
		}
		return nil
	})
}

// A node says itself whether its traffic port speaks TLS; the lease says who leads.
func TestDescribe(t *testing.T) {
	t.Parallel()
	c := New(Config{Self: Self{Traffic: "http://192.0.2.1:80"}, Leader: func() (string, int64) { return "two", 7 }})
	v := member.View{Member: odb.Member{Name: "two", MemberReport: odb.MemberReport{Traffic: "192.0.2.2:443"}}}
	for said, want := range map[string]string{"https": "https://192.0.2.2:443", "": "http://192.0.2.2:443"} {
		if got := c.describe(peer.Reply[hello]{Node: v, Answer: hello{Scheme: said}}).Traffic; got != want {
			t.Errorf("of a node that says %q: %s, want %s", said, got, want)
		}
	}
	if n := c.describe(peer.Reply[hello]{Node: v}); !n.Leader || n.Term != 7 {
		t.Errorf("the leader is shown as %+v", n)
	}
}

// Only the node that is meant takes the ODB for its own.
func TestRescueODB(t *testing.T) {
	t.Parallel()
	rescued := func(context.Context, bool) (placementapi.RescuedODB, error) {
		return placementapi.RescuedODB{Node: "one"}, nil
	}
	c := New(Config{Self: Self{Name: "one", ID: "1"}, ODB: ODB{Rescue: rescued, Health: func() (time.Time, error) { return time.Time{}, nil }}})
	if _, err := c.RescueODB(t.Context(), "two", false); odb.KindOf(err) != odb.Conflict || err == nil {
		t.Errorf("another one does it: %v", err)
	}
	if done, err := c.RescueODB(t.Context(), "one", false); err != nil || done.Node != "one" {
		t.Errorf("%+v, %v", done, err)
	}
}
