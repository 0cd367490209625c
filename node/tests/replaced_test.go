package tests_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/ops/witness"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/hostapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/placementapi"
)

func TestForwardedSetupIsAuditedWithItsAddress(t *testing.T) {
	t.Parallel()
	n, address := nodetest.Start(t, nodetest.Options{}), testkit.Address(t)
	link := client.SetupLink{URLs: []string{"https://" + address}, CA: strings.Repeat("0", 64), Code: "AAAA"}.Text()
	_, inspectErr := n.API.Call(t.Context(), hostapi.InspectHostOp, wire.WithBody(hostapi.InspectHost{Link: link}))
	if _, err := n.API.Call(t.Context(), hostapi.ForwardSetupOp, wire.WithBody(hostapi.ForwardSetup{Link: link})); err == nil || inspectErr == nil {
		t.Fatalf("got %v and %v, want two errors", inspectErr, err)
	}
	testkit.Eventually(t, "both entries name the host", func() bool {
		found, err := n.API.Call(t.Context(), auditapi.ListAudit, auditapi.ListAuditInput{Subject: "host/" + address})
		return err == nil && len(found.Items) == 2
	})
}

// Hosts that were removed after a rescue still have a quorum of the old group. They learn of their
// removal at the start or while running, also from a node that they do not know, and remember it.
func TestReplacedHostsFormNoSecondCluster(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	check := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	wantRemoved := func(when string, err error) {
		t.Helper()
		if !errors.Is(err, member.ErrRemoved) && !errors.Is(err, witness.ErrRemoved) {
			t.Fatalf("%s: got %v, want the removal", when, err)
		}
	}
	nodes := trio(t, map[string]string{"network": "bench", "odb": "replicated"})
	for _, n := range nodes {
		whole(t, n)
	}
	survivor, lost, witnessDir := nodes[0], nodes[1:], testkit.DataDir(t)
	token := survivor.JoinToken(joinapi.CreateJoinToken{Witness: true}).Token
	check(witness.Join(t.Context(), witness.Config{Dir: witnessDir, Name: "laptop", Listen: testkit.Address(t), Token: token}))
	check(lost[0].Stop(), lost[1].Stop())
	nodetest.Eventually(t, func() error {
		if _, err := survivor.API.Call(t.Context(), joinapi.CreateJoinTokenOp, wire.WithBody(joinapi.CreateJoinToken{})); err == nil || !strings.Contains(err.Error(), "odb group") {
			return errors.Join(errors.New("a change without a quorum does not refer to odb group"), err)
		}
		return nil
	})
	nodetest.Eventually(t, func() error {
		_, err := survivor.API.Call(t.Context(), placementapi.RescueODBOp, wire.WithBody(placementapi.RescueODB{Node: survivor.Name}))
		return err
	})
	check(survivor.API.Do(t.Context(), nodeapi.RemoveNode, wire.Name{Name: lost[0].Name}), survivor.API.Do(t.Context(), nodeapi.RemoveNode, wire.Name{Name: lost[1].Name}))
	nodetest.Eventually(t, func() error { return survivor.API.Do(t.Context(), joinapi.RemoveWitness, wire.Name{Name: "laptop"}) })
	gossip := testkit.Address(t)
	added := nodetest.Join(t, "added", survivor.JoinToken(joinapi.CreateJoinToken{}).Token, map[string]string{"gossip": gossip})

	_, err := nodetest.TryStart(t, nodetest.Options{Dir: lost[0].Dir})
	wantRemoved("start next to the survivor", err)
	_, err = witness.Open(t.Context(), witnessDir, witness.Program{}, nil)
	wantRemoved("witness next to the survivor", err)

	check(survivor.Stop())
	running := nodetest.Start(t, nodetest.Options{Dir: lost[1].Dir})
	seeds, err := json.Marshal([]string{gossip})
	check(err, os.WriteFile(filepath.Join(running.Dir, datadir.Seeds), seeds, 0o600))
	wantRemoved("running next to an unknown node", running.Ended(testkit.Patience))

	check(added.Stop())
	for _, n := range lost {
		_, err = nodetest.TryStart(t, nodetest.Options{Dir: n.Dir})
		wantRemoved("start without peers", err)
		if _, err = raftgroup.ForceRecoveryStopped(t.Context(), raftgroup.StoppedRescue{Dir: n.Dir, DSN: "replicated", DryRun: true}); err == nil || !strings.Contains(err.Error(), "was removed") {
			t.Errorf("rescue of a removed host: %v", err)
		}
	}
	_, err = witness.Open(t.Context(), witnessDir, witness.Program{}, nil)
	wantRemoved("witness without peers", err)
}
