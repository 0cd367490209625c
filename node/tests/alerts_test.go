package tests_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/mail"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/internal/ops/alerts"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/joinapi"
)

const webhookToken = "T0ken-0f-the-webh00k"

// alerting is a set of partners that can go down, and a webhook that records notifications.
type alerting struct {
	t             *testing.T
	hook, partner string
	down          sync.Map     // by partner name
	hookStatus    atomic.Int64 // overrides 200

	mu       sync.Mutex
	received []alerts.Notification
}

func newAlerting(t *testing.T) *alerting {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	a := &alerting{t: t}
	a.partner = kittest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, down := a.down.Load(strings.Trim(r.URL.Path, "/")); down {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	a.hook = kittest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var n alerts.Notification
		if status := a.hookStatus.Load(); status != 0 || r.URL.Path != "/"+webhookToken || json.NewDecoder(r.Body).Decode(&n) != nil {
			http.Error(w, "rejected "+r.URL.Path, int(max(status, http.StatusBadRequest)))
			return
		}
		a.mu.Lock()
		defer a.mu.Unlock()
		if !n.NewCause { // a condition can change its cause while nodes stop
			a.received = append(a.received, n)
		}
	}))
	return a
}

// alertingCluster starts a node and joins others to it. All evaluate alerts frequently.
func alertingCluster(t *testing.T, settings map[string]string, others ...string) []*nodetest.Node {
	t.Helper()
	frequent := map[string]string{"alert_interval": "100ms"}
	maps.Copy(settings, frequent)
	settings["network"] = "bench"
	first := nodetest.Start(t, nodetest.Options{Settings: settings})
	token := first.JoinToken(joinapi.CreateJoinToken{Uses: len(others)}).Token
	nodes := []*nodetest.Node{first}
	for _, name := range others {
		nodes = append(nodes, nodetest.Join(t, name, token, frequent))
	}
	kittest.AwaitMembers(t, nodes...)
	awaitStoredAddresses(t, nodes)
	return nodes
}

// awaitStoredAddresses waits until each node could find the others after a restart, which changes its ports.
func awaitStoredAddresses(t *testing.T, nodes []*nodetest.Node) {
	t.Helper()
	for _, n := range nodes {
		for _, other := range nodes {
			awaitStoredAddress(t, n.Dir, other.ControlAddress())
		}
	}
}

// awaitStoredAddress waits until the node list in a data directory has a control address.
func awaitStoredAddress(t *testing.T, dir, address string) {
	t.Helper()
	testkit.Eventually(t, dir+" has stored "+address, func() bool {
		text, _ := os.ReadFile(filepath.Join(dir, datadir.Members))
		return bytes.Contains(text, []byte(address))
	})
}

// immediateRule makes connection failures alert without a delay.
const immediateRule = "- {kind: alert, name: connection-down, spec: {condition: connection_down, severity: critical}}\n"

func (a *alerting) notifier() string {
	return fmt.Sprintf("- {kind: notifier, name: hook, spec: {type: webhook, url: '%s/%s', allow: [127.0.0.0/8], rules: [connection-down, odb]}}\n", a.hook, webhookToken)
}

func (a *alerting) connection(partner string) string {
	return fmt.Sprintf("- {kind: outgoing, name: %s, spec: {url: '%s/%[1]s', allow: [127.0.0.0/8], ping_every: 100ms}}\n", partner, a.partner)
}

// define creates the notifier hook and the partners' connections, whose failures alert immediately.
func (a *alerting) define(n *nodetest.Node, partners ...string) {
	text := immediateRule + a.notifier()
	for _, name := range partners {
		text += a.connection(name)
	}
	n.Apply(text)
}

// await waits until exactly the wanted notifications, each "STATUS OBJECT", have arrived in total.
// It ignores those about the ODB, which a slow host can lose briefly at any time.
func (a *alerting) await(want ...string) (received []alerts.Notification) {
	a.t.Helper()
	testkit.Eventually(a.t, fmt.Sprintf("the webhook has received %q", want), func() bool {
		a.mu.Lock()
		defer a.mu.Unlock()
		received = slices.DeleteFunc(slices.Clone(a.received), aboutODB)
		return len(received) >= len(want)
	})
	var got []string
	for _, n := range received {
		got = append(got, n.Status+" "+n.Object)
	}
	if !slices.Equal(got, want) {
		a.t.Fatalf("the webhook received %q, want %q", got, want)
	}
	return received
}

