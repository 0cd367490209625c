package nodetest_test

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/statusapi"
)

// beforeFeatures is the last release whose members announce no features.
const beforeFeatures = "ed36227"

func channelFile(name, more string) []projectapi.Document {
	text := fmt.Sprintf("{kind: channel, name: %[1]s, spec: {method: POST, path: /%[1]s, service: signalbox.echo, %[2]s}}", name, more)
	return []projectapi.Document{{Name: "channel.yaml", Text: text}}
}

// Two nodes and a witness of an earlier release are upgraded one at a time.
func TestNewFeaturesWaitForEveryMember(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	ctx := t.Context()
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: testkit.BinaryOf(t, beforeFeatures), Older: true, Nodes: 2, ODB: "replicated"})
	first, second := f.Boxes[0], f.Boxes[1]
	witnessFlags := []string{"witness", "--dir", t.TempDir(), "--name", "third", "--listen", testkit.Address(t)}
	witness, err := f.Run(0, append(witnessFlags, f.Token(joinapi.CreateJoinToken{Witness: true}))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			f.TellLogs()
			t.Log("witness:", witness.Stderr())
		}
	})
	apply := func(name, more string) error {
		_, err := first.API.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: channelFile(name, more)}))
		return err
	}
	serves := func(path string, status int) {
		t.Helper()
		nodetest.Eventually(t, func() error {
			got, err := nodetest.TryDo(ctx, http.MethodPost, second.Traffic+path, `{"a":1}`, "Content-Type", "application/json")
			if err == nil && got.Status != status {
				err = fmt.Errorf("%s responds with %d, want %d", path, got.Status, status)
			}
			return err
		})
	}
	helpDesk := accessapi.CreateAccount{Name: "help-desk", Role: "support"}
	// Only the plan is repeated: it changes nothing if the cluster's view is not current yet.
	rejectedBy := func(members string) {
		t.Helper()
		want := "channel/new uses channel field body=jsonl, which is not supported by " + members + ";"
		nodetest.Eventually(t, func() error {
			if _, err := first.API.Call(ctx, projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: channelFile("new", "body: jsonl")})); err == nil || !strings.Contains(err.Error(), want) {
				return fmt.Errorf("the plan returned %w, want %q", err, want)
			}
			return nil
		})
		if err := apply("new", "body: jsonl"); err == nil || !strings.Contains(err.Error(), want) {
			t.Fatalf("apply returned %v, want %q", err, want)
		}
		want = "uses the role support, which is not supported by " + members + ";"
		if _, err := first.API.Call(ctx, accessapi.CreateAccountOp, wire.WithBody(helpDesk)); err == nil || !strings.Contains(err.Error(), want) {
			t.Fatalf("creating an account returned %v, want %q", err, want)
		}
	}
	restart := func(b *nodetest.Box) {
		t.Helper()
		keepAddresses(t, b)
		b.Env = append(b.Env, "SIGNALBOX_PYTHON="+testkit.Python(t))
		if err := b.Stop(); err != nil {
			t.Fatal(err)
		}
		b.Start()
	}
	nodetest.Eventually(t, func() error {
		if status, err := first.API.Call(ctx, statusapi.GetStatus, wire.None{}); err != nil || status.ODBGroup == nil || status.ODBGroup.Spare == 0 {
			return fmt.Errorf("the witness does not vote yet: %s", witness.Stderr())
		}
		return apply("old", "status: 201")
	})
	serves("/old", http.StatusCreated)

	f.Upgrade(builder.Binary(t))
	restart(first)
	rejectedBy("node box2, witness third")
	code := api.NewPackage("py", map[string][]byte{"a.py": []byte("import signalbox\nsignalbox.service('a')(lambda ctx: 1)")})
	_, err = first.API.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{code}}))
	if want := "engine=python, which is not supported by node box2, witness third"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("deploying Python returned %v, want %q", err, want)
	}
	nodetest.Eventually(t, func() error { return apply("old", "status: 202, timeout: 1d") })
	serves("/old", http.StatusAccepted)
	sameDefinitions(t, first, second)

	restart(second)
	rejectedBy("witness third")
	if err := witness.Stop(); err != nil {
		t.Fatal(err)
	}
	if _, err = f.Run(0, witnessFlags...); err != nil {
		t.Fatal(err)
	}
	nodetest.Eventually(t, func() error { return apply("new", "body: jsonl") })
	if _, err := first.API.Call(ctx, accessapi.CreateAccountOp, wire.WithBody(helpDesk)); err != nil {
		t.Errorf("creating a support account after the upgrade: %v", err)
	}
	sameDefinitions(t, first, second)
}

// keepAddresses makes a node restart on its current ports, where the other replicas expect it.
func keepAddresses(t *testing.T, b *nodetest.Box) {
	t.Helper()
	nodes, err := b.API.List(t.Context(), statusapi.ListNodes, wire.None{})
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range nodes {
		if n.Local {
			b.Env = []string{"SIGNALBOX_CONTROL=" + strings.TrimPrefix(b.Control, "https://"), "SIGNALBOX_GOSSIP=" + n.Gossip}
		}
	}
}

func sameDefinitions(t *testing.T, a, b *nodetest.Box) {
	t.Helper()
	nodetest.Eventually(t, func() error {
		want, err := a.API.Export(t.Context())
		if err != nil {
			return err
		}
		got, err := b.API.Export(t.Context())
		if err == nil && !bytes.Equal(got, want) {
			err = fmt.Errorf("%s has\n%s\nbut %s has\n%s", b.Name, got, a.Name, want)
		}
		return err
	})
}

// A new cluster accepts new features as soon as its nodes are ready, and while one is down.
func TestNewFeaturesNeedNoRunningMembers(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: builder.Binary(t), Nodes: 2})
	f.Boxes[1].Kill()
	if _, err := f.Boxes[0].API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: channelFile("a", "body: jsonl")})); err != nil {
		t.Fatal(err)
	}
	f.Join(f.Token(joinapi.CreateJoinToken{}), f.Add())
	_, err := f.Boxes[0].API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: channelFile("b", "body: jsonl")}))
	if want := "node box3 has joined and has not started yet"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("apply returned %v, want %q", err, want)
	}
}
