package integration_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/tidwall/gjson"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/messageapi"
)

const replyKey = "k1k1k1k1k1k1k1k1k1k1k1k1k1k1k1k1"

// customerAPI needs the driver, and the value of the name.
const customerAPI = `
name: customers
doc: Finds a customer.
source: {channel: {method: GET, path: '/customers/{id}'}}
steps:
  - filter: {field: $meta.query.skip, is: empty}
  - {name: row, lookup: {table: {connection: db, driver: %s, table: customer, match: {id: $meta.params.id}}, on_missing: empty}}
targets:
  - {name: missing, when: {field: $row, is: empty}, reply: {status: 404}, fields: [{to: json.error, value: {constant: unknown}}]}
  - name: found
    reply: {}
    fields: [{to: json.name, value: %s}, {to: json.credit, value: $row.credit, type: decimal, required: true}, {to: headers.ETag, value: $row.id}]`

const customerIntake = `
name: intake
source:
  channel: {path: '/intake/{id}'}
  fields: [{path: name, doc: The company.}, {path: credit, type: decimal, optional: true}]
targets:
  - name: row
    connection: db
    sql: {driver: sqlite, table: customer, mode: insert}
    fields: [{to: id, value: $meta.params.id}, {to: name, value: name}]
  - {name: created, reply: {status: 201}, fields: [{to: json.id, value: $meta.params.id}]}`

var customerTable = []string{
	"CREATE TABLE IF NOT EXISTS customer (id TEXT PRIMARY KEY, name TEXT, credit NUMERIC)",
	"INSERT INTO customer VALUES ('K1', 'Acme', 12.5) ON CONFLICT DO NOTHING",
}

func (s *site) deployText(format string, args ...any) {
	s.t.Helper()
	s.deployModel(kittest.Must(generate.Parse(fmt.Appendf(nil, format, args...)))(s.t))
}

// callTools sends a request to the MCP channel at a path, and returns its result.
func (s *site) callTools(path, method, params string) gjson.Result {
	s.t.Helper()
	body := fmt.Sprintf(`{"jsonrpc":"2.0","id":1,"method":%q,"params":%s}`, method, params)
	got := s.Do("POST", path, body, "Content-Type", "application/json", "Accept", "application/json, text/event-stream", "X-API-Key", replyKey)
	return gjson.Get(got.Body, "result")
}

func TestReplyWhileDatabaseIsDown(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	server := testservers.Postgres(t)
	s.connect("db", "type: sql, driver: postgres, host: 127.0.0.1, port: %d, database: postgres, username: %s, password: %s, init: %s",
		server.Port, server.User, server.Password, kittest.JSON(t, customerTable))
	s.deployText(customerAPI, "postgres", "$row.name")
	found := s.Do("GET", "/customers/K1", "")
	s.equal("reply", []any{found.Status, found.Header.Get("ETag"), found.Header.Get("Content-Type"), found.Body}, `[200 K1 application/json {"name":"Acme","credit":12.5}]`)
	s.equal("missing row", s.Do("GET", "/customers/K2", "").Status, http.StatusNotFound)

	server.Kill()
	const failures = 10 // the circuit breaker opens among them
	for range failures {
		got := s.Do("GET", "/customers/K2", "")
		if got.Status < http.StatusInternalServerError {
			t.Errorf("got %d %s; want 5xx", got.Status, got.Body)
		}
		kittest.WantNoText(t, got.Body, "127.0.0.1", "postgres", "customer ", "SELECT", "details")
	}
	count := func(q messageapi.MessageQuery) func() (any, error) {
		return func() (any, error) {
			page, err := s.API.Call(t.Context(), messageapi.ListMessages, q)
			return len(page.Items), err
		}
	}
	unsuccessful := []string{messageapi.OutcomeFailed, messageapi.OutcomeRefused}
	s.becomes("unsuccessful messages", fmt.Sprint(failures), count(messageapi.MessageQuery{Service: "customers.run", Outcome: unsuccessful}))
	s.becomes("messages to resend", "0", count(messageapi.MessageQuery{Service: "customers.run", Unresolved: true}))

	server.Start()
	testkit.Eventually(t, "the API recovers", func() bool { return s.Do("GET", "/customers/K1", "").Status == http.StatusOK })
}

func TestReplyInOpenAPIAndAsTool(t *testing.T) {
	t.Parallel()
	for name, value := range map[string]string{"direct": "$row.name", "script": "{expression: record.$row.name}"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t)
			s.Apply("{kind: outgoing, name: db, spec: {type: sql, driver: sqlite, database: db.sqlite, init: " + kittest.JSON(t, customerTable) + "}}")
			s.deployText(customerAPI, "sqlite", value)
			s.deployText("%s", customerIntake)
			s.Apply("{kind: security, name: agent, spec: {type: apikey, username: agent, key: " + replyKey + "}}")
			s.Apply(`{kind: channel, name: tools, spec: {method: POST, path: /tools, body: mcp, security: [agent],
				mcp: {tools: [{service: customers.run, read_only: true}, {service: intake.run}]}}}`)
			s.Apply(`{kind: channel, name: reading, spec: {method: POST, path: /reading, body: mcp, mcp: {tools: [{service: intake.run, read_only: true}]}}}`)
			s.checkReplyDocument()
			s.checkReplyTools()
		})
	}
}

