package protocols_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/projectapi"
)

func envelope(header, body string) string {
	return `<e:Envelope xmlns:e="http://schemas.xmlsoap.org/soap/envelope/" xmlns:o="urn:orders"><e:Header>` + header + `</e:Header><e:Body>` + body + `</e:Body></e:Envelope>`
}

func post(n *nodetest.Node, path, body string, headers ...string) nodetest.Answer {
	return n.Do(http.MethodPost, path, body, append([]string{"Content-Type", "text/xml"}, headers...)...)
}

const token = `<Security xmlns="http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-wssecurity-secext-1.0.xsd">` +
	`<UsernameToken><Username>ada</Username><Password>p&lt;&amp;>"ß</Password></UsernameToken></Security>`

func TestChannel(t *testing.T) {
	n := startSOAPNode(t)
	routes := []object{{"name": "Add", "service": "orders.add"}, {"name": "Upload", "service": "orders.upload"}}
	n.Apply(document(t, "channel", "orders", channel("orders", withWSDL(t, object{"mtom": true, "operations": routes}))))
	n.Apply(document(t, "security", "ada", object{"username": "ada", "password": password}))
	secured := channel("secured", withWSDL(t, object{"username_token": "any"}))
	secured["security"] = []string{"ada"}
	n.Apply(document(t, "channel", "secured", secured))
	const echo = "<o:Echo><id>1</id></o:Echo>"

	t.Run("zeep", func(t *testing.T) {
		needZeep(t)
		if out, err := command(t, python, "testdata/soap/client.py", n.Traffic).CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
	})
	t.Run("PHP", func(t *testing.T) {
		needPHP(t)
		if out, err := command(t, "php", "testdata/soap/client.php", n.Traffic).CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
	})
	t.Run("business keys", func(t *testing.T) {
		keyed := channel("keyed", withWSDL(t, object{}))
		keyed["track"] = object{"order": "id"}
		n.Apply(document(t, "channel", "keyed", keyed))
		contains(t, fmt.Sprint(message(t, n, post(n, "/keyed", envelope("", echo))).Keys), "{order 1}")
	})
	t.Run("attachments", func(t *testing.T) {
		const related = "multipart/related; type=text/xml; boundary=--=b"
		withPart := func(body string) string {
			return "----=b\r\n\r\n" + envelope("", body) + "\r\n----=b\r\nContent-ID: <doc>\r\n\r\n%PDF\r\n----=b--"
		}
		got := n.Do(http.MethodPost, "/orders", withPart("<o:Echo><id>1</id><note>cid:doc</note></o:Echo>"), "Content-Type", related)
		contains(t, got.Body, ">doc %PDF<")
		failed := message(t, n, n.Do(http.MethodPost, "/orders", withPart("<o:Echo><id>1</id><note>crash</note></o:Echo>"), "Content-Type", related))
		result, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{failed.ID}}))
		contains(t, fmt.Sprint(result, err), "it had attachments")

		partner := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", related)
			fmt.Fprint(w, withPart("<o:Found><name>cid:doc</name></o:Found>"))
		}))
		defer partner.Close()
		outgoing(n, "partner", partner.URL, object{})
		contains(t, call(t, n, "partner", `{"xml":"<Find/>"}`), `"id":"doc"`, `"size":4`)
	})
	t.Run("rejections", func(t *testing.T) {
		basic := channel("basic", withWSDL(t, object{"publish": "authenticated", "address": "https://api.example/soap"}))
		basic["security"], basic["max_body"] = []string{"ada"}, "1KiB"
		n.Apply(document(t, "channel", "basic", basic))
		login := &http.Request{Header: http.Header{}}
		login.SetBasicAuth("ada", password)
		auth := []string{"Authorization", login.Header.Get("Authorization")}
		for want, tc := range map[string]struct {
			got    nodetest.Answer
			status int
		}{
			"<faultstring>authentication is required": {post(n, "/basic", envelope(token, echo)), 401},
			"<faultstring>a WS-Security":              {post(n, "/secured", envelope("", echo), auth...), 500},
			"<faultstring>the body is larger":         {post(n, "/basic", envelope("", strings.Repeat(echo, 100)), auth...), 413},
			"<faultstring>unsupported content type":   {n.Do(http.MethodPost, "/orders", "{}", "Content-Type", "application/json"), 415},
			"<soap:Value>soap:Sender":                 {n.Do(http.MethodPost, "/orders", "<", "Content-Type", "application/soap+xml"), 400},
			"EchoResponse":                            {n.Do(http.MethodPost, "/orders", envelope("", echo), "Content-Type", "application/soap+xml; charset=utf-8; action=urn:other"), 200},
			"soap:VersionMismatch":                    {post(n, "/orders", `<Envelope xmlns="urn:x"/>`), 500},
			"unauthorized":                            {n.Do(http.MethodGet, "/basic?wsdl", ""), 401},
			`"https://api.example/soap?wsdl=1"`:       {n.Do(http.MethodGet, "/basic?WSDL", "", auth...), 200},
			"no import with this number":              {n.Do(http.MethodGet, "/orders?wsdl=9", ""), 404},
			"method_not_allowed":                      {n.Do(http.MethodGet, "/orders", ""), 405},
		} {
			if tc.got.Status != tc.status || !strings.Contains(tc.got.Body, want) {
				t.Errorf("got %d %.500s, want %d with %s", tc.got.Status, tc.got.Body, tc.status, want)
			}
		}
	})
	t.Run("rate limit by token user", func(t *testing.T) {
		limited := channel("limited", withWSDL(t, object{"username_token": "text"}))
		limited["security"], limited["rate_limit"] = []string{"ada"}, object{"requests": 1, "per": "1h", "by": "user"}
		n.Apply(document(t, "channel", "limited", limited))
		for i, header := range []string{"", token, token} {
			if got, want := post(n, "/limited", envelope(header, echo)).Status, []int{500, 200, 429}[i]; got != want {
				t.Errorf("request %d: got status %d, want %d", i, got, want)
			}
		}
	})
	t.Run("message log", func(t *testing.T) {
		if m := message(t, n, post(n, "/orders", envelope("", "<o:Echo>"))); m.Code != "invalid_body" || !strings.Contains(m.Error, "line 1") || !m.Input {
			t.Errorf("a malformed envelope was logged as %+v", m)
		}
		if m := message(t, n, post(n, "/secured", envelope(token, "<o:Echo>"))); m.Input {
			t.Errorf("an unauthenticated envelope can be resent: %+v", m)
		}
		resend := func(m messageapi.Message) messageapi.Resent {
			return kittest.Must(n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{m.ID}})))(t).Items[0]
		}
		rejected := message(t, n, post(n, "/secured", envelope(token+`<o:Route e:mustUnderstand="1"/>`, echo)))
		failed := message(t, n, post(n, "/secured", envelope(token, "<o:Echo><id>1</id><note>crash</note></o:Echo>")))
		for _, m := range []messageapi.Message{rejected, failed} {
			if stored := string(kittest.Must(json.Marshal(kittest.Must(n.API.Call(t.Context(), messageapi.GetMessageContent, wire.ID{ID: m.ID}))(t)))(t)); strings.Contains(stored, "Password") || !m.Input {
				t.Errorf("stored %s, want the request without its token", stored)
			}
		}
		secured["soap"] = withWSDL(t, object{"username_token": "any", "understood": []string{"Route"}, "operations": []object{{"name": "Echo", "service": "checks.operation"}}})
		check := `handle(ctx) { if (ctx.http?.soap?.operation !== "Echo" || ctx.user?.name !== "ada") throw new Error("no context"); return { id: 1 }; } });`
		n.Deploy("checks", `import { service } from "@signalbox/sdk"; export const s = service({ name: "checks.operation", `+check)
		n.Apply(document(t, "channel", "secured", secured))
		if got := resend(rejected); got.Outcome != "done" || got.Service != "checks.operation" {
			t.Errorf("resending a rejected envelope: got %+v", got)
		}
		n.Deploy("orders", strings.Replace(kittest.Read(t, "testdata/soap/services.ts"), `=== "crash")`, `=== "crash" && soap?.operation !== "Echo")`, 1))
		if got := resend(failed); got.Outcome != "done" {
			t.Errorf("resending a failed call: got %+v", got)
		}
	})
	t.Run("saving", func(t *testing.T) {
		plan := func(settings object) (projectapi.Plan, error) {
			text := document(t, "channel", "new", channel("new", settings))
			return n.API.Call(t.Context(), projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: []projectapi.Document{{Name: "new.json", Text: text}}}))
		}
		for want, settings := range map[string]object{
			"missing: types/order.xsd": {"wsdl": kittest.Read(t, fixtures+"orders.wsdl")},
			`did you mean "Echo"`:      withWSDL(t, object{"operations": []object{{"name": "Eco", "service": "orders.echo"}}}),
			"requires a Basic":         {"username_token": "text"},
		} {
			_, planErr := plan(settings)
			_, saveErr := n.API.Call(t.Context(), definitionapi.CreateDefinitionOp, definitionapi.CreateDefinitionInput{Kind: "channel", Body: definitionapi.CreateDefinition{Name: "new", Spec: kittest.Must(json.Marshal(channel("new", settings)))(t)}})
			for _, err := range []error{planErr, saveErr} {
				if err == nil || !strings.Contains(err.Error(), want) {
					t.Errorf("got %v, want an error with %s", err, want)
				}
			}
		}
		partly := withWSDL(t, object{})
		partly["wsdl"] = strings.Replace(kittest.Read(t, fixtures+"orders.wsdl"), `body use="literal"/></input>`, `body use="encoded"/></input>`, 1)
		contains(t, strings.Join(kittest.Must(plan(partly))(t).Warnings, "\n"), "the operation Upload is unavailable: SOAP encoding")
	})
}
