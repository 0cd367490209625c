package editor

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/legacy"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

// Change is what saving a model writes.
type Change struct {
	Files     map[string][]byte // the whole package
	Service   string
	Documents []projectapi.Document
	Edited    []string // manually edited files that it replaces
	Warnings  []string
	Problems  []model.Problem // the warnings about the model
	Queues    []QueueChange

	name, base string
	generated  map[string][]byte
	newName    string // of the channel or job, if an undo renames it
	trigger    integrationapi.NewDefinition
	created    []integrationapi.NewDefinition
	queues     []integrationapi.NewDefinition
}

// Change returns the package and the definitions of a valid model.
func (s Stored) Change(in integrationapi.SaveRequest, warnings []model.Problem) (Change, error) {
	c := Change{Edited: s.edited(), name: s.Name, base: in.Base, created: usedDefinitions(in.Model, in.Definitions)}
	var faults odb.Faults
	for _, def := range c.created {
		if def.Kind != "outgoing" && def.Kind != "security" {
			faults.Add("/definitions", "%s has the kind %.50q; expected outgoing or security", def.Name, def.Kind)
		}
		recommend(def, in.Model.Source.Channel)
	}
	in.Model.Targets = s.retainQueues(in.Model.Targets)
	generated := generate.Generate(in.Model)
	for _, p := range slices.Concat(generated.Problems, warnings) {
		if p.Warning {
			c.Warnings = append(c.Warnings, p.At+": "+p.Message)
			c.Problems = append(c.Problems, p)
		} else {
			faults.Report("/model/"+strings.ReplaceAll(p.At, ".", "/"), &message.Notice{Text: p.Message, Cause: p.Cause})
		}
	}
	if err := faults.Err("save integration", s.Name); err != nil {
		return c, err
	}
	c.Service, c.Files = generated.Service, s.filesWith(generated.Files)
	c.generated = Stored{}.filesWith(generated.Files)
	own := generated.Definitions[0]
	c.trigger = integrationapi.NewDefinition{Kind: own.Kind, Name: own.Name, Spec: own.Spec}
	if own.Kind == s.Trigger.Kind {
		c.trigger.Name = s.Trigger.Name
		retainPayload(c.trigger.Spec, s.Trigger)
	}
	s.addQueues(&c, in.Model.Targets, generated.Queues)
	for _, def := range slices.Concat([]integrationapi.NewDefinition{c.trigger}, c.queues, c.created) {
		c.Documents = append(c.Documents, projectapi.Document{Name: def.Name, Text: string(toJSON(def))})
	}
	return c, nil
}

// filesWith returns the generated files and those that a user has added.
func (s Stored) filesWith(generated map[string]string) map[string][]byte {
	files := map[string][]byte{}
	maps.Copy(files, s.Files)
	if s.isLegacy() {
		maps.DeleteFunc(files, func(path string, _ []byte) bool { return slices.Contains(legacy.Files, path) })
	}
	for path, text := range generated {
		files[path] = []byte(text)
	}
	return files
}

// retainPayload restores the exact numbers and the key order of a job's payload that was not edited.
func retainPayload(spec object, current odb.Definition) {
	var exact struct{ Payload json.RawMessage }
	var decoded any
	readable := json.Unmarshal(current.Spec, &exact) == nil && json.Unmarshal(exact.Payload, &decoded) == nil
	if readable && bytes.Equal(toJSON(decoded), toJSON(spec["payload"])) {
		spec["payload"] = exact.Payload
	}
}

// usedDefinitions returns the definitions that a model names, directly or through one of them.
func usedDefinitions(m model.Model, all []integrationapi.NewDefinition) []integrationapi.NewDefinition {
	used, rest := []integrationapi.NewDefinition{}, slices.Clone(all)
	text := toJSON([]any{m.Source, m.Steps, m.Targets})
	for {
		i := slices.IndexFunc(rest, func(def integrationapi.NewDefinition) bool { return bytes.Contains(text, toJSON(def.Name)) })
		if i < 0 {
			return used
		}
		used, text = append(used, rest[i]), append(text, toJSON(rest[i].Spec)...)
		rest = slices.Delete(rest, i, i+1)
	}
}

// recommend shortens the waits of a channel that polls a new local folder, because the defaults suit remote servers.
func recommend(def integrationapi.NewDefinition, channel object) {
	file, _ := channel["file"].(object)
	if file == nil || def.Kind != "outgoing" || def.Spec["type"] != "folder" || channel["connection"] != def.Name {
		return
	}
	for name, value := range map[string]string{"settle": "2s", "every": "1s"} {
		if file[name] == nil {
			file[name] = value
		}
	}
}

// Check returns a conflict if the change would overwrite anything but the version that was opened. Otherwise, it
// returns the deletion of a channel that a job replaces, or the reverse, and of the queues that no target has.
func (c Change) Check(snap *odb.Snapshot) ([]odb.PlannedChange, error) {
	stored := Find(snap, c.name)
	if err := stored.CheckBase(c.base); err != nil {
		return nil, err
	}
	old := stored.Trigger
	for _, def := range append([]integrationapi.NewDefinition{c.trigger}, c.created...) {
		if existing, ok := snap.Get(def.Kind, odb.CleanName(def.Name)); ok && existing.ID != old.ID {
			return nil, conflict(c.name, "%s already exists; choose another name", existing.Key())
		}
	}
	deleted, err := c.checkQueues(snap, stored)
	if err != nil || old.Kind == "" || old.Kind == c.trigger.Kind && old.Name == c.trigger.Name {
		return deleted, err
	}
	return append(deleted, odb.PlannedChange{Change: odb.Change{Op: odb.Delete, Kind: old.Kind, Name: old.Name, Base: old.Version}}), nil
}

// LeavesSource reports whether a channel stops reading from its connection.
func (c Change) LeavesSource(old odb.Definition) bool {
	var spec struct{ Connection string }
	return json.Unmarshal(old.Plain(), &spec) == nil && spec.Connection != "" && c.trigger.Spec["connection"] != spec.Connection
}
