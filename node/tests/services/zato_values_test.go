package services_test

import (
	"encoding/xml"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

// soapMirror responds with the content of the argument xml, or for Show with the request.
func soapMirror(w http.ResponseWriter, r *http.Request) {
	var request struct {
		Body struct {
			Call struct {
				XML string `xml:"xml"`
			} `xml:",any"`
		}
	}
	raw, _ := io.ReadAll(r.Body)
	_ = xml.Unmarshal(raw, &request)
	operation, content := strings.Trim(r.Header.Get("Soapaction"), `"`), request.Body.Call.XML
	if operation == "Show" {
		content = "<xml>" + html.EscapeString(string(raw)) + "</xml>"
	}
	body := fmt.Sprintf(`<%sResponse xmlns="urn:t">%s</%[1]sResponse>`, operation, content)
	w.Header().Set("Content-Type", "text/xml")
	if content == "fault" {
		w.WriteHeader(http.StatusInternalServerError)
		body = `<s:Fault><faultcode>s:Client</faultcode><faultstring>sold out</faultstring><detail><left>0</left></detail></s:Fault>`
	}
	_, _ = fmt.Fprintf(w, `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/" xmlns:i="http://www.w3.org/2001/XMLSchema-instance"><s:Body>%s</s:Body></s:Envelope>`, body)
}

func TestSOAPClientMatchesSuds(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s := start(t, testkit.PythonWith(t, "suds"))
	remote := httptest.NewServer(http.HandlerFunc(soapMirror))
	defer remote.Close()
	s.run("set outgoing Types allow=127.0.0.1 soap.wsdl=@testdata/zato/suds/types.wsdl url="+remote.URL, 0)
	s.run("import zato testdata/zato/suds", 0)
	s.want("POST", "/compare", fmt.Sprintf(`{"url":%q}`, remote.URL), 200,
		`{"differences":[],"result":{"day":"soon","order":{"_unit":"g","_due":"2027-04-03","_rank":"1","items":["1.5"]}},"day":"soon"}`)
}

const valueServices = `from common.base import Base
from zato.server.service import Dict, List, ListOfDicts

class Calls(Base):
    def handle(self):
        data = {"a": "b c", "n": None}
        out = self.outgoing.plain_http
        sent = [out["Form"].conn.post(self.cid, data), out["Form"].conn.post(self.cid, "[]"), out["Form"].conn.get(self.cid)]
        sent.append(out["Items"].conn.post(self.cid, data, {"sku": ""}, verify=False, timeout=60))
        self.response.payload = "|".join(response.text for response in sent)

    def unused(self):
        with self.outgoing.soap["Form"].conn.client() as client:
            client.set_options(retxml=True)
        self.outgoing.soap["Form"].conn.send(self.cid, "", params={})

class Echo(Base):
    class SimpleIO:
        input_required = output_required = List("tags"), Dict("attrs")
        input_optional = ListOfDicts("rows", "id")

    def handle(self):
        self.response.payload = self.request.input
`

func TestImportedServicesKeepTheirValues(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s := start(t, testkit.Python(t))
	remote := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		_, _ = fmt.Fprintf(w, "%s %s %s", r.URL, r.Header.Get("Content-Type"), body)
	}))
	defer remote.Close()
	const script = "raise RuntimeError('the script ran')\nclass Service: pass\nclass Web(Service):\n    @app.service()\n    def handle(self): pass\n"
	project := folder(t, "shop/signalbox.yaml", "include: [../common]\n", "shop/api.py", valueServices,
		"common/base.py", "from zato.server.service import Service as Base\n",
		"shop/tools/restart.py", script, "shop/ext/zato_testing/test_case.py", script,
		"shop/enmasse.yaml", fmt.Sprintf(`
channel_rest: [{name: calls, url_path: /calls, service: api.calls}, {name: echo, url_path: /echo, service: api.echo, data_format: xml}]
channel_soap: [{name: soap, url_path: /soap, service: api.echo}]
outconn_plain_http: [{name: Form, host: %[1]q, url_path: /f, data_format: null}, {name: Items, host: %[1]q, url_path: "/items/{sku}"}]
`, remote.URL))
	command := "import zato --profile 3.0 " + filepath.Join(project, "shop")
	s.run(command, 0, "conn.post ignores verify;", "conn.send ignores params;", "client().set_options is not supported", "ignores the keys of ListOfDicts('rows')")
	s.run(command, 0, "nothing to change")

	s.want("POST", "/calls", "", 200, `/f application/x-www-form-urlencoded a=b+c|/f application/json []|/f text/plain |/items/ application/json {"a": "b c", "n": null}`)
	s.want("POST", "/calls", `{"a":`, 400, "JSON")
	s.Apply("{kind: channel, name: auto, spec: {method: POST, path: /auto, service: api.echo}}")
	s.want("POST", "/auto", `{"a":`, 400, "not valid JSON", "Content-Type", "application/json")
	const items = "<tags><item>a</item><item>b</item></tags><attrs><item><key>k</key><value>v</value></item></attrs>"
	s.want("POST", "/echo", "<request>"+items+"</request>", 200, items, "Content-Type", "text/xml")
	s.want("POST", "/soap", `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body><r>`+items+"</r></s:Body></s:Envelope>", 200, items, "Content-Type", "text/xml")
}
