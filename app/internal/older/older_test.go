package older

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// No node runs in this process, so it has only the app's own description of the protocols.
func TestConnectorFields(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ target, source, want string }{
		"modbus":               {`"type":"modbus","modbus":{"unit":3}`, `type: modbus, modbus: {unit: 9, max_open: 2}`, `"host":"prod","modbus":{"max_open":2,"unit":3}`},
		"smb":                  {`"type":"smb","smb":{"share":"prod"}`, `type: smb, timeout: 5s, smb: {share: test}`, `"smb":{"share":"prod"},"timeout":"5s"`},
		"opcua":                {`"type":"opcua"`, `type: opcua, opcua: {writable: true, max_open: 2}`, `"opcua":{"max_open":2}`},
		"tcp":                  {`"type":"tcp","port":1`, `type: tcp, port: 2, tcp: {framing: line}`, `"port":1,"tcp":{"framing":"line"}`},
		"unknown source field": {`"type":"modbus"`, `type: modbus, modbus: {future: 1}`, ""},
		"unknown target field": {`"type":"modbus","modbus":{"future":1}`, `type: modbus, timeout: 5s`, ""},
	} {
		target := odb.Definition{ID: "1", Kind: "outgoing", Name: "plant", Spec: json.RawMessage(`{"host":"prod",` + c.target + `}`)}
		p := plan{snap: snapshotOf(api.State{Definitions: []odb.Definition{target}}), inProject: map[string]bool{}}
		p.in.Documents = []api.Document{{Text: "{kind: outgoing, name: plant, spec: {host: test, " + c.source + "}}"}}
		p.in.Answers.Take = []string{"all"}
		if err := p.merge(t.Context()); err != nil || (len(p.result.Errors) > 0) != (c.want == "") {
			t.Errorf("%s: %v, errors %v", name, err, p.result.Errors)
		} else if p.resolve(); c.want != "" && (len(p.result.Errors) > 0 || len(p.documents) != 1 || !strings.Contains(p.documents[0].Text, c.want)) {
			t.Errorf("%s: got %v with errors %v, want %s", name, p.documents, p.result.Errors, c.want)
		}
	}
}

func TestMissingVariables(t *testing.T) {
	t.Parallel()
	p := plan{snap: snapshotOf(api.State{}), inProject: map[string]bool{}}
	p.in.Documents = []api.Document{{Text: "{kind: outgoing, name: erp, spec: {url: {var: url}}}"}}
	if err := p.merge(t.Context()); err != nil {
		t.Fatal(err)
	}
	p.resolve()
	p.code = map[string]*code{"orders": {}}
	if err := json.Unmarshal([]byte(`[{"text":"the variable \"region\" does not exist; create it or correct the name"}]`), &p.code["orders"].planned.Warnings); err != nil {
		t.Fatal(err)
	}
	p.addCodeVariables()
	if got := strings.Join(p.out.MissingVariables, " "); got != "region url" {
		t.Errorf("missing variables = %q, want region and url", got)
	}
}

func TestVerifyAfterAnEmptyPlan(t *testing.T) {
	t.Parallel()
	got, err := Transport{}.verify(t.Context(), api.VerifyRequest{})
	if err != nil || got.Result != api.NotVerified || got.Reason != api.ReasonNothingToCount {
		t.Errorf("got %+v, %v, want nothing to count", got, err)
	}
}

func TestRegressions(t *testing.T) {
	t.Parallel()
	known := api.Finding{Rule: "backlog", Kind: "channel", Name: "orders", Severity: api.HealthWarning}
	worse, node := known, api.Finding{Kind: "node"}
	worse.Severity = api.HealthCritical
	start := checkpoint{Baseline: []string{findingKey(known, known.Severity)}}
	for name, c := range map[string]struct {
		finding       api.Finding
		after         time.Duration
		inSync, fails bool
	}{
		"known finding": {known, settleTime, true, false},
		"worse finding": {worse, 0, true, true},
		"settling":      {node, 0, false, false},
		"failed node":   {node, settleTime, true, true},
		"out of sync":   {known, settleTime, false, true},
	} {
		status := api.Status{Revision: 7, Level: c.inSync, Health: &api.ClusterHealth{Findings: []api.Finding{c.finding}}}
		if got := start.regressions(status, 7, start.Started.Add(c.after)); (len(got) > 0) != c.fails {
			t.Errorf("%s: got %q, want failure: %t", name, got, c.fails)
		}
	}
}
