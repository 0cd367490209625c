package nodetest

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

func TestOnlyElectionsAreRetried(t *testing.T) {
	t.Parallel()
	const outage = `{"code":"unavailable"}`
	for name, tc := range map[string]struct {
		problem, retryAfter string
		quorum, retried     bool
	}{
		"election":       {outage, "5", true, true},
		"no quorum":      {outage, "5", false, false},
		"full disk":      {outage, "", true, false},
		"failed service": {`{"code":"unavailable","service":"pay"}`, "5", true, false},
		"other code":     {`{"code":"topic.outcome_unknown"}`, "5", true, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var requests atomic.Int64
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				if requests.Add(1) == 1 {
					w.Header().Set("Retry-After", tc.retryAfter)
					w.WriteHeader(http.StatusServiceUnavailable)
					body = []byte(tc.problem)
				}
				_, _ = w.Write(body)
			}))
			defer server.Close()
			c := http.Client{Transport: electionTransport{&http.Transport{}, func() bool { return tc.quorum }, t.Logf}}
			req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, server.URL, strings.NewReader("input"))
			if err != nil {
				t.Fatal(err)
			}
			res, err := c.Do(req)
			if err != nil {
				t.Fatal(err)
			}
			got, err := io.ReadAll(res.Body)
			err = errors.Join(err, res.Body.Close())
			want := tc.problem
			if tc.retried {
				want = "input"
			}
			if err != nil || string(got) != want {
				t.Errorf("got %s, %v; want %s", got, err, want)
			}
		})
	}
}
