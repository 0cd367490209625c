package services_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/odb"
)

// as returns the client of a new account that is named after its role.
func (r *rig) as(role odb.Role) *client.Client {
	r.T.Helper()
	r.text(r.API.CreateAccount(r.T.Context(), api.CreateAccount{Name: string(role), Role: role}))
	token, err := r.API.CreateToken(r.T.Context(), api.CreateToken{Account: string(role), NoExpiry: true})
	r.text(nil, err)
	return nodetest.NewClient(r.T, r.Control, r.CA, token.Secret)
}

// text returns a successful response as JSON.
func (r *rig) text(v any, err error) string {
	r.T.Helper()
	if err != nil {
		r.T.Fatal(err)
	}
	text, _ := json.Marshal(v)
	return string(text)
}

func TestAdminContentAndAudit(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t, order), t.Context()
	const channel = "kind: channel\nname: %s\nspec: {method: POST, path: /start, service: flow, track: {order: 'no'}, messages: {redact: [iban], keep: all, content: %s}}"
	r.Apply(fmt.Sprintf(channel, "start", "all") + "\n---\nkind: secret\nname: key\nspec: {value: s3cr3t-key, packages: [shop]}")
	operator, support := r.as(odb.Operator), r.as(odb.Support)
	approval := api.WorkflowAction{Signal: "approved", Data: []byte(`{"iban":"DE-89","note":"checked twice"}`)}
	for _, id := range []string{"a/1", "b"} {
		r.post("/start", `{"no":"`+id+`","iban":"DE-89","item":"red lamp","auth":"s3cr3t-key"}`, http.StatusOK)
		r.await(id, "waiting")
		approval.Runs = append(approval.Runs, api.WorkflowRunRef{Workflow: "flow", ID: id})
	}
	approval.Runs = append(approval.Runs, api.WorkflowRunRef{Workflow: "flow", ID: "absent"})
	def, err := r.API.Definition(ctx, "channel", "start")
	r.text(nil, err)
	r.text(r.API.RenameDefinition(ctx, def, api.RenameDefinition{Name: "orders"}))
	r.on("charge", disconnect, disconnect)
	r.text(operator.ActOnWorkflowRuns(ctx, api.RunSignal, approval))
	step := r.await("a/1", "parked").Pending[0]

	shown := r.text(operator.WorkflowRun(ctx, "flow", "a/1"))
	kittest.WantText(t, shown, "red lamp", "checked twice", `"by":"operator"`, `"redacted":true`)
	kittest.WantNoText(t, shown, "DE-89", "s3cr3t")
	hidden := r.text(support.WorkflowRun(ctx, "flow", "a/1")) + r.text(operator.WorkflowRuns(ctx, api.WorkflowQuery{}))
	kittest.WantText(t, hidden, "requires the role operator", "may have happened")
	kittest.WantNoText(t, hidden, `"input"`, `"result"`, `"details"`)

	messages, err := r.API.Messages(ctx, api.MessageQuery{CID: step.CID})
	kittest.WantText(t, r.text(messages, err), `"workflow":"flow","run":"a/1"`)
	stored := r.text(r.API.MessageContent(ctx, messages.Items[0].ID))
	kittest.WantText(t, stored, "red lamp")
	kittest.WantNoText(t, stored, "DE-89", "s3cr3t")
	kittest.WantText(t, r.text(r.API.Timeline(ctx, "order=a/1")), `"service":"shop.reserve"`, `"service":"shop.charge"`)

	log := r.text(r.API.Audit(ctx, api.AuditQuery{Actor: "operator", Action: "signalWorkflowRuns"}))
	kittest.WantText(t, log, `"workflow/flow/a/1"`, `"workflow/flow/b"`, "signal approved")
	kittest.WantNoText(t, log, "absent", "checked twice")
	reads := r.text(r.API.Audit(ctx, api.AuditQuery{Action: "showWorkflowRun", Subject: "workflow/flow/a/1"}))
	kittest.WantText(t, reads, `"operator"`)
	kittest.WantNoText(t, reads, `"support"`)

	for _, result := range []string{`{"a":["\u2026"]}`, `"Bearer •••"`} {
		_, err := operator.ActOnWorkflowRuns(ctx, api.RunSettle, api.WorkflowAction{Runs: approval.Runs, Result: []byte(result)})
		kittest.WantText(t, fmt.Sprint(err), "placeholder")
	}
	r.Apply(fmt.Sprintf(channel, "orders", "none"))
	kittest.WantNoText(t, r.text(operator.WorkflowRun(ctx, "flow", "b")), "red lamp")
}

