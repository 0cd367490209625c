// Package fingerprint digests the settings that decide what each target of an integration receives, so that the step
// changed can tell whether the targets still have what it remembers. It performs no I/O.
package fingerprint

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/pipeline/memory"
)

// Targets describes the targets of a model that has the step changed. Its digests are stored, so a release must
// compute the same ones for the same file.
func Targets(m model.Model) []memory.Target {
	at := slices.IndexFunc(m.Steps, func(s model.Step) bool { return s.Changed != nil })
	if at < 0 {
		return nil
	}
	canRepeat := canRepeatAlone(m, m.Steps[at:])
	targets := make([]memory.Target, len(m.Targets))
	for i, t := range m.Targets {
		targets[i] = memory.Target{Name: t.Name, Digest: digest(settingsOf(m, at, i)), Overwrites: canRepeat && t.Overwrites()}
	}
	return targets
}

// Edited describes the targets of a package whose code was edited. Any change of that code may affect them, and any of
// them may have an effect that must not repeat. If the code imports the model, a target also depends on its settings.
func Edited(m model.Model, files map[string][]byte) (targets []memory.Target) {
	var code strings.Builder
	for _, path := range slices.Sorted(maps.Keys(files)) {
		if strings.HasPrefix(path, "src/") && !strings.Contains(path, ".test.") {
			code.WriteString(strings.ReplaceAll(string(files[path]), "\r\n", "\n"))
		}
	}
	settings := make([]memory.Target, len(m.Targets))
	if engine.ImportsModel(files) {
		copy(settings, Targets(m))
	}
	for i, t := range m.Targets {
		targets = append(targets, memory.Target{Name: t.Name, Digest: digest(code.String() + settings[i].Digest)})
	}
	return targets
}

// Changed returns the targets that receive something which none of the former ones did.
func Changed(former, targets []memory.Target) []memory.Target {
	return slices.DeleteFunc(slices.Clone(targets), func(t memory.Target) bool {
		return slices.ContainsFunc(former, func(other memory.Target) bool { return other.Digest == t.Digest })
	})
}

func digest(text string) string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(text))) }

// canRepeatAlone reports whether an unchanged record can pass the later steps, and reach only the targets that
// overwrite, without any other effect.
func canRepeatAlone(m model.Model, later []model.Step) bool {
	if slices.ContainsFunc(later, func(s model.Step) bool { return s.Lookup != nil && s.Lookup.Query != nil }) { // it may write
		return false
	}
	if !slices.ContainsFunc(m.Targets, func(t model.Target) bool { return !t.Overwrites() }) {
		return true
	}
	linksTargets := func(t model.Target) bool {
		marksRows := m.Source.Query != nil && t.SQL != nil && (t.Connection == m.Source.Query.Connection || t.SQL.Mode == "update")
		return marksRows || m.Source.Query != nil && t.Statement != nil || t.Response != ""
	}
	return !slices.ContainsFunc(m.Targets, linksTargets) && !slices.ContainsFunc(later, isGroup)
}

func isGroup(s model.Step) bool { return s.Group != nil }

func textOf(value any) string {
	text, _ := json.Marshal(value) //nolint:errcheck // a model always encodes
	return string(text)
}

// settingsOf returns the settings of a target, followed by those of the other parts on which it depends. changed is the
// index of that step.
func settingsOf(m model.Model, changed, target int) string {
	text := textOf(deliveredPart(m.Targets[target]))
	mayUse := func(path string) bool {
		return strings.Contains(text, strings.Trim(textOf(path), `"`)) || strings.Contains(text, `"expression":`)
	}
	for _, earlier := range slices.Backward(m.Targets[:target]) {
		if m.Targets[target].Otherwise && earlier.When != nil {
			text += textOf(earlier.When)
		}
		if earlier.Response != "" && mayUse("$"+earlier.Response) {
			text += textOf(deliveredPart(earlier))
		}
	}
	for i, step := range slices.Backward(m.Steps) {
		// The step changed does not remember a record that an earlier step skips.
		selects := step.MaySkip() && (i > changed || slices.ContainsFunc(m.Steps[i:], isGroup))
		if selects || isGroup(step) || step.Name != "" && mayUse("$"+step.Name) {
			text += textOf(step)
		}
	}
	var fields []string
	for _, f := range m.Source.Fields {
		if isTyped := cmp.Or(f.Type, "text") != "text" || f.Read != ""; isTyped && (mayUse(f.Path) || isCopied(m, f.Path, mayUse)) {
			fields = append(fields, textOf([]string{f.Path, f.Type, f.Read}))
		}
	}
	slices.Sort(fields)
	return text + textOf(append(fields, cmp.Or(m.Source.Decimal, "point"), m.Source.DateFormat, m.Source.Zone))
}

// isCopied reports whether a step list that is in use copies a field.
func isCopied(m model.Model, path string, mayUse func(path string) bool) bool {
	return slices.ContainsFunc(m.Steps, func(s model.Step) bool {
		if s.List == nil || !mayUse("$"+s.Name) {
			return false
		}
		list := strings.TrimLeft(strings.TrimPrefix(s.List.From, "$rows"), "[].")
		return strings.HasPrefix(path, list)
	})
}

// deliveredPart returns a target without the settings that only name it, validate records or handle failures.
func deliveredPart(t model.Target) model.Target {
	t.Name, t.ResponseExample, t.SuccessWhen = "", "", nil
	t.Queue, t.QueueName, t.QueueChannel, t.OnReject = nil, "", nil, ""
	t.Parallel, t.OrderBy = 0, nil
	if !t.WritesHL7() {
		t.Example = ""
	}
	t.Fields = deliveredFields(t.Fields)
	hasNoOrder := false
	switch {
	case t.SQL != nil:
		t.SQL, hasNoOrder = &model.SQL{Schema: t.SQL.Schema, Table: t.SQL.Table, Mode: t.SQL.Mode, Key: t.SQL.Key, OnEmpty: t.SQL.OnEmpty, Scope: t.SQL.Scope}, true
	case t.Statement != nil:
		t.Statement, hasNoOrder = &model.Statement{SQL: strings.TrimSpace(t.Statement.SQL)}, true
	case t.HTTP != nil:
		t.HTTP = &model.HTTP{Method: strings.ToUpper(t.HTTP.Method), Path: t.HTTP.Path, MediaType: t.HTTP.MediaType}
		hasNoOrder = !strings.Contains(t.HTTP.MediaType, "xml")
	case t.SOAP != nil:
		t.SOAP = &model.SOAP{Operation: t.SOAP.Operation}
	case t.HL7 != nil:
		t.HL7 = &model.HL7{Drop: t.HL7.Drop}
	case t.File != nil:
		file := *t.File
		file.IfExists = ""
		t.File = &file
	}
	if hasNoOrder {
		slices.SortStableFunc(t.Fields, func(a, b model.Field) int { return cmp.Compare(a.To, b.To) })
	}
	return t
}

func deliveredFields(all []model.Field) (fields []model.Field) {
	for _, f := range all {
		f.Declared, f.Guessed, f.Needed, f.Required, f.MaxLength = "", false, false, false, 0
		f.AddColumn = false
		f.Type = cmp.Or(f.Type, "text")
		if f.Value != nil || f.Clear {
			fields = append(fields, f)
		}
	}
	return fields
}
