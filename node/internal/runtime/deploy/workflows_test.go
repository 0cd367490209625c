package deploy_test

import (
	"context"
	"errors"
	"testing"

	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/odb"
)

func TestWorkflowWaitsForEveryMember(t *testing.T) {
	w := newWorld(t)
	w.noWorkflows = errors.New("node old lacks workflows")
	w.mustDeploy(pkg("p", "a=1"))
	src := deploy.Source{Name: "q", Files: map[string][]byte{"main.ts": []byte(`import { workflow } from "@signalbox/sdk"; export const f = workflow({ name: "f", run() {} });`)}}
	if _, err := w.deploy(src); !errors.Is(err, w.noWorkflows) {
		t.Errorf("deploy: got %v, want %v", err, w.noWorkflows)
	}
	if checked, err := w.deployer.Check(t.Context(), w.snapshot(), []deploy.Source{src}); err != nil || len(checked[0].Errors) != 1 {
		t.Errorf("check: got %+v, %v; want one error", checked, err)
	}
	w.noWorkflows = nil
	w.mustDeploy(src)
}

func TestRunsAreReadOnlyForARemoval(t *testing.T) {
	unreadable := deploy.Needed(func(context.Context) (map[string]map[string]int64, error) { return nil, context.DeadlineExceeded })
	for op, want := range map[odb.Op]int{odb.Update: 0, odb.Delete: 1} {
		if got := unreadable.Warnings(t.Context(), []odb.Change{{Op: op, Kind: "service", Name: "a"}}); len(got) != want {
			t.Errorf("%s: got %q, want %d warnings", op, got, want)
		}
	}
}
