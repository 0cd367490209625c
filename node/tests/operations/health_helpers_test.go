package operations_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/statusapi"
)

const services = `import { service } from "@signalbox/sdk";
export const work = service({ name: "work", handle(ctx, input: any) { if (input?.fail) throw new Error("boom"); return { ok: true }; } });
export const report = service({ name: "report", handle(ctx, input: any) { if (input?.fail) throw new Error("no data"); } });
`

const workChannel = "kind: channel\nname: work\nspec: {path: /work, method: POST, service: work}\n"

// ignoreDisk makes the tests independent of how full the host's disk is.
const ignoreDisk = "kind: alert\nname: disk\nspec: {condition: disk, enabled: false}\n"

func startHealthNode(t *testing.T, o nodetest.Options) *nodetest.Node {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, o)
	n.Apply(ignoreDisk)
	return n
}

// join adds nodes to the cluster of the first one and returns all of them.
func join(t *testing.T, first *nodetest.Node, names ...string) []*nodetest.Node {
	t.Helper()
	nodes, token := []*nodetest.Node{first}, first.JoinToken(joinapi.CreateJoinToken{Uses: len(names)}).Token
	for _, name := range names {
		nodes = append(nodes, nodetest.Join(t, name, token))
	}
	kittest.AwaitMembers(t, nodes...)
	return nodes
}

// await waits until a node's health passes a check, and returns it.
func await(t *testing.T, n *nodetest.Node, check func(healthapi.ClusterHealth) error) (h healthapi.ClusterHealth) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		s, err := n.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		if err != nil {
			return err
		}
		h = *s.Health
		if err := check(h); err != nil {
			return fmt.Errorf("%s: %w in %+v", n.Name, err, h)
		}
		return nil
	})
	return h
}

// expect waits until a node has exactly the given findings, in order. Each is "RULE KIND/NAME".
func expect(t *testing.T, n *nodetest.Node, state string, findings ...string) healthapi.ClusterHealth {
	t.Helper()
	return await(t, n, func(h healthapi.ClusterHealth) error {
		var got []string
		for _, f := range h.Findings {
			got = append(got, f.Rule+" "+f.Kind+"/"+f.Name)
		}
		if h.State != state || !slices.Equal(got, findings) {
			return fmt.Errorf("got %s %q, want %s %q", h.State, got, state, findings)
		}
		return nil
	})
}

// expectValue waits until a rule has a finding with a value.
func expectValue(t *testing.T, n *nodetest.Node, rule string, value float64) {
	t.Helper()
	await(t, n, func(h healthapi.ClusterHealth) error {
		if !slices.ContainsFunc(h.Findings, func(f healthapi.Finding) bool { return f.Rule == rule && f.Value == value }) {
			return fmt.Errorf("no finding of %s with the value %v", rule, value)
		}
		return nil
	})
}

func post(t *testing.T, n *nodetest.Node, times int, path, body string, status int) {
	t.Helper()
	for range times {
		if a := n.Do(http.MethodPost, path, body, "Content-Type", "application/json"); a.Status != status {
			t.Fatalf("POST %s: got %d %s, want %d", path, a.Status, a.Body, status)
		}
	}
}

func discardAll(t *testing.T, n *nodetest.Node) {
	t.Helper()
	var ids []string
	for _, m := range kittest.Must(n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Unresolved: true, Limit: 1000}))(t).Items {
		ids = append(ids, m.ID)
	}
	kittest.Must(n.API.Call(t.Context(), messageapi.DiscardMessages, wire.WithBody(messageapi.Discard{IDs: ids})))(t)
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path+".tmp", []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(path+".tmp", path); err != nil {
		t.Fatal(err)
	}
}
