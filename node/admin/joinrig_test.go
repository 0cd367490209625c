package admin_test

import (
	"context"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/ops/keyrotation/keyadmin"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/logapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/restartapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/supportapi"
	"signalbox.internal/node/wire/timeseriesapi"
	"signalbox.internal/odb"
)

// The rig is a cluster of one node, to which no box can join; how nodes come
// together is tested with whole nodes.

func (b *box) Commit(context.Context, joinapi.JoinCommit) (joinapi.JoinSalt, error) {
	return joinapi.JoinSalt{Salt: []byte("salt")}, nil
}

func (b *box) Join(_ context.Context, in joinapi.JoinAsk, _ string) (joinapi.JoinAnswer, error) {
	if in.Secret != "good" {
		return joinapi.JoinAnswer{}, odb.Errorf(odb.Denied, "join cluster", in.Name, "the join token is not valid")
	}
	return joinapi.JoinAnswer{State: odb.JoinWaiting, Code: "AB23-CD45"}, nil
}

func (*box) AnnounceLevel(context.Context, joinapi.JoinAsk) {}

func (b *box) Witness(context.Context, joinapi.WitnessAsk) (joinapi.WitnessAnswer, error) {
	return joinapi.WitnessAnswer{Cluster: "test", Certificate: []byte("PEM")}, nil
}

func (b *box) RemoveWitness(_ context.Context, name string) error {
	if name != "laptop" {
		return odb.Errorf(odb.NotFound, "remove witness", name, "there is none")
	}
	return nil
}

func (b *box) Token(bool) (id, hash, text string, err error) {
	id = odb.NewID()
	return id, "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08", "sbj_" + id, nil
}

func (b *box) Problems(context.Context) []statusapi.NodeProblem {
	var out []statusapi.NodeProblem
	for _, p := range b.problemList() {
		out = append(out, statusapi.NodeProblem{Node: "node-1", Problem: p})
	}
	return out
}

func (b *box) Topology(ctx context.Context) nodeapi.Topology {
	return nodeapi.Topology{Nodes: b.Nodes(ctx), Links: []nodeapi.Link{}, Parts: [][]string{{"node-1"}}}
}

func (b *box) Balancer(context.Context) nodeapi.Balancer {
	return nodeapi.Balancer{Nodes: []nodeapi.Backend{}, Views: []nodeapi.Backend{}, Refused: map[string]int64{}, Coverage: api.Coverage{Missing: []string{}}}
}

func (b *box) Running(ctx context.Context, cid string) nodeapi.RequestRecords {
	return b.Failed(ctx, cid)
}

func (b *box) CollectReports(context.Context, string) []supportapi.NodeText { return nil }

func (b *box) NodeSettings(_ context.Context, node string) ([]supportapi.NodeSetting, error) {
	return []supportapi.NodeSetting{{Key: "name", Value: node, Source: "file"}}, nil
}

func (b *box) Profile(context.Context, string, string, time.Duration) ([]byte, error) {
	return nil, nil
}

func (b *box) Lines(context.Context, logapi.LogQuery) (logapi.LogLines, error) {
	return logapi.LogLines{Items: []logapi.LogLine{}, Coverage: api.Coverage{Missing: []string{}}}, nil
}

func (b *box) Failed(context.Context, string) nodeapi.RequestRecords {
	return nodeapi.RequestRecords{Items: []api.RequestRecord{}, Coverage: api.Coverage{Missing: []string{}}}
}

func (b *box) Node(ctx context.Context, name string) (nodeapi.NodeDetail, error) {
	if name != "node-1" {
		return nodeapi.NodeDetail{}, odb.Errorf(odb.NotFound, "get node", name, "there is no such node")
	}
	return nodeapi.NodeDetail{
		Node: b.Nodes(ctx)[0], Connections: []connectionapi.Connection{}, Services: []timeseriesapi.Figures{}, Channels: []timeseriesapi.Figures{}, Problems: []odb.Problem{},
	}, nil
}

