package services_test

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/statusapi"
)

func (s *site) revision() int64 {
	s.T.Helper()
	status, err := s.API.Call(s.T.Context(), statusapi.GetStatus, wire.None{})
	if err != nil {
		s.T.Fatal(err)
	}
	return status.Revision
}

func (s *site) showsConfig(want string) {
	s.T.Helper()
	const service = "config.show"
	if a, err := s.API.Invoke(s.T.Context(), service, nil, ""); err != nil || string(a.Body) != want {
		s.T.Errorf("%s: got %s, %v\nwant %s", service, a.Body, err, want)
	}
}

func lacks(t *testing.T, output string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if strings.Contains(unwrapped(output), text) {
			t.Errorf("the output has %q\n%s", text, output)
		}
	}
}

const (
	configService = `from zato.server.service import Service
class Show(Service):
    name = "config.show"
    def handle(self):
        order = dict(self.config.shop.order)
        self.response.payload = {**order, "password": len(order["password"])}
`
	configFile = "[order]\nmax = 10\nrate = 1.5\ndry = False\nfast = yes\nids = 7, a\ntoken = $SHOP_TOKEN\nhidden = $HIDDEN\nurl = %(token)s/x\npassword = planted-1\n"
)

func TestUserConfig(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	env := map[string]string{"SHOP_TOKEN": "abc", "HIDDEN": "no"}
	s := &site{Node: nodetest.Start(t, nodetest.Options{
		Settings:  map[string]string{"python": testkit.Python(t), "python_env": "SHOP_TOKEN"},
		LookupEnv: func(name string) (string, bool) { return env[name], env[name] != "" },
	})}
	dir := folder(t, "a.py", configService, "user-conf/shop.conf", configFile, "enmasse.yaml", "channel_rest: [{name: show, url_path: /show, service: config.show}]")
	before := s.revision()
	out := s.run("import zato "+dir, 0, "create userconfig/project.shop", "shop.conf:8: the environment variable HIDDEN is not available")
	lacks(t, out+s.run("export", 0)+s.run("history userconfig project.shop -o json", 0), "planted", "SHOP_TOKEN")
	if got := s.revision(); got != before+1 {
		t.Errorf("the import created %d revisions, want 1", got-before)
	}
	s.showsConfig(`{"max":10,"rate":1.5,"dry":false,"fast":true,"ids":[7,"a"],"token":"abc","hidden":"$HIDDEN","url":"abc/x","password":9}`)
	s.run("import zato "+dir, 0, "nothing to change")
	err := filepath.WalkDir(s.Dir, func(path string, d fs.DirEntry, _ error) error {
		if d != nil && d.Type().IsRegular() && !strings.HasSuffix(path, "-shm") && !strings.HasSuffix(path, "lock") {
			if content, _ := os.ReadFile(path); bytes.Contains(content, []byte("planted")) {
				t.Errorf("%s has the password in plaintext", path)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}

	s.run("keys replace --yes --keep-tokens", 0) // the next worker reads the re-encrypted file
	s.run("import zato "+dir+" --profile 3.2", 0)
	s.showsConfig(`{"max":10,"rate":1.5,"dry":false,"fast":"yes","ids":["7","a"],"token":"abc","hidden":"$HIDDEN","url":"abc/x","password":9}`)
	s.run("set userconfig project.shop content=@"+filepath.Join(folder(t, "new.ini", "[order]\npassword = abc"), "new.ini"), 0)
	s.showsConfig(`{"password":3}`)
	for text, want := range map[string]string{
		"[planted\n": "line 1: expected [section]", "a = '''x\ny'''\r\n[[b]]": "line 3: the section has no parent",
		"[a]\nb = 1\n[[b]]": "line 3: the section has the name of a value", "# c\na = \"\"\"x\n": "line 2: the triple quote",
	} {
		lacks(t, s.run("set userconfig project.shop content=@"+filepath.Join(folder(t, "bad.ini", text), "bad.ini"), 1, want), "planted")
	}
	s.run("apply "+filepath.Join(folder(t, "d.yaml", "{kind: userconfig, name: project.shop, spec: {package: project, file: shop, content: '[a'}}"), "d.yaml"), 1, "line 1: expected [section]")
	s.showsConfig(`{"password":3}`)

	// The node cannot check a reference when it is set.
	s.run("set userconfig project.shop content=file:"+filepath.Join(folder(t, "bad.ini", "[a]\n[b"), "bad.ini"), 0)
	s.run("trace "+s.stored(s.want("GET", "/show", "", 500, "")), 0, "userconfig/project.shop:2: expected [section]")
	s.run("deploy "+dir, 0, "shop.conf: this file has no effect, because userconfig/project.shop provides it")
}

const reviewedService = `import os
from zato.server.service import AsyncAdapter, Service
from zato.common.api import DATA_FORMAT
if 0:
    from zato.server.connection.http_soap.outgoing import RESTWrapper
class Mixin:
    def helper(self):
        return self.limit, self.cid, self.absent_in_mixin
class Base(Service):
    limit = 3
class Main(Base, Mixin):
    name = "main"
    def handle(self):
        self.own = self.helper()
        self.own.anything, self.request.input.anything, self.response.payload.anything, self.environ.anything
        self.request.http.headers.anything, self.logger.info, self.channel.security.name, DATA_FORMAT.JSON
        self.absent_member
        self.request.absent_field
        conn = self.out.rest["crm"].conn
        conn.get, conn.absent_method
        self.out.rest["nowhere"], DATA_FORMAT.ABSENT
        os.environ.get("Zato_Mode", "default"), os.environ["PATH"]
        open("/opt/zato/rates.csv"), "/orders/new", "/etc/passwd"
        self.user_config.stock.main.size, self.user_config.stock.main.absent_key
class Lost(AsyncAdapter):
    name = "lost"
class Empty(Service):
    pass
class Other:
    def method(self):
        return self.not_a_service
def helper(service: "Service", environ):
    return service.limit, service.request.absent_in_helper, environ["not_a_variable"]
`

func TestOneDryRunReportsEverything(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s := start(t, testkit.Python(t))
	const head = "from zato.server.service import Service\n"
	dir := folder(t, "main.py", reviewedService, "settings.ini", "[main]\nsize = 1\n",
		"old/one.py", head+"import absent_a, absent_b\nclass One(Service):\n    name = 'one'\n    def handle(self):\n        import lazy\n        self.absent_in_broken\n",
		"old/two.py", head+"import absent_c\nimport absent_a\nclass Two(Service):\n    def handle(self): pass\n",
		"old/lazy.py", "import absent_d\n", "old/syntax.py", head+"class Three(Service):\n    def handle(self): ?\n", "script.py", "import absent_e\n",
		"dump.zip", strings.Repeat("x", 9<<20), "enmasse.yaml", `outgoing_rest: [{name: crm, host: "https://crm.example", url_path: /}]
channel_rest:
  - {name: main, url_path: /main, service: main}
  - {name: one, url_path: /one, service: one}
`)
	if err := os.Symlink(t.TempDir(), filepath.Join(dir, "sibling")); err != nil {
		t.Skip(err)
	}
	before := s.revision()
	findings := []string{
		"main.py:8: self.absent_in_mixin is not defined by Signalbox or the project", "main.py:17: self.absent_member is not", "main.py:18: self.request.absent_field is not",
		"main.py:20: self.out.rest[…].conn.absent_method is not", `main.py:21: the connection "nowhere" does not exist`, "main.py:21: DATA_FORMAT.ABSENT is not",
		"main.py:22: the environment variable Zato_Mode", "main.py:23: the path /opt/zato/rates.csv", "add /opt/zato to python_paths",
		"main.py:33: service.request.absent_in_helper is not",
		"main.py:25 the class Lost is not deployed", "main.py:27: the class Empty is not deployed, because it has no handle", "Base is not deployed, because it is a base class",
	}
	out := s.run("import zato "+dir+" --dry-run", 1, append(findings,
		"one.py:2:1: the module absent_a", "also imported at old/two.py:3", "one.py:2:1: the module absent_b", "two.py:2:1: the module absent_c", "lazy.py:1:1: the module absent_d",
		"syntax.py:3:23: SyntaxError: invalid syntax (Python 3.", "one.py:7: self.absent_in_broken", "--user-config stock=FILE",
		"file dump.zip", "file sibling", "channel_rest one → channel/one", "the code has 5 errors")...)
	lacks(t, out, "anything", "RESTWrapper", "not_a_service", "not_a_variable", "service.limit", "absent_e", `"crm" does not exist`, "PATH", "/orders/new", "/etc/passwd", "self.limit", "self.own", "incomplete", "taken", " left")
	for line := range strings.Lines(out) {
		if utf8.RuneCountInString(line) > 101 && !strings.Contains(line, dir) {
			t.Errorf("the line is too long: %s", line)
		}
	}
	s.run("import zato "+dir, 1, "nothing was changed")
	s.run("import zato "+dir+" --exclude absent", 1, "it matches no file")
	s.run("import zato "+dir+" --exclude [", 1, "syntax error in pattern")
	if got := s.revision(); got != before {
		t.Errorf("failed imports created %d revisions", got-before)
	}

	command := "import zato " + dir + " --exclude old/ --exclude *.zip --exclude sibling --user-config stock=" + filepath.Join(dir, "settings.ini")
	out = s.run(command, 1, append(findings, "no section or key absent_key", "package project deployed", "2 of 5 objects were skipped")...)
	lacks(t, out, "absent_a", "dump.zip", "stock=FILE", "key size")
	var report struct {
		Counts struct{ Taken, Changed, Left int }
		Code   struct{ Services []string }
	}
	if err := json.NewDecoder(strings.NewReader(s.run(command+" -o json", 1))).Decode(&report); err != nil || report.Counts.Left != 2 || len(report.Code.Services) != 1 {
		t.Errorf("got %+v, %v", report, err)
	}
}

func TestImportIsAtomic(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s := start(t, testkit.Python(t))
	project := func(service, channel string) string {
		return folder(t, "a.py", "from zato.server.service import Service\nclass A(Service):\n    name = '"+service+"'\n    def handle(self):\n        self.response.payload = self.name\n",
			"enmasse.yaml", "channel_rest: [{name: "+channel+", url_path: /"+channel+", service: "+service+"}]")
	}
	s.run("import zato "+project("first", "a"), 0)
	s.run("import zato "+project("second", "a"), 0, "delete service/first", "update channel/a")
	before := s.revision()
	s.run("import zato "+project("third", "b"), 1, "channel/a") // it would lose its service
	if got := s.revision(); got != before {
		t.Errorf("the failed import created %d revisions", got-before)
	}
	s.want("GET", "/a", "", 200, "second")
}
