package integration_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/integrationapi"
)

func TestEditorGallery(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := editorNode(t)
	const (
		admission = "MSH|^~\\&|HIS|N|LAB|S|20270301101500||ADT^A01|1|P|2.5\nPID|1||4711^^^N||Doe^John\n"
		invoice   = `<invoice no="R1"><line><sku>A</sku></line><line><sku>B</sku></line></invoice>`
		table     = "no;n\nA;1\nB;2\nA;3\n"
	)
	for _, c := range []struct{ id, file, sample, choices, want string }{
		{"file-to-table", "a.csv", "zip;price;city\n01067;12,50;K\xf6ln\n", `{}`, `{"zip":"01067","price":"12.5`},
		{"webhook-to-api", "", `{"id":9007199254740993}`, `{}`, `"json":{"id":9007199254740993}`},
		{"move-files", "a.pdf", "%PDF-\x00", `{}`, `"name":"a.pdf"`},
		{"filter", "a.csv", table, `{"steps":[{"filter":{"field":"no","value":"A"}}]}`, `"count":2`},
		{"header-and-lines", "a.xml", invoice, `{}`, `[{"count":1,"records":[{"no":"R1"}]}`},
		{"route", "a.csv", table, `{}`, `"incomplete":true`},
		{"webhook-to-queue", "", `{"items":[{"a":1},{"a":2}]}`, `{}`, `"json":{"a":2}`},
		{"hl7-to-table", "", admission, `{}`, `"Doe"`},
		{"route-hl7", "", admission, `{}`, `{"count":1,"records":[`},
		{"readings-to-table", "", "81.5", `{}`, `"device":"topic"`},
		{
			"notify-once", "", `[{"t":31},{"t":null},{"t":32},{"t":""},{"t":33}]`,
			`{"steps":[{"filter":{"field":"t"}},{"compute":{"if":{"field":"t","value":"30"}}},{},{}],"targets":[{"connection":"smtp","mail":{"to":["a@example.com"]}}]}`, `[[{"count":1,`,
		},
		{"group", "a.csv", table, `{"steps":[{"group":{"by":["no"],"totals":[{"name":"sum","op":"sum","from":"n"}]}}]}`, `"sum":4`},
		{"query-to-mail", "", `[{"sku":"007"}]`, `{"targets":[{"connection":"smtp","mail":{"to":["a@example.com"]}}]}`, `"007"`},
		{"layout-to-table", "a.txt", "H20270301ACME\nD1234567800001250Ann\nD2345678100000075Kurz\nT00002\n", `{}`, `"Kurz"`},
		{"edi-to-tables", "a.edi", "UNH+1+ORDERS'BGM+220+A7'LIN+1++4711:EN'QTY+21:12'UNS+S'UNT+6+1'", `{}`, `"item_number":"4711"`},
		{"embedded-files", "", admission + "OBR|1\nOBX|1|ED|PDF||^application^pdf^Base64^JVBERi0xLjQgQSAlJUVPRg==\n", `{}`, `"size":16`},
		{"mail", "a.csv", table, `{"targets":[{"name":"t","publish":{"broker":"topic","topic":"t"}}]}`, `"json":{"no":"B","n":2}`},
	} {
		t.Run(c.id, func(t *testing.T) {
			d := newDraft(t, n, c.id)
			if got := d.preview(); got.Data != nil || got.Error != "" {
				t.Errorf("without a sample: got %+v", got)
			}
			analysis := d.upload(c.file, c.sample)
			d.set(c.choices)
			got := d.preview()
			t.Logf("problems: %+v", got.Problems)
			if got.Data == nil || analysis.Error != "" {
				t.Fatal(analysis.Error, got.Error)
			}
			d.has([]any{got.Data.Targets, got.Data.Rejected}, c.want, ",[]]")
		})
	}
}

