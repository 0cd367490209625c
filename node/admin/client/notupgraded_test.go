package client

import (
	"errors"
	"fmt"
	"net/http"
	"testing"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/release"
)

func TestOnlyAnOlderNodeWithoutTheRouteIsNotUpgraded(t *testing.T) {
	t.Parallel()
	codes := map[int]string{http.StatusNotFound: api.CodeNotFound, http.StatusMethodNotAllowed: api.CodeMethod}
	for name, tc := range map[string]struct {
		level           release.Level // 0 omits the header
		status, options int
		want            bool
	}{
		"unknown path":          {release.Previous, 404, 404, true},
		"without a level":       {0, 404, 404, true},
		"unknown method":        {0, 405, 405, true},
		"missing object":        {0, 404, 405, false},
		"path of this release":  {release.Current, 404, 404, false},
		"method of a later one": {release.Current + 1, 405, 405, false},
	} {
		n := start(t, func(w http.ResponseWriter, r *http.Request) {
			status := tc.status
			if r.Method == http.MethodOptions {
				status = tc.options
			}
			if tc.level != 0 {
				w.Header().Set(release.Header, fmt.Sprint(tc.level))
			}
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(status)
			fmt.Fprintf(w, `{"code":%q}`, codes[status])
		})
		_, _, err := dial(t, n, n.URL).raw(t.Context(), request{method: http.MethodGet, path: api.Prefix + "/things/x"})
		if _, got := errors.AsType[*NotUpgraded](err); got != tc.want {
			t.Errorf("%s: got %v; want NotUpgraded: %t", name, err, tc.want)
		}
		if p, ok := errors.AsType[*api.Problem](err); !ok || p.Status != tc.status {
			t.Errorf("%s: got %#v, want the node's problem", name, err)
		}
	}
}
