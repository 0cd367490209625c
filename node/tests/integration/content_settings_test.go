package integration_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

func TestJobRunsAreRedacted(t *testing.T) {
	t.Parallel()
	s, ctx := newSite(t), t.Context()
	s.Deploy("marked", markedCode)
	s.Apply(`{kind: job, name: nightly, spec: {service: accept, at: "2999-01-01 00:00"}}`)
	setMessages := func(settings string) {
		s.Apply("{kind: monitoring, name: monitoring, spec: {messages: {" + settings + "}}}")
	}
	run := func(payload string) string {
		id := kittest.Must(s.API.Call(ctx, jobapi.RunJobOp, wire.WithNameAndBody("nightly", jobapi.RunJob{Payload: []byte(payload)})))(t).ID
		testkit.Eventually(t, "the run is done", func() bool { return kittest.Must(s.API.Call(ctx, jobapi.ShowRun, wire.ID{ID: id}))(t).State == "done" })
		return id
	}
	shown := func(id string) string {
		r := kittest.Must(s.API.Call(ctx, jobapi.ShowRun, wire.ID{ID: id}))(t)
		return fmt.Sprintf("%.30s|%.30s|%s", string(r.Payload), r.Output, r.Withheld)
	}
	const short = `{"iban":"DE02","n":1}`
	long := `{"iban":"` + strings.Repeat("7", 2*odb.MaxRunOutput) + `"}`
	earlier, truncated := run(short), run(long)
	s.equal("by default", shown(earlier), short+"|"+short+"|")

	setMessages("redact: [IBAN]")
	later := run(long)
	s.equal("an earlier run", shown(earlier), `{"n":1}|{"n":1}|`)
	s.equal("an earlier run with the end of its output", shown(truncated), "{}||settings")
	s.equal("a later run", shown(later), "{}|{}|")

	setMessages("content: none")
	s.equal("without content", shown(earlier), "||settings")
	setMessages("")
	s.equal("the stored output", kittest.Must(s.API.Call(ctx, jobapi.ShowRun, wire.ID{ID: later}))(t).Output, "{}")
}

func TestOnlyAdminChangesTheReadRole(t *testing.T) {
	t.Parallel()
	s, ctx := newSite(t), t.Context()
	routes := map[string]route{}
	for _, r := range s.routes() {
		routes[r.ID] = r
	}
	developer := s.newCallers(odb.Operator)[3]
	want := func(status int, id string, q request) {
		t.Helper()
		got, body := developer.call(routes[id], q)
		if got != status || status == http.StatusForbidden && !strings.Contains(body, "changing messages.read_role requires the role admin") {
			t.Errorf("%s with %+v: got %d %s, want %d", id, q, got, body, status)
		}
	}
	documents := func(text string) []projectapi.Document { return []projectapi.Document{{Name: "a.yaml", Text: text}} }
	const lowered = "{kind: monitoring, name: main, spec: {messages: {read_role: support}}}"
	want(http.StatusForbidden, "createDefinition", request{fill: "monitoring", body: raw(`{"name": "main", "spec": {"messages": {"read_role": "support"}}}`)})

	before := kittest.Must(s.API.Call(ctx, statusapi.GetStatus, wire.None{}))(t).Revision
	s.Apply("{kind: monitoring, name: main, spec: {messages: {read_role: admin}}}")
	for _, denied := range []action{
		{"putDefinition", []request{
			{fill: "monitoring/main", version: 1, body: raw(`{"spec": {"messages": {"read_role": "support"}}}`)},
			{fill: "monitoring/main", version: 1, body: raw(`{"spec": {}}`)},
		}},
		{"deleteDefinition", []request{{fill: "monitoring/main", version: 1}}},
		{"plan", []request{{body: projectapi.PlanRequest{Documents: documents(lowered)}}}},
		{"apply", []request{
			{body: projectapi.ApplyRequest{Documents: documents(lowered)}},
			{body: projectapi.ApplyRequest{Documents: documents("{kind: monitoring, name: other, spec: {}}"), Prune: true}},
		}},
		{"rollback", []request{{body: revisionapi.RollbackRequest{Revision: before}}, {body: revisionapi.RollbackRequest{Revision: before, DryRun: true}}}},
		{"revert", []request{{body: promotionapi.RevertRequest{Revision: before + 1}}}},
	} {
		for _, q := range denied.requests {
			want(http.StatusForbidden, denied.id, q)
		}
	}
	want(http.StatusUnprocessableEntity, "putDefinition", request{fill: "monitoring/main", version: 1, body: raw(`{"spec": {"messages": {"read_role": {"var": "role"}}}}`)})
	want(http.StatusOK, "putDefinition", request{fill: "monitoring/main", version: 1, body: raw(`{"spec": {"slow": "2s", "messages": {"read_role": "admin"}}}`)})
	want(http.StatusOK, "renameDefinition", request{fill: "monitoring/main", version: 2, body: definitionapi.RenameDefinition{Name: "renamed"}})

	s.Apply("{kind: monitoring, name: renamed, spec: {}}")
	want(http.StatusOK, "deleteDefinition", request{fill: "monitoring/renamed", version: 4})
	promotion := promotionapi.MergeRequest{Documents: documents(lowered), Untracked: true, Select: []string{"monitoring/main"}, Answers: promotionapi.MergeAnswers{Take: []string{"monitoring/main"}}}
	want(http.StatusForbidden, "merge", request{body: promotion})
}
