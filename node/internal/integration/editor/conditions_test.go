package editor

import (
	"encoding/json"
	"fmt"
	"testing"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/propose"
	"signalbox.internal/node/wire/integrationapi"
)

func TestProposedConditions(t *testing.T) {
	m := parseModel(t, "{source: {channel: {transport: imap}, fields: [stock, due, name, owner, blank, {path: price, type: decimal}, 'lines[].no']}, steps: [{group: {by: name}}]}")
	record := json.RawMessage(`{"stock": "100", "due": "2027-03-01", "name": "Lamp", "owner": "Ada@example.com", "blank": "", "price": 1, "lines": [{"no": "9"}]}`)
	got := conditionsOf(generate.Stages(m), &integrationapi.PreviewData{Source: integrationapi.PreviewStage{Records: []json.RawMessage{record}}}, "json")
	for path, want := range map[string]string{
		"stock": "decimal false", "due": "date false", "name": "text false", "owner": "text true", "blank": "decimal false", "price": " false",
		"lines[].no": "decimal false", "$rows[].owner": "text true", "$meta.sender": "text false", "$meta.subject": "text false",
	} {
		if text := fmt.Sprintf("%s %t", got[path].Type, got[path].IgnoreCase); text != want {
			t.Errorf("%s: got %q, want %q", path, text, want)
		}
	}
}

func TestSenderOfSample(t *testing.T) {
	m := parseModel(t, "source: {channel: {transport: imap}, attachments: '*.csv', format: csv}")
	whole := []byte("From: Bob <bob@example.org>\r\nSubject: Prices\r\n\r\nHello")
	for want, s := range map[string]integrationapi.Sample{
		"sender@example.com Example": {Name: "a.csv", Content: []byte("a,b")},
		"bob@example.org Prices":     {Name: "a.eml", Content: whole},
		"ada@example.org Prices":     {Name: "a.eml", Content: whole, Meta: object{"sender": "ada@example.org"}},
		"eve@example.org Stored":     {Message: "1", Content: []byte(`{"from": {"address": "eve@example.org"}, "subject": "Stored"}`)},
	} {
		meta := metaOf(m, s)
		if got := fmt.Sprintf("%s %s", meta["sender"], meta["subject"]); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestProposedTableOfMail(t *testing.T) {
	m := parseModel(t, `{source: {format: csv, fields: [owner, {path: due, type: date}]}, steps: [{group: {by: owner, totals: {name: n, op: count}}},
  {name: text, compute: {op: join, each: 'l[]'}}], targets: [{mail: {table: {per: record, footer: '{owner}'}}}]}`)
	out, err := Editor{}.Describe(t.Context(), integrationapi.DescribeRequest{Target: new(0), Model: m})
	if got, want := mappingOf(out.Model.Targets[0]), "$rows[] due=$rows[].due:text"; err != nil || got != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
	for from, to := range map[string]string{"owner": "person", "l[]": "m[]"} {
		if err := propose.Rename(&m, from, to); err != nil {
			t.Fatal(err)
		}
	}
	if got, want := m.Targets[0].Mail.Table.Footer+m.Steps[1].Compute.Each, "{person}m[]"; got != want {
		t.Errorf("after a rename: got %q, want %q", got, want)
	}
}