func aboutODB(n alerts.Notification) bool { return n.Condition == "odb" }

// awaitODBRecovery waits for the recovery of an incident, and checks that notifications about an
// unavailable ODB alternate between firing and its recovery, so that none was repeated.
func (a *alerting) awaitODBRecovery(incident string) {
	a.t.Helper()
	var all []alerts.Notification
	testkit.Eventually(a.t, "the webhook has received the ODB's recovery", func() bool {
		a.mu.Lock()
		defer a.mu.Unlock()
		all = slices.DeleteFunc(slices.Clone(a.received), func(n alerts.Notification) bool { return !aboutODB(n) || n.Severity != healthapi.HealthCritical })
		return slices.ContainsFunc(all, func(n alerts.Notification) bool { return n.Incident == incident && n.Status == alerts.StatusResolved })
	})
	for i, n := range all {
		recovery := i%2 == 1
		if recovery != (n.Status == alerts.StatusResolved) || n.Incident != all[i-i%2].Incident {
			a.t.Fatalf("notification %d about the ODB is out of order: %+v", i+1, all)
		}
	}
}

// awaitAlert waits until a node lists an alert about an object that satisfies a condition.
func awaitAlert(t *testing.T, n *nodetest.Node, object string, holds func(alertapi.Alert) bool) alertapi.Alert {
	t.Helper()
	return awaitAlertOf(t, n.API, object, holds)
}

func awaitAlertOf(t *testing.T, c *client.Client, object string, holds func(alertapi.Alert) bool) (found alertapi.Alert) {
	t.Helper()
	nodetest.Eventually(t, func() error {
		list, err := c.Call(t.Context(), alertapi.ListAlerts, wire.None{})
		for _, found = range list.Items {
			if found.Object == object && holds(found) {
				return nil
			}
		}
		return errors.Join(err, fmt.Errorf("the node lists %+v", list))
	})
	return found
}

func notified(a alertapi.Alert) bool {
	return len(a.Notifications) > 0 && !slices.ContainsFunc(a.Notifications, func(n alertapi.AlertNotification) bool { return n.SentAt.IsZero() })
}

// A partner fails on three nodes. One mail and one webhook request announce it, although every
// node restarts, and one of each announces the recovery.
func TestAlertsNotifyOnceOnThreeNodes(t *testing.T) {
	a := newAlerting(t)
	smtp := mailtest.NewSMTP(t, mailtest.SMTPOptions{})
	nodes := alertingCluster(t, map[string]string{}, "second", "third")
	a.define(nodes[0], "erp", "crm")
	nodes[0].Apply(fmt.Sprintf(`
{kind: outgoing, name: relay, spec: {type: smtp, host: 127.0.0.1, port: %d, tls: {mode: none}, allow: [127.0.0.0/8], smtp: {from: signalbox@example.com}}}
---
{kind: notifier, name: ops, spec: {type: mail, connection: relay, to: [ops@example.com], objects: [outgoing/erp]}}`, smtp.Port))
	a.down.Store("erp", true)
	alert := awaitAlert(t, nodes[1], "outgoing/erp", func(a alertapi.Alert) bool { return len(a.Notifications) == 2 && notified(a) })
	if _, err := nodes[2].API.Call(t.Context(), alertapi.AcknowledgeAlert, wire.ID{ID: alert.ID}); err != nil {
		t.Fatal(err)
	}
	for i, n := range nodes {
		if err := n.Stop(); err != nil {
			t.Fatal(err)
		}
		nodes[i] = nodetest.Start(t, nodetest.Options{Dir: n.Dir})
		kittest.AwaitMembers(t, nodes...)
		awaitStoredAddresses(t, nodes)
	}
	for _, n := range nodes {
		awaitAlert(t, n, "outgoing/erp", func(a alertapi.Alert) bool { return a.ID == alert.ID && a.AcknowledgedBy == "local" })
	}
	a.down.Store("crm", true) // a repeat would arrive before this
	a.await("firing outgoing/erp", "firing outgoing/crm")
	a.down.Delete("erp")
	if got := a.await("firing outgoing/erp", "firing outgoing/crm", "resolved outgoing/erp"); got[0].Incident != alert.ID || got[2].Incident != alert.ID {
		t.Errorf("notifications = %+v, want the incident %s", got, alert.ID)
	}
	testkit.Eventually(t, "the recovery mail has arrived", func() bool { return len(smtp.Received()) >= 2 })
	checkAlertMails(t, smtp.Received(), alert.ID)
}

