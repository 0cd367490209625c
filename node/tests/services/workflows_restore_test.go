package services_test

import (
	"errors"
	"path/filepath"
	"testing"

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

	withoutConfirm := workflowapi.WorkflowAction{Runs: []workflowapi.WorkflowRunRef{{Workflow: "flow", ID: "parent"}}}
	r.text(r.API.Call(ctx, workflowapi.ResumeWorkflowRuns, wire.WithBody(withoutConfirm)))
	r.approve("parent")
	kittest.WantText(t, r.text(r.await("parent", workflowapi.ParkedUnknown), nil), "workflow.restored")
	kittest.WantNoText(t, r.text(r.API.Call(ctx, workflowapi.ListWorkflowRuns, workflowapi.ListWorkflowRunsInput{})), `"id":"child"`)

	r.act(workflowapi.RunRetry, "parent", workflowapi.WorkflowAction{})
	kittest.WantText(t, r.text(r.await("child", workflowapi.ParkedUnknown), nil), "workflow.restored")
	r.wantCalls("")
	r.act(workflowapi.RunRetry, "child", workflowapi.WorkflowAction{})
	r.await("child", "done")
	r.wantCalls("charge")
}
