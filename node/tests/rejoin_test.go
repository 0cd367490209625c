package tests_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/telemetry/audit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// Two nodes keep working while the rescued third is off, and then return one after the other.
func TestSeparatedNodesAreMerged(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	ctx := t.Context()
	check := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ports := func() map[string]string { // fixed, so that the nodes find each other without the ODB
		return map[string]string{"control": testkit.Address(t), "gossip": testkit.Address(t)}
	}
	settings := ports()
	settings["network"], settings["odb"] = "bench", "replicated"
	first := nodetest.Start(t, nodetest.Options{Settings: settings})
	first.Deploy("hello", helloV1)
	first.Apply(helloChannel)
	first.Deploy("pay", `import { service } from "@signalbox/sdk";
export const pay = service({ name: "pay", handle: (ctx, input) => ({ receipt: ctx.once(input.key, () => ctx.cid) }) });`)
	first.Apply("kind: channel\nname: pay\nspec: {method: POST, path: /pay, service: pay}")
	join := first.JoinToken(joinapi.CreateJoinToken{Uses: 2}).Token
	nodes := []*nodetest.Node{first, nodetest.Join(t, "second", join, ports()), nodetest.Join(t, "third", join, ports())}
	kittest.AwaitMembers(t, nodes...)
	start := func(i int) { nodes[i] = nodetest.Start(t, nodetest.Options{Dir: nodes[i].Dir}) }
	publish := func(i int, name string) {
		for _, delay := range []string{"", "1h"} {
			check(nodes[i].API.Call(ctx, topicapi.PublishOp, wire.WithNameAndBody("orders", topicapi.Publish{Body: fmt.Appendf(nil, `{"name":%q}`, name), Delay: delay})))
		}
	}
	isDuplicate := func(i int, topic, id string) bool {
		out, err := nodes[i].API.Call(ctx, topicapi.PublishOp, wire.WithNameAndBody(topic, topicapi.Publish{ID: id, Body: []byte(`{"name":"x"}`)}))
		check(nil, err)
		return out.Duplicate
	}
	pay := func(i int, key string) string {
		return nodes[i].Do("POST", "/pay", fmt.Sprintf(`{"key":%q}`, key), "Content-Type", "application/json").Body
	}
	newToken := func() string {
		token, err := nodes[0].API.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "admin", NoExpiry: true}))
		check(nil, err)
		return token.ID
	}
	hasToken := func(i int, id string) bool {
		all, err := nodes[i].API.List(ctx, accessapi.ListTokens, wire.None{})
		check(nil, err)
		return slices.ContainsFunc(all, func(x accessapi.Token) bool { return x.ID == id })
	}
	await := func(findings, letters int64) {
		t.Helper()
		nodetest.Eventually(t, func() error {
			var found int64
			for _, f := range status(t, nodes[0]).Health.Findings {
				if f.Severity == "critical" && strings.Contains(f.Detail, "Access changes: 3. Dead letters: 2.") &&
					strings.Contains(f.Detail, "Merged once keys: 1. Once keys run twice: 1. Queued messages: 1. Skipped duplicates: 1. Workflow runs with discarded progress: 1.") {
					found++
				}
			}
			wrongLetters := func(s topicapi.Subscription) bool { return s.DeadLetters != letters }
			all, err := nodes[0].API.List(ctx, topicapi.ListSubscriptions, wire.None{})
			if err == nil && (found != findings || all[len(all)-1].Delayed != 2 || slices.ContainsFunc(all, wrongLetters)) {
				err = fmt.Errorf("got %d findings and %+v, want %d and %d dead letters; all findings: %+v", found, all, findings, letters, status(t, nodes[0]).Health.Findings)
			}
			return err
		})
	}
	for _, n := range nodes {
		whole(t, n)
	}
	const orders = "kind: channel\nname: orders\nspec: {transport: topic, topic: {name: orders}, service: hello.say, enabled: %t}"
	nodes[0].Apply(fmt.Sprintf(orders, false))
	check(nodes[0].API.Call(ctx, accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "bob", Role: odb.Admin})))
	check(nodes[0].API.Call(ctx, accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "carol", Role: odb.Admin})))
	publish(0, "common")
	revoked := newToken()
	check(nil, errors.Join(nodes[1].Stop(), nodes[2].Stop()))
	nodetest.Eventually(t, func() error {
		_, err := nodes[0].API.Call(ctx, placementapi.RescueODBOp, wire.WithBody(placementapi.RescueODB{Node: nodes[0].Name}))
		return err
	})
	odbState(t, nodes[0], "up")
	kittest.DeliverRestored(t, nodes[0].API)
	valid := newToken()
	bob, err := nodes[0].API.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "bob", NoExpiry: true}))
	check(nil, err)
	asBob := nodetest.NewClient(t, nodes[0].Control, nodes[0].CA, bob.Secret)
	derived, err := asBob.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "admin", NoExpiry: true}))
	check(nil, err)
	isDuplicate(0, "orders", "both")
	pay(0, "both")
	check(nil, nodes[0].Stop())

	start(1)
	testkit.Eventually(t, "a spooled audit entry with the first epoch", func() bool {
		_ = nodes[1].API.Do(ctx, accessapi.DeleteToken, wire.ID{ID: valid}) // fails without a quorum
		spool, err := os.ReadFile(filepath.Join(nodes[1].Dir, datadir.AuditSpool))
		return err == nil && strings.Contains(string(spool), `"epoch":"0"`)
	})
	start(2)
	odbState(t, nodes[1], "up")
	publish(1, "separated")
	fresh := strings.ReplaceAll(orders, "orders", "fresh")
	nodes[1].Apply(fmt.Sprintf(fresh, false))
	isDuplicate(1, "fresh", "separated")
	isDuplicate(1, "orders", "both")
	pay(1, "both")
	receipt := pay(1, "separated")
	check(nil, nodes[1].API.Do(ctx, accessapi.DeleteToken, wire.ID{ID: revoked}))
	check(nodes[1].API.Call(ctx, accessapi.SignOutAccountOp, wire.WithNameAndBody("bob", accessapi.SignOutAccount{Disable: true, Created: true})))
	nodes[1].Apply(strings.ReplaceAll(helloChannel, "/hello", "/ahead"))
	nodes[1].Apply(strings.ReplaceAll(helloChannel, "/hello", "/separated"))
	serveAll(t, nodes[1:], "/separated")
	check(nil, errors.Join(nodes[1].Stop(), nodes[2].Stop()))
	disableWithSpooledEntry(t, nodes[1], "carol")
	addWorkflowRun(t, nodes[1].Dir)
	addWorkflowRun(t, nodes[2].Dir)
	lastGood := filepath.Join(nodes[2].Dir, datadir.LastGood)
	newer, err := os.ReadFile(lastGood)
	check(nil, err)

	start(0)
	start(1)
	await(1, 1)
	accounts, err := nodes[0].API.List(ctx, accessapi.ListAccounts, wire.None{})
	check(nil, err)
	if hasToken(0, revoked) || !hasToken(0, valid) || !accounts[1].Disabled || !accounts[2].Disabled {
		t.Errorf("revoked token exists: %v; valid token exists: %v; accounts: %+v", hasToken(0, revoked), hasToken(0, valid), accounts)
	}
	if hasToken(0, derived.ID) {
		t.Error("the token that bob created on the rescued node still exists")
	}
	if got := pay(0, "separated"); got != receipt {
		t.Errorf("once returned %s, want %s", got, receipt)
	}
	nodes[0].Apply(fmt.Sprintf(fresh, true))
	await(1, 1) // the new channel adopts its dead letter
	if !isDuplicate(0, "fresh", "separated") {
		t.Error("an ID of the separated nodes was accepted again")
	}
	nodes[0].Apply(fmt.Sprintf(orders, true))
	check(nodes[0].API.Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{Query: &messageapi.MessageQuery{Unresolved: true}, OverwriteNewer: true})))
	await(1, 0)
	start(2)
	testkit.Eventually(t, "the second merge", func() bool {
		reports, err := fs.Glob(os.DirFS(nodes[2].Dir), "replica/*.report")
		return err == nil && len(reports) > 0
	})
	await(1, 0)
	serveAll(t, nodes, "/hello")

	// A node that is behind follows revocations, and another node accepts the ODB for it.
	check(nil, errors.Join(nodes[2].Stop(), os.WriteFile(lastGood, newer, 0o600)))
	start(2)
	odbState(t, nodes[2], "behind")
	testkit.Eventually(t, "the token", func() bool { return hasToken(2, valid) })
	check(nil, nodes[0].API.Do(ctx, accessapi.DeleteToken, wire.ID{ID: valid}))
	testkit.Eventually(t, "its revocation", func() bool { return !hasToken(2, valid) })
	await(1, 0)
	check(nodes[0].API.Call(ctx, placementapi.AcceptODB, wire.None{}))
	odbState(t, nodes[2], "up")
	await(0, 0)
}