func TestEditorSamples(t *testing.T) {
	t.Parallel()
	n := editorNode(t)
	for sample, want := range map[string]string{
		"a;b\n1.250;x":               "ambiguous_decimal",
		"a;b\n01/02/2027;x":          "ambiguous_date",
		"Stock\n\na;b\n1;x\n":        `"skip":2`,
		"A1  Bolt\nA2  Nut\n":        `"records":"detail[]"`,
		"UNB+UNOC:3+A+B'":            "has no trailer UNZ",
		"a;b\n":                      "has no records",
		"":                           "is empty",
		`{"a":`:                      `"error":"`,
		"PK\x03\x04":                 `"error":"`,
		strings.Repeat("a", 2<<20+1): "2 MiB",
	} {
		d := newDraft(t, n, "blank")
		d.has(d.upload("", sample), want)
	}
	d := newDraft(t, n, "hl7")
	d.upload("", "MSH|^~\\&|HIS|N|LAB|S|20270301101500||ADT^A01|1|P|2.5\nPID|1||4711^^^N~12\n")
	d.has(d.preview(), `"PID-3.1":"4711","PID-3.4":"N"}`)
	d = newDraft(t, n, "mqtt")
	d.set(`{"source":{"channel":{"transport":"modbus","modbus":{"registers":{"pumps":"coil:0[2]"}},"readings":{"batch":"10s"}}}}`)
	d.has(d.analyze(integrationapi.Sample{Fetch: true}, nil), `"path":"values.pumps[]"`, `"records":"readings[]"`)
	d = newDraft(t, n, "file-to-table")
	d.upload("a.xml", "<orders><order><no>A</no></order></orders>")
	d.preview()
	d.has(d.upload("b.xml", "<orders><order><no>A</no></order><order><no>B</no></order></orders>"), `"pattern":"*.xml"`, `"records":"orders.order[]"`, `"removed":[]`)
	d.has(d.preview(), `"written":2`)
	d.set(`{"steps":[{"name":"x","compute":{"expression":"("}}]}`)
	d.has(d.preview(), `"at":"steps.0`)
	if status, _ := admin(t, n, "integration-editor/describe", integrationapi.DescribeRequest{Model: d.Model, Target: new(1)}); status != 422 {
		t.Errorf("a target that does not exist: got %d", status)
	}
}

func TestEditorDescribes(t *testing.T) {
	t.Parallel()
	n := editorNode(t, "CREATE TABLE stock (sku TEXT PRIMARY KEY, qty INTEGER, note TEXT)",
		"CREATE TABLE customers (code TEXT UNIQUE, id INTEGER AS (17))", "INSERT INTO customers VALUES ('C1')")
	target, step := integrationapi.DescribeRequest{Target: new(0)}, integrationapi.DescribeRequest{Step: new(0)}
	d := newDraft(t, n, "lookup")
	d.upload("a.csv", "SKU;Qty;Note;Code\nA;1;x;C1\nB;2;y;C2\n")
	d.set(`{"steps":[{"lookup":{"table":{"connection":"shop","table":"customers"}}}],"targets":[{"connection":"shop","sql":{"table":"stock","create":false}}]}`)
	d.has(d.describe(step), `"match":{"code":{"from":"Code"}}`, `{"path":"id"}`)
	d.has(d.describe(target), `"mode":"upsert","key":["sku"]`)
	d.Model.Targets[0].Fields[1].Value.From, d.Model.Targets[0].Fields[2].Value = "$found.id", nil
	d.has(d.preview(), `[{"sku":"A","qty":"17"}]`, `"line":3`)
	awaitRows(t, n, "shop", "SELECT count(*) n FROM stock", `"n":0`)
	d.set(`{"steps":[{"lookup":{"table":null,"query":{"connection":"shop","sql":"SELECT 1 AS one WHERE :c = 'C1'","params":{"c":{"from":"Code"}}}}}]}`)
	d.has(d.describe(step), `"fields":[{"path":"one"`)
	d.Model.Targets[0].SQL.Table = "none"
	d.has(d.describe(target), "does not exist", `"to":"sku"`)

	d = newDraft(t, n, "webhook-to-api")
	d.upload("", "<invoice><line><sku>A</sku></line><line><sku>B</sku></line></invoice>")
	d.Model.Targets[0].Example = `{"lines":[{"sku":""}]}`
	d.has(d.preview(), `{"lines":[{"sku":"A"},{"sku":"B"}]}`)

	d.upload("", `{"name":"A","qty":2}`)
	target.Document = `{swagger: "2.0", host: shop.example, paths: {"/stock/{name}": {put: {operationId: set, responses: {204: {description: ok}}, parameters: [
  {in: path, name: name, type: string}, {in: body, name: b, schema: {type: object, properties: {qty: {type: integer}}}}]}}}}`
	d.has(d.describe(target), `"id":"set"`, "https://shop.example")
	d.Model.Targets[0].HTTP.Operation = "set"
	d.has(d.describe(target).Model, `"method":"PUT"`, `"to":"params.name","value":{"from":"name"}`)
	d.has(d.preview(), `"json":{"qty":2}`)

	d.Definitions = []integrationapi.NewDefinition{{Kind: "outgoing", Name: "erp", Spec: map[string]any{
		"url": "https://erp.example", "soap": map[string]any{"wsdl": string(read(t, "../services/testdata/zato/stock.wsdl"))},
	}}}
	d.Model.Targets[0] = model.Target{Name: "erp", Connection: "erp", SOAP: &model.SOAP{}}
	d.Model.Targets[0].SOAP.Operation = d.describe(target).Operations[0].ID
	d.has(d.describe(target).Model.Targets, `"needed":true`)
}

