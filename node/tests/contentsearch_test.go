package tests_test

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// Every selection by a search follows messages.read_role, for logged messages and for dead letters.
func TestSelectionsSearchContentOnlyWithPermission(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	c := startCorrections(t, n)
	n.Apply("{kind: monitoring, name: default, spec: {messages: {read_role: developer}}}")
	c.post("/http", `{"sku":"Z-9","note":"diagnosis"}`)
	c.publish("open", `{"sku":"Z-9","note":"diagnosis"}`)
	awaitListed(t, n, messageapi.MessageQuery{Unresolved: true}, 2)

	const denied = -1
	count := func(found int, err error) int {
		t.Helper()
		if p, ok := errors.AsType[*api.Problem](err); ok && p.Status == http.StatusForbidden {
			return denied
		}
		c.must(err)
		return found
	}
	// The results are for a text in the content, a field, and a text in the error.
	searches := []string{"diagnos", "note=diagnosis", "unknown article"}
	all, errorsOnly, nothing := []int{2, 2, 2}, []int{0, denied, 2}, []int{denied, denied, denied}
	clients := map[odb.Role]*client.Client{}
	for role, want := range map[odb.Role]struct{ list, resend []int }{
		odb.Viewer: {nothing, nothing}, odb.Support: {errorsOnly, nothing}, odb.Operator: {errorsOnly, errorsOnly},
		odb.Developer: {all, all}, odb.Admin: {all, all},
	} {
		account := "the-" + string(role)
		_, err := n.API.Call(ctx, accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: account, Role: role}))
		c.must(err)
		token, err := n.API.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: account, NoExpiry: true}))
		c.must(err)
		clients[role] = nodetest.NewClient(t, n.Control, n.CA, token.Secret)
		var listed, planned []int
		for _, search := range searches {
			q := messageapi.MessageQuery{Search: search, Unresolved: true}
			page, err := clients[role].Call(ctx, messageapi.ListMessages, q)
			listed = append(listed, count(len(page.Items), err))
			plan, err := clients[role].Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{Query: &q, DryRun: true}))
			planned = append(planned, count(len(plan.Items), err))
		}
		if !slices.Equal(listed, want.list) || !slices.Equal(planned, want.resend) {
			t.Errorf("%s: the list found %v and the resend %v, want %v and %v", role, listed, planned, want.list, want.resend)
		}
	}

	byContent := &messageapi.MessageQuery{Search: "diagnos"}
	for _, step := range []struct {
		role            odb.Role
		resend, discard int
	}{{odb.Viewer, denied, denied}, {odb.Support, denied, denied}, {odb.Operator, 0, denied}, {odb.Developer, 2, 2}} {
		resent, err := clients[step.role].Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{Query: byContent}))
		if got := count(len(resent.Items), err); got != step.resend {
			t.Errorf("%s resent %d messages, want %d", step.role, got, step.resend)
		}
		discarded, err := clients[step.role].Call(ctx, messageapi.DiscardMessages, wire.WithBody(messageapi.Discard{Query: byContent}))
		if got := count(len(discarded.Items), err); got != step.discard {
			t.Errorf("%s discarded %d messages, want %d", step.role, got, step.discard)
		}
	}

	entries, err := n.API.Call(ctx, auditapi.ListAudit, auditapi.ListAuditInput{Limit: 1000})
	c.must(err)
	var audited []string
	for _, e := range entries.Items {
		if strings.Contains(e.Detail, "diagnos") {
			t.Errorf("the audit log has the search text: %+v", e)
		}
		if strings.HasSuffix(e.Detail, "content searched") && e.Actor != "the-admin" {
			audited = append(audited, e.Actor+" "+e.Action)
		}
	}
	slices.Sort(audited)
	want := []string{"the-developer discardMessages", "the-developer listMessages", "the-developer resendMessages", "the-developer resendMessagesPreview"}
	if audited = slices.Compact(audited); !slices.Equal(audited, want) {
		t.Errorf("the audited searches are %q, want %q", audited, want)
	}
}
