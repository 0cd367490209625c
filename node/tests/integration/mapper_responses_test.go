package integration_test

import (
	"testing"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/integrationapi"
)

func TestEditorOffersResponses(t *testing.T) {
	t.Parallel()
	d := newDraft(t, editorNode(t), "account-and-contact")
	d.upload("a.csv", "company;person;id\nAcme;Ann;7\n")
	d.has(d.preview(), `"problems":[]`, `"params":{"account_id":"1001"}`, `"written":1`)
	d.Model.Targets[0].ResponseExample = `{"key": 1}`
	d.has(d.preview(), "field_unknown", "the example response of account lacks the field id")

	account := &d.Model.Targets[0]
	account.ResponseExample, account.HTTP.Operation = "", "create"
	const document = `{swagger: "2.0", host: crm.example, paths: {/accounts: {post: {operationId: create,
  responses: {201: {description: ok, schema: {type: object, properties: {id: {type: integer, readOnly: true}, tags: {type: array, items: {type: string}}}}}},
  parameters: [{in: body, name: b, schema: {type: object, properties: {company: {type: string}}}}]}}}}`
	described := d.describe(integrationapi.DescribeRequest{Target: new(0), Document: document})
	d.has(gjson.Get(described.Model.Targets[0].ResponseExample, "@ugly").Value(), `{"id":1001,"tags":["1001"]}`)

	d.Definitions = []integrationapi.NewDefinition{{Kind: "outgoing", Name: "erp", Spec: map[string]any{
		"url": "https://erp.example", "soap": map[string]any{"wsdl": string(read(t, "../services/testdata/zato/stock.wsdl"))},
	}}}
	d.Model.Targets[0] = model.Target{Name: "erp", Connection: "erp", SOAP: &model.SOAP{Operation: "Reserve"}, Response: "stock"}
	d.has(d.describe(integrationapi.DescribeRequest{Target: new(0)}).Model.Targets[0].ResponseExample, "total")
}