func checkAlertMails(t *testing.T, mails []mailtest.Received, incident string) {
	t.Helper()
	if len(mails) != 2 {
		t.Fatalf("%d mails, want 2", len(mails))
	}
	var headers []mail.Header
	for i, label := range []string{"[CRITICAL]", "[RESOLVED]"} {
		m, err := mail.ReadMessage(bytes.NewReader(mails[i].Raw))
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(m.Body)
		if subject := m.Header.Get("Subject"); !strings.HasPrefix(subject, label) || !strings.Contains(subject, "erp") || !bytes.Contains(body, []byte(incident)) {
			t.Errorf("want %s, erp and the incident in:\n%s", label, mails[i].Raw)
		}
		headers = append(headers, m.Header)
	}
	if id := headers[0].Get("Message-Id"); id == "" || headers[1].Get("In-Reply-To") != id {
		t.Errorf("the recovery replies to %q, want %q", headers[1].Get("In-Reply-To"), id)
	}
}

// The last node of a replicated ODB notifies about the lost quorum and about a partner. Nothing is
// repeated when the others return.
func TestAlertsWithoutQuorum(t *testing.T) {
	testkit.Needs(t, testkit.Chaos) // the quorum must be stable at first and at the end, which needs an idle host
	a := newAlerting(t)
	nodes := alertingCluster(t, map[string]string{"odb": "replicated", "cluster": "acme"}, "second", "third")
	whole(t, nodes[2])
	a.define(nodes[0], "erp", "crm", "billing")
	a.down.Store("erp", true)
	a.await("firing outgoing/erp")
	nodes[2].Apply(`{kind: alert, name: odb, spec: {condition: odb, severity: critical, for: 1s}}`)
	last := nodes[2]
	for _, n := range nodes[:2] {
		if err := n.Stop(); err != nil {
			t.Fatal(err)
		}
	}
	odbState(t, last, "down")
	a.down.Store("crm", true)
	a.await("firing outgoing/erp", "firing outgoing/crm")
	outage := awaitAlert(t, last, "cluster/acme", func(a alertapi.Alert) bool {
		return a.Condition == "odb" && a.Severity == healthapi.HealthCritical && notified(a)
	})
	if _, err := last.API.Call(t.Context(), alertapi.AcknowledgeAlert, wire.ID{ID: awaitAlert(t, last, "outgoing/crm", notified).ID}); err != nil {
		t.Errorf("acknowledge without the ODB: %v", err)
	}
	for i, n := range nodes[:2] {
		nodes[i] = nodetest.Start(t, nodetest.Options{Dir: n.Dir})
	}
	a.awaitODBRecovery(outage.ID)
	awaitAlert(t, nodes[0], "outgoing/crm", func(a alertapi.Alert) bool { return a.AcknowledgedBy == "local" })
	a.down.Store("billing", true)
	a.await("firing outgoing/erp", "firing outgoing/crm", "firing outgoing/billing")
	a.awaitODBRecovery(outage.ID)
}

