package tests_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqliteuri"
)

// inReplicaFile runs statements on the only state file in a folder, and returns the first column of query.
func inReplicaFile(t *testing.T, folder, statements, query string) (rows []string) {
	t.Helper()
	files := testkit.Glob(t, folder, "state*.sqlite")
	if len(files) != 1 {
		t.Fatalf("the state files in %s are %v", folder, files)
	}
	db, err := sqlite3.Open(sqliteuri.Of(files[0], nil))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if err := db.Exec(statements); err != nil {
		t.Fatal(err)
	}
	stmt, _, err := db.Prepare(query)
	if err != nil {
		t.Fatal(err)
	}
	defer stmt.Close()
	for stmt.Step() {
		rows = append(rows, stmt.ColumnText(0))
	}
	return rows
}

// tokensAsSQL returns one statement per token, which inserts its row.
const tokensAsSQL = `SELECT format('INSERT OR IGNORE INTO odb_token VALUES (%Q, %Q, %Q, %Q, %Q, %d, %d);', id, account, role, note, hash, at_us, expires_us)
	FROM odb_token ORDER BY id`

// A replica has missed the revocation of an administrator's token.
func TestReplicaThatMissedARevocation(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	ctx := t.Context()
	check := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	fixedPorts := func() map[string]string {
		return map[string]string{"control": testkit.Address(t), "gossip": testkit.Address(t)}
	}
	first := fixedPorts()
	first["name"], first["network"], first["odb"] = "a", "bench", "replicated"
	a := nodetest.Start(t, nodetest.Options{Settings: first})
	a.Deploy("hello", helloV1)
	a.Apply(helloChannel)
	a.Apply(scheduleTo(t, folderAt(t.TempDir()), leapDays))
	join := a.JoinToken(joinapi.CreateJoinToken{Uses: 2}).Token
	b, c := nodetest.Join(t, "b", join, fixedPorts()), nodetest.Join(t, "c", join, fixedPorts())
	restart := func(n *nodetest.Node) *nodetest.Node { return nodetest.Start(t, nodetest.Options{Dir: n.Dir}) }
	awaitODB := func(nodes ...*nodetest.Node) {
		t.Helper()
		for _, n := range nodes {
			whole(t, n)
			testkit.Eventually(t, n.Name+" to use the ODB", func() bool { return status(t, n).ODB.State == "up" })
		}
	}
	awaitODB(a, b, c)
	const password = "correct horse battery"
	_, err := a.API.Call(ctx, accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "ada", Role: odb.Admin, Password: password}))
	check(err)
	token, err := a.API.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "ada", NoExpiry: true}))
	check(err)
	useToken := func(n *nodetest.Node) error {
		_, err := nodetest.NewClient(t, n.Control, n.CA, token.Secret).Call(ctx, signinapi.GetMe, wire.None{})
		return err
	}
	requireRevoked := func(nodes ...*nodetest.Node) {
		t.Helper()
		for _, n := range nodes {
			kittest.WantProblem(t, useToken(n), http.StatusUnauthorized, "not valid")
		}
	}
	awaitComparison := func(through *nodetest.Node, level, message string) {
		t.Helper()
		nodetest.Eventually(t, func() error {
			report, err := through.API.Call(ctx, placementapi.CheckODB, wire.None{})
			found := slices.DeleteFunc(report.Findings, func(f odb.Finding) bool { return f.Check != "comparison" })
			if err != nil || len(found) != 1 || found[0].Level != level || found[0].Message != message {
				return fmt.Errorf("the check found %+v: %w", found, err)
			}
			return nil
		})
	}
	awaitFindings := func(want int, nodes ...*nodetest.Node) {
		t.Helper()
		for _, n := range nodes {
			testkit.Eventually(t, fmt.Sprintf("%d findings on %s", want, n.Name), func() bool {
				return want == len(slices.DeleteFunc(status(t, n).Health.Findings, func(f healthapi.Finding) bool {
					return f.Severity != "critical" || f.Name != "b" || f.Message != "The ODB replica on b differs from the majority in odb_token."
				}))
			})
		}
	}
	awaitComparison(c, odb.FindingOK, "all 3 replicas are equal")

	folder := raftgroup.ReplicaDir(b.Dir, "")
	check(useToken(b), b.Stop())
	tokens := inReplicaFile(t, folder, "", tokensAsSQL)
	b = restart(b)
	awaitODB(a, b, c)
	_, err = a.API.Call(ctx, accessapi.SignOutAccountOp, wire.WithNameAndBody("ada", accessapi.SignOutAccount{}))
	check(err)
	requireRevoked(a, b, c)
	check(b.Stop())
	inReplicaFile(t, folder, strings.Join(tokens, ""), "SELECT 1")
	b = restart(b)
	awaitODB(a, b, c)
	accepted := useToken(b) == nil
	if g, err := b.API.Call(ctx, placementapi.ShowODBGroup, wire.None{}); err != nil || !accepted && len(g.Comparison.Differences) == 0 { // unless a scheduled comparison was faster
		t.Fatalf("b does not accept the revoked token, so the test shows nothing: %v", err)
	}

	awaitComparison(c, odb.FindingFault, "the replica on b differs from the majority in odb_token")
	requireRevoked(a, b, c)
	awaitFindings(1, a, b, c)
	check(b.Stop())
	b = restart(b)
	awaitODB(a, b, c)
	requireRevoked(b)
	_, err = b.API.Backup(ctx, phrase, io.Discard)
	kittest.WantProblem(t, err, http.StatusConflict, "differs from the majority")
	_, err = b.API.Call(ctx, backupapi.RunBackup, wire.Name{Name: "nightly"})
	kittest.WantProblem(t, err, http.StatusConflict, "differs from the majority")
	_, err = b.API.CopyODB(ctx, "sqlite:copy.sqlite", nil)
	kittest.WantProblem(t, err, http.StatusConflict, "differs from the majority")
	b.Apply(nodetest.HelloAt("/outvoted"))

	cluster := status(t, a).Cluster
	_, err = a.API.Call(ctx, placementapi.RepairODBOp, wire.WithBody(placementapi.RepairODB{Node: "b"}))
	kittest.WantProblem(t, err, http.StatusUnprocessableEntity, "confirm")
	_, err = a.API.Call(ctx, placementapi.RepairODBOp, wire.WithBody(placementapi.RepairODB{Node: "c", Cluster: cluster}))
	kittest.WantProblem(t, err, http.StatusConflict, "no difference")
	check(c.Stop())
	_, err = a.API.Call(ctx, placementapi.RepairODBOp, wire.WithBody(placementapi.RepairODB{Node: "b", Cluster: cluster}))
	kittest.WantProblem(t, err, http.StatusConflict, "would lose its quorum")

	check(a.Stop())
	testkit.Eventually(t, "b to lose the quorum", func() bool { return status(t, b).ODB.State == "down" }) // with the local token
	requireRevoked(b)
	serveAll(t, []*nodetest.Node{b}, "/hello")
	me, err := nodetest.NewClient(t, b.Control, b.CA, "").Call(ctx, signinapi.SignInOp, wire.WithBody(signinapi.SignIn{Account: "ada", Password: password, Token: true}))
	if err != nil || me.OutageNode != "b" {
		t.Fatalf("sign-in without a quorum: %+v, %v", me, err)
	}
	var plan placementapi.RescuedODB
	testkit.Succeeds(t, func() (err error) { // b must first notice that its leader is gone
		plan, err = b.API.Call(ctx, placementapi.PlanRescue, wire.None{})
		return err
	})
	if !slices.ContainsFunc(plan.Risks, func(r placementapi.RescueRisk) bool { return r.Code == "outvoted" }) {
		t.Errorf("the plan of a rescue does not mention the difference: %+v", plan)
	}
	a, c = restart(a), restart(c)
	awaitODB(a, b, c)

	repaired, err := b.API.Call(ctx, placementapi.RepairODBOp, wire.WithBody(placementapi.RepairODB{Node: "b", Cluster: cluster}))
	if err != nil || !slices.Equal(repaired.Tables, []string{"odb_token"}) {
		t.Fatalf("the repair: %+v, %v", repaired, err)
	}
	awaitODB(a, b, c)
	requireRevoked(a, b, c)
	awaitFindings(0, a, b, c)
	awaitComparison(b, odb.FindingOK, "all 3 replicas are equal")
	serveAll(t, []*nodetest.Node{a, b, c}, "/outvoted")
	check(b.Stop(), c.Stop(), a.Stop())
	hasToken := func(folder string) bool {
		return strings.Contains(strings.Join(inReplicaFile(t, folder, "", tokensAsSQL), ""), token.ID)
	}
	if hasToken(folder) || !hasToken(repaired.Saved) {
		t.Errorf("the revoked token must be only in the retained files, %s", repaired.Saved)
	}
}
