package admin_test

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/odb"
)

func TestTimesInRequests(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	j := newJobRig(t)
	for from, want := range map[string]bool{"7d": true, "yesterday 02:30": true, "2020-12-20T06:00": true, "tomorrow 23:00": false} {
		got := j.call(t, http.MethodGet, "/api/v1/history?from="+url.QueryEscape(from), "")
		if got.status != http.StatusOK || strings.Contains(string(got.body), "nightly") != want {
			t.Errorf("from=%s: %d %s, want the job's revision: %v", from, got.status, got.body, want)
		}
	}
	earliest := time.Now().Add(7 * 24 * time.Hour).Truncate(time.Second)
	if got := j.call(t, http.MethodPost, "/api/v1/jobs/hourly/pause", `{"until":"7d"}`); got.status != http.StatusOK {
		t.Fatalf("pause: %d %s", got.status, got.body)
	}
	if until := must2(j.Call(t.Context(), jobapi.ShowJob, wire.Name{Name: "hourly"}))(t).Pause.Until; until.Before(earliest) || until.After(earliest.Add(time.Hour)) {
		t.Errorf("paused until %v, want %v", until, earliest)
	}
}

func TestOversizedContentReportsItsOwnLimit(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	r := newRig(t)
	for path, want := range map[string]string{"/kv/k": "the value", "/definitions/dictionary/d": "the dictionary"} {
		// Over a socket, the early response would race with the upload.
		req := httptest.NewRequestWithContext(t.Context(), http.MethodPut, "/api/v1"+path, strings.NewReader(strings.Repeat(" ", 4<<20+1)))
		req.Header = http.Header{"Authorization": {"Bearer " + r.tokens[odb.Admin]}, "Content-Type": {"application/json"}, "If-None-Match": {"*"}}
		w := httptest.NewRecorder()
		r.server.Config.Handler.ServeHTTP(w, req)
		got := reply{w.Code, w.Header(), w.Body.Bytes()}
		if want += " is too large; the limit is 1MiB"; got.problem(t).Detail != want {
			t.Errorf("%s: %s, want %q", path, got.body, want)
		}
	}
}

func TestOversizedWorkflowValueReportsItsOwnLimit(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for action, value := range map[string]string{"signal": "a signal's data", "settle": "a step's result"} {
		req := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/api/v1/workflow-runs/"+action, strings.NewReader(strings.Repeat(" ", 1<<20+1)))
		req.Header = http.Header{"Authorization": {"Bearer " + r.tokens[odb.Admin]}, "Content-Type": {"application/json"}}
		w := httptest.NewRecorder()
		r.server.Config.Handler.ServeHTTP(w, req)
		got := reply{w.Code, w.Header(), w.Body.Bytes()}
		if want := value + " is 256KiB"; !strings.HasSuffix(got.problem(t).Detail, want) {
			t.Errorf("%s: %s, want %q", action, got.body, want)
		}
	}
}
