package integration_test

import (
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/tidwall/gjson"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb"
)

// deployApproval returns what the integration's partner receives.
func (s *site) deployApproval(replacements ...string) *testkit.Buffer {
	received := &testkit.Buffer{}
	s.serve("api", "", func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(received, r.Body) })
	s.deploy("approval", replacements...)
	return received
}

func (s *site) sendLargeOrder(id string, headers ...string) {
	s.t.Helper()
	got := s.Do("POST", "/orders", fmt.Sprintf(`{"id":%q,"total":6000}`, id), append(headers, "Content-Type", "application/json")...)
	s.equal("the response", []any{got.Status, got.Body}, `[202 {"awaiting_approval":1}]`)
}

// waitingRecords returns the records that wait for an approval, newest first.
func (s *site) waitingRecords() []integrationapi.RejectedRecord {
	var page integrationapi.RejectedRecords
	s.get("/rejected?awaiting_approval=true", &page)
	return page.Items
}

func (s *site) decisionOn(r integrationapi.RejectedRecord) wire.NameAndBody[integrationapi.RecordDecision] {
	return wire.WithNameAndBody(s.name, integrationapi.RecordDecision{ID: r.ID, Version: r.Question.Version})
}

func TestApprovalIsOneAuditedDecision(t *testing.T) {
	t.Parallel()
	s, ctx := newSite(t), t.Context()
	received := s.deployApproval()
	s.sendLargeOrder("A", "Idempotency-Key", "a")
	s.sendLargeOrder("A", "Idempotency-Key", "a")
	s.equal("records after the sender's retry", len(s.waitingRecords()), 1)
	seen := s.decisionOn(s.waitingRecords()[0])

	support, operator := s.clientAs("sam", odb.Support), s.clientAs("ola", odb.Operator)
	kittest.WantProblem(t, support.Do(ctx, integrationapi.ApproveRecord, seen), http.StatusForbidden, "operator")
	kittest.WantProblem(t, support.Do(ctx, integrationapi.DeclineRecord, seen), http.StatusForbidden, "operator")
	everything := messageapi.Resend{Query: &messageapi.MessageQuery{Service: "orders.run"}, OverwriteNewer: true}
	kittest.WantText(t, s.resendOne(everything).Error, "approval is required")

	s.tryResend(seen.Body.ID, messageapi.Resend{Input: new(`{"id":"A","total":6000,"note":"added"}`)})
	kittest.WantProblem(t, operator.Do(ctx, integrationapi.ApproveRecord, seen), http.StatusConflict, "has changed")
	s.equal("requests before the approval", received, "")

	current := s.decisionOn(s.waitingRecords()[0])
	var accepted atomic.Int64
	var approvers sync.WaitGroup
	for range 4 {
		approvers.Go(func() {
			if operator.Do(ctx, integrationapi.ApproveRecord, current) == nil {
				accepted.Add(1)
			}
		})
	}
	approvers.Wait()
	s.equal("accepted approvals", accepted.Load(), 1)
	s.equal("requests", received, `{"id":"A"}`)
	kittest.WantProblem(t, operator.Do(ctx, integrationapi.DeclineRecord, current), http.StatusConflict, "already been delivered")
	s.becomes("audited approvals", "[ola package/orders]", func() (any, error) {
		entries, err := s.API.Call(ctx, auditapi.ListAudit, auditapi.ListAuditInput{Action: "approveRecord", Outcome: odb.AuditDone})
		var found []string
		for _, e := range entries.Items {
			kittest.WantText(t, e.Detail, current.Body.ID)
			found = append(found, e.Actor, e.Subject)
		}
		return found, err
	})
}

func TestApprovalOfOneOfTwoEqualRecords(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.deployApproval()
	for _, id := range []string{"A", "B", "A"} {
		s.sendLargeOrder(id)
	}
	s.must(s.API.Do(t.Context(), integrationapi.ApproveRecord, s.decisionOn(s.waitingRecords()[0])))
	var remarks []string
	for _, r := range s.waitingRecords() {
		remarks = append(remarks, fmt.Sprint(r.Question.Text, " ", r.Question.EqualApproved))
	}
	s.equal("the others", remarks, []string{"Order B is worth 6000 false", "Order A is worth 6000 true"})
	s.offered("approve orders: 2 waiting records", "an equal record was already approved", "integrations approvals decline")
}

func TestApprovalOnTheCommandLine(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	received, notifications := s.deployApproval(), &testkit.Buffer{}
	hook := kittest.Serve(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(notifications, r.Body) }))
	s.Apply(fmt.Sprintf("{kind: notifier, name: hook, spec: {type: webhook, url: %q, allow: [127.0.0.1], approvals: true, rules: ['!*']}}", hook))
	s.sendLargeOrder("A")
	s.becomes("the notification", "Integration orders has a new record that waits for approval.", func() (any, error) {
		return fmt.Sprintf("%.60s", gjson.Get(notifications.String(), "..0.message").String()), nil
	})
	s.findings("")
	s.totals("{1 0 0 1} runs=1 records=0 messages=0")
	kittest.WantText(t, kittest.Must(s.signalbox("signalbox integrations approvals orders"))(t), "Order A is worth 6000")
	kittest.Must(s.signalbox(s.offered("approve orders: 1 waiting record", "Order A is worth 6000", "integrations approvals approve")))(t)
	s.totals("{1 1 0 0} runs=1 records=0 messages=0")

	s.sendLargeOrder("B")
	kittest.Must(s.signalbox(s.offered("approve orders", "Order B", "integrations approvals decline")))(t)
	s.totals("{2 1 0 1} runs=2 records=0 messages=0")
	s.isSettled()
	s.equal("the declined record", s.rejections()[0].Closed, "declined")
	s.equal("records that count against a release", s.summary().Total.Faulty(), 0)
	kittest.WantText(t, kittest.Must(s.signalbox("signalbox integrations"))(t), "FOR APPROVAL")
	s.equal("requests", received, `{"id":"A"}`)

	s.sendLargeOrder("C")
	deletion := kittest.Must(s.API.Call(t.Context(), integrationapi.DeleteIntegration, wire.WithNameAndBody("orders", integrationapi.DeleteRequest{})))(t)
	s.equal("deleted records", deletion.Rejected, 1)
	s.equal("waiting records after the deletion", len(s.waitingRecords()), 0)
}

