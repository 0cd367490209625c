package tests_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/odb"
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
	join := first.JoinToken(client.CreateJoinToken{Uses: 2}).Token
	nodes := []*nodetest.Node{first, nodetest.Join(t, "second", join, ports()), nodetest.Join(t, "third", join, ports())}
	awaitMembers(t, nodes...)
	start := func(i int) { nodes[i] = nodetest.Start(t, nodetest.Options{Dir: nodes[i].Dir}) }
	publish := func(i int, name string) {
		for _, delay := range []string{"", "1h"} {
			check(nodes[i].API.Publish(ctx, "orders", client.Publish{Body: fmt.Appendf(nil, `{"name":%q}`, name), Delay: delay}))
		}
	}
	newToken := func() string {
		token, err := nodes[0].API.CreateToken(ctx, client.CreateToken{Account: "admin", NoExpiry: true})
		check(nil, err)
		return token.ID
	}
	hasToken := func(i int, id string) bool {
		all, err := nodes[i].API.Tokens(ctx)
		check(nil, err)
		return slices.ContainsFunc(all, func(x api.Token) bool { return x.ID == id })
	}
	await := func(findings, letters int64) {
		t.Helper()
		nodetest.Eventually(t, func() error {
			var found int64
			for _, f := range status(t, nodes[0]).Health.Findings {
				if f.Severity == "critical" && strings.Contains(f.Detail, "dead letters: 2;") {
					found++
				}
			}
			all, err := nodes[0].API.Subscriptions(ctx)
			if err == nil && (found != findings || all[0].DeadLetters != letters) {
				err = fmt.Errorf("got %d findings and %+v, want %d and %d dead letters", found, all, findings, letters)
			}
			return err
		})
	}
	for _, n := range nodes {
		whole(t, n)
	}
	const orders = "kind: channel\nname: orders\nspec: {transport: topic, topic: {name: orders}, service: hello.say, enabled: %t}"
	nodes[0].Apply(fmt.Sprintf(orders, false))
	check(nodes[0].API.CreateAccount(ctx, client.CreateAccount{Name: "bob", Role: odb.Admin}))
	publish(0, "common")
	revoked := newToken()
	check(nil, errors.Join(nodes[1].Stop(), nodes[2].Stop()))
	nodetest.Eventually(t, func() error {
		_, err := nodes[0].API.RescueODB(ctx, client.RescueODB{Node: nodes[0].Name})
		return err
	})
	odbState(t, nodes[0], "up")
	valid := newToken()
	check(nil, nodes[0].Stop())

	start(1)
	start(2)
	odbState(t, nodes[1], "up")
	publish(1, "separated")
	check(nil, nodes[1].API.DeleteToken(ctx, revoked))
	check(nodes[1].API.SignOutAccount(ctx, "bob", api.SignOutAccount{Disable: true}))
	nodes[1].Apply(strings.ReplaceAll(helloChannel, "/hello", "/ahead"))
	nodes[1].Apply(strings.ReplaceAll(helloChannel, "/hello", "/separated"))
	serveAll(t, nodes[1:], "/separated")
	check(nil, errors.Join(nodes[1].Stop(), nodes[2].Stop()))
	lastGood := filepath.Join(nodes[2].Dir, datadir.LastGood)
	newer, err := os.ReadFile(lastGood)
	check(nil, err)

	start(0)
	start(1)
	await(1, 2)
	accounts, err := nodes[0].API.Accounts(ctx)
	check(nil, err)
	if hasToken(0, revoked) || !hasToken(0, valid) || !accounts[1].Disabled {
		t.Errorf("revoked token exists: %v; valid token exists: %v; accounts: %+v", hasToken(0, revoked), hasToken(0, valid), accounts)
	}
	nodes[0].Apply(fmt.Sprintf(orders, true))
	check(nodes[0].API.Resend(ctx, client.Resend{Query: &client.MessageQuery{Unresolved: true}}))
	await(1, 0)
	start(2)
	await(2, 0)
	serveAll(t, nodes, "/hello")

	// A node that is behind follows revocations, and another node accepts the ODB for it.
	check(nil, errors.Join(nodes[2].Stop(), os.WriteFile(lastGood, newer, 0o600)))
	start(2)
	odbState(t, nodes[2], "behind")
	testkit.Eventually(t, "the token", func() bool { return hasToken(2, valid) })
	check(nil, nodes[0].API.DeleteToken(ctx, valid))
	testkit.Eventually(t, "its revocation", func() bool { return !hasToken(2, valid) })
	await(2, 0)
	check(nodes[0].API.AcceptODB(ctx))
	odbState(t, nodes[2], "up")
	await(0, 0)
}
