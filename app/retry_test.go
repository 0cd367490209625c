package app_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"signalbox.internal/app"
	"signalbox.internal/frontend/api"
)

// A cluster that is down says when it is asked again, later each time, and is asked at
// once when somebody wants it.
func TestDownClusterTellsItsNextTry(t *testing.T) {
	t.Parallel()
	r := start(t, t.TempDir(), newRing())
	saved := app.SaveCluster{Name: "Gone", URLs: []string{deadURL(t)}, Fingerprint: "sha256:" + strings.Repeat("ab", 32)}
	c := ok[api.Cluster](r, r.do("POST", "/api/clusters", saved))
	waits := func(c api.Cluster) bool {
		return down(c) && c.NextTry != nil && c.NextTry.After(time.Now().Add(4*time.Second))
	}
	first := r.until(c.ID, waits)
	if got := r.do("POST", "/api/clusters/"+c.ID+"/retry", nil); got.status != http.StatusNoContent {
		t.Fatalf("answered %d %s", got.status, got.body)
	}
	again := r.until(c.ID, func(c api.Cluster) bool { return c.NextTry != nil && !c.NextTry.Equal(*first.NextTry) })
	if time.Now().After(*first.NextTry) { // at least 30 s after the first attempt
		t.Fatal("the retry did not happen before the scheduled attempt")
	}
	if !again.NextTry.After(*first.NextTry) {
		t.Errorf("the next try is at %v, the one before was to be at %v", again.NextTry, first.NextTry)
	}
}
