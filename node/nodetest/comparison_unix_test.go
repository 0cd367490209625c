//go:build unix

package nodetest_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ncruces/go-sqlite3" //nolint:depguard // the test alters the file of a stopped replica

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// Two nodes of the previous release and a witness apply the same writes while they are upgraded. Their replicas
// are compared afterwards, without a request, and are equal. A witness that differs is repaired like a node.
func TestReplicasAreComparedAfterAnUpgrade(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	testkit.NoRerun(t)
	c := newWitnessCluster(t, testkit.BinaryOf(t, testkit.PreviousRelease))
	upgrade := func(node int) {
		c.set(node, memberKilled)
		c.binaries[node] = builder.Binary(t)
		c.set(node, memberRunning)
		c.awaitWrites()
	}
	upgrade(nodeA)
	upgrade(nodeB)
	var compared *placementapi.ODBComparison
	testkit.Eventually(t, "a comparison of all members", func() bool {
		g, err := c.api(nodeB).Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
		compared = g.Comparison
		return err == nil && compared != nil && len(compared.Missing) == 0
	})
	if len(compared.Differences) > 0 {
		t.Fatalf("a false alarm: %+v", compared)
	}
	c.repairWitness()
	c.requireNoLoss()
}

// awaitCheck waits until the comparison of a check through the first node has a finding.
func (c *witnessCluster) awaitCheck(level, text string) {
	c.t.Helper()
	nodetest.Eventually(c.t, func() error {
		report, err := c.api(nodeA).Call(c.t.Context(), placementapi.CheckODB, wire.None{})
		if err != nil || !slices.ContainsFunc(report.Findings, func(f odb.Finding) bool {
			return f.Check == "comparison" && f.Level == level && strings.Contains(f.Message, text)
		}) {
			return fmt.Errorf("the check found %+v: %w", report.Findings, err)
		}
		return nil
	})
}

// repairWitness alters the witness's replica and has it repaired.
func (c *witnessCluster) repairWitness() {
	t := c.t
	c.set(theWitness, memberKilled)
	for _, file := range testkit.Glob(t, filepath.Join(c.witnessDir, "replica"), "state*.sqlite") {
		db, err := sqlite3.Open(file)
		if err == nil {
			err = errors.Join(db.Exec(`INSERT INTO odb_lockout VALUES ('ada', 1, 1, 1)`), db.Close())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	c.set(theWitness, memberRunning)
	c.awaitCheck(odb.FindingFault, "the replica on third differs from the majority in odb_lockout")
	status, err := c.api(nodeA).Call(t.Context(), statusapi.GetStatus, wire.None{})
	if err == nil {
		_, err = c.api(nodeA).Call(t.Context(), placementapi.RepairODBOp, wire.WithBody(placementapi.RepairODB{Node: "third", Cluster: status.Cluster}))
	}
	if err != nil {
		t.Fatal(err)
	}
	c.awaitCheck(odb.FindingOK, "all 3 replicas are equal")
}
