package app_test

import (
	"slices"
	"testing"

	"signalbox.internal/app"
	"signalbox.internal/build/testkit"
	"signalbox.internal/frontend/api"
	"signalbox.internal/node/nodetest"
)

func TestWindowIsToldOfIncidents(t *testing.T) {
	t.Parallel()
	testkit.Needs(t, testkit.Integration)
	n := nodetest.Start(t, nodetest.Options{})
	addAda(t, n)
	p := &person{}
	r := startIn(t, "", p)
	c := r.add(n.Link, func(s *app.SaveCluster) { s.Name = "Plant" })
	ok[api.Cluster](r, r.do("POST", "/api/clusters/"+c.ID+"/sign-in", api.SignIn{Account: "ada", Password: password}))
	r.until(c.ID, func(c api.Cluster) bool { return c.Status != nil })
	news := func(count int) (list []app.Incidents) {
		testkit.Eventually(t, "the window is notified", func() bool {
			r.do("GET", "/api/clusters", nil) // an unwatched cluster is checked only once a minute
			p.mu.Lock()
			defer p.mu.Unlock()
			list = slices.Clone(p.news)
			return len(list) >= count
		})
		return list
	}

	connection := "kind: outgoing\nname: erp\nspec: {url: 'http://" + testkit.Address(t) + "', allow: [127.0.0.1], ping_every: 1s"
	n.Apply("kind: alert\nname: connection-down\nspec: {condition: connection_down}\n---\n" + connection + "}")
	fired := news(1)[0]
	if fired.ClusterID != c.ID || fired.ClusterName != "Plant" || len(fired.Fired) != 1 || fired.Fired[0].Object != "outgoing/erp" {
		t.Fatalf("first notification: %+v, want one alert for outgoing/erp on Plant", fired)
	}
	n.Apply(connection + ", enabled: false}")
	if all := news(2); len(all) != 2 || len(all[1].Fired) != 0 || len(all[1].Resolved) != 1 || all[1].Resolved[0].ID != fired.Fired[0].ID {
		t.Errorf("notifications: %+v, want the alert and its recovery", all)
	}
}
