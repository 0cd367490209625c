package peer_test

import (
	"context"
	"errors"
	"net/http"
	"testing"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
)

// TestAskAll: each node answers for itself, and one that does not keeps no other from it.
func TestAskAll(t *testing.T) {
	t.Parallel()
	a := authority(t)
	all := func(string) bool { return true }
	one, two := newBox(t, a, all), newBox(t, a, all)
	two.serve(t)
	view := func(name, id, control string, state cluster.State) member.View {
		return member.View{Member: odb.Member{ID: id, Name: name, MemberReport: odb.MemberReport{Control: control}}, State: state, Local: name == "here"}
	}
	views := []member.View{
		view("here", one.id, "", cluster.Up), view("there", two.id, two.addr, cluster.Up), view("off", "off", two.addr, cluster.Down),
		view("another", "another", two.addr, cluster.Unknown),
	}
	client := peer.NewClient(one.cfg)
	t.Cleanup(client.Close)
	nodes := peer.NewNodes(client, func() []member.View { return views })
	got := peer.AskAll(t.Context(), nodes, "/who", nil, func(context.Context) (string, error) { return "myself", nil })
	if len(got) != len(views) {
		t.Fatalf("%d replies of %d nodes", len(got), len(views))
	}
	for i, want := range map[int]string{0: "myself", 1: two.id, 2: "", 3: ""} {
		if r := got[i]; r.Node.Name != views[i].Name || r.Answer != want || (r.Err == nil) != (want != "") {
			t.Errorf("%s answers %q, %v, not %q", r.Node.Name, r.Answer, r.Err, want)
		}
	}
	refused := peer.AskAll(t.Context(), nodes, "/no", struct{}{}, func(context.Context) (struct{}, error) { return struct{}{}, nil })
	if r, ok := errors.AsType[*peer.Refusal](refused[1].Err); !ok || r.Status != http.StatusConflict {
		t.Errorf("a refusal comes as %v", refused[1].Err)
	}
	if v, ok := nodes.View(two.id); !ok || v.Name != "there" {
		t.Errorf("by its id it is %q, %v", v.Name, ok)
	}
}
