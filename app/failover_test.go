package app

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire/responseapi"
)

func TestStoredResponseIsSoughtOnEveryNode(t *testing.T) {
	t.Parallel()
	node := func(handle http.HandlerFunc) string {
		server := httptest.NewServer(handle)
		t.Cleanup(server.Close)
		return server.URL
	}
	replaying := func(status int) string {
		return node(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set(responseapi.ReplayedHeader, "true")
			w.WriteHeader(status)
		})
	}
	other, down := node(http.NotFound), "http://"+testkit.Address(t)
	for name, tc := range map[string]struct {
		urls []string
		want int // 0: unreachable, so that the page asks again
	}{
		"on a later node":      {[]string{other, down, replaying(http.StatusCreated)}, http.StatusCreated},
		"a stored rejection":   {[]string{replaying(http.StatusNotFound), down}, http.StatusNotFound},
		"on no node":           {[]string{other, other}, http.StatusNotFound},
		"perhaps on the first": {[]string{down, other}, 0},
	} {
		f, err := newFailover(SaveCluster{URLs: tc.urls}, time.Now, func() {})
		if err != nil {
			t.Fatal(err)
		}
		got := 0
		if resp, err := (&http.Client{Transport: f}).Get(other + "/api/v1/responses/key-0001"); err == nil {
			got = resp.StatusCode
			resp.Body.Close()
		}
		f.close()
		if got != tc.want {
			t.Errorf("%s: got status %d, want %d", name, got, tc.want)
		}
	}
}
