package editor

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/importer/openapi"
	"signalbox.internal/node/internal/importer/soapclient"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/integration/propose"
	"signalbox.internal/node/wire/generatorapi"
)

// proposeResponseExample derives the example of a response that is used from the OpenAPI document or the WSDL.
// Describing the request reports their errors.
func (d *describer) proposeResponseExample(t *model.Target) {
	if t.Response == "" && t.SuccessWhen == nil || strings.TrimSpace(t.ResponseExample) != "" {
		return
	}
	var fields []model.SourceField
	add := func(path []any, typ string) {
		fields = append(fields, model.SourceField{Path: pathOf(path).String(), Type: strings.ToLower(typ)})
	}
	switch {
	case t.HTTP != nil && t.HTTP.Operation != "" && d.in.Document != "":
		for _, f := range openapi.ResponseFields(d.in.Document, t.HTTP.Operation) {
			add(f.Path, f.Type)
		}
	case t.SOAP != nil && t.Connection != "":
		spec, _, err := d.connection(t.Connection)
		if err != nil {
			return
		}
		request := generatorapi.DescribeWSDLRequest{WSDL: spec.SOAP.WSDL, Imports: spec.SOAP.Imports, Port: spec.SOAP.Port, Version: spec.SOAP.Version, Operation: t.SOAP.Operation}
		for _, f := range soapclient.ResponseFields(request) {
			add(f.Path, f.Type)
		}
	}
	t.ResponseExample = propose.ResponseExample(fields)
}

// earlierResponses returns the fields that the targets before the described one add.
func (d *describer) earlierResponses() (fields []model.SourceField) {
	m := d.out.Model
	if !slices.ContainsFunc(m.Targets, func(t model.Target) bool { return t.Response != "" }) {
		return nil
	}
	stages := generate.Stages(m)
	responses := stages[len(stages)-1].Responses
	for _, r := range responses[:min(*d.in.Target, len(responses))] {
		fields = append(fields, r.Added...)
	}
	return fields
}

// toAccountAndContact sends two requests, of which the second names what the first has created.
func toAccountAndContact(m *model.Model) {
	toAPI(m)
	toAPI(m)
	account, contact := &m.Targets[0], &m.Targets[1]
	account.Name, account.HTTP.Path = "account", "/accounts"
	account.Response, account.ResponseExample = "account", `{"id": "1001"}`
	contact.Name, contact.HTTP.Path = "contact", "/accounts/{account_id}/contacts"
}
