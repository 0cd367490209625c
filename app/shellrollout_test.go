package app_test

import (
	"net/http"
	"reflect"
	"testing"

	"signalbox.internal/app"
)

func TestWindowAnnouncesAWaitingRollout(t *testing.T) {
	t.Parallel()
	p := &person{}
	r := startIn(t, "", p)
	draft := app.Rollout{Name: "orders 2", Source: &app.RolloutSource{Cluster: "test"}, Targets: []app.RolloutTarget{
		{Cluster: "north", Name: "North", State: "pending", Detail: "unreachable"},
		{Cluster: "south", Name: "South", State: "unverified"},
	}}
	id := ok[app.Rollout](r, r.do("POST", "/api/rollouts", draft)).ID
	r.refused(r.do("POST", "/api/shell/waiting-rollouts/deleted", nil), http.StatusNotFound, "not_found")
	r.do("POST", "/api/shell/waiting-rollouts/"+id, nil)

	p.mu.Lock()
	defer p.mu.Unlock()
	want := []app.Incidents{{ClusterID: "south", ClusterName: "South", Todo: []string{"orders 2"}}}
	if !reflect.DeepEqual(p.news, want) {
		t.Errorf("notifications: %+v, want %+v", p.news, want)
	}
}
