package admin_test

import (
	"crypto/x509"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-chi/chi/v5"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// recorder notes which requests a client sends.
type recorder struct {
	http.RoundTripper
	mu   sync.Mutex
	seen [][2]string // method, path
}

func (r *recorder) RoundTrip(req *http.Request) (*http.Response, error) {
	r.mu.Lock()
	r.seen = append(r.seen, [2]string{req.Method, req.URL.Path})
	r.mu.Unlock()
	return r.RoundTripper.RoundTrip(req)
}

// TestClientCoversTheAPI calls every method of the client against the real
// server: each finds its route, and no route is without a method.
func TestClientCoversTheAPI(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	r := newRig(t)
	pool := x509.NewCertPool()
	pool.AddCert(r.server.Certificate())
	rec := &recorder{RoundTripper: r.server.Client().Transport}
	c := must2(client.New(client.Config{URLs: []string{r.server.URL}, Token: r.tokens[odb.Admin], HTTP: &http.Client{Transport: rec}}))(t)
	ctx := t.Context()

	health := must2(c.Health(ctx))(t)
	status := must2(c.Status(ctx))(t)
	nodes := must2(c.Nodes(ctx))(t)
	me := must2(c.Me(ctx))(t)
	if !health.Ready || status.Cluster != "test" || !status.Level || len(nodes) != 1 || nodes[0].Name != "node-1" || me.Account != "admin" || me.Token == "" {
		t.Errorf("health %+v, status %+v, nodes %+v, me %+v", health, status, nodes, me)
	}
	must2(c.Kinds(ctx))(t)
	must2(c.Logs(ctx, client.LogQuery{}))(t)
	must2(c.SupportParts(ctx))(t)
	must2(0, c.IntegrationRuns(ctx, "i", new(any)))(t)
	must2(0, c.RejectedRecords(ctx, "i", nil, new(any)))(t)
	must2(c.NodeSettings(ctx, "node-1"))(t)
	must2(c.Support(ctx, "messages"))(t)
	must2(c.Profile(ctx, "node-1", "heap", 0))(t)
	must2(c.Kind(ctx, "channel"))(t)
	made := create(t, c, "channel", "c", `{"path":"/c","service":"demo.echo"}`)
	must2(c.Definitions(ctx, "channel", client.Query{}))(t)
	must2(c.Definition(ctx, "channel", "c"))(t)
	made.Spec = channelSpec("/d")
	made = must2(c.UpdateDefinition(ctx, made.Definition, ""))(t)
	made = must2(c.RenameDefinition(ctx, made.Definition, client.RenameDefinition{Name: "d"}))(t)
	must2(c.DefinitionHistory(ctx, "channel", "d", client.HistoryQuery{}))(t)
	must2(c.References(ctx, "channel", "d"))(t)
	must2(c.DeleteDefinition(ctx, made.Definition, ""))(t)
	create(t, c, "outgoing", "o", `{"url":"https://o.example"}`)
	must2(c.Ping(ctx, "o"))(t)
	must2(c.Plan(ctx, client.PlanRequest{}))(t)
	must2(c.Apply(ctx, client.ApplyRequest{}))(t)
	must2(c.Export(ctx))(t)
	must2(c.Project(ctx))(t)
	must2(c.PlanMerge(ctx, api.MergeRequest{}))(t)
	must2(c.Merge(ctx, api.MergeRequest{}))(t)
	must2(c.Revert(ctx, api.RevertRequest{Revision: 2, DryRun: true}))(t)
	must2(c.Verify(ctx, api.VerifyRequest{Revision: 2}))(t)
	must2(0, c.AcceptRevision(ctx, api.AcceptRequest{}))(t)
	must2(c.Drift(ctx))(t)
	must2(client.Call(ctx, c, promotionapi.DiscardDrift, wire.Body[promotionapi.DiscardRequest]{Body: promotionapi.DiscardRequest{TargetID: "package/p", DryRun: true}}))(t)
	inventoryCalls(t, c)
	must2(c.History(ctx, client.HistoryQuery{}))(t)
	must2(c.Diff(ctx, 0, 0))(t)
	must2(c.State(ctx, 0))(t)
	must2(c.Rollback(ctx, client.RollbackRequest{Revision: 2, DryRun: true}))(t)
	must2(c.Services(ctx))(t)
	must2(c.Service(ctx, "demo.echo"))(t)
	must2(c.Invoke(ctx, "demo.echo", nil, ""))(t)
	must2(c.Deploy(ctx, client.DeployRequest{Packages: []client.Package{pack("p", "p.a", "1")}}))(t)
	must2(c.Deploy(ctx, client.DeployRequest{Packages: []client.Package{pack("p", "p.a", "2")}}))(t)
	must2(c.Check(ctx, client.CheckRequest{Packages: []client.Package{pack("p", "p.a", "3")}}))(t)
	must2(c.Test(ctx, client.TestRequest{Package: pack("p", "p.a", "3")}))(t)
	must2(c.Calls(ctx, "p.a"))(t)
	must2(c.Start(ctx, "demo.echo", nil, "started-01"))(t)
	must2(c.Invocation(ctx, "started-01"))(t)
	must2(c.Versions(ctx, "p.a"))(t)
	must2(c.Source(ctx, "p.a", ""))(t)
	must2(c.RollbackService(ctx, "p.a", client.RollbackService{}))(t)
	must2(c.Stats(ctx))(t)
	must2(c.Figures(ctx, client.FiguresQuery{}))(t)
	must2(c.FiguresTable(ctx, client.FiguresQuery{}))(t)
	must2(c.Connections(ctx))(t)
	must2(c.Problems(ctx))(t)
	must2(c.Events(ctx, ""))(t)
	must2(c.Metrics(ctx))(t)
	_, err := c.AcceptODB(ctx)
	problemOf(t, err, http.StatusConflict)
	must2(c.OpenAPI(ctx))(t)
	must2(c.Backup(ctx, goodPassphrase, io.Discard))(t)
	must2(c.InspectBackup(ctx, goodPassphrase, strings.NewReader("any")))(t)
	must2(c.CheckODB(ctx))(t)
	must2(c.ODBGroup(ctx))(t)
	for _, invalid := range []client.RepairODB{{}, {Node: "node-1", Cluster: "other"}} {
		_, err = c.RepairODB(ctx, invalid)
		problemOf(t, err, http.StatusUnprocessableEntity)
	}
	must2(c.PlanRescue(ctx))(t)
	for _, unconfirmed := range []client.RescueODB{{}, {Cluster: "other"}, {Node: "node-1", Cluster: "other"}} {
		_, err = c.RescueODB(ctx, unconfirmed)
		problemOf(t, err, http.StatusUnprocessableEntity)
	}
	_, err = c.InspectHost(ctx, client.InspectHost{})
	problemOf(t, err, http.StatusUnprocessableEntity)
	_, err = c.ForwardSetup(ctx, client.ForwardSetup{})
	problemOf(t, err, http.StatusUnprocessableEntity)
	must2(c.RescueODB(ctx, client.RescueODB{Node: "node-1"}))(t)
	storage := must2(c.Storage(ctx))(t)
	must(t, c.SetRetention(ctx, storage.Retention))
	must2(c.FreeStorage(ctx))(t)
	must2(c.CopyODB(ctx, "sqlite:new", nil))(t)
	must2(c.CreateAccount(ctx, client.CreateAccount{Name: "ann", Role: odb.Viewer}))(t)
	must2(c.Accounts(ctx))(t)
	must2(c.UpdateAccount(ctx, "ann", client.UpdateAccount{Role: odb.Operator}))(t)
	must2(c.UnlockAccount(ctx, "ann"))(t)
	must2(c.Secrets(ctx))(t)
	must2(c.RotateKeys(ctx, client.RotateKeys{}))(t)
	must2(c.ForgetKeys(ctx, client.ForgetKeys{DryRun: true}))(t)
	code := must2(c.NewClaimCode(ctx))(t)
	must2(c.Claim(ctx, client.Claim{Code: code.Code, Password: "long enough"}))(t)
	token := must2(c.CreateToken(ctx, client.CreateToken{Account: "ann", NoExpiry: true}))(t)
	must2(c.Tokens(ctx))(t)
	must(t, c.DeleteToken(ctx, token.ID))
	must2(c.AccountAccess(ctx, "ann"))(t)
	must2(c.SignOutAccount(ctx, "ann", api.SignOutAccount{}))(t)
	must(t, c.DeleteAccount(ctx, "ann"))
	must2(c.Audit(ctx, client.AuditQuery{From: time.Now().Add(-time.Hour), To: time.Now().Add(time.Hour)}))(t)
	must2(c.AuditChain(ctx, 1, 2))(t)
	must2(c.AuditRevisions(ctx, 1, 2))(t)
	clusterCalls(t, c, r)
	jobCalls(t, c)
	keyValueCalls(t, c)
	dictionaryCalls(t, c)
	messageCalls(t, c)
	topicCalls(t, c)
	alertCalls(t, c)
	backupScheduleCalls(t, c)
	must2(c.ChannelsOpenAPI(ctx, client.ChannelsOpenAPIQuery{}))(t)
	objectCalls(t, c)
	identityCalls(t, c)
	sampleCalls(t, c)
	recoveryCalls(t, c)

	must2(c.Certificates(ctx))(t)
	must2(c.SignIn(ctx, client.SignIn{Account: "admin", Password: "long enough", Token: true, Renewal: renewalSecret(0)}))(t)
	must2(c.RenewSignIn(ctx, client.RenewSignIn{Account: "admin", Renewal: renewalSecret(0), Next: renewalSecret(1)}))(t)
	must(t, c.ChangePassword(ctx, client.ChangePassword{Current: "long enough", Password: "longer than that"}))
	must2(c.SecondFactor(ctx))(t)
	offer := must2(c.StartEnrollment(ctx))(t)
	must2(c.EnableSecondFactor(ctx, client.EnableSecondFactor{Password: "longer than that", Ticket: offer.Ticket, Code: factorRig{rig: r, t: t}.code(offer, 0)}))(t)
	must2(c.DisableSecondFactor(ctx, client.DisableSecondFactor{Password: "longer than that", Code: offer.RecoveryCodes[0]}))(t)
	must2(c.RequireSecondFactor(ctx, "admin", client.RequireSecondFactor{}))(t)
	must2(c.ResetSecondFactor(ctx, "admin"))(t)
	must(t, c.SignOut(ctx))

	used := map[string]bool{}
	mux := chi.NewRouter()
	for _, rt := range r.api.Table() {
		mux.MethodFunc(rt.Method, rt.Path, func(http.ResponseWriter, *http.Request) {})
	}
	for _, call := range rec.seen {
		used[call[0]+" "+mux.Find(chi.NewRouteContext(), call[0], call[1])] = true
	}
	for _, rt := range r.api.Table() {
		if !used[rt.Method+" "+rt.Path] {
			t.Errorf("no method of the client leads to %s %s", rt.Method, rt.Path)
		}
	}
}

// sampleCalls reaches the mapper's routes; node/tests/integration tests their results.
func sampleCalls(t *testing.T, c *client.Client) {
	t.Helper()
	ctx := t.Context()
	problemOf(t, second(c.PreviewSample(ctx, client.SampleRequest{Channel: []byte("{}")})), http.StatusUnprocessableEntity)
	must2(0, c.IntegrationGallery(ctx, "a", "UTC", new(any)))(t)
	problemOf(t, c.OpenIntegration(ctx, "none", new(any)), http.StatusNotFound)
	for _, action := range []string{"analyze", "describe", "preview", "save"} {
		problemOf(t, c.EditIntegration(ctx, action, struct{}{}, new(any)), http.StatusUnprocessableEntity)
	}
	problemOf(t, second(c.Tables(ctx, "none")), http.StatusNotFound)
	problemOf(t, second(c.ReadRegisters(ctx, "none", client.RegisterQuery{})), http.StatusNotFound)
	problemOf(t, second(c.ParseRegisterList(ctx, client.RegisterImport{})), http.StatusUnprocessableEntity)
	problemOf(t, second(c.SerialPorts(ctx, "none")), http.StatusConflict)
	problemOf(t, second(c.Columns(ctx, "none", client.SQLTable{Name: "orders"})), http.StatusNotFound)
}

// messageCalls calls what concerns messages; there are none.
func messageCalls(t *testing.T, c *client.Client) {
	t.Helper()
	ctx := t.Context()
	must2(c.Messages(ctx, client.MessageQuery{Outcome: []string{"failed", "slow"}, From: time.Now(), Limit: 10}))(t)
	_, err := c.MessageContent(ctx, "none")
	problemOf(t, err, http.StatusNotFound)
	must2(c.Trace(ctx, "started-01"))(t)
	must2(c.Timeline(ctx, "order=4711"))(t)
	must2(c.FailureGroups(ctx, client.FailureGroupQuery{Service: "orders"}))(t)
	must2(c.GenerateClient(ctx, client.GenerateClientRequest{Name: "a", Document: "{openapi: 3.1.0, paths: {/a: {get: {}}}}"}))(t)
	must2(c.TryPackage(ctx, client.TrialRequest{Package: client.NewPackage("p", map[string][]byte{"a.ts": []byte("export {}")}), Message: "known"}))(t)
	if r := must2(c.Resend(ctx, client.Resend{IDs: []string{"none"}}))(t); len(r.Items) != 1 || r.Items[0].Outcome != "skipped" {
		t.Errorf("a message that is not there was sent again: %+v", r)
	}
	if d := must2(c.Discard(ctx, client.Discard{IDs: []string{"none"}}))(t); len(d.Items) != 1 || d.Items[0].Outcome != "skipped" {
		t.Errorf("a missing message was discarded: %+v", d)
	}
}

// clusterCalls calls what concerns nodes and boxes that join.
func clusterCalls(t *testing.T, c *client.Client, r *rig) {
	t.Helper()
	ctx := t.Context()
	must2(c.Upgrade(ctx))(t)
	_, err := c.BeginUpgrade(ctx, client.BeginUpgrade{File: "/usr/bin/signalbox"})
	problemOf(t, err, http.StatusForbidden) // it is for the box itself
	must2(c.Topology(ctx))(t)
	if d := must2(c.Node(ctx, "node-1"))(t); d.Node.Name != "node-1" {
		t.Errorf("the node is %+v", d)
	}
	if n := must2(c.SetWeight(ctx, "node-1", 50))(t); n.Weight != 50 {
		t.Errorf("after its weight was set, the node has %d", n.Weight)
	}
	must2(c.Balancer(ctx))(t)
	must2(c.AlertRules(ctx))(t)
	must2(c.Consumers(ctx))(t)
	must2(c.Flow(ctx))(t)
	must2(c.Running(ctx, ""))(t)
	must2(c.Failed(ctx, "x"))(t)
	if n := must2(c.SetRotation(ctx, "node-1", odb.Draining))(t); n.Rotation != "draining" {
		t.Errorf("the node is %+v", n)
	}
	if err := c.RemoveNode(ctx, "none"); err == nil {
		t.Error("no node was removed")
	}
	if _, err := c.RestartNode(ctx, "none"); err == nil {
		t.Error("no node was restarted")
	}
	restartCalls(t, c)
	clusterUpgradeCalls(t, c)
	if keys := must2(c.GossipKeys(ctx))(t); len(keys) != 1 || len(keys[0].Keys) != 1 {
		t.Errorf("gossip keys are %+v", keys)
	}
	must2(c.RotateGossipKeys(ctx))(t)
	token := must2(c.CreateJoinToken(ctx, client.CreateJoinToken{Note: "shed"}))(t)
	if all := must2(c.JoinTokens(ctx))(t); len(all) != 1 || all[0].ID != token.ID || all[0].Left != 1 || token.Token == "" {
		t.Errorf("join tokens are %+v, made was %+v", all, token)
	}
	must(t, c.DeleteJoinToken(ctx, token.ID))
	must2(c.CommitToJoin(ctx, client.JoinCommit{}))(t)
	must2(c.Join(ctx, client.JoinAsk{Name: "box", Secret: "good"}))(t)
	if w := must2(c.Witness(ctx, client.WitnessAsk{Name: "laptop"}))(t); w.Cluster != "test" || string(w.Certificate) != "PEM" {
		t.Errorf("a witness gets %+v", w)
	}
	must(t, c.RemoveWitness(ctx, "laptop"))
	id := odb.NewID()
	must(t, r.store.AskToJoin(ctx, odb.JoinRequest{ID: id, Name: "box", Code: "AB23-CD45"}, time.Minute))
	if err := c.DecideJoin(ctx, id, client.DecideJoin{Approve: true, Code: "XX23-CD45"}); err == nil {
		t.Error("a box with another code was approved")
	}
	must(t, c.DecideJoin(ctx, id, client.DecideJoin{Approve: true, Code: "ab23 cd45"}))
	if all := must2(c.JoinRequests(ctx))(t); len(all) != 1 || all[0].State != odb.JoinApproved {
		t.Errorf("join requests are %+v", all)
	}
}

// restartCalls calls what concerns rolling restarts.
func restartCalls(t *testing.T, c *client.Client) {
	t.Helper()
	ctx := t.Context()
	if p := must2(c.PlanRestart(ctx, "node-1"))(t); !p.Possible || len(p.Nodes) != 1 || p.Checks[0].ID != "answers" {
		t.Errorf("the plan is %+v", p)
	}
	if now := must2(c.Restart(ctx))(t); now.State != client.RestartNone || !now.Over() {
		t.Errorf("the restart is %+v", now)
	}
	begun := must2(c.BeginRestart(ctx, client.BeginRestart{Nodes: []string{"node-1"}}))(t)
	if begun.Over() || begun.TimeoutSeconds != 300 || begun.By != "admin" {
		t.Errorf("begun is %+v", begun)
	}
	for seconds, pointer := range map[int64]string{-1: "/timeout_seconds", 86401: "/timeout_seconds"} {
		_, err := c.BeginRestart(ctx, client.BeginRestart{Nodes: []string{"node-1"}, TimeoutSeconds: seconds})
		if p, ok := errors.AsType[*client.Problem](err); !ok || len(p.Errors) != 1 || p.Errors[0].Pointer != pointer {
			t.Errorf("a wait of %d s: %v", seconds, err)
		}
	}
	if _, err := c.AbortRestart(ctx); err == nil {
		t.Error("no restart was ended")
	}
	replacementCalls(t, c)
}

// replacementCalls calls what concerns the replacement of the cluster's keys.
func replacementCalls(t *testing.T, c *client.Client) {
	t.Helper()
	ctx := t.Context()
	create(t, c, "security", "partner", `{"type":"apikey","key":"known to the thief"}`)
	if now := must2(c.KeyReplacement(ctx))(t); !now.Over() || !slices.Contains(now.Secrets, "security/partner") || now.ODB != "" {
		t.Errorf("before the first it is %+v", now)
	}
	me := must2(c.Me(ctx))(t)
	if begun := must2(c.ReplaceKeys(ctx, client.ReplaceKeys{}))(t); begun.Over() || begun.By != "admin" || begun.Key != me.Token {
		t.Errorf("begun is %+v; the caller's token is %s", begun, me.Token)
	}
	_, err := c.ReplaceKeys(ctx, client.ReplaceKeys{Without: []string{"none"}})
	problemOf(t, err, http.StatusNotFound)
}

func recoveryCalls(t *testing.T, c *client.Client) {
	t.Helper()
	ctx := t.Context()
	must2(c.ClusterPause(ctx))(t)
	must2(c.ResumeCluster(ctx, client.ResumeCluster{All: true}))(t)
	must2(c.OnceRecords(ctx, client.OnceQuery{Lost: true}))(t)
	_, err := c.SettleOnce(ctx, client.OnceDecision{Key: "none"})
	problemOf(t, err, http.StatusNotFound)
	_, err = c.ReleaseOnce(ctx, client.OnceDecision{Key: "none"})
	problemOf(t, err, http.StatusNotFound)
	must2(c.Workflows(ctx))(t)
	must2(c.WorkflowRuns(ctx, api.WorkflowQuery{Workflow: "w", State: "parked", Step: "s", Reason: "r", Q: "q", After: "a", Limit: 1}))(t)
	_, err = c.WorkflowRun(ctx, "w", "none")
	problemOf(t, err, http.StatusNotFound)
	for _, action := range []string{api.RunSignal, api.RunRetry, api.RunSettle, api.RunCancel, api.RunResume, api.RunMigrate} {
		_, err = c.ActOnWorkflowRuns(ctx, action, api.WorkflowAction{Runs: []api.WorkflowRunRef{{Workflow: "w", ID: "none"}}})
		problemOf(t, err, http.StatusNotFound)
	}
}