// openReplica opens the replica of a stopped node.
func openReplica(t *testing.T, dir string) *sqldb.Replica {
	t.Helper()
	files, _ := fs.Glob(os.DirFS(dir), "replica/state*.sqlite")
	if len(files) != 1 {
		t.Fatalf("got the state files %q, want one", files)
	}
	db, err := sqldb.OpenReplica(t.Context(), filepath.Join(dir, files[0]), time.Now, nil)
	if err != nil {
		t.Fatal(err)
	}
	return db
}

// disableWithSpooledEntry leaves a stopped node as if it had disabled an account just before it lost the quorum.
func disableWithSpooledEntry(t *testing.T, n *nodetest.Node, name string) {
	t.Helper()
	db := openReplica(t, n.Dir)
	account, readErr := db.Account(t.Context(), name)
	w, err := audit.Open(audit.Config{Node: n.Name, Store: db, Spool: filepath.Join(n.Dir, datadir.AuditSpool), Epoch: func() string { return "0" }})
	if err := errors.Join(readErr, err); err != nil {
		t.Fatal(err)
	}
	account.Disabled = true
	w.Add(odb.AuditEntry{Action: "updateAccount", Subject: "account/" + name, Outcome: odb.AuditDone, Detail: "200: account changed"})
	if err := errors.Join(db.UpdateAccount(t.Context(), account), w.Close(), db.Close()); err != nil {
		t.Fatal(err)
	}
}

// addWorkflowRun stores a waiting run in the replica of a stopped node.
func addWorkflowRun(t *testing.T, dir string) {
	t.Helper()
	db := openReplica(t, dir)
	run := odb.WorkflowRun{Key: strings.Repeat("a", 32), ID: "1", Version: 1, WorkflowStatus: odb.WorkflowStatus{Workflow: "order", State: odb.WorkflowWaiting}}
	_, err := db.ChangeWorkflowRuns(t.Context(), []odb.WorkflowChange{{Run: run}})
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
}