// A restored cluster knows the incidents and mutes of its backup.
func TestAlertsSurviveARestore(t *testing.T) {
	a := newAlerting(t)
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"cluster": "acme", "service_memory": "48MiB", "alert_interval": "100ms"}})
	a.define(n, "erp", "crm")
	a.down.Store("erp", true)
	alert := awaitAlert(t, n, "outgoing/erp", notified)
	mute, err := n.API.Call(t.Context(), alertapi.MuteAlerts, wire.WithBody(alertapi.MuteRequest{Object: "crm", For: "1h", Reason: "maintenance"}))
	if err != nil {
		t.Fatal(err)
	}
	a.down.Store("crm", true)
	awaitAlert(t, n, "outgoing/crm", func(a alertapi.Alert) bool { return a.MutedUntil.Equal(mute.Until) })
	if err := n.Stop(); err != nil { // stores the state
		t.Fatal(err)
	}
	n = nodetest.Start(t, nodetest.Options{Dir: n.Dir})
	file, _ := backUp(t, n)
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	restored := restoreFrom(t, file, "replicated", &logText{})
	awaitAlert(t, restored, "outgoing/erp", func(a alertapi.Alert) bool { return a.ID == alert.ID && notified(a) })
	a.await("firing outgoing/erp")
	if err := restored.API.Do(t.Context(), alertapi.UnmuteAlerts, wire.ID{ID: mute.ID}); err != nil {
		t.Fatal(err)
	}
	a.await("firing outgoing/erp", "firing outgoing/crm")
}

const pagerService = `import { service } from "@signalbox/sdk";
export const page = service({ name: "ops.page", handle(ctx, n: any) { ctx.log.info("paged: " + n.status + " " + n.object); } });`

// A failing webhook is visible and retried, reveals no part of its URL, and does not affect a service.
func TestAlertDeliveryFailure(t *testing.T) {
	a := newAlerting(t)
	log := &testkit.Buffer{}
	n := nodetest.Start(t, nodetest.Options{Log: log, Settings: map[string]string{"alert_interval": "100ms"}})
	n.Deploy("ops", pagerService)
	a.define(n, "erp")
	n.Apply(`{kind: notifier, name: pager, spec: {type: service, service: ops.page}}`)
	a.hookStatus.Store(http.StatusNotFound)
	test, err := n.API.Call(t.Context(), alertapi.TestNotifier, wire.Name{Name: "hook"})
	if err != nil || test.OK || !strings.Contains(test.Error, "404") {
		t.Errorf("test = %+v, %v; want status 404", test, err)
	}
	testkit.Succeeds(t, func() error {
		failed, err := n.API.Call(t.Context(), auditapi.ListAudit, auditapi.ListAuditInput{Action: "testNotifier", Outcome: "failed"})
		if err == nil && len(failed.Items) != 1 {
			err = fmt.Errorf("the failed tests in the audit log are %+v, want one", failed.Items)
		}
		return err
	})
	a.down.Store("erp", true)
	alert := awaitAlert(t, n, "outgoing/erp", func(a alertapi.Alert) bool {
		return len(a.Notifications) == 2 && strings.Contains(a.Notifications[0].Error, "404") && !a.Notifications[1].SentAt.IsZero()
	})
	a.hookStatus.Store(0)
	a.await("firing outgoing/erp")
	awaitAlert(t, n, "outgoing/erp", notified)
	if count := strings.Count(log.String(), "paged: firing outgoing/erp"); count != 1 {
		t.Errorf("the service was called %d times, want once", count)
	}
	shown := fmt.Sprint(test, alert) + log.String()
	for _, path := range []string{"/api/v1/alert-events", "/api/v1/definitions/notifier/hook", "/api/v1/audit", "/metrics"} {
		status, _, body := control(t, n, n.Token, http.MethodGet, path, "")
		shown += body
		if status != http.StatusOK {
			t.Errorf("GET %s = %d %s", path, status, body)
		}
	}
	for _, want := range []string{`"notify_failed"`, `signalbox_alerts_firing{severity="critical"} 1`, `signalbox_alert_notifications_total{notifier="hook",outcome="sent"} 1`} {
		if !strings.Contains(shown, want) {
			t.Errorf("the events and metrics lack %s", want)
		}
	}
	if strings.Contains(shown, webhookToken) {
		t.Error("the webhook's URL is in a response or the log")
	}
	noSecretIn(t, n.Dir, webhookToken)
}
