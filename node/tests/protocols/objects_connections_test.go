package protocols_test

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/statusapi"
)

func TestConnectionTestNamesTheFailingStep(t *testing.T) {
	t.Parallel()
	log := &testkit.Buffer{}
	n := nodetest.Start(t, nodetest.Options{Log: log})
	url := kittest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/hang":
			<-r.Context().Done()
		case r.URL.Path == "/missing":
			w.WriteHeader(http.StatusNotFound)
		case r.Header.Get("X-Api-Key") != "hunter2":
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	guarded := kittest.Serve(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the test bypassed the address guard") }))
	host, port, _ := strings.Cut(testkit.Address(t), ":")
	const allow = `"allow":["127.0.0.0/8"]`
	for name, tc := range map[string]struct{ spec, step, text string }{
		"works":        {fmt.Sprintf(`{"url":%q,"headers":{"X-Api-Key":"hunter2"},%s}`, url, allow), "", ""},
		"disabled":     {fmt.Sprintf(`{"url":%q,"enabled":false,%s}`, url+"/missing", allow), "", "status 404"},
		"rejected":     {fmt.Sprintf(`{"url":%q,%s}`, url, allow), "login", "401"},
		"guarded":      {fmt.Sprintf(`{"url":%q}`, guarded), "TCP", "allow"},
		"not TLS":      {fmt.Sprintf(`{"url":%q,%s}`, strings.Replace(url, "http", "https", 1), allow), "TLS", ""},
		"hangs":        {fmt.Sprintf(`{"url":%q,"timeout":"500ms",%s}`, url+"/hang", allow), "ping", "respon"}, // either the ping or its request reports the missing response
		"database":     {fmt.Sprintf(`{"type":"sql","host":%q,"port":%s,"database":"x","password":"hunter2",%s}`, host, port, allow), "TCP", "refused"},
		"broker":       {fmt.Sprintf(`{"type":"amqp","username":"u","password":"p","host":%q,"port":%s,%s}`, host, port, allow), "TCP", "refused"},
		"no security":  {fmt.Sprintf(`{"url":%q,"security":"absent",%s}`, url, allow), "settings", "absent"},
		"outside root": {fmt.Sprintf(`{"type":"folder","folder":{"root":%q}}`, t.TempDir()), "settings", "file_roots"},
	} {
		got, err := n.API.Call(t.Context(), connectionapi.TestConnectionOp, wire.WithBody(connectionapi.TestConnection{Name: "partner", Spec: json.RawMessage(tc.spec)}))
		if err != nil || got.OK != (tc.step == "") || got.Step != tc.step || !strings.Contains(got.Error+got.Note, tc.text) {
			t.Errorf("%s: got %+v, %v; want step %q and %q", name, got, err, tc.step, tc.text)
		}
	}
	nodetest.Eventually(t, func() error {
		audit, err := n.API.Call(t.Context(), auditapi.ListAudit, auditapi.ListAuditInput{Action: "testConnection"})
		if text := fmt.Sprint(audit); err != nil || !strings.Contains(text, "outgoing/partner") || !strings.Contains(text, host+":"+port) || strings.Contains(text+log.String(), "hunter2") {
			return fmt.Errorf("audit log: %s, %w; want the connection and its target, without secrets", text, err)
		}
		return nil
	})
}

func TestConnectionTestLeavesNothingBehind(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	n.Apply(`{kind: outgoing, name: db, spec: {type: sql, driver: sqlite, database: saved.db, ping_every: 0s, init: ["create table if not exists t (n int)"]}}`)
	_, err := n.API.Call(t.Context(), connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: "db"})
	kittest.Check(t, err)
	find := func(part string) (found []string) {
		_ = filepath.WalkDir(n.Dir, func(path string, d fs.DirEntry, err error) error {
			if err == nil && strings.HasPrefix(d.Name(), part) {
				found = append(found, path)
			}
			return nil
		})
		return found
	}
	kittest.Check(t, os.WriteFile(filepath.Join(filepath.Dir(find("saved.db")[0]), "text.db"), []byte(strings.Repeat("not a database", 100)), 0o600))
	for spec, want := range map[string]string{
		`{"type":"sql","driver":"sqlite","database":"unsaved.db"}`:                   "does not exist yet",
		`{"type":"sql","driver":"sqlite","database":"saved.db","init":["nonsense"]}`: "were not run",
		`{"type":"sql","driver":"sqlite","database":"text.db"}`:                      "not a database",
		`{"type":"folder","folder":{"root":"unsaved"}}`:                              "does not exist yet",
	} {
		got, err := n.API.Call(t.Context(), connectionapi.TestConnectionOp, wire.WithBody(connectionapi.TestConnection{Name: "db", Spec: json.RawMessage(spec)}))
		if err != nil || got.OK == strings.Contains(spec, "text.db") || !strings.Contains(got.Note+got.Error, want) {
			t.Errorf("%s: got %+v, %v; want %q", spec, got, err, want)
		}
	}
	connections, err := n.API.List(t.Context(), statusapi.ListConnections, statusapi.ListConnectionsInput{})
	if left := slices.Concat(find("unsaved"), find("text.db-")); err != nil || len(left) > 0 || len(connections) != 1 || connections[0].State != "up" || connections[0].Error != "" {
		t.Errorf("the tests left the files %q and the connections %+v, %v", left, connections, err)
	}
}

