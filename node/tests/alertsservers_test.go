package tests_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/statusapi"
)

func TestAlertsOnDatabaseServers(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	t.Run("postgres", func(t *testing.T) { testAlertsOnServer(newAlerting(t), "postgres", testservers.Postgres(t)) })
	t.Run("mariadb", func(t *testing.T) { testAlertsOnServer(newAlerting(t), "mysql", testservers.MariaDB(t)) })
	t.Run("mysql", func(t *testing.T) { testAlertsOnServer(newAlerting(t), "mysql", testservers.MySQL(t)) })
}

// testAlertsOnServer stops the database server during an incident. The node with the lowest ID
// reports the outage once, and the incident is acknowledged without the ODB and resolves with it.
func testAlertsOnServer(a *alerting, scheme string, server *testservers.Server) {
	t := a.t
	nodes := alertingCluster(t, map[string]string{"odb": dsnOf(scheme, server), "cluster": "acme"}, "second")
	lowest := lowestID(t, nodes)
	other := nodes[1-slices.Index(nodes, lowest)]
	other.Apply(`{kind: alert, name: odb, spec: {condition: odb, severity: critical}}`)
	a.define(other, "erp")
	a.down.Store("erp", true)
	alert := awaitAlert(t, other, "outgoing/erp", notified)

	// A node that has not noticed the outage yet takes precedence, so the webhook rejects
	// notifications until both have noticed it.
	a.hookStatus.Store(http.StatusServiceUnavailable)
	server.Kill()
	for _, n := range nodes {
		odbState(t, n, "down")
	}
	failed, sent := hookAttempts(t, lowest, "failed"), hookAttempts(t, lowest, "sent")
	testkit.Eventually(t, "the node with the lowest ID tries to notify", func() bool { return hookAttempts(t, lowest, "failed") > failed })
	a.hookStatus.Store(0)
	outage := awaitAlert(t, other, "cluster/acme", func(a alertapi.Alert) bool { return a.Condition == "odb" && notified(a) })
	if got := hookAttempts(t, lowest, "sent") - sent; got != 1 {
		t.Errorf("the node with the lowest ID sent %d notifications during the outage, want 1", got)
	}
	if _, err := other.API.Call(t.Context(), alertapi.AcknowledgeAlert, wire.ID{ID: alert.ID}); err != nil {
		t.Errorf("acknowledge without the ODB: %v", err)
	}

	server.Start()
	a.awaitODBRecovery(outage.ID)
	a.down.Delete("erp")
	if got := a.await("firing outgoing/erp", "resolved outgoing/erp"); got[0].Incident != alert.ID || got[1].Incident != alert.ID {
		t.Errorf("notifications = %+v, want the incident %s", got, alert.ID)
	}

	const ordinary, ofOutage = "fired notified acknowledged resolved notified", "fired notify_failed notified resolved notified"
	awaitTimeline(t, other, alert.ID, ordinary)
	a.awaitODBRecovery(outage.ID)

	// Without its own copy and without peers, a node can learn the timelines only from the ODB.
	for _, n := range []*nodetest.Node{other, lowest} {
		if err := errors.Join(n.Stop(), os.RemoveAll(filepath.Join(n.Dir, datadir.Alerts))); err != nil {
			t.Fatal(err)
		}
	}
	alone := nodetest.Start(t, nodetest.Options{Dir: other.Dir})
	awaitTimeline(t, alone, alert.ID, ordinary)
	awaitTimeline(t, alone, outage.ID, ofOutage)
}

func lowestID(t *testing.T, nodes []*nodetest.Node) *nodetest.Node {
	t.Helper()
	members, err := nodes[0].API.List(t.Context(), statusapi.ListNodes, wire.None{})
	if err != nil {
		t.Fatal(err)
	}
	name := slices.MinFunc(members, func(a, b nodeapi.Node) int { return strings.Compare(a.ID, b.ID) }).Name
	return nodes[slices.IndexFunc(nodes, func(n *nodetest.Node) bool { return n.Name == name })]
}

// hookAttempts returns how many of a node's deliveries to the notifier hook had an outcome.
func hookAttempts(t *testing.T, n *nodetest.Node, outcome string) int {
	t.Helper()
	status, _, body := control(t, n, n.Token, http.MethodGet, "/metrics", "")
	if status != http.StatusOK {
		t.Fatalf("GET /metrics = %d %s", status, body)
	}
	_, rest, _ := strings.Cut(body, fmt.Sprintf("signalbox_alert_notifications_total{notifier=\"hook\",outcome=%q} ", outcome))
	value, _, _ := strings.Cut(rest, "\n")
	count, _ := strconv.Atoi(value) // the metric is absent before the first attempt
	return count
}

// awaitTimeline waits until an incident has the wanted types of events, oldest first.
func awaitTimeline(t *testing.T, n *nodetest.Node, incident, want string) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		events, err := n.API.Call(t.Context(), alertapi.ListAlertEvents, alertapi.ListAlertEventsInput{Incident: incident, Limit: 100})
		var types []string
		for _, e := range slices.Backward(events.Items) {
			types = append(types, e.Type)
		}
		if got := strings.Join(types, " "); err == nil && got != want {
			err = fmt.Errorf("the timeline is %q, want %q", got, want)
		}
		return err
	})
}
