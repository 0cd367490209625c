package messagelog

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/platform/redact"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/shellword"
)

// TransportWorkflow marks the entries of workflow runs. The run owns their failures, so they are never
// unresolved and cannot be resent.
const TransportWorkflow = "workflow"

// workflowRun returns the run that an entry belongs to, if any.
func (s *summary) workflowRun() (workflow, id string) {
	if s.Transport == TransportWorkflow {
		workflow, id, _ = strings.Cut(s.Source, "/")
	}
	return workflow, id
}

// errOwnedByRun rejects the resend or discard of a workflow's entry.
func errOwnedByRun(s *summary) error {
	workflow, id := s.workflowRun()
	return fmt.Errorf("it belongs to a workflow run, which would not see the outcome; if the run is parked, use signalbox workflow retry %s %s",
		shellword.Quote(workflow), shellword.Quote(id))
}

// forExchange returns the rule for an exchange that is running or has just ended.
func (r *rules) forExchange(e *trace.Exchange) *rule {
	if e.StartedBy != "" {
		return r.forRun(e.StartedBy)
	}
	return r.forRunning(e.Channel)
}

// forRun returns the rule for a run, given the channel or job that started it.
func (r *rules) forRun(startedBy string) *rule {
	found := r.forRunning(startedBy)
	if found == r.fallback && startedBy != "" && !r.jobs[startedBy] {
		return r.orphaned
	}
	return found
}

// ContentRule returns the rule for a run that a channel or job starts now. The run retains it, because it
// stores what the message log would have omitted.
func (l *Log) ContentRule(startedBy string) api.ContentRule {
	r := l.rules.Load()
	if r == nil {
		return api.ContentRule{Hidden: true}
	}
	rule := r.forRun(startedBy)
	return api.ContentRule{Redact: rule.redact, Hidden: rule.content == keepNone}
}

// RedactRun applies its original and the current rules to a run in place, and masks secrets. It removes inputs, results
// and error details unless the permission and the rules allow them.
func (l *Log) RedactRun(d *workflowapi.WorkflowRunDetail, permission content.Permission) {
	v := runRedactor{secrets: l.cfg.Secrets}
	if r := l.rules.Load(); r == nil {
		d.Withheld = "this node has not loaded its configuration yet"
	} else {
		rule := r.forRun(d.Channel)
		v.fields = slices.Concat(rule.redact, d.Rule.Redact)
		v.signalFields = slices.Concat(v.fields, r.orphaned.redact)
		if rule == r.orphaned {
			d.Withheld = "the channel or job that started it was deleted, so the rules for showing its content are unknown; restore " + d.Channel + " to read it"
		} else if rule.content == keepNone || d.Rule.Hidden {
			d.Withheld = "the setting messages.content=none hides it"
		}
	}
	v.content = permission.Granted() && d.Withheld == ""
	d.Problem, d.Warning = v.secrets.Mask(d.Problem), v.secrets.Mask(d.Warning)
	d.Notices = message.List(d.Notices).Map(v.secrets.Mask)
	d.Keys = slices.DeleteFunc(slices.Clone(d.Keys), func(k api.BusinessKey) bool { return matchesName(k.Name, v.fields) })
	for i, k := range d.Keys {
		d.Keys[i].Value = v.secrets.Mask(k.Value)
	}
	d.Input, d.Result, d.Error = v.value(d.Input, v.fields), v.value(d.Result, v.fields), v.failure(d.Error)
	d.Ask = v.text(d.Ask)
	for _, events := range [][]workflowapi.WorkflowEvent{d.Pending, d.Events} {
		for i := range events {
			v.event(&events[i])
		}
	}
	v.event(d.Recorded)
	v.event(d.Requested)
	d.Redacted = v.changed
}

type runRedactor struct {
	secrets      *redact.Values
	fields       []string
	signalFields []string // a signal can arrive through any channel
	content      bool
	changed      bool
}

func (v *runRedactor) event(e *workflowapi.WorkflowEvent) {
	if e == nil {
		return
	}
	fields := v.fields
	if e.Kind == "signal" || e.Kind == "wait" {
		fields = v.signalFields
	}
	e.Input, e.Result, e.Error, e.Key = v.value(e.Input, fields), v.value(e.Result, fields), v.failure(e.Error), v.secrets.Mask(e.Key)
	e.Ask = v.text(e.Ask)
}

// text masks the secrets in content that has no fields.
func (v *runRedactor) text(s string) string {
	if !v.content {
		return ""
	}
	return v.secrets.Mask(s)
}

// failure treats the details as content, and the message like that of a failed message.
func (v *runRedactor) failure(e *workflowapi.WorkflowError) *workflowapi.WorkflowError {
	if e == nil {
		return nil
	}
	return &workflowapi.WorkflowError{Code: v.secrets.Mask(e.Code), Message: v.secrets.Mask(e.Message), Status: e.Status, Details: v.value(e.Details, v.fields)}
}

func (v *runRedactor) value(raw json.RawMessage, fields []string) json.RawMessage {
	if !v.content || len(raw) == 0 {
		return nil
	}
	clean, changed := redacted(raw, fields)
	masked := v.secrets.Mask(string(clean))
	v.changed = v.changed || changed || masked != string(clean)
	if !json.Valid([]byte(masked)) { // the secret was not inside a string
		masked = `"` + redact.Hidden + `"`
	}
	return json.RawMessage(masked)
}

// HasPlaceholder reports whether JSON contains the text that replaces a redacted string or a secret.
func HasPlaceholder(raw json.RawMessage) bool {
	d := json.NewDecoder(strings.NewReader(string(raw)))
	d.UseNumber()
	for {
		token, err := d.Token()
		if err != nil {
			return false
		}
		if text, _ := token.(string); text == redactedText || strings.Contains(text, redact.Hidden) {
			return true
		}
	}
}
