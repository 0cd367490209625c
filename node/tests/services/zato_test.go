package services_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/cli"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/statusapi"
)

// site is a node with Python and the command line.
type site struct {
	*nodetest.Node
	log *testkit.Buffer
	env map[string]string
}

func start(t *testing.T, python string) *site {
	t.Helper()
	s := &site{log: &testkit.Buffer{}, env: map[string]string{}}
	zone := func(name string) (string, bool) { return "<+0545>-5:45", name == "TZ" }
	s.Node = nodetest.Start(t, nodetest.Options{Log: s.log, LookupEnv: zone, Settings: map[string]string{"python": python}})
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(s.log.String())
		}
	})
	return s
}

// run runs a command, and checks its exit code and that its output, which it returns, has each text.
func (s *site) run(command string, code int, texts ...string) string {
	s.T.Helper()
	var out strings.Builder
	got := cli.Main(s.T.Context(), cli.Env{
		Args: append(strings.Fields(command), "--dir", s.Dir), Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out,
		LookupEnv: func(name string) (string, bool) { return s.env[name], s.env[name] != "" },
	})
	if got != code {
		s.T.Fatalf("%s: exit code %d, want %d\n%s", command, got, code, &out)
	}
	for _, text := range texts {
		if !strings.Contains(unwrapped(out.String()), unwrapped(text)) {
			s.T.Errorf("%s: the output lacks %q\n%s", command, text, &out)
		}
	}
	return out.String()
}

// unwrapped joins the lines of a report.
func unwrapped(text string) string { return strings.Join(strings.Fields(filepath.ToSlash(text)), " ") }

func (s *site) want(method, path, body string, status int, text string, headers ...string) nodetest.Answer {
	s.T.Helper()
	a := s.Do(method, path, body, headers...)
	if a.Status != status || !strings.Contains(a.Body, text) {
		s.T.Errorf("%s %s: got %d %s, want %d %s", method, path, a.Status, a.Body, status, text)
	}
	return a
}

func (s *site) await(path, text string) {
	s.T.Helper()
	testkit.Eventually(s.T, path+" returns "+text, func() bool { return strings.Contains(s.Do("GET", path, "").Body, text) })
}

// stored waits until the message log has a failed request, and returns its correlation ID.
func (s *site) stored(a nodetest.Answer) string {
	s.T.Helper()
	cid := a.Header.Get("X-Correlation-Id")
	testkit.Eventually(s.T, "the message is stored", func() bool {
		found, err := s.API.Call(s.T.Context(), messageapi.ListMessages, messageapi.MessageQuery{CID: cid})
		return err == nil && len(found.Items) > 0
	})
	return cid
}

