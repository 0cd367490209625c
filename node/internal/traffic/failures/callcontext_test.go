package failures

import (
	"bytes"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
)

func request() *service.HTTPInfo {
	return &service.HTTPInfo{
		Method: "POST", Path: "/h/pin-7", Pattern: "/h/{id}", Params: map[string]string{"id": "pin-7"}, Remote: "192.0.2.7",
		Query:  map[string][]string{"dry_run": {"true"}, "tag": {"a", "in-query"}},
		Header: http.Header{"X-Tenant": {"in-header"}, "Idempotency-Token": {"7"}},
	}
}

func withRequest(info *service.HTTPInfo) func(*trace.Exchange) {
	return func(e *trace.Exchange) {
		e.Path, e.Security, e.User = info.Path, "jwt", "ada"
		e.Call = &service.Call{HTTP: info, User: &service.User{Claims: map[string]any{"org": json.Number("7205759403792793601")}}}
	}
}

func (r *rig) expectNotOnDisk(t *testing.T, texts ...string) {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join(r.dir, "*")) // the pattern is valid
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil || slices.ContainsFunc(texts, func(s string) bool { return bytes.Contains(data, []byte(s)) }) {
			t.Errorf("%s has one of %q in plain text, or is unreadable: %v", file, texts, err)
		}
	}
}

func TestResendRestoresRequest(t *testing.T) {
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{}`))
	first := request()
	first.Header.Set("Cookie", "session=1")
	first.Header.Set("X-Auth-Token", "1")
	r.record(t, "a", fail, withRequest(first))
	got, err := r.Resend(t.Context(), messageapi.Resend{IDs: []string{"a"}}, "ann", content.Permission{})
	if err != nil || got.Items[0].Outcome != "done" || got.Items[0].Warning != "" {
		t.Fatalf("resend: %+v, %v", got, err)
	}
	if c := r.calls[0]; !reflect.DeepEqual(c.HTTP, request()) || c.User.Name != "ada" || c.User.Claims["org"] != json.Number("7205759403792793601") {
		t.Errorf("the service got %+v from %+v, want %+v", c.HTTP, c.User, request())
	}
	r.waitFlushed(t)
	r.expectNotOnDisk(t, "in-query", "in-header")
}

func TestIncompleteRequestIsSkipped(t *testing.T) {
	t.Parallel()
	large := request()
	large.Header.Set("X-Large", strings.Repeat("x", 64<<10))
	const cut = "skipped some of its fields were redacted"
	node := peertest.New(t, "one")[0]
	r := newRig(t, node, t.TempDir(), snapshotOf(t, `{}`))
	for name, c := range map[string]struct {
		redact string
		change func(*trace.Exchange)
		want   string
	}{
		"query":  {"tag", withRequest(request()), cut},
		"header": {"x-tenant", withRequest(request()), cut},
		"claim":  {"org", withRequest(request()), cut},
		"other":  {"pattern", withRequest(request()), "done"},
		"large":  {"none", withRequest(large), "skipped its headers, query or metadata were too large"},
		"unread": {"none", func(e *trace.Exchange) { e.Service, e.Input = "", nil }, "skipped it was rejected before its body was read"},
	} {
		r.log.Apply(t.Context(), snapshotOf(t, `{"messages":{"redact":["`+c.redact+`"]}}`))
		r.record(t, name, fail, c.change)
		if got := r.resend(t, messageapi.Resend{IDs: []string{name}}); len(got) != 1 || !strings.HasPrefix(got[0], c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestRedactedPathParameter(t *testing.T) {
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{"messages":{"redact":["id"]}}`))
	r.record(t, "a", fail, withRequest(request()))
	if got := r.resend(t, messageapi.Resend{IDs: []string{"a"}}); len(got) != 1 || !strings.HasPrefix(got[0], "skipped some of its fields were redacted") {
		t.Errorf("resend: %q", got)
	}
	r.expectNotOnDisk(t, "pin-7")
}

func TestRejectedBodyGetsParameters(t *testing.T) {
	t.Parallel()
	snap := snapshotOf(t, `{"messages":{"content":"all"}}`, `{"path":"/h/{id}","service":"orders","params":"merge"}`)
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snap)
	r.record(t, "a", withRequest(request()), func(e *trace.Exchange) {
		e.Service, e.Status, e.Input, e.InputType = "", http.StatusBadRequest, []byte(`{"n":1}`), "application/json"
	})
	r.expect(t, onlyUnresolved)
	if got := r.resend(t, messageapi.Resend{IDs: idsOf(r.list(t, messageapi.MessageQuery{}))}); !slices.Equal(got, []string{"done"}) {
		t.Fatalf("resend: %q", got)
	}
	if got, want := string(r.calls[0].Input), `{"n":1,"dry_run":"true","tag":["a","in-query"],"id":"pin-7"}`; got != want {
		t.Errorf("the service got %s, want %s", got, want)
	}
}

// The previous release stored only the method and the path.
func TestRequestWithoutContext(t *testing.T) {
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{}`, `{"path":"/h/{id}/{rest...}","service":"orders"}`))
	r.record(t, "fits", fail, func(e *trace.Exchange) { e.Path = "/h/7/a/b" })
	r.record(t, "moved", fail, func(e *trace.Exchange) { e.Path = "/old/7" })
	got, err := r.Resend(t.Context(), messageapi.Resend{IDs: []string{"fits", "moved"}}, "ann", content.Permission{})
	if err != nil || !strings.Contains(got.Items[0].Warning, "without its query and headers") || got.Items[1].Outcome != messageapi.OutcomeSkipped {
		t.Fatalf("resend: %+v, %v", got, err)
	}
	if params := r.calls[0].HTTP.Params; !reflect.DeepEqual(params, map[string]string{"id": "7", "rest": "a/b"}) {
		t.Errorf("the service got the parameters %v", params)
	}
}

func TestErrorStatusIsNoSuccess(t *testing.T) {
	t.Parallel()
	var out messageapi.Resent
	if setResendResult(&out, &service.Call{Reply: service.Reply{Status: http.StatusBadGateway}}, nil); out.Outcome != "failed" {
		t.Errorf("a reply with status 502 is reported as %+v", out)
	}
}