func TestConnectionTestUsesStoredSecretsLikeASave(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	var sent atomic.Value
	url := kittest.Serve(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { sent.Store(r.Header.Get("X-Api-Key")) }))
	n.Apply(fmt.Sprintf(`{kind: outgoing, name: partner, spec: {url: %q, allow: [127.0.0.1], ping_every: 0s, headers: {X-Api-Key: hunter2}}}`, url))
	stored, err := n.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "outgoing", Name: "partner"})
	kittest.Check(t, err)
	if got, err := n.API.Call(t.Context(), connectionapi.TestConnectionOp, wire.WithBody(connectionapi.TestConnection{Name: "partner", Spec: stored.Spec})); err != nil || !got.OK || sent.Load() != "hunter2" {
		t.Errorf("got %+v, %v, and the server received %q", got, err, sent.Load())
	}
	for name, in := range map[string]connectionapi.TestConnection{
		"another name":  {Name: "copy", Spec: stored.Spec},
		"no name":       {Spec: stored.Spec},
		"another field": {Name: "partner", Spec: json.RawMessage(strings.Replace(string(stored.Spec), "X-Api-Key", "X-Token", 1))},
	} {
		if got, err := n.API.Call(t.Context(), connectionapi.TestConnectionOp, wire.WithBody(in)); err == nil || !strings.Contains(err.Error(), "encrypted for another definition") {
			t.Errorf("%s: got %+v, %v; want the error of a save", name, got, err)
		}
	}
}

func TestFailedTokenRefreshReachesTheService(t *testing.T) {
	t.Parallel()
	var issued atomic.Bool
	url := kittest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch {
		case r.URL.Path != "/token":
			w.WriteHeader(http.StatusUnauthorized)
		case issued.Swap(true):
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprint(w, `{"error":"invalid_client"}`)
		default:
			fmt.Fprint(w, `{"access_token":"first","token_type":"Bearer","expires_in":3600}`)
		}
	}))
	n := nodetest.Start(t, nodetest.Options{})
	n.Apply(fmt.Sprintf(`{kind: security, name: login, spec: {type: oauth2, token_url: "%[1]s/token", client_id: app, client_secret: secret, token_allow: [127.0.0.1]}}
---
{kind: outgoing, name: oauth, spec: {url: %[1]q, security: login, allow: [127.0.0.1], ping_every: 0s}}
---
{kind: outgoing, name: static, spec: {url: %[1]q, security: key, allow: [127.0.0.1], ping_every: 0s}}
---
{kind: security, name: key, spec: {type: apikey, header: Authorization, prefix: Bearer, key: 0123456789abcdef0123456789abcdef}}`, url))
	n.Deploy("call", `import { service } from "@signalbox/sdk";
export const call = service({ name: "call", handle: (ctx, name: any) => {
  try { return "status " + ctx.conn.http(name).get("/").status } catch (e: any) { return e.code + ": " + e.message }
} });`)
	for connection, want := range map[string][]string{"oauth": {"login failed", "invalid_client", "status 401"}, "static": {`"status 401"`}} {
		got, err := n.API.Invoke(t.Context(), "call", json.RawMessage(`"`+connection+`"`), "")
		if err != nil || slices.ContainsFunc(want, func(part string) bool { return !strings.Contains(string(got.Body), part) }) {
			t.Errorf("%s: got %s, %v; want %q", connection, got.Body, err, want)
		}
	}
}