func (b *box) Weigh(ctx context.Context, name string, weight int) (nodeapi.Node, error) {
	if name != "node-1" {
		return nodeapi.Node{}, odb.Errorf(odb.NotFound, "set weight", name, "there is no such node")
	}
	n := b.Nodes(ctx)[0]
	n.Weight = weight
	return n, nil
}

func (b *box) Rotate(ctx context.Context, name string, r odb.Rotation) (nodeapi.Node, error) {
	if name != "node-1" {
		return nodeapi.Node{}, odb.Errorf(odb.NotFound, "set rotation", name, "there is no such node")
	}
	n := b.Nodes(ctx)[0]
	n.Rotation = string(r)
	return n, nil
}

func (b *box) Remove(_ context.Context, name string) error {
	return odb.Errorf(odb.NotFound, "remove node", name, "there is no such node")
}

func (b *box) Restart(_ context.Context, name string) (nodeapi.Node, error) {
	return nodeapi.Node{}, odb.Errorf(odb.NotFound, "restart node", name, "there is no such node")
}

func (b *box) Certificates(context.Context) nodeapi.Certificates {
	until := time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)
	return nodeapi.Certificates{
		Authority: nodeapi.Certificate{Subject: "CN=Signalbox cluster test", SHA256: "00ff", Until: until},
		Nodes:     []nodeapi.NodeCertificate{{Node: "node-1", Control: &nodeapi.Certificate{Serial: "1f", Until: until}}},
	}
}

func (b *box) GossipKeys(context.Context) []keyapi.KeyedNode {
	return []keyapi.KeyedNode{{Name: "node-1", Keys: []string{"0badcafe"}}}
}

func (b *box) rotateGossipKeys(context.Context) (keyapi.KeyRotation, error) {
	return keyapi.KeyRotation{Key: "0badcafe", Complete: true, Nodes: []keyapi.KeyedNode{{Name: "node-1", Keys: []string{"0badcafe"}}}}, nil
}

func (b *box) Plan(context.Context, []string) (restartapi.RestartPlan, error) {
	return restartapi.RestartPlan{Possible: true, Checks: []restartapi.RestartCheck{{ID: "answers", OK: true, Blocks: true}}, Nodes: []restartapi.RestartStep{{Name: "node-1", State: restartapi.StepWaiting}}}, nil
}

func (b *box) Begin(_ context.Context, in restartapi.BeginRestart, by string) (restartapi.RollingRestart, error) {
	if len(in.Nodes) != 1 || in.Nodes[0] != "node-1" {
		return restartapi.RollingRestart{}, odb.Errorf(odb.NotFound, "begin restart", "", "there is no such node")
	}
	return restartapi.RollingRestart{ID: "1", State: restartapi.RestartRunning, By: by, TimeoutSeconds: in.TimeoutSeconds, Nodes: []restartapi.RestartStep{{Name: "node-1", State: restartapi.StepWaiting}}}, nil
}

func (b *box) State(context.Context) (restartapi.RollingRestart, error) {
	return restartapi.RollingRestart{State: restartapi.RestartNone, Nodes: []restartapi.RestartStep{}}, nil
}

func (b *box) Abort(context.Context, string) (restartapi.RollingRestart, error) {
	return restartapi.RollingRestart{}, odb.Errorf(odb.Conflict, "abort restart", "", "none is under way")
}

// replacement stands for that of the cluster's keys.
type replacement struct{ keyadmin.Replacement }

func (replacement) Begin(_ context.Context, in keyapi.ReplaceKeys, by, keep string) (keyapi.KeyReplacement, error) {
	if len(in.Without) > 0 {
		return keyapi.KeyReplacement{}, odb.Errorf(odb.NotFound, "remove node", in.Without[0], "there is no such node")
	}
	return keyapi.KeyReplacement{ID: "1", State: keyapi.ReplacementRunning, Step: keyapi.ReplaceTrust, By: by, Key: keep}, nil
}

func (replacement) State(context.Context) (keyapi.KeyReplacement, error) {
	return keyapi.KeyReplacement{State: keyapi.ReplacementNone}, nil
}
