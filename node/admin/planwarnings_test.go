package admin_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb"
)

func TestPlanHasTheWarningsOfTheSave(t *testing.T) {
	t.Parallel()
	c, ctx := newRig(t).as(t, odb.Admin), t.Context()
	create(t, c, "variable", "past", `{"value":"2001-01-01 00:00"}`)
	for name, d := range map[string]struct{ kind, spec, pointer string }{
		"bound-time":     {"job", `{"service":"demo.echo","at":{"var":"past"}}`, "/at"},
		"no-certificate": {"balancer", `{"https_only":true}`, "/https_only"},
	} {
		plan := must2(c.Call(ctx, projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: documentOf(d.kind, name, d.spec)})))(t)
		saved := must2(c.Call(ctx, definitionapi.CreateDefinitionOp, definitionapi.CreateDefinitionInput{Kind: d.kind, Body: definitionapi.CreateDefinition{Name: name, Spec: json.RawMessage(d.spec)}}))(t)
		if len(saved.Warnings) != 1 || !slices.Equal(plan.Warnings, saved.Warnings) {
			t.Errorf("%s: the plan has %q and the save %q, want the same warning", name, plan.Warnings, saved.Warnings)
		}
		if got := plan.FieldWarnings; len(got) != 1 || got[0].Kind != d.kind || got[0].Name != name || got[0].Pointer != d.pointer {
			t.Errorf("%s: got %+v, want a warning at %s", name, got, d.pointer)
		}
	}

	// A variable's new value also causes warnings in the definitions that use it.
	docs := documentOf("variable", "past", `{"value":"2002-01-01 00:00"}`)
	plan := must2(c.Call(ctx, projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: docs})))(t)
	if applied := must2(c.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: docs})))(t); len(applied.Warnings) != 1 || !slices.Equal(plan.Warnings, applied.Warnings) {
		t.Errorf("the plan has %q and the apply %q, want the same warning", plan.Warnings, applied.Warnings)
	}
}

func TestPlanOfDeletion(t *testing.T) {
	t.Parallel()
	c, ctx := newRig(t).as(t, odb.Admin), t.Context()
	shop := testkit.Issue(t, nil, testkit.Wanted{Hosts: []string{"shop.example"}})
	create(t, c, "certificate", "shop", `{"certificate":`+jsonText(shop.Cert+shop.PKCS)+`}`)
	create(t, c, "balancer", "main", `{"https_only":true}`)

	plan := must2(c.Call(ctx, projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Delete: []string{"certificate/shop"}})))(t)
	_, err := c.Call(ctx, projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Delete: []string{"certificate/other"}}))
	problemOf(t, err, http.StatusNotFound)
	_, err = c.Call(ctx, projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Delete: []string{"certificate/shop"}, Documents: documentOf("variable", "a", `{"value":1}`)}))
	problemOf(t, err, http.StatusUnprocessableEntity)

	deleted := must2(c.DeleteDefinition(ctx, must2(c.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "certificate", Name: "shop"}))(t), ""))(t)
	if len(plan.Changes) != 1 || len(deleted.Warnings) != 1 || !slices.Equal(plan.Warnings, deleted.Warnings) {
		t.Errorf("the plan is %+v, want one change and the warning in %q", plan, deleted.Warnings)
	}
}