func (s *site) checkReplyDocument() {
	document := kittest.Must(s.API.Call(s.t.Context(), channelapi.DescribeChannels, channelapi.DescribeChannelsInput{}))(s.t).Body
	const get, post = `paths./customers/\{id\}.get.`, `paths./intake/\{id\}.post.`
	for path, want := range map[string]string{
		get + "summary":                `"Finds a customer."`,
		get + "parameters.#.[name,in]": `[["id","path"],["skip","query"]]`,
		get + "responses.@keys":        `["200","204","400","404","422","4XX","5XX"]`,
		get + "responses.200.headers":  `{"ETag":{"schema":{"type":"string"}}}`,
		get + "responses.404.content":  `{"application/json":{"schema":{"$ref":"#/components/schemas/customers.run.Reply.missing"}}}`,
		post + "requestBody.content":   `{"application/json":{"schema":{"$ref":"#/components/schemas/intake.run.Input"}}}`,

		`components.schemas.customers\.run\.Reply\.found.properties`:       `{"credit":{"type":"number"},"name":{"type":["string","null"]}}`,
		`components.schemas.intake\.run\.Input.[required,properties.name]`: `[["name"],{"description":"The company.","type":"string"}]`,
	} {
		s.equal(path, gjson.Get(gjson.GetBytes(document, path).Raw, "@ugly").Raw, want)
	}
}

func (s *site) checkReplyTools() {
	tools := s.callTools("/tools", "tools/list", "{}").Get("tools")
	s.equal("arguments", tools.Get("#.inputSchema.properties.@keys").Raw, `[["id","skip"],["credit","id","name","request_id"]]`)
	s.equal("required", tools.Get("#.inputSchema.required").Raw, `[["id"],["name","id","request_id"]]`)
	s.equal("results", tools.Get("#.outputSchema.properties.@keys").Raw, `[["credit","name"],["id"]]`)
	for _, c := range []struct{ path, tool, arguments, want string }{
		{"/tools", "customers_run", `{"id":"K1"}`, `"structuredContent":{"name":"Acme","credit":12.5}`},
		{"/tools", "customers_run", `{"id":"K1","skip":"yes"}`, `"structuredContent":{}`},
		{"/tools", "customers_run", `{"id":"K2"}`, `status 404\n{\"error\":\"unknown\"}"}],"isError":true`},
		{"/tools", "customers_run", `{}`, `invalid_input: missing required field \"id\"`},
		{"/reading", "intake_run", `{"id":"K2","name":"Bolt"}`, `read_only: the call failed`},
		{"/tools", "intake_run", `{"id":"K2","name":"Bolt","request_id":"1"}`, `"structuredContent":{"id":"K2"}`},
		{"/tools", "intake_run", `{"id":"K2","name":"Bolt","request_id":"1"}`, `"structuredContent":{"id":"K2"}`},
		{"/tools", "intake_run", `{"id":"K3","name":"Bolt","request_id":"1"}`, `request_id_reused`},
		{"/tools", "intake_run", `{"id":"K2","name":"Bolt","request_id":"2"}`, `invalid_record`},
	} {
		got := s.callTools(c.path, "tools/call", fmt.Sprintf(`{"name":%q,"arguments":%s}`, c.tool, c.arguments))
		kittest.WantText(s.t, got.Raw, c.want)
	}
}

func TestEditorOffersTableAsAPI(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := editorNode(t, customerTable...)
	d := newDraft(t, n, "table-api")
	d.Definitions[0].Spec["key"] = replyKey
	d.set(`{"steps":[{"lookup":{"table":{"connection":"shop","table":"customer"}}}]}`)
	d.describe(integrationapi.DescribeRequest{Step: new(0)})
	d.sample.Meta = map[string]any{"params": json.RawMessage(`{"id":"K1"}`)}
	preview := d.preview()
	d.has([]any{preview.Problems, preview.Data}, `[[],`, `"name":"Acme"`)
	d.save()

	if got := n.Do("GET", "/table-api/K1", ""); got.Status != http.StatusUnauthorized {
		t.Errorf("without a key: got %d %s", got.Status, got.Body)
	}
	kittest.WantText(t, n.Do("GET", "/table-api/K1", "", "X-API-Key", replyKey).Body, `{"id":"K1","name":"Acme","credit":12.5}`)
	kittest.WantText(t, n.Do("GET", "/table-api/K2", "", "X-API-Key", replyKey).Body, `{"error":"not found"}`)
}
