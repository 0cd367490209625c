package app_test

import (
	"net/http"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/frontend/api"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
)

// Without its cursor, the worker would miss the events between two polls.
func TestWokenWorkerRetainsItsEventCursor(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	r := start(t, "", nil)
	c := r.add(n.Link, nil)
	var with, without atomic.Int64 // polls, by whether they have a cursor
	t.Cleanup(r.app.Intercept(c.ID, func(request *http.Request, next http.RoundTripper) (*http.Response, error) {
		if isPoll := request.URL.Path == adminapi.Prefix+"/events"; isPoll && request.URL.Query().Has("after") {
			with.Add(1)
		} else if isPoll && with.Load() > 0 {
			without.Add(1)
		}
		return next.RoundTrip(request)
	}))
	ok[api.Cluster](r, r.do("POST", "/api/clusters/"+c.ID+"/sign-in", api.SignIn{Token: n.Token}))
	r.do("GET", "/api/clusters", nil) // the worker polls only while a page is open
	testkit.Eventually(t, "the worker has a cursor", func() bool { return with.Load() > 0 })
	for range 3 {
		before := with.Load()
		r.do("POST", "/api/clusters/"+c.ID+"/retry", nil)
		testkit.Eventually(t, "the woken worker polls again", func() bool { return with.Load() > before })
	}
	if without.Load() > 0 {
		t.Errorf("%d later polls had no cursor", without.Load())
	}
}
