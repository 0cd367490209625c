package integration_test

import (
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

func TestRehearsalOnThreeNodes(t *testing.T) {
	t.Parallel()
	s := newSiteWith(t, nodetest.Options{Settings: map[string]string{"odb": "replicated"}})
	partner := s.connectPartner()
	s.Apply(countries)
	s.deploy("rehearsed")
	token := s.JoinToken(joinapi.CreateJoinToken{Uses: 2}).Token
	nodes := []*nodetest.Node{s.Node, nodetest.Join(t, "second", token), nodetest.Join(t, "third", token)}
	kittest.AwaitMembers(t, nodes...)
	harmless := s.sendSixOrders(partner, nodes...)
	revision := kittest.Must(s.API.Call(t.Context(), statusapi.GetStatus, wire.None{}))(t).Revision

	s.sub("ten promotions", func(s *site) { rehearseTenPromotions(s, partner) })
	s.sub("any node shows it", func(s *site) {
		r := s.rehearse(harmless)
		s.wantRehearsal(r, rehearsalapi.VerdictEqual, rehearsalapi.Counts{Equal: 6})
		s.equal("on another node", kittest.JSON(s.t, showRehearsal(s.t, nodes[2].API, r.ID).Summary), kittest.JSON(s.t, r.Summary))
		s.equal("the digest", r.Digest, kittest.Must(s.API.Call(s.t.Context(), promotionapi.PlanMerge, wire.WithBody(*harmless.Merge)))(s.t).Digest)
	})
	s.sub("no reads by default", func(s *site) {
		partner.take()
		started := kittest.Must(s.API.Call(s.t.Context(), rehearsalapi.StartRehearsal, wire.WithBody(harmless)))(s.t)
		s.wantRehearsal(awaitRehearsal(s.t, s.API, started.ID), rehearsalapi.VerdictNotRehearsed, rehearsalapi.Counts{NotRehearsed: 6}, rehearsalapi.ReasonReadsOff)
		s.equal("the requests", partner.take(), map[string]int{})
	})
	s.sub("cancel on another node", func(s *site) {
		defer partner.hold()()
		id := s.startAndAwaitTotal(harmless, 6)
		s.must(cancelRehearsal(s.t, nodes[1].API, id))
		r := awaitRehearsal(s.t, s.API, id)
		s.equal("the state", r.State, rehearsalapi.Canceled)
		s.wantRehearsal(r, rehearsalapi.VerdictNotRehearsed, rehearsalapi.Counts{NotRehearsed: 6}, rehearsalapi.ReasonCanceled)
	})
	s.equal("the revision", kittest.Must(s.API.Call(t.Context(), statusapi.GetStatus, wire.None{}))(t).Revision, revision)
	s.sub("a node stops", func(s *site) { stopNodeDuringRehearsal(s, partner, harmless, nodes[2]) })
}

// startAndAwaitTotal starts a rehearsal, and returns its ID once the nodes have listed their samples.
func (s *site) startAndAwaitTotal(in rehearsalapi.Request, total int) string {
	s.t.Helper()
	id := kittest.Must(startRehearsal(s.t, s.API, in))(s.t).ID
	testkit.Eventually(s.t, "the samples are listed", func() bool { return showRehearsal(s.t, s.API, id).Total == total })
	return id
}

func stopNodeDuringRehearsal(s *site, partner *rehearsalPartner, change rehearsalapi.Request, victim *nodetest.Node) {
	s.sendTo(victim, "/orders", `{"id": 9, "price": 1, "qty": 9, "country": "PL", "at": "2027-03-01T23:30:00Z"}`)
	s.awaitSamples(change, "orders", 7)
	release := partner.hold()
	defer release()
	id := s.startAndAwaitTotal(change, 7)
	s.must(victim.Stop())
	release()
	during, after := awaitRehearsal(s.t, s.API, id), s.rehearse(change)
	s.equal("the total", during.Total, 7)
	for _, r := range []rehearsalapi.Rehearsal{during, after} {
		if r.Verdict != rehearsalapi.VerdictPartial || !r.Incomplete {
			s.t.Errorf("got %s; want a partial and incomplete result", kittest.JSON(s.t, r))
		}
		kittest.WantText(s.t, kittest.JSON(s.t, r.Omissions), `"reason":"node"`, "The node third")
	}
}

const rehearsedCode = `import { service } from "@signalbox/sdk";
export const quote = service({ name: "quote", handle(ctx, o: any) {
  const customer: any = ctx.conn.http("api").get("/customers/" + o.id).json;
  return { name: customer.name, note: o.note };
} });
export const echo = service({ name: "echo", handle: (ctx, o: any) => o });`

func TestRehearsalOnOneNode(t *testing.T) {
	t.Parallel()
	s := newSiteWith(t, nodetest.Options{})
	partner := s.connectPartner()
	s.Deploy("shop", rehearsedCode)
	s.Apply(`
- {kind: channel, name: quote, spec: {method: POST, path: /quote, service: quote, messages: {samples: 10}}}
- {kind: channel, name: echo, spec: {method: POST, path: /echo, service: echo, messages: {samples: 10}}}`)
	noNote := packageChange("shop", strings.Replace(rehearsedCode, ", note: o.note", "", 1))
	s.wantRehearsal(s.rehearse(noNote), rehearsalapi.VerdictNotRehearsed, rehearsalapi.Counts{}, rehearsalapi.ReasonNoSamples)
	s.sendTo(s.Node, "/echo", `{"id": 1}`)
	s.awaitSamples(noNote, "echo", 1)
	s.sendTo(s.Node, "/quote", `{"id": 1, "note": "PRIVATE"}`)
	s.awaitSamples(noNote, "quote", 1)

	s.sub("roles and audit", func(s *site) { checkRehearsalAccess(s, noNote) })
	s.sub("bad requests", rejectBadRehearsals)
	s.sub("setting", func(s *site) {
		const echo = "{kind: channel, name: echo, spec: {method: POST, service: echo, messages: {samples: 10}, "
		r := s.rehearse(definitionChange(echo + "path: /other}}"))
		s.wantRehearsal(r, rehearsalapi.VerdictDifferent, rehearsalapi.Counts{Rejected: 1}, rehearsalapi.ReasonSetting)
		r = s.rehearse(definitionChange(echo + "path: /echo, timeout: 7s}}"))
		s.wantRehearsal(r, rehearsalapi.VerdictPartial, rehearsalapi.Counts{Equal: 1}, rehearsalapi.ReasonSetting)
	})
	s.sub("limit and new revision", func(s *site) {
		release := partner.hold()
		defer release()
		var id string
		for range 4 {
			id = s.startAndAwaitTotal(noNote, 2)
		}
		_, err := startRehearsal(s.t, s.API, noNote)
		kittest.WantProblem(s.t, err, http.StatusConflict, "already running")
		s.Apply("{kind: variable, name: other, spec: {value: 1}}")
		release()
		r := awaitRehearsal(s.t, s.API, id)
		s.equal("different and incomplete", []any{r.Different, r.Incomplete}, []any{0, true})
		kittest.WantText(s.t, kittest.JSON(s.t, r.Omissions), `"reason":"outdated"`)
	})
	s.sub("loop", func(s *site) {
		s.Apply("{kind: variable, name: other, spec: {value: 2}}")
		code := strings.Replace(rehearsedCode, `name: "quote", handle(ctx, o: any) {`, `name: "quote", timeout: "1s", handle(ctx, o: any) { for (;;) {}`, 1)
		s.wantRehearsal(s.rehearse(packageChange("shop", code)), rehearsalapi.VerdictDifferent, rehearsalapi.Counts{Equal: 1, Rejected: 1})
		s.sendTo(s.Node, "/quote", `{"id": 2}`)
	})
}

func checkRehearsalAccess(s *site, change rehearsalapi.Request) {
	t, ctx := s.t, s.t.Context()
	ala, ola := s.clientAs("ala", odb.Developer), s.clientAs("ola", odb.Developer)
	_, err := startRehearsal(t, s.clientAs("operator", odb.Operator), change)
	kittest.WantProblem(t, err, http.StatusForbidden, "developer")
	r := awaitRehearsal(t, ala, kittest.Must(startRehearsal(t, ala, change))(t).ID)
	kittest.WantText(t, kittest.JSON(t, r), "PRIVATE")
	onlySummary := func(who string, c *client.Client) {
		t.Helper()
		s.equal("shown to "+who, kittest.JSON(t, showRehearsal(t, c, r.ID)), kittest.JSON(t, r.Summary))
	}
	onlySummary("another developer", ola)
	onlySummary("an admin", s.API)
	kittest.WantProblem(t, cancelRehearsal(t, ola, r.ID), http.StatusForbidden, "ala started")
	s.must(cancelRehearsal(t, s.API, r.ID))
	s.equal("the state after a late cancel", showRehearsal(t, ala, r.ID).State, rehearsalapi.Finished)

	var audit string
	testkit.Eventually(t, "the result is audited", func() bool {
		audit = kittest.JSON(t, kittest.Must(s.API.Call(ctx, auditapi.ListAudit, auditapi.ListAuditInput{Actor: "ala"}))(t))
		return strings.Contains(audit, "rehearseSamples")
	})
	kittest.WantText(t, audit, "startRehearsal", "rehearsal/"+r.ID, "sources echo, quote", "equal 1, different 1", "connections read api")
	kittest.WantNoText(t, audit, "PRIVATE")

	s.Apply("{kind: monitoring, name: monitoring, spec: {messages: {read_role: admin}}}")
	onlySummary("its starter without the permission", ala)
	_, err = startRehearsal(t, ala, change)
	kittest.WantProblem(t, err, http.StatusForbidden, "message content requires")
	s.must(s.API.Do(ctx, accessapi.DeleteAccount, wire.Name{Name: "ala"}))
	onlySummary("a new account with the name", s.clientAs("ala", odb.Admin))
}

func rejectBadRehearsals(s *site) {
	both := packageChange("shop", rehearsedCode)
	both.Merge = &promotionapi.MergeRequest{}
	conflicting := definitionChange("{kind: channel, name: echo, spec: {method: POST, path: /other, service: echo}}")
	conflicting.Merge.Local = nil
	for text, in := range map[string]rehearsalapi.Request{
		"exactly one": {},
		"one change":  both,
		"index.ts":    packageChange("shop", "export const = ;"),
		"conflicts":   conflicting,
		"nowhere":     definitionChange("{kind: channel, name: new, spec: {path: /new, service: nowhere}}"),
	} {
		if _, err := startRehearsal(s.t, s.API, in); err == nil || !strings.Contains(err.Error(), text) {
			s.t.Errorf("got %v; want an error with %q", err, text)
		}
	}
	_, err := s.API.Call(s.t.Context(), rehearsalapi.ShowRehearsal, rehearsalapi.IDInput{ID: "unknown"})
	kittest.WantProblem(s.t, err, http.StatusNotFound, "rehearse again")
}