func TestAdminCannotResendAStep(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	r, ctx := newRig(t, `return w.step("pay", "pay", o);`), t.Context()
	r.Deploy("pay", `import { service } from "@signalbox/sdk";
export const pay = service({ name: "pay", handle: (ctx) => ctx.once("pay/a", () => ctx.conn.http("partner").post("/charge", {}).status) });`)
	r.on("charge", disconnect)
	r.start("a")
	cid, input := r.await("a", "parked").Pending[0].CID, "{}"
	for _, in := range []api.Resend{{IDs: []string{cid}}, {IDs: []string{cid}, Input: &input}, {Query: &api.MessageQuery{Transport: "workflow"}}} {
		kittest.WantText(t, r.text(r.API.Resend(ctx, in)), `"skipped"`, "signalbox workflow retry flow a")
	}
	kittest.WantText(t, r.text(r.API.Resend(ctx, api.Resend{Query: &api.MessageQuery{}})), `"items":[]`)
	kittest.WantText(t, r.text(r.API.Messages(ctx, api.MessageQuery{Unresolved: true})), `"items":[]`)
	testkit.Succeeds(t, func() error {
		s, err := r.API.Status(ctx)
		health := r.text(s.Health, err)
		if !strings.Contains(health, "Workflow flow has 1 parked run.") || !strings.Contains(health, "1 unknown outcome") {
			return fmt.Errorf("health is %s", health)
		}
		kittest.WantNoText(t, health, "unresolved")
		return nil
	})
	flow, err := r.API.Flow(ctx)
	kittest.WantText(t, r.text(flow, err), `"workflow":true`, `"from":"service/flow","to":"service/pay"`)
	for _, n := range flow.Nodes {
		if n.Count > 1 {
			t.Errorf("%s %s has %d calls, want at most 1", n.Kind, n.Name, n.Count)
		}
	}

	lost := r.lost(2)
	kittest.WantText(t, r.text(r.API.SettleOnce(ctx, api.OnceDecision{Key: lost[0].Key, Result: []byte("17")})), `"resent":[]`, "signalbox workflow retry flow a")
	r.text(r.API.ReleaseOnce(ctx, api.OnceDecision{Key: lost[1].Key}))
	kittest.WantText(t, string(r.await("a", "done").Result), "17")
	r.wantCalls("charge")
}

// lost waits for a number of unknown outcomes, which it reads one per page.
func (r *rig) lost(want int) (all []api.OnceRecord) {
	r.T.Helper()
	testkit.Succeeds(r.T, func() error {
		all = nil
		for q := (api.OnceQuery{Lost: true, Limit: 1}); len(all) <= want; {
			page, err := r.API.OnceRecords(r.T.Context(), q)
			r.text(nil, err)
			if all, q.After = append(all, page.Items...), page.Next; q.After == "" {
				break
			}
		}
		if len(all) != want {
			return fmt.Errorf("got %+v, want %d unknown outcomes", all, want)
		}
		return nil
	})
	return all
}

func TestAdminDecidesEachAttemptOnce(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	r, ctx := newRig(t, `return w.parallel([1, 2].map((input) => ({ name: "charge", service: "shop.charge", input })));`), t.Context()
	r.on("charge", disconnect, disconnect, disconnect)
	r.start("a/1 %")
	lost := r.lost(2)
	kittest.WantText(t, r.text(lost[0], nil), `"kind":"step"`, `"run":"a/1 %","step":"charge"`)
	r.text(r.API.SettleOnce(ctx, api.OnceDecision{Key: lost[0].Key, Version: lost[0].Version, Result: []byte("null")}))
	r.text(r.API.ReleaseOnce(ctx, api.OnceDecision{Key: lost[1].Key, Version: lost[1].Version}))
	again := r.lost(1)[0]
	for want, in := range map[string]api.OnceDecision{
		"does not wait": {Key: lost[0].Key}, "has run again": {Key: again.Key}, again.Version: {Key: again.Key, Version: lost[1].Version},
		"no such key": {Key: "signalbox/step/%/x/y"}, "always continues": {Key: again.Key, Version: again.Version, NoResend: true},
	} {
		_, err := r.API.ReleaseOnce(ctx, in)
		kittest.WantText(t, fmt.Sprint(err), want)
	}
	r.text(r.API.SettleOnce(ctx, api.OnceDecision{Key: again.Key, Version: again.Version, Result: []byte("17")}))
	kittest.WantText(t, string(r.await("a/1 %", "done").Result), "null", "17")
	r.wantCalls("charge charge charge")
}

