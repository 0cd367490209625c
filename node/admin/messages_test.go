package admin_test

import (
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/trialapi"
	"signalbox.internal/odb"
)

func TestTrialRequiresAccessToContentAndAdminForPython(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	developer, admin := r.as(t, odb.Developer), r.as(t, odb.Admin)
	of := func(file string) trialapi.TrialRequest {
		return trialapi.TrialRequest{Package: api.NewPackage("p", map[string][]byte{file: []byte("\n")}), Message: "known", Live: true}
	}
	must2(developer.Call(t.Context(), trialapi.TryPackage, wire.WithBody(of("a.ts"))))(t)
	must2(admin.Call(t.Context(), trialapi.TryPackage, wire.WithBody(of("a.py"))))(t)
	_, err := developer.Call(t.Context(), trialapi.TryPackage, wire.WithBody(of("a.py")))
	problemOf(t, err, http.StatusForbidden)
	create(t, admin, "monitoring", "main", `{"messages":{"read_role":"admin"}}`)
	_, err = developer.Call(t.Context(), trialapi.TryPackage, wire.WithBody(of("a.ts")))
	problemOf(t, err, http.StatusForbidden)

	// Sample input reveals no message.
	must2(developer.Call(t.Context(), trialapi.TryPackage, wire.WithBody(trialapi.TrialRequest{Package: of("a.ts").Package, Service: "s"})))(t)
	_, err = developer.Call(t.Context(), trialapi.TryPackage, wire.WithBody(trialapi.TrialRequest{Package: of("a.py").Package, Service: "s"}))
	problemOf(t, err, http.StatusForbidden)
}

// Who may read content is for the monitoring definition to say; each message that somebody
// looks into is in the audit log.
func TestContentOfMessages(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	operator, admin := r.as(t, odb.Operator), r.as(t, odb.Admin)
	if got := must2(operator.Call(t.Context(), messageapi.GetMessageContent, wire.ID{ID: "known"}))(t); got.Input == nil || got.Input.Text != `{"name":"Ada"}` {
		t.Errorf("the content is %+v", got)
	}
	if got := must2(operator.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Search: "name=Ada"}))(t); len(got.Items) != 1 {
		t.Errorf("by its content are found %+v", got)
	}
	create(t, admin, "monitoring", "main", `{"messages":{"read_role":"admin"}}`)
	_, err := operator.Call(t.Context(), messageapi.GetMessageContent, wire.ID{ID: "known"})
	if p := problemOf(t, err, http.StatusForbidden); !strings.Contains(p.Detail, "requires the role admin") {
		t.Errorf("the refusal says %q", p.Detail)
	}
	if got := must2(operator.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Search: "name=Ada"}))(t); len(got.Items) != 0 {
		t.Errorf("who may not read content finds %+v by it", got)
	}
	must2(admin.Call(t.Context(), messageapi.GetMessageContent, wire.ID{ID: "known"}))(t)
	must2(operator.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{"known"}})))(t)
	var looks []string
	for _, e := range r.audited(t) {
		if strings.Contains(strings.ToLower(e.Action), "message") {
			looks = append(looks, e.Actor+" "+e.Action+" "+e.Subject+" "+e.Outcome)
		}
	}
	got := strings.Join(looks, "\n")
	for _, want := range []string{"operator messageContent message/known done", "operator messageContent message/known refused", "admin messageContent message/known done", "operator resendMessages", "operator listMessages  done"} {
		if !strings.Contains(got, want) {
			t.Errorf("the audit log lacks %q:\n%s", want, got)
		}
	}
}

func TestBadQueriesOfMessages(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	c := newRig(t).as(t, odb.Operator)
	for name, q := range map[string]messageapi.MessageQuery{"outcome": {Outcome: []string{"bad"}}, "limit": {Limit: 1001}} {
		if _, err := c.Call(t.Context(), messageapi.ListMessages, q); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
	}
	_, err := c.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{Query: &messageapi.MessageQuery{Outcome: []string{"bad"}}}))
	problemOf(t, err, http.StatusBadRequest)
}

func TestDiscardIsAudited(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	in := messageapi.Discard{IDs: []string{"known", "unknown"}}
	_, err := r.as(t, odb.Viewer).Call(t.Context(), messageapi.DiscardMessages, wire.WithBody(in))
	problemOf(t, err, http.StatusForbidden)
	operator := r.as(t, odb.Operator)
	if got := must2(operator.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Unresolved: true}))(t); len(got.Items) != 1 {
		t.Errorf("unresolved messages: %+v, want one", got)
	}
	must2(operator.Call(t.Context(), messageapi.DiscardMessages, wire.WithBody(in)))(t)
	for _, e := range r.audited(t) {
		if e.Action == "discardMessages" && e.Actor == "operator" && strings.HasSuffix(e.Detail, "discarded 1, of 2, ids known") {
			return
		}
	}
	t.Errorf("the audit log lacks the discard: %+v", r.audited(t))
}
