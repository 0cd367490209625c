package integration_test

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire/integrationapi"
)

func TestEditorHL7Lists(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := editorNode(t)
	const (
		admission = "MSH|^~\\&|||||||ADT^A01|1\nPID|||P\nZAB|x\nNK1|1\nNK1|2\nOBX|1\nOBX|2\n"
		result    = "MSH|^~\\&|||||||ORU^R01|1\nPID|||P\nOBR|R1\nOBX|a\n"
		results   = result + "OBX|b\nOBR|R2\nOBX|c\n"
	)
	d := newDraft(t, n, "hl7-to-table")
	d.upload("", admission)
	d.has(d.preview().Data.Targets, `"count":1`)
	d.sample = integrationapi.Sample{Content: []byte(admission + "ZAB|y\n")}
	d.has(d.preview(), "ZAB: expected one segment, but found 2")
	twice := d.sample
	d.has(d.analyze(integrationapi.Sample{}, map[string]string{"ZAB": "ZAB[]"}), `"each":"ZAB[]"`)
	d.sample = twice
	d.has(d.preview().Data.Targets, `"count":2`, `"y"`)

	for _, first := range []string{result, results} {
		d = newDraft(t, n, "hl7-to-table")
		d.Model.Steps = nil
		d.has(d.upload("", first), `"path":"OBX[].OBX-1"`)
		d.preview()
		d.has(d.upload("", results), `"from":"OBR[].OBR-1"`, `"removed":[]`)
		d.has(d.preview().Data.Targets, `"count":3`, `"R2"`)
	}
	d.Model.Targets = nil
	d.set(`{"targets":[{"name":"t","publish":{"broker":"topic","topic":"t"},"fields":[
		{"to":"orders[].id","value":{"from":"OBR[].OBR-1"}},{"to":"orders[].values[]","value":{"from":"OBX[].OBX-1"}},
		{"to":"all[].order","value":{"from":"OBR[].OBR-1"}},{"to":"all[].value","value":{"from":"OBX[].OBX-1"}}]}]}`)
	got := d.post(integrationapi.PreviewIntegration, integrationapi.PreviewRequest{Model: d.Model, Sample: &d.sample})
	d.has(got.Data, `[{"id":"R1","values":["a","b"]},{"id":"R2","values":["c"]}]`, `{"order":"R1","value":"b"}`)
}
