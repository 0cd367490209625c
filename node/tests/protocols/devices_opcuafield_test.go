package protocols_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/deviceapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/joinapi"
)

func TestOPCUATrustAndBrowse(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	server, fingerprint := testservers.OPCUA(t)
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"odb": "replicated", "network": "bench"}})
	edge := nodetest.Join(t, "edge", n.JoinToken(joinapi.CreateJoinToken{}).Token)
	pair, err := n.API.Call(t.Context(), deviceapi.GenerateClientCertificate, wire.Name{Name: "plc"})
	if err != nil || !strings.Contains(string(pair.Key), `"sealed:`) {
		t.Fatalf("got the key %.20s, %v; want it encrypted", pair.Key, err)
	}
	trust := func(sum string) {
		n.Apply(fmt.Sprintf("kind: outgoing\nname: plc\nspec: {type: opcua, host: 127.0.0.1, port: %d, allow: [127.0.0.1], opcua: {certificate: %q, key: %s, fingerprint: %q}}", server.Port, pair.Certificate, pair.Key, sum))
	}
	browse := func(q base.BrowseRequest, want ...string) (page base.BrowseResult) {
		t.Helper()
		q.Node = "edge"
		testkit.Succeeds(t, func() (err error) {
			page, err = n.API.Call(t.Context(), deviceapi.BrowseConnection, wire.WithNameAndBody("plc", q))
			return err
		})
		if text, _ := json.Marshal(page); page.Node != "edge" || !containsAll(string(text), want...) {
			t.Fatalf("got %s, want %q from edge", text, want)
		}
		return page
	}
	trust("")
	trust(browse(base.BrowseRequest{}, `"items":[]`, `"sha256":"`+fingerprint).Untrusted.SHA256)
	browse(base.BrowseRequest{}, `"name":"Counters","class":"object"}`, `"value":"A1","quality":"good","status":"Good"}`,
		`{"id":"nsu=urn:plant;s=Level","name":"Level","class":"variable","type":"Double","value":1.5,"quality":"good","status":"Good","writable":true}`,
		`"type":"Float[]","value":[20.5,null,22.5],"quality":"uncertain"`)
	browse(base.BrowseRequest{Parent: "i=2253"}, `"type":"ServerStatusDataType"`, "read their members")
	browse(base.BrowseRequest{Parent: "nsu=urn:other;s=Level"}, "the server has no node")
	q, seen := base.BrowseRequest{Parent: "nsu=urn:plant;s=Counters", Limit: 500}, map[string]bool{}
	for range 3 {
		page := browse(q)
		for _, item := range page.Items {
			seen[item.ID] = true
		}
		q.Offset = page.Next
	}
	if len(seen) != 1100 || q.Offset != 0 {
		t.Errorf("got %d counters and the next offset %d, want all 1100", len(seen), q.Offset)
	}
	trust(strings.Repeat("0", 64))
	browse(base.BrowseRequest{}, `"items":[]`, `"changed":true`)
	edge.Stop()
	if _, err = n.API.Call(t.Context(), deviceapi.BrowseConnection, wire.WithNameAndBody("plc", base.BrowseRequest{Node: "edge"})); !strings.Contains(fmt.Sprint(err), "browse from node edge") {
		t.Errorf("got %v, want an error that names the stopped node", err)
	}
}

func TestOPCUAChanges(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	testkit.NoRerun(t)
	t.Parallel()
	server, _ := testservers.OPCUA(t)
	n, r := startNode(t)
	n.Apply(fmt.Sprintf("kind: outgoing\nname: plc\nspec: {type: opcua, host: 127.0.0.1, port: %d, allow: [127.0.0.1], opcua: {policy: none, writable: true}}", server.Port))
	operation := serveOperations(t, n, "opcua")
	write := func(name string, value any) {
		t.Helper()
		operation("write", fmt.Sprintf(`{"node":"nsu=urn:plant;s=%s","value":%v}`, name, value))
	}
	subscribe := func(settings, nodes string) {
		n.Apply("kind: channel\nname: plant\nspec: {transport: opcua, connection: plc, service: record, " + settings + ", opcua: {every: 50ms, nodes: {" + strings.ReplaceAll(nodes, "@", "nsu=urn:plant;s=") + "}}}")
	}

	// A new quality passes the deadband, which applies to the last delivered value.
	subscribe("readings: {values: {drift: {scale: 10, offset: 1, unit: cm, deadband: 5}}}", "drift: @Drift")
	r.await(t, `"quality":"uncertain"`, `"unit":"cm","value":91}`)
	write("Drift", 9.1)
	r.await(t, `"quality":"good"`, `"value":92}`)
	write("Drift", 9.4)
	write("Drift", 9.7)
	if got := r.await(t, `"value":98}`); len(got) != 1 {
		t.Errorf("got %q, want only the change beyond the deadband", got)
	}

	// A retried change is not overtaken.
	subscribe("max_in_flight: 4, backoff: 2s", "level: ns=2;s=Level")
	r.await(t, `"value":1.5}`)
	r.failing.Store(true)
	write("Level", 2)
	testkit.Succeeds(t, func() error {
		if r.failures.Load() == 0 {
			return errors.New("the service has not failed yet")
		}
		return nil
	})
	r.failing.Store(false)
	write("Level", 3)
	if got := r.await(t, `"value":3}`); len(got) != 2 {
		t.Errorf("got %q, want 2 and then 3", got)
	}

	server.Kill()
	server.Start()
	kittest.AwaitProblem(t, n, "replace ns=2 with nsu=urn:plant")
	r.await(t, `"quality":"good"`, `"value":1.5}`) // the same variable, at its new index
	site := &bufferedSite{t: t, admin: n}
	site.awaitFinding(healthapi.ConditionReadingsLost, "the subscription was interrupted")

	// There are more variables than the server accepts in one request, and they fill the buffer.
	var nodes strings.Builder
	for i := range 200 {
		fmt.Fprintf(&nodes, "c%d: @C%d, ", i, i)
	}
	subscribe("attempts: 100, backoff: 100ms, readings: {buffer: memory}", nodes.String()+"running: @Running")
	r.await(t, `"name":"running"`, `"value":false`)
	r.failing.Store(true)
	write("Counting", true)
	kittest.AwaitProblem(t, n, "full")
	write("Running", true)
	gaps := map[string]bool{}
	testkit.Eventually(t, "later changes are dropped too", func() bool {
		gaps[site.awaitFinding(healthapi.ConditionReadingsLost, "the buffer was full").Detail] = true
		return len(gaps) > 2 // the first result can predate the write
	})
	write("Counting", false)
	r.failing.Store(false)
	r.await(t, `"name":"running"`, `"overflow":true`, `"value":true`)
}