func folder(t *testing.T, files ...string) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "project")
	for i := 0; i < len(files); i += 2 {
		path := filepath.Join(dir, files[i])
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(files[i+1]), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// The tests run locally, because a node limits their total time, which a busy machine exceeds.
func TestBehavior(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	var out, errs strings.Builder
	code := cli.Main(t.Context(), cli.Env{
		Args:  []string{"test", "testdata/zato/behavior", "--python", testkit.Python(t), "--timeout", "1m", "-o", "json"},
		Stdin: strings.NewReader(""), Stdout: &out, Stderr: &errs, LookupEnv: func(string) (string, bool) { return "", false },
	})
	var reports []struct{ Passed int }
	if err := json.Unmarshal([]byte(out.String()), &reports); err != nil || code != 0 || reports[0].Passed < 80 {
		t.Fatalf("exit code %d, %v\n%s\n%s", code, err, &errs, &out)
	}
}

func crm(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	w.Header().Set("Content-Type", "application/json")
	if r.URL.Path == "/customers/503" {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
	_ = json.NewEncoder(w).Encode(map[string]string{"name": "Zoë", "seen": r.Method + " " + r.URL.String() + " " + string(body)})
}

func TestProjectRunsAfterOneImport(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s := start(t, testkit.PythonWith(t, "sqlalchemy"))
	remote := httptest.NewServer(http.HandlerFunc(crm))
	defer remote.Close()
	s.env["CRM_HOST"] = remote.URL
	const command = "import zato testdata/zato/shop"
	s.run(command+" --dry-run", 0, "package shop can be deployed", "create channel/orders", "nothing was changed")
	s.want("GET", "/stats", "", 404, "not_found")
	s.run(command, 0, "package shop deployed", "api.order-api.create-order", "testdata/zato/shop/src/api/misc.py:55: self.sms is not supported", "cache/customers")
	s.run(command, 0, "package shop unchanged", "nothing to change")

	login := []string{"Authorization", "Basic c2hvcDpwbGFudGVkLXBhc3N3b3Jk"}
	s.want("POST", "/orders", `{}`, 401, "")
	s.want("POST", "/orders?note=query", `{"customer_id":"7","total":"12.50","note":"body"}`, 201,
		`{"response":{"id":1,"customer":"Zoë","total":"12.50","note":"query","is_paid":false}}`, login...)
	s.want("POST", "/orders", `{"total":"1"}`, 400, "customer_id is missing", login...)
	s.want("POST", "/orders", `{"customer_id":503,"total":"1"}`, 404, "no such customer", login...)
	s.want("POST", "/orders", `{"customer_id":7,"total":"-1"}`, 400, "the total is negative", login...)
	s.want("GET", "/orders/1", "", 200, `"total":"12.50"`, "Accept", "text/html,application/xml;q=0.9")
	s.want("GET", "/orders/2", "", 404, "no such order") // it was rolled back
	s.want("PUT", "/orders/1", "", 405, "GET")
	s.await("/stats", `"created":"1","swept":"EUR 1"`)
	s.want("POST", "/relay", "{ \"a\": 1 }\n", 200, `POST /customers/9?x=1 { \"a\": 1 }\n`, "Content-Type", "text/x-other")
	s.want("POST", "/raw", "\xff\x00", 200, "ff00 Bearer own", "Authorization", "Bearer own")
	s.want("POST", "/raw", "a=1&a=2", 200, "613d3126613d32 None ['1', '2']", "Content-Type", "application/x-www-form-urlencoded")
	failed := s.want("POST", "/mail", `{"to":"x"}`, 500, "internal")
	s.run("trace "+s.stored(failed), 0, "src/api/misc.py:55", "self.sms.twilio.get is not supported")

	// A resent call has the same raw body, and no credentials.
	failed = s.want("POST", "/raw?fail=once", "\xfe", 500, "internal", "Authorization", "Bearer planted")
	s.run("messages resend "+s.stored(failed), 0)
	s.await("/stats", `"resent":"fe None None"`)

	s.run("set channel raw pass_authorization=false", 0)
	s.want("POST", "/raw", "", 200, " None", "Authorization", "Bearer own")
	if text := s.log.String(); strings.Contains(text, "planted") || strings.Contains(text, "rolled back") {
		t.Error("the log has a password, or a transaction was left to the node")
	}
}

func TestDeploymentErrors(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s := start(t, testkit.Python(t))
	const head = "from zato.server.service import Service\nclass A(Service):\n    def handle(self):\n"
	for want, files := range map[string][]string{
		"a.py:4:9: SyntaxError: Missing parentheses": {"a.py", head + "        print 'x'\n"},
		"a.py:4:":                  {"a.py", head + "        raise ValueError, 'x'\n"},
		"a.py:4:1: the module sud": {"a.py", head + "        import suds\n"},
		"0o prefix for octal integers; Python 2 syntax": {"a.py", head + "        return 0755\n"},
		"b.py:1:1: SyntaxError":                         {"a.py", head + "        import b\n", "b.py", "print 'x'\n"},
		"c.py:3:5: SyntaxError":                         {"a.py", head + "        pass\n", "c.py", "from a import A\nclass C(A):\n    print 'x'\n"},
		"zato must be 3.0":                              {"a.py", head + "        pass\n", "signalbox.yaml", "zato: 5\n"},
		"user-conf/b.ini:2:1: expec":                    {"a.py", head + "        pass\n", "user-conf/b.ini", "[a]\nb\n"},
		"a.py:2:1: SyntaxError: A":                      {"a.py", head + "        pass\n    input = 'a', 1\n"},
	} {
		s.run("import zato "+folder(t, files...), 1, want, "nothing was changed")
	}
}

func TestLegacyProject(t *testing.T) {
	t.Parallel()
	s := start(t, testkit.Python(t))
	remote := httptest.NewServer(http.HandlerFunc(crm))
	defer remote.Close()
	s.env["CRM_HOST"] = remote.URL
	dir := folder(t, "a.py", `import sys
reload(sys)
sys.setdefaultencoding("utf-8")
from zato.server.service import Service
class Both(Service):
    def handle(self):
        self.response.payload = [self.out.rest["crm"].name, self.out.sql["crm"].one("select 1 as n")["n"]]
class Typo(Service):
    def handle(self):
        getattr(self, self.request.payload["how"])("misspelled")
    def unused(self):
        conn = self.kvdb.conn
        conn.zadd("a")
        self.out.sql["absent"]
`, "tools/report.py", "print 'x'\n", "enmasse.yaml", `outgoing_rest: [{name: crm, host: "${CRM_HOST}", url_path: /}]
sql: [{name: crm, type: sqlite, db_name: crm.db}]
channel_rest: [{name: both, url_path: /both, service: a.both}, {name: typo, url_path: /typo, service: a.typo}]
`)
	s.run("import zato "+dir, 0, "tools/report.py:1: SyntaxError", "the file is ignored", "a.py:13: self.kvdb.conn.zadd is not supported")
	s.want("GET", "/both", "", 200, `["crm",1]`)
	for _, how := range []string{"invoke", "invoke_async"} {
		failed := s.want("POST", "/typo", `{"how":"`+how+`"}`, 500, "internal")
		s.run("trace "+s.stored(failed), 0, "a.py:10", `"misspelled" not found`)
	}
	calls, err := s.API.Call(t.Context(), serviceapi.ListCalls, wire.Name{Name: "a.both"})
	if text, _ := json.Marshal(calls); err != nil || !strings.Contains(string(text), `"crm-sql"`) {
		t.Errorf("calls: %s %v", text, err)
	}
	for _, name := range []string{"crm", "crm-sql"} {
		if found, err := s.API.List(t.Context(), definitionapi.ListReferences, definitionapi.Key{Kind: "outgoing", Name: name}); err != nil || len(found) != 1 {
			t.Errorf("references to %s: %v %v", name, found, err)
		}
	}
	if status, err := s.API.Call(t.Context(), statusapi.GetStatus, wire.None{}); err != nil || status.Problems != 1 { // the connection named absent
		t.Errorf("got %d problems, want 1: %v", status.Problems, err)
	}
}

func TestImportOptions(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s := start(t, testkit.Python(t))
	dir := folder(t, "src/crm/get-user.py", `import os
from zato.server.service import Service
class Get(Service):
    class SimpleIO:
        output_optional = ("files", "greeting", "other")
    def handle(self):
        self.response.payload.files = sorted(name for _, _, names in os.walk(".") for name in names if not name.endswith(".pyc"))
        self.response.payload.greeting = self.user_config.texts.en.hello + self.request.input.get("name", "")
`, "src/env.ini", "password=planted", "texts.ini", "[en]\nhello=Hi\n",
		"src/export.yaml", "channel_rest:\n- file://part.json\n", "src/part.json", `{"name":"get","url_path":"/get","service":"crm.get-user.get"}`)
	s.run(fmt.Sprintf("import zato %s/src %[1]s/src/export.yaml --profile 3.0 --user-config %[1]s/texts.ini", dir), 0, "package project deployed")
	s.want("GET", "/get?name=Al", "", 200, `{"response":{"files":["get-user.py","signalbox.yaml"],"greeting":"HiAl","other":""}}`)
	s.run("import zato "+dir+" --to out.yaml", 2, "--to cannot import code")
	s.run("import zato "+dir+" --profile 2", 2, "must be 3.0, 3.2 or 4.1")
}

func TestSessions(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	for driver, server := range map[string]func(testing.TB) *testservers.Server{"sqlite": nil, "postgres": testservers.Postgres, "mysql": testservers.MariaDB} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			python, spec := testkit.PythonWith(t, "sqlalchemy"), "database: test.db"
			if server != nil {
				db := server(t)
				spec = fmt.Sprintf("host: %s, port: %d, database: %s, username: %s, password: %q, allow: [127.0.0.0/8]", db.Host, db.Port, db.Database, db.User, db.Password)
			}
			s := start(t, python)
			s.Apply(fmt.Sprintf("kind: outgoing\nname: db\nspec: {type: sql, driver: %s, %s}", driver, spec))
			s.run("deploy testdata/zato/sql", 0)
			for _, name := range []string{"sql.orm", "sql.legacy", "sql.plain", "sql.forgetful"} {
				if a, err := s.API.Invoke(t.Context(), name, nil, ""); err != nil || string(a.Body) != `"ok"` {
					t.Errorf("%s: %s %v", name, a.Body, err)
				}
				problems, err := s.API.List(t.Context(), statusapi.ListProblems, wire.None{})
				if err != nil || strings.Contains(fmt.Sprint(problems), "without committing") != (name == "sql.forgetful") {
					t.Errorf("after %s, the problems are %v, %v", name, problems, err)
				}
			}
		})
	}
}
