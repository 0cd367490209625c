package integration_test

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

func (s *site) send(channel string, m channelapi.ChannelMessage) (channelapi.SentMessage, error) {
	return s.API.Call(s.t.Context(), channelapi.SendMessage, wire.WithNameAndBody(channel, m))
}

func (s *site) wantUnsent(channel string, m channelapi.ChannelMessage, code string) {
	s.t.Helper()
	_, err := s.send(channel, m)
	if problem, ok := errors.AsType[*api.Problem](err); !ok || problem.Code != code {
		s.t.Errorf("sending %q%s to %s: got %v; want the code %s", m.File, m.Path, channel, err, code)
	}
}

func (s *site) tableRows(in integrationapi.RowsInput) integrationapi.Rows {
	s.t.Helper()
	in.Name = s.name
	return kittest.Must(s.API.Call(s.t.Context(), integrationapi.ListIntegrationRows, in))(s.t)
}

func TestTryTheDemo(t *testing.T) {
	t.Parallel()
	s := newSiteWith(t, nodetest.Options{Demo: true})
	s.name = "demo-stock"
	s.sub("requests", (*site).sendRequests)
	s.sub("sample", (*site).sendSample)
	s.sub("files", func(s *site) { s.sendFiles("demo.inbox", filepath.Join(s.Dir, "files", "demo-inbox")) })
	s.sub("sftp", func(s *site) {
		s.useSFTP()
		s.sendFiles("sftp", s.in)
	})
	s.sub("roles", (*site).sendWithRoles)
	s.sub("approval", (*site).rejectPurchase)
	s.sub("renamed connection", (*site).renameConnection)
}

// renameConnection leaves the integration without its connection, and then saves it with the new name.
func (s *site) renameConnection() {
	ctx, name := s.t.Context(), wire.Name{Name: s.name}
	old := kittest.Must(s.API.Call(ctx, integrationapi.ShowIntegration, name))(s.t).Targets[0].Connection
	connection := kittest.Must(s.API.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "outgoing", Name: old}))(s.t)
	kittest.Must(s.API.RenameDefinition(ctx, connection, definitionapi.RenameDefinition{Name: "renamed"}))(s.t)
	summary := kittest.Must(s.API.Call(ctx, integrationapi.ShowIntegration, name))(s.t)
	s.equal("without its connection", []any{summary.State, summary.MissingConnections}, []any{integrationapi.StateBlocked, []string{old}})
	if rows, err := s.API.Call(ctx, integrationapi.ListIntegrationRows, integrationapi.RowsInput{Name: s.name}); err == nil || !strings.Contains(err.Error(), old) {
		s.t.Errorf("got the rows %+v and %v; want an error that names the connection", rows, err)
	}

	opened := kittest.Must(s.API.Call(ctx, integrationapi.OpenIntegration, name))(s.t)
	opened.Model.Targets[0].Connection = "renamed"
	request := wire.WithBody(integrationapi.SaveRequest{Model: opened.Model, Base: opened.Base})
	saved := kittest.Must(s.API.Call(ctx, integrationapi.SaveIntegration, request))(s.t)
	s.equal("the changed parts", saved.Integration.Parts, []base.IntegrationPartChange{{
		Part: "target", Op: "update", Name: opened.Model.Targets[0].Name, Type: "sql",
		Settings: []base.IntegrationSettingChange{{Setting: "connection", Op: "update", Before: old, After: "renamed"}},
	}})
	s.equal("missing connections", len(kittest.Must(s.API.Call(ctx, integrationapi.ShowIntegration, name))(s.t).MissingConnections), 0)
	s.equal("the rows remain", len(s.tableRows(integrationapi.RowsInput{}).Rows), 3)
}

func (s *site) sendRequests() {
	const whoami, key = "demo.secure.whoami", "demo-key-12345"
	status := func(channel string, m channelapi.ChannelMessage) int {
		return kittest.Must(s.send(channel, m))(s.t).Status
	}
	s.equal("without a credential", status(whoami, channelapi.ChannelMessage{}), http.StatusUnauthorized)
	sent := kittest.Must(s.send(whoami, channelapi.ChannelMessage{Headers: map[string]string{"X-API-Key": key}}))(s.t)
	kittest.WantText(s.t, string(sent.Response), "demo-app")
	entries := kittest.JSON(s.t, kittest.Must(s.API.Call(s.t.Context(), auditapi.ListAudit, auditapi.ListAuditInput{Action: "sendMessage"}))(s.t))
	kittest.WantText(s.t, entries, "channel/"+whoami, "status 200")
	s.equal("the audit log has the key", strings.Contains(entries, key), false)

	s.wantUnsent(whoami, channelapi.ChannelMessage{Path: "/demo/orders"}, channelapi.CodeOtherPath)
	s.wantUnsent("demo.orders.get", channelapi.ChannelMessage{}, channelapi.CodeOtherPath)
	s.wantUnsent(whoami, channelapi.ChannelMessage{Headers: map[string]string{"X-Forwarded-For": "192.0.2.1"}}, api.CodeInvalid)
	s.wantUnsent("demo.orders.queued", channelapi.ChannelMessage{Content: []byte("{")}, api.CodeInvalid)
	s.Apply("{kind: channel, name: closed, spec: {path: /closed, service: demo.whoami, allow_ips: [192.0.2.1]}}")
	s.equal("from another address", status("closed", channelapi.ChannelMessage{}), http.StatusForbidden)

	order := s.read("..", "..", "internal", "ops", "demo", "samples", "order.json")
	sent = kittest.Must(s.send("demo.orders.create", channelapi.ChannelMessage{Content: []byte(order), Headers: map[string]string{"Content-Type": "application/json"}}))(s.t)
	s.equal("the order", sent.Status, http.StatusCreated)
	kittest.Must(s.send("demo.orders.queued", channelapi.ChannelMessage{Content: []byte(strings.Replace(order, "PO-1002", "PO-7", 1))}))(s.t)
	testkit.Eventually(s.t, "the queued order is stored, and the first has a trace", func() bool {
		page, err := s.API.Call(s.t.Context(), messageapi.ListMessages, messageapi.MessageQuery{CID: sent.CID})
		return err == nil && len(page.Items) > 0 && s.Do(http.MethodGet, "/demo/orders/PO-7", "").Status == http.StatusOK
	})
}

