package admin_test

import (
	"context"
	"net/http"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/integration/integrationadmin"
	"signalbox.internal/node/internal/runtime/pipeline/ledger"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

// noRuns is the ledger of integrations that have never run.
type noRuns struct{ integrationadmin.Ledger }

func (noRuns) Activities(context.Context) (map[string]integrationapi.Activity, error) {
	return map[string]integrationapi.Activity{}, nil
}

func (noRuns) Unresolved(context.Context) map[string]int64 { return nil }

func (noRuns) Unfinished(context.Context, string) ([]integrationapi.UnfinishedRun, error) {
	return nil, nil
}

func (noRuns) Rejected(context.Context, ledger.RejectedQuery) (integrationapi.RejectedRecords, error) {
	return integrationapi.RejectedRecords{Items: []integrationapi.RejectedRecord{}}, nil
}

func (noRuns) Input(_ context.Context, _, id string, _ content.Permission) (ledger.Input, error) {
	return ledger.Input{}, odb.Errorf(odb.NotFound, "read input", id, "it is not stored")
}

func (noRuns) Forget(context.Context, string, int64) error { return nil }

func inventoryCalls(t *testing.T, c *client.Client) {
	t.Helper()
	ctx := t.Context()
	must2(0, c.Do(ctx, integrationapi.StarterCode, wire.WithBody(integrationapi.CodeRequest{Name: "orders", Language: "python", Target: "file"})))(t)
	must2(0, c.Do(ctx, integrationapi.DerivePattern, wire.WithBody(integrationapi.PatternRequest{Before: "Order ", Marked: "17"})))(t)
	tooLong := integrationapi.PatternRequest{Marked: "17", Others: make([]string, 21)}
	problemOf(t, c.Do(ctx, integrationapi.DerivePattern, wire.WithBody(tooLong)), http.StatusUnprocessableEntity)
	must2(0, c.Do(ctx, integrationapi.ListIntegrations, wire.None{}))(t)
	err := c.Do(ctx, integrationapi.ShowIntegration, wire.Name{Name: "none"})
	problemOf(t, err, http.StatusNotFound)
	err = c.Do(ctx, integrationapi.DeleteIntegration, wire.WithNameAndBody("none", integrationapi.DeleteRequest{}))
	problemOf(t, err, http.StatusNotFound)
	for _, op := range []wire.Op[wire.Name, wire.None]{integrationapi.PauseIntegration, integrationapi.ResumeIntegration, integrationapi.RunIntegration} {
		problemOf(t, c.Do(ctx, op, wire.Name{Name: "none"}), http.StatusNotFound)
	}
}
