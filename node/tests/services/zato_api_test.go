package services_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/emersion/go-imap/v2/imapclient"
	"github.com/twmb/franz-go/pkg/kfake"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/statusapi"
)

func source(t *testing.T, name string) string {
	t.Helper()
	code, err := os.ReadFile("testdata/zato/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(code)
}

const withAttachment = `--b
Content-Type: text/xml

<e:Envelope xmlns:e="http://schemas.xmlsoap.org/soap/envelope/"><e:Header><MessageID xmlns="http://www.w3.org/2005/08/addressing">m1</MessageID></e:Header>
<e:Body><Reserve ref="r"><items><sku>a</sku></items><quantity>1</quantity></Reserve></e:Body></e:Envelope>
--b
Content-ID: <one>

note
--b--
`

func TestServiceAPI(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s := start(t, testkit.Python(t))
	remote := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "12.50") }))
	defer remote.Close()
	s.run("import zato "+folder(t, "signalbox.yaml", "name: other\n", "other.py", `from zato.server.service import Service
class Raw(Service):
    def handle(self):
        self.response.payload = {"id": self.request.raw_request["id"]}
`), 0)
	s.run("import zato --allow 127.0.0.0/8 "+folder(t, "local.py", source(t, "api/local.py"), "price.py", source(t, "api/price.py"), "enmasse.yaml", fmt.Sprintf(`
security: [{name: shop, type: basic_auth, username: shop, password: planted-password}]
channel_rest:
- {name: check, url_path: "/check/{name}", service: api.check}
- {name: secured, url_path: "/secured/{name}", service: api.check, security: shop, data_format: json}
- {name: price, url_path: /price, service: api.price}
channel_soap: [{name: stock, url_path: /stock, service: api.reserve}]
outgoing_soap: [{name: Stock, host: %q, url_path: /stock}]
outgoing_rest: [{name: My Price, host: %[2]q, url_path: /}, {name: JSON price, host: %[2]q, url_path: /, data_format: json}]
`, s.Traffic, remote.URL)), 0)

	for _, name := range []string{"kvdb", "hash", "rest", "invoke", "soap", "background"} {
		s.want("GET", "/check/"+name, "", 200, "ok")
	}
	s.want("POST", "/stock", strings.ReplaceAll(withAttachment, "\n", "\r\n"), 200, "<seen>m1 note</seen>", "Content-Type", `multipart/related; boundary=b; type="text/xml"`)
	failed := s.want("POST", "/stock", strings.ReplaceAll(withAttachment, "\n", "\r\n"), 500, "Fault", "Content-Type", `multipart/related; boundary=b; type="application/xop+xml"`)
	s.run("trace "+s.stored(failed), 0, "of an MTOM request")
	s.want("GET", "/price", "", 200, "12.5")
	s.want("GET", "/secured/channel", "", 200, `["basic_auth","json","+05:45","+00:00"]`, "Authorization", "Basic c2hvcDpwbGFudGVkLXBhc3N3b3Jk")
	if problems, err := s.API.List(t.Context(), statusapi.ListProblems, wire.None{}); err != nil || strings.Contains(fmt.Sprint(problems), "does not exist") {
		t.Errorf("a URL or built-in service counts as a dependency: %v %v", problems, err)
	}
	s.await("/check/recorded", `["`+strings.Join([]string{
		"A invoke-async-callback {'n': 8}",
		"F fanout-on-final ValueError: not yet {'n': 4}",
		"F fanout-on-target ValueError: not yet",
		"F fanout-on-target {'n': 4}",
		"P parallel-exec-on_target {'n': 6}",
		"R invoke-async third",
		"X invoke-async None",
	}, `","`)+`"]`)
}

const firstMail = `From: =?utf-8?q?Zo=C3=AB?= <z@example.com>
Subject: =?utf-8?q?Gr=C3=BC=C3=9Fe?=
Date: Tue, 3 Feb 2026 15:04:05 +0100
Content-Type: multipart/mixed; boundary=b

--b
Content-Type: text/plain

Hello
--b
Content-Disposition: attachment; filename=a.bin
Content-Transfer-Encoding: base64

AP8=
--b--
`

// fillMailbox stores more mail than one fetch returns.
func fillMailbox(t *testing.T, server *testservers.IMAPServer) {
	t.Helper()
	c, err := imapclient.DialInsecure("127.0.0.1:"+strconv.Itoa(server.Port), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	err = c.Login("ada", server.Password).Wait()
	for i, text := 0, strings.ReplaceAll(firstMail, "\n", "\r\n"); i < 52 && err == nil; i, text = i+1, "From: <<\r\nDate: never\r\n\r\n\xff" {
		command := c.Append("INBOX", int64(len(text)), nil)
		_, _ = io.WriteString(command, text)
		_ = command.Close()
		_, err = command.Wait()
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestConnectionsToServers(t *testing.T) {
	t.Parallel()
	ssh, mailbox, directory := testservers.OpenSSH(t), testservers.Dovecot(t, nil), testservers.Slapd(t, "", "")
	kafka, err := kfake.NewCluster(kfake.SeedTopics(1, "events"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(kafka.Close)
	fillMailbox(t, mailbox)
	s := start(t, testkit.Python(t))
	s.run("import zato --allow 127.0.0.0/8 "+folder(t, "servers.py", source(t, "protocols/servers.py"), "enmasse.yaml", fmt.Sprintf(`
channel_rest:
- {name: sftp, url_path: /sftp, service: servers.sftp}
- {name: imap, url_path: /imap, service: servers.imap}
- {name: ldap, url_path: /ldap, service: servers.ldap}
- {name: kafka, url_path: /kafka, service: servers.kafka}
email_imap: [{name: Mailbox, host: 127.0.0.1, port: %d, username: ada, password: %s, mode: plain}]
ldap: [{name: Directory, server_list: "127.0.0.1:%d", username: %q, password: %s}]
outgoing_kafka: [{name: Events, address: %[6]q, topic: events}]
channel_kafka: [{name: consumer, address: %[6]q, topic: events, group_id: zato, service: servers.consumer}]
`, mailbox.Port, mailbox.Password, directory.Port, directory.User, directory.Password, kafka.ListenAddrs()[0])), 0)
	s.run("set channel consumer kafka.from=oldest", 0)
	s.run("set service servers.sftp timeout=10m", 0) // it transfers 9 MiB four times
	s.run("set channel sftp timeout=10m", 0)
	s.Apply(fmt.Sprintf("kind: outgoing\nname: Partner\nspec: {type: sftp, timeout: 5m, host: 127.0.0.1, port: %d, username: %s, allow: [127.0.0.0/8], sftp: {folder: %q, private_key: %q, host_key: %q}}",
		ssh.Port, ssh.User, ssh.Root, ssh.Key, ssh.Fingerprints["ed25519"]))
	for _, name := range []string{"sftp", "imap", "ldap"} {
		s.want("POST", "/"+name, fmt.Sprintf(`{"root":%q}`, ssh.Root), 200, "ok")
	}
	s.await("/kafka", "ok")
	for _, name := range []string{"Partner", "Mailbox", "Directory", "Events"} {
		if found, err := s.API.List(t.Context(), definitionapi.ListReferences, definitionapi.Key{Kind: "outgoing", Name: name}); err != nil || !strings.Contains(fmt.Sprint(found), "servers.") {
			t.Errorf("references to %s: %v %v", name, found, err)
		}
	}
}
