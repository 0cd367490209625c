package services_test

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

func namedService(name, result string) string {
	return "from zato.server.service import Service\nclass TestIt(Service):\n    name = '" + name + "'\n    def handle(self):\n        self.response.payload = '" + result + "'\n"
}

func TestServicesInFilesNamedLikeTests(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s := start(t, testkit.Python(t))
	dir := folder(t, "sim_test.py", namedService("sim", "simulated"), "test_input.py", namedService("input", "read"),
		"orders.py", namedService("orders", "original"), "orders_test.py", namedService("orders", "copy"),
		"test_mixed.py", namedService("fake", "")+"def test_passes():\n    pass\n")
	s.run("import zato "+dir, 0, "input, orders, sim", "orders.py:2: this class replaces", "test_mixed.py: the services of this file are not deployed")
	s.run("invoke sim", 0, "simulated")
	s.run("invoke orders", 0, "original")
	s.run("test --python "+testkit.Python(t)+" "+dir, 0, "1 passed")
	single := filepath.Join(folder(t, "only_test.py", namedService("only", "")), "only_test.py")
	s.run("import zato --dry-run "+single, 0, "create service/only")
}

const namingServices = `from zato.server.service import RESTAdapter, Service
class Names(Service):
    name = "names"
    def handle(self):
        self.invoke("absent.service"), self.invoke("item"), self.invoke("signalbox.echo"), self.invoke("demo.ping")
        self.publish("absent.topic", 1), self.publish("item", 1), self.pubsub.publish("/Orders/new", 1), self.publish("pulled", 1)
        self.user_config["shop"]["absent"]
        self.rest["crm"].get(self.cid, auth_scopes="read")
        self.rest["crm"]["absent"], self.rest["crm"]["config"]["absent"], self.soap["crm"]["config"]
class Item(Service):
    name = "item"
    def handle(self):
        item = self.outgoing.plain_http.get("crm")
        path = item["config"]["address_url_path"]
        item["config"]["address_host"] = "ignored, as in Zato"
        self.response.payload = path + " " + item["conn"].get(self.cid).data["seen"]
class Base(RESTAdapter):
    conn_name = "placeholder"
    sec_def_name = None
class Adapter(Base):
    conn_name = "absent.connection"
    sec_def_name = "crm.auth"
    def get_auth_scopes(self):
        return "read"
class Working(Base):
    conn_name = "crm"
class Plain(Service):
    conn_name = "unrelated"
    def handle(self): pass
`

func TestDryRunReportsNamesThatWillFail(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s := start(t, testkit.Python(t))
	remote := httptest.NewServer(http.HandlerFunc(crm))
	defer remote.Close()
	dir := folder(t, "a.py", namingServices, "user-conf/shop.ini", "[a]\nb = 1\nc = %(b)s\nd = x%(planted)s\ne = zato+secret://planted\n",
		"enmasse.yaml", `outgoing_rest: [{name: crm, host: "`+remote.URL+`", url_path: /x, timeout: 5}]
security: [{name: client, type: basic_auth, username: client, password: secret-1234}]
pubsub_subscription:
  - {security: client, delivery_type: pull, topic_list: [pulled], max_retry_time: 1d}
  - {delivery_type: push, push_service: item, topic_list: [/orders/new]}
`)
	out := s.run("import zato "+dir, 0,
		`a.py:5: the service "absent.service" does not exist`, `a.py:6: the topic "absent.topic" has no subscription`,
		"a.py:7: user_config has no section or key absent in self.user_config['shop']", "a.py:8: auth_scopes is not supported",
		"a.py:9: self.rest['crm']['absent'] is not", "self.rest['crm']['config']['absent'] is not", "self.soap['crm']['config'] is not",
		"a.py:15: assigning to self.outgoing.plain_http[…]['config']['address_host'] has no effect",
		`a.py:21: the connection "absent.connection" does not exist`, "a.py:22: sec_def_name is not supported", "a.py:23: get_auth_scopes is not supported",
		"shop.ini:4: a %(key)s in the value is not resolved", "shop.ini:5: zato+secret:// is not resolved")
	lacks(t, out, "planted", "placeholder", "unrelated", "a.py:14", "a.py:16", "a.py:19", "a.py:26", "shop.ini:3", "dead letter", "--allow", "default timeout")
	if n := strings.Count(unwrapped(out), `the service "`) + strings.Count(unwrapped(out), `the topic "`); n != 2 {
		t.Errorf("got %d missing services and topics, want 2\n%s", n, out)
	}
	if api, config := strings.Index(out, "Unsupported API:"), strings.Index(out, "Configuration that"); api > config || config > strings.Index(out, "Warnings about") {
		t.Errorf("the sections are not in the documented order\n%s", out)
	}
	s.run("invoke item", 0, "/x GET /x")
}