func TestAdminWarnsOfRemovedSteps(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t, `w.wait("approved"); w.step("pack", "pack", o);`), t.Context()
	code := func(name string) []api.Package {
		source := `import { service } from "@signalbox/sdk"; export const s = service({ name: "` + name + `", handle: () => 1 });`
		return []api.Package{api.NewPackage("store", map[string][]byte{"main.ts": []byte(source)})}
	}
	with, without := code("pack"), code("other")
	r.start("a")
	r.text(r.API.Deploy(ctx, api.DeployRequest{Packages: without}))
	added, err := r.API.Deploy(ctx, api.DeployRequest{Packages: with})
	kittest.WantNoText(t, r.text(added, err), "open runs")
	warned := func(v any, err error) {
		t.Helper()
		if got := r.text(v, err); strings.Count(got, "removes the service pack, which open runs of flow need") != 1 {
			t.Errorf("got %s, want one warning", got)
		}
		r.text(r.API.Deploy(ctx, api.DeployRequest{Packages: with}))
	}
	warned(r.API.Check(ctx, api.CheckRequest{Packages: without}))
	warned(r.API.Plan(ctx, api.PlanRequest{Documents: []api.Document{}, Packages: without}))
	for _, dryRun := range []bool{true, false} {
		warned(r.API.Revert(ctx, api.RevertRequest{Revision: added.Revision, DryRun: dryRun}))
		warned(r.API.Rollback(ctx, api.RollbackRequest{Revision: added.Revision - 1, DryRun: dryRun}))
	}
	warned(r.API.Deploy(ctx, api.DeployRequest{Packages: without}))
	warned(r.API.Apply(ctx, api.ApplyRequest{Documents: []api.Document{}, Packages: without}))
	promotion := api.MergeRequest{Packages: without, Answers: api.MergeAnswers{Take: []string{"all"}}}
	warned(r.API.PlanMerge(ctx, promotion))
	warned(r.API.Merge(ctx, promotion))
	def, err := r.API.Definition(ctx, "service", "pack")
	r.text(nil, err)
	warned(r.API.DeleteDefinition(ctx, def, ""))

	r.approve("a")
	r.await("a", "done")
	kittest.WantNoText(t, r.text(r.API.Deploy(ctx, api.DeployRequest{Packages: without})), "open runs")
}

func TestRedactionAtTheStartStays(t *testing.T) {
	t.Parallel()
	r := newRig(t, `return o`)
	for _, rule := range []string{"redact: [iban]", "content: none", ""} {
		r.Apply("kind: channel\nname: start\nspec: {method: POST, path: /start, service: flow, messages: {" + rule + "}}")
		r.post("/start", `{"no":"with `+rule+`","iban":"DE-89"}`, http.StatusOK)
	}
	kittest.WantText(t, r.text(r.await("with ", "done"), nil), "DE-89")
	kittest.WantNoText(t, r.text(r.await("with redact: [iban]", "done"), nil)+r.text(r.await("with content: none", "done"), nil), "DE-89")
}

func TestSignalDataFollowsTheRuleOfItsChannel(t *testing.T) {
	t.Parallel()
	r := newRig(t, `return w.wait("paid").data`)
	shown := func(id, rule string) string {
		r.Apply("kind: channel\nname: signal\nspec: {method: POST, path: /signal, service: shop.signal, messages: {" + rule + "}}")
		r.start(id)
		r.post("/signal", `{"run":"`+id+`","name":"paid","data":{"iban":"DE-89","item":"red lamp"}}`, http.StatusOK)
		return r.text(r.await(id, "done"), nil)
	}
	kittest.WantText(t, shown("redacted", "redact: [iban]"), "red lamp")
	kittest.WantNoText(t, shown("hidden", "content: none"), "DE-89", "red lamp")
	kittest.WantText(t, shown("plain", ""), "DE-89")
	kittest.WantNoText(t, r.text(r.await("redacted", "done"), nil), "DE-89")
}

func TestComputedStepsNeedTheirPackage(t *testing.T) {
	t.Parallel()
	r := newRig(t, "")
	const code = `import { service, workflow } from "@signalbox/sdk";
const step = (name: string) => service({ name, handle() {} });
export const pack = step(%q);
export const flow = workflow({ name: "flow", id: (o) => o.no, run(w) { w.wait("go"); w.step("pack", pack) } });`
	r.Deploy("flows", fmt.Sprintf(code, "pack"))
	r.start("1")
	renamed := api.NewPackage("flows", map[string][]byte{"main.ts": fmt.Appendf(nil, code, "box")})
	kittest.WantText(t, r.text(r.API.Check(t.Context(), api.CheckRequest{Packages: []api.Package{renamed}})), "removes the service pack")
}