func (s *site) sendSample() {
	s.equal("the table is missing", s.tableRows(integrationapi.RowsInput{}).Missing, true)
	sample := kittest.Must(s.API.Call(s.t.Context(), integrationapi.ShowIntegrationSample, wire.Name{Name: s.name}))(s.t)
	file := channelapi.ChannelMessage{File: sample.Name, Content: sample.Content}
	for range 2 {
		kittest.Must(s.send(s.name, file))(s.t)
		s.done(3, 0, 0)
	}
	rows := s.tableRows(integrationapi.RowsInput{Limit: 2})
	s.equal("the columns", rows.Columns, []string{"item", "name", "quantity", "worth"})
	s.equal("the first of more rows", []any{len(rows.Rows), rows.Rows[0][0], rows.More}, []any{2, "LAMP-20W", true})
	s.equal("one row", s.tableRows(integrationapi.RowsInput{Key: "CABLE-5M"}).Rows[0][:3], []string{"CABLE-5M", "Cable, 5 m", "400"})
	s.equal("a key with SQL", len(s.tableRows(integrationapi.RowsInput{Key: "' OR 1=1 --"}).Rows), 0)

	s.must(s.API.Do(s.t.Context(), integrationapi.PauseIntegration, wire.Name{Name: s.name}))
	s.wantUnsent(s.name, file, channelapi.CodePaused)
	s.must(s.API.Do(s.t.Context(), integrationapi.ResumeIntegration, wire.Name{Name: s.name}))
}

// sendFiles uses a channel that leaves its files in the folder for an hour.
func (s *site) sendFiles(connection, folder string) {
	name := "slow-" + connection
	s.Apply("{kind: channel, name: " + name + ", spec: {transport: file, connection: " + connection +
		", service: demo.whoami, file: {pattern: '*.dat', every: 1h, settle: 1h, done_file: '{name}.done'}}}")
	testkit.Succeeds(s.t, func() error {
		_, err := s.send(name, channelapi.ChannelMessage{File: "a.dat", Content: []byte("first\xff")})
		return err
	})
	s.wantUnsent(name, channelapi.ChannelMessage{File: "a.dat", Content: []byte("second")}, channelapi.CodeFileExists)
	s.equal("the file and its marker", s.read(folder, "a.dat")+s.read(folder, "a.dat.done"), "first\xff")
	kittest.Must(s.send(name, channelapi.ChannelMessage{File: "empty.dat"}))(s.t)
	s.equal("the empty file", s.read(folder, "empty.dat"), "")
	for _, bad := range []string{"", "b.txt", "../b.dat", "done/b.dat", `..\b.dat`, ".b.dat", "b\n.dat", strings.Repeat("b", 300) + ".dat"} {
		s.wantUnsent(name, channelapi.ChannelMessage{File: bad}, channelapi.CodeFileName)
	}
	s.wantUnsent(name, channelapi.ChannelMessage{File: "large.dat", Content: make([]byte, channelapi.MaxMessage+1)}, api.CodeTooLarge)
	_, err := os.Stat(filepath.Join(folder, "large.dat"))
	s.equal("the large file is absent", errors.Is(err, os.ErrNotExist), true)
}

func (s *site) sendWithRoles() {
	s.Apply("{kind: monitoring, name: monitoring, spec: {messages: {read_role: admin}}}")
	for _, c := range s.newCallers(odb.Admin) {
		as := nodetest.NewClient(s.t, s.Control, s.CA, c.token)
		_, err := as.Call(s.t.Context(), channelapi.SendMessage, wire.NameAndBody[channelapi.ChannelMessage]{Name: "demo.orders.list"})
		s.equal(c.account+" may send", err == nil, c.role.Includes(odb.Operator))
		_, err = as.Call(s.t.Context(), integrationapi.ListIntegrationRows, integrationapi.RowsInput{Name: s.name})
		s.equal(c.account+" may read rows", err == nil, c.role == odb.Admin)
	}
	entries := kittest.Must(s.API.Call(s.t.Context(), auditapi.ListAudit, auditapi.ListAuditInput{Action: "listIntegrationRows", Outcome: odb.AuditDone}))(s.t)
	kittest.WantText(s.t, kittest.JSON(s.t, entries), "admin-with-admin", "outgoing/demo.db")
}

func (s *site) rejectPurchase() {
	ref := workflowapi.WorkflowRunRef{Workflow: "demo.purchases.approve", ID: "PR-1001"}
	reaches := func(state, text string) {
		testkit.Eventually(s.t, "the run is "+state, func() bool {
			run, err := s.API.Call(s.t.Context(), workflowapi.ShowWorkflowRun, workflowapi.ShowWorkflowRunInput{Workflow: ref.Workflow, ID: ref.ID})
			return err == nil && run.State == state && strings.Contains(kittest.JSON(s.t, run), text)
		})
	}
	reaches("waiting", "PR-1001")
	kittest.Must(s.API.ActOnWorkflowRuns(s.t.Context(), workflowapi.RunSignal, workflowapi.WorkflowAction{Runs: []workflowapi.WorkflowRunRef{ref}, Signal: "rejected"}))(s.t)
	reaches("done", "release")
}
