package messagelog

import (
	"log/slog"
	"testing"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/redact"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

func TestRunFollowsTheRulesOfItsOrigin(t *testing.T) {
	t.Parallel()
	snap, err := odb.NewSnapshot(1, []odb.Definition{
		{ID: "1", Kind: "monitoring", Name: "main", Spec: []byte(`{"messages":{"redact":["pin"]}}`)},
		{ID: "2", Kind: "channel", Name: "in", Spec: []byte(`{"path":"/in","service":"s","messages":{"redact":["iban"]}}`)},
		{ID: "3", Kind: "job", Name: "nightly", Spec: []byte(`{"interval":"1d","service":"s"}`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	l := New(Config{Log: slog.New(slog.DiscardHandler), Secrets: &redact.Values{}})
	l.cfg.Secrets.Set([]string{"123456"})
	l.Apply(t.Context(), snap)
	for origin, want := range map[string]string{"in": `{}{}"•••"`, "nightly": `{"iban":1}{}"•••"`, "": `{"iban":1}{}"•••"`, "deleted": ""} {
		value := []byte(`{"iban":1,"pin":2}`)
		d := workflowapi.WorkflowRunDetail{Requested: &workflowapi.WorkflowEvent{Input: value}, Events: []workflowapi.WorkflowEvent{{Kind: "signal", Input: value}}, Result: []byte("[123456]")}
		d.Channel, d.Problem, d.Keys = origin, "123456", []api.BusinessKey{{Name: "pin", Value: "2"}}
		l.RedactRun(&d, reader)
		if got := string(d.Requested.Input) + string(d.Events[0].Input) + string(d.Result); got != want || d.Problem != redact.Hidden || len(d.Keys) > 0 {
			t.Errorf("started by %q: got %s, %s and %v; want %s", origin, got, d.Problem, d.Keys, want)
		}
	}
}
