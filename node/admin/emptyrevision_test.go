package admin_test

import (
	"bytes"
	"net/http"
	"strings"
	"testing"
)

func TestEmptyRevisionParameterIsAbsent(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, path := range []string{"/state?revision=", "/project?revision=", "/diff?from=0&to="} {
		absent := path[:strings.LastIndexAny(path, "?&")]
		want := r.call(t, http.MethodGet, "/api/v1"+absent, "")
		empty := r.call(t, http.MethodGet, "/api/v1"+path, "")
		if empty.status != http.StatusOK || !bytes.Equal(empty.body, want.body) {
			t.Errorf("%s: got %d %s, want %s", path, empty.status, empty.body, want.body)
		}
		if zero := r.call(t, http.MethodGet, "/api/v1"+path+"0", ""); bytes.Equal(zero.body, want.body) {
			t.Errorf("%s0: got the latest revision, want the empty ODB", path)
		}
	}
	if p := r.call(t, http.MethodGet, "/api/v1/diff?from=", "").problem(t); !strings.Contains(p.Detail, "from is required") {
		t.Errorf("got %q, want that from is required", p.Detail)
	}
}
