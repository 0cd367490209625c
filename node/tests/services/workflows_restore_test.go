package services_test

import (
	"errors"
	"path/filepath"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb/sqldb"
)

// A restore may have removed a child run whose steps have happened.
func TestRestoredRunAsksAboutItsChild(t *testing.T) {
	t.Parallel()
	ctx, dsn := t.Context(), "sqlite:"+filepath.Join(t.TempDir(), "odb.sqlite")
	r := newRigWith(t, nodetest.Options{Settings: map[string]string{"odb": dsn}}, `if (o.no === "child") return w.step("charge", "shop.charge", o);
  w.wait("approved");
  w.step("start", "flow", { no: "child" });`)
	r.start("parent")
	r.await("parent", "waiting")
	db, err := sqldb.Open(ctx, sqldb.Config{DSN: dsn})
	r.text(nil, err)
	_, err = db.PauseWorkflowRuns(ctx) // as a restore does
	r.text(nil, errors.Join(err, db.Close()))

	withoutConfirm := api.WorkflowAction{Runs: []api.WorkflowRunRef{{Workflow: "flow", ID: "parent"}}}
	r.text(client.Call(ctx, r.API, workflowapi.ResumeWorkflowRuns, wire.Body[api.WorkflowAction]{Body: withoutConfirm}))
	r.approve("parent")
	kittest.WantText(t, r.text(r.await("parent", api.ParkedUnknown), nil), "workflow.restored")
	kittest.WantNoText(t, r.text(r.API.WorkflowRuns(ctx, api.WorkflowQuery{})), `"id":"child"`)

	r.act(api.RunRetry, "parent", api.WorkflowAction{})
	kittest.WantText(t, r.text(r.await("child", api.ParkedUnknown), nil), "workflow.restored")
	r.wantCalls("")
	r.act(api.RunRetry, "child", api.WorkflowAction{})
	r.await("child", "done")
	r.wantCalls("charge")
}
