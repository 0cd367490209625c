package tests_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/trialapi"
)

func TestTrialWithSampleInput(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	draft := api.NewPackage("draft", map[string][]byte{"draft.ts": []byte(`import { service, t } from "@signalbox/sdk";
export const echo = service({ name: "draft.echo", handle: (ctx, input) => [input ?? "none", ctx.user?.security] });
export const typed = service({ name: "draft.typed", input: t.object({ count: t.int() }), handle: () => 1 });
export const count = service({ name: "draft.count", handle: (ctx) => ctx.kv.increment("runs") });`)})

	// The order matters: the live call returns 1 only if the blocked call changed nothing.
	for _, c := range []struct {
		service, input string
		live           bool
		outcome, text  string
	}{
		{"draft.echo", `{"a":"ü"}`, false, "done", `[{"a":"ü"},"admin"]`},
		{"draft.echo", ``, false, "done", `["none","admin"]`},
		{"draft.typed", `{"count":"x"}`, false, "refused", "count"},
		{"draft.missing", `{}`, false, "refused", "draft.missing"},
		{"draft.count", ``, false, trialapi.TrialBlocked, "kv.increment"},
		{"draft.count", ``, true, "done", "1"},
	} {
		got, err := n.API.Call(t.Context(), trialapi.TryPackage, wire.WithBody(trialapi.TrialRequest{Package: draft, Service: c.service, Input: []byte(c.input), Live: c.live}))
		matches := strings.Contains(got.Error, c.text)
		if got.Output != nil {
			matches = got.Output.Text == c.text
		}
		if err != nil || got.Outcome != c.outcome || !matches {
			t.Errorf("%s with %s: %+v, output %+v, %v; want %s with %s", c.service, c.input, got, got.Output, err, c.outcome, c.text)
		}
	}
	if _, err := n.API.Invoke(t.Context(), "draft.echo", nil, ""); err == nil {
		t.Error("the draft was deployed")
	}
	testkit.Eventually(t, "the live trial is audited", func() bool {
		log, err := n.API.Call(t.Context(), auditapi.ListAudit, auditapi.ListAuditInput{})
		return err == nil && strings.Contains(fmt.Sprint(log), "service draft.count, live true, outcome done")
	})

	for want, in := range map[string]trialapi.TrialRequest{
		"cannot be combined":    {Service: "draft.echo", Message: "m"},
		"unless service is set": {Input: []byte(`{}`)},
		"exceeds 1 MiB":         {Service: "draft.echo", Input: []byte(`"` + strings.Repeat("x", 1<<20) + `"`)},
		"too long":              {Service: strings.Repeat("x", 201)},
	} {
		in.Package = draft
		if _, err := n.API.Call(t.Context(), trialapi.TryPackage, wire.WithBody(in)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