func TestApprovalExpires(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	received := s.deployApproval("on_fail: ask", "on_fail: ask, expires: 1s", "messages: {}", "messages: {content: none}")
	s.sendLargeOrder("A")
	s.done(0, 0, 1)
	testkit.Eventually(t, "the record is rejected", func() bool { return len(s.rejections()) == 1 })
	record := s.rejections()[0]
	s.equal("the reason, without content", record.Reason, "not approved in time: Order {id} is worth {total}")
	late := wire.WithNameAndBody(s.name, integrationapi.RecordDecision{ID: record.ID, Version: "any"})
	kittest.WantProblem(t, s.API.Do(t.Context(), integrationapi.ApproveRecord, late), http.StatusConflict, "no longer waits")
	s.equal("requests", received, "")
}

func TestApprovalOfAToolCall(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	received := s.deployApproval()
	s.Apply("{kind: security, name: agent, spec: {type: apikey, username: agent, key: " + replyKey + "}}")
	s.Apply("{kind: channel, name: tools, spec: {method: POST, path: /tools, body: mcp, security: [agent], mcp: {tools: [{service: orders.run}]}}}")
	for range 2 {
		result := s.callTools("/tools", "tools/call", `{"name":"orders_run","arguments":{"id":"A","total":6000,"request_id":"1"}}`)
		s.equal("the result", result.Get("structuredContent").Raw, `{"awaiting_approval":1}`)
	}
	s.equal("waiting records", len(s.waitingRecords()), 1)
	s.equal("requests before the approval", received, "")
	kittest.Must(s.API.Call(t.Context(), integrationapi.ApproveRecord, s.decisionOn(s.waitingRecords()[0])))(t)
	s.equal("requests", received, `{"id":"A"}`)

	document := kittest.Must(s.API.Call(t.Context(), channelapi.DescribeChannels, channelapi.DescribeChannelsInput{}))(t).Body
	kittest.WantText(t, gjson.GetBytes(document, "paths./orders.post.responses.202").Raw, "awaiting_approval")
}

func TestRehearsalRunsTheFirstPass(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.deployApproval("messages: {}", "messages: {samples: 10}", `"5000"`, `"9000"`)
	s.sendTo(s.Node, "/orders", `{"id":"A","total":6000}`)
	r := s.awaitSamples(s.modelChange("approval", "on_fail: ask", "on_fail: fail"), "orders", 1)
	s.equal("counts", r.Counts, rehearsalapi.Counts{Rejected: 1})
	kittest.WantText(t, kittest.JSON(t, r), "the input fails a check")
}

const checkedStock = `
name: stock
source: {channel: {transport: file, connection: inbox, file: {pattern: '*.csv', settle: 0s, every: 100ms}}, format: csv}
steps:
  - {name: known, lookup: {table: {connection: db, driver: postgres, table: stock, match: {sku: sku}}, on_missing: empty}}
  - check: {that: {field: $known.sku, is: empty}, message: "{sku} exists", on_fail: fail}
  - check: {that: {field: qty, is: less, value: "100"}, message: "{qty} of {sku}", on_fail: ask}
targets:
  - {name: stock, connection: db, sql: {driver: postgres, table: stock, mode: insert}, fields: [{to: sku, value: sku}]}`

func TestChecksAfterAKill(t *testing.T) {
	t.Parallel()
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	dir := testkit.DataDir(t)
	process, s := siteOn(t, kittest.Binary(t), dir)
	db := s.useDatabase("postgres")
	s.exec(db, "CREATE TABLE stock (sku text)")
	s.Apply("{kind: outgoing, name: inbox, spec: {type: folder, folder: {root: inbox}}}")
	s.in = filepath.Join(dir, "files", "inbox")
	s.deployText("%s", checkedStock)
	var rows strings.Builder
	for i := range 3000 {
		fmt.Fprintf(&rows, "A%d,1\n", i)
	}
	s.killWhileWriting(process, db, "A2500", func() { s.drop("stock.csv", "sku,qty\nearly,100\n"+rows.String()+"late,100\n") })

	_, s = siteOn(t, kittest.Binary(t), dir)
	s.name = "stock"
	s.done(3000, 0, 2)
	waiting := s.waitingRecords()
	s.equal("waiting records", len(waiting), 2)
	for _, record := range waiting {
		kittest.Must(s.API.Call(t.Context(), integrationapi.ApproveRecord, s.decisionOn(record)))(t)
	}
	s.hasRows(db, "SELECT concat(count(*), ' ', count(DISTINCT sku)) FROM stock", "3002 3002")
}