func TestEditorOnlyReads(t *testing.T) {
	t.Parallel()
	n := editorNode(t, "CREATE TABLE stock (sku TEXT)", "INSERT INTO stock VALUES ('A')")
	checkOnlyReads(newDraft(t, n, "query"), "shop", "WITH x AS (SELECT 1) DELETE FROM stock RETURNING sku")
	partner := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			t.Error("the preview sent a POST request")
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"total":2,"items":[{"sku":"A"},{"sku":"B"}]}`)
	}))
	defer partner.Close()
	n.Apply(fmt.Sprintf(`{kind: outgoing, name: api, spec: {url: %q, allow: [127.0.0.1]}}`, partner.URL))
	d := newDraft(t, n, "api-to-table")
	d.has(d.analyze(integrationapi.Sample{Fetch: true}, nil), "source.request.connection")
	d.set(`{"source":{"request":{"connection":"api"}},"targets":[{"connection":"api","sql":null,"http":{"method":"POST"}}]}`)
	d.has(d.analyze(integrationapi.Sample{Fetch: true}, nil), `"records":"items[]"`)
	d.has(d.preview(), `"written":2`)
	d.set(`{"steps":[{"name":"x","compute":{"expression":"misspelled + 1"}}]}`)
	d.has(d.preview(), "is not defined")
	log, err := n.API.Call(t.Context(), auditapi.ListAudit, auditapi.ListAuditInput{})
	kittest.Check(t, err)
	d.has(log, "previewIntegration", "analyzeSample")
}

func TestEditorOnlyReadsPostgreSQL(t *testing.T) {
	t.Parallel()
	s := testservers.Postgres(t)
	n := editorNode(t)
	n.Apply(fmt.Sprintf(`{kind: outgoing, name: pg, spec: {type: sql, driver: postgres, host: %s, port: %d, database: %s, username: %s, password: %q, allow: [127.0.0.1], options: {sslmode: disable}}}`,
		s.Host, s.Port, s.Database, s.User, s.Password))
	awaitRows(t, n, "pg", "CREATE TABLE stock (id serial, sku TEXT)", "[]")
	awaitRows(t, n, "pg", "INSERT INTO stock (sku) VALUES ('A')", "[]")
	checkOnlyReads(newDraft(t, n, "query"), "pg", "WITH x AS (DELETE FROM stock RETURNING sku) SELECT * FROM x", "SELECT nextval('stock_id_seq')")
	awaitRows(t, n, "pg", "SELECT last_value AS n FROM stock_id_seq", `"n":1`)
}

func checkOnlyReads(d *draft, connection string, statements ...string) {
	d.t.Helper()
	var last integrationapi.Analysis
	for _, sql := range append(statements, "DROP TABLE stock", "SELECT 1; DELETE FROM stock", "/* all */ SELECT sku FROM stock") {
		d.Model.Source.Query = &model.Query{Connection: connection, SQL: sql}
		last = d.analyze(integrationapi.Sample{Fetch: true}, nil)
	}
	d.has(last, `[{\"sku\":\"A\"}]`)
	d.Model.Source.Query.SQL = "SELECT misspelled FROM stock"
	d.has(d.analyze(d.sample, nil).Error, "misspelled")
}
