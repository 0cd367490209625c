package app_test

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/app"
	"signalbox.internal/frontend/api"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/node/wire/promotionapi"
)

func TestRolloutsSurviveARestart(t *testing.T) {
	t.Parallel()
	r := start(t, "", nil)
	draft := app.Rollout{
		Name: "orders 2", Source: &app.RolloutSource{Cluster: "test", Revision: 7, Keys: []string{"channel/orders"}},
		Targets: []app.RolloutTarget{{Cluster: "north", Wave: 1, State: "pending"}},
	}
	first := ok[app.Rollout](r, r.do("POST", "/api/rollouts", draft))
	damaged := ok[app.Rollout](r, r.do("POST", "/api/rollouts", draft))
	path := "/api/rollouts/" + first.ID
	first.Targets[0].State = "done"
	ok[app.Rollout](r, r.do("PUT", path, first))
	r.refused(r.do("PUT", path, first), http.StatusConflict, "conflict")
	r.refused(r.do("PUT", "/api/rollouts/..%2Fsettings", first), http.StatusNotFound, "not_found")
	draft.Targets = append(draft.Targets, draft.Targets[0])
	r.refused(r.do("POST", "/api/rollouts", draft), http.StatusUnprocessableEntity, "invalid")

	r.stop()
	write(t, filepath.Join(r.dir, "rollouts"), damaged.ID+".json")
	r = start(t, r.dir, nil)
	got := ok[adminapi.List[app.Rollout]](r, r.do("GET", "/api/rollouts", nil)).Items
	if len(got) != 1 || got[0].ID != first.ID || got[0].Version != 2 || got[0].Targets[0].State != "done" {
		t.Errorf("after the restart: %+v, want version 2 of the undamaged rollout", got)
	}
	if notice := ok[api.AppInfo](r, r.do("GET", "/api/app", nil)).Notice; !strings.Contains(notice, damaged.ID) {
		t.Errorf("notice = %q, want the damaged file's name", notice)
	}

	if got := r.do("DELETE", path, nil); got.status != http.StatusNoContent {
		t.Fatalf("delete: %d %s", got.status, got.body)
	}
	r.stop()
	r = start(t, r.dir, nil)
	if got := ok[adminapi.List[app.Rollout]](r, r.do("GET", "/api/rollouts", nil)).Items; len(got) != 0 {
		t.Errorf("a deleted rollout came back: %+v", got)
	}
}

func TestRolloutExport(t *testing.T) {
	t.Parallel()
	r := start(t, "", nil)
	draft := app.Rollout{Name: "orders", Source: &app.RolloutSource{Cluster: "test", Revision: 7}, Targets: []app.RolloutTarget{{Cluster: "north"}}}
	path := "/api/rollouts/" + ok[app.Rollout](r, r.do("POST", "/api/rollouts", draft)).ID
	r.refused(r.do("GET", path+"/export", nil), http.StatusNotFound, "not_found")
	r.refused(r.do("PUT", path+"/export", app.RolloutExport{Revision: 8}), http.StatusUnprocessableEntity, "invalid")
	export := app.RolloutExport{Revision: 7, Request: promotionapi.MergeRequest{Select: []string{"job/nightly"}}}
	r.do("PUT", path+"/export", export)
	export.Request.Answers.Values = map[string]json.RawMessage{"security/erp/password": json.RawMessage(`"secret"`)}
	r.refused(r.do("PUT", path+"/export", export), http.StatusUnprocessableEntity, "invalid")

	r.stop()
	r = start(t, r.dir, nil)
	if got := ok[app.RolloutExport](r, r.do("GET", path+"/export", nil)).Request; len(got.Select) != 1 || got.Answers.Values != nil {
		t.Errorf("after the restart: %+v, want the export without values", got)
	}
	r.do("DELETE", path, nil)
	if left, err := os.ReadDir(filepath.Join(r.dir, "rollouts")); err != nil || len(left) > 0 {
		t.Errorf("files of a deleted rollout: %v, %v", left, err)
	}
}

func TestACopyBackRejectsATrackedExport(t *testing.T) {
	t.Parallel()
	r := start(t, "", nil)
	draft := app.Rollout{Name: "hotfix", Source: &app.RolloutSource{Revision: 7, Drift: []string{"package/orders"}}, Targets: []app.RolloutTarget{{Cluster: "test"}}}
	path := "/api/rollouts/" + ok[app.Rollout](r, r.do("POST", "/api/rollouts", draft)).ID + "/export"
	r.refused(r.do("PUT", path, app.RolloutExport{Revision: 7}), http.StatusUnprocessableEntity, "invalid")
	r.do("PUT", path, app.RolloutExport{Revision: 7, Request: promotionapi.MergeRequest{Untracked: true}})
	if got := ok[app.RolloutExport](r, r.do("GET", path, nil)); !got.Request.Untracked {
		t.Errorf("export = %+v, want it untracked", got)
	}
}

func TestOnlyAFinishedCopyIsEvicted(t *testing.T) {
	t.Parallel()
	r := start(t, "", nil)
	draft := app.Rollout{Name: "orders", Source: &app.RolloutSource{}, Targets: []app.RolloutTarget{{Cluster: "north", State: "unverified"}}}
	var last app.Rollout
	for range 200 {
		last = ok[app.Rollout](r, r.do("POST", "/api/rollouts", draft))
	}
	r.refused(r.do("POST", "/api/rollouts", draft), http.StatusConflict, "conflict")
	last.Targets[0].State = "done"
	ok[app.Rollout](r, r.do("PUT", "/api/rollouts/"+last.ID, last))
	ok[app.Rollout](r, r.do("POST", "/api/rollouts", draft))
	r.refused(r.do("DELETE", "/api/rollouts/"+last.ID, nil), http.StatusNotFound, "not_found")
}
