package editor

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/legacy"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

// Stored is the active version of an integration.
type Stored struct {
	Name    string
	Hash    string            // of the package; empty if there is none
	Files   map[string][]byte // set by the caller
	Trigger odb.Definition    // the channel or job; zero if there is none

	services []odb.Definition
	renamed  map[string]string                      // see [Stored.FollowRenames]
	queues   map[string]odb.Named[*odb.ChannelSpec] // by [model.Target.QueueID]
}

// Find returns the package with a name, and the channel or job that calls it. That has the same name, unless it was
// renamed and is the only caller.
func Find(snap *odb.Snapshot, name string) Stored {
	s, services := Stored{Name: name}, map[string]bool{}
	for _, service := range odb.Each[*odb.ServiceSpec](snap) {
		if service.S.Package == name {
			s.Hash, services[service.Name] = service.S.Hash, true
			s.services = append(s.services, service.Definition)
		}
	}
	s.queues = queuesOf(snap, services)
	for _, queue := range s.queues {
		delete(services, queue.S.Service)
	}
	var callers []odb.Definition
	for def := range snap.All() {
		var spec struct{ Service string }
		if (def.Kind == "channel" || def.Kind == "job") && json.Unmarshal(def.Plain(), &spec) == nil && services[spec.Service] {
			callers = append(callers, def)
		}
	}
	if i := slices.IndexFunc(callers, func(def odb.Definition) bool { return def.Name == name }); i >= 0 || len(callers) == 1 {
		s.Trigger = callers[max(i, 0)]
	}
	return s
}

// Base identifies everything that saving replaces. It is empty if the package does not exist.
func (s Stored) Base() string {
	if s.Hash == "" {
		return ""
	}
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte(s.Hash+s.Trigger.Kind+string(odb.BoundSpec(s.Trigger.Spec))+s.queueSpecs())))
}

// CheckBase returns a conflict unless the integration is still the version that was opened.
func (s Stored) CheckBase(base string) error {
	switch {
	case base == s.Base():
		return nil
	case base == "":
		return conflict(s.Name, "a package with this name exists; choose another name")
	case s.Hash == "":
		return conflict(s.Name, "it does not exist under this name; save it as a new integration")
	}
	return conflict(s.Name, "its code, channel or job has changed since it was opened; open it again")
}

func conflict(name, format string, args ...any) error {
	return odb.Errorf(odb.Conflict, "save integration", name, format, args...)
}

func (s Stored) isLegacy() bool { return s.Files[model.File] == nil && s.Files[legacy.File] != nil }

// edited returns the files with manual changes that saving would replace.
func (s Stored) edited() []string {
	texts := map[string]string{}
	for path, content := range s.Files {
		if !s.isLegacy() || !slices.Contains(legacy.Files, path) {
			texts[path] = string(content)
		}
	}
	paths := append([]string{}, generate.Edited(texts)...)
	if s.isLegacy() && legacy.Edited(s.Files) { // one checksum covers them all
		paths = append(paths, legacy.Files...)
	}
	return paths
}

// OpenedFiles returns the files with the model as [Stored.Open] returns it, so that a comparison shows only
// what was edited since. It returns the stored files if they have no readable model.
func (s Stored) OpenedFiles() map[string][]byte {
	opened, err := s.Open()
	if err != nil || opened.Legacy {
		return s.Files
	}
	text, err := generate.Marshal(opened.Model)
	if err != nil {
		return s.Files
	}
	files := maps.Clone(s.Files)
	files[model.File] = text
	return files
}

// Open returns the model with the current settings of its channel or job.
func (s Stored) Open() (out integrationapi.Opened, err error) {
	const action = "open integration"
	out = integrationapi.Opened{Base: s.Base(), Edited: s.edited(), Legacy: s.isLegacy()}
	current := odb.BoundSpec(s.Trigger.Spec)
	switch {
	case out.Legacy && s.Trigger.Kind == "channel":
		out.Model, err = legacy.Convert(s.Files[legacy.File], current)
		out.Warnings, current = legacy.Warnings(s.Files[legacy.File], current), nil
	case out.Legacy:
		out.Model, err = legacy.Convert(s.Files[legacy.File], nil)
	case s.Files[model.File] != nil:
		out.Model, err = generate.Parse(s.Files[model.File])
	default:
		return out, odb.Errorf(odb.NotFound, action, s.Name, "no package of this name has an %s; list integrations with signalbox integrations", model.File)
	}
	if err != nil {
		return out, odb.Errorf(odb.Invalid, action, s.Name, "%w", err)
	}
	m := &out.Model
	if m.Name != s.Name { // the package was deployed under another name
		m.Service, m.Name = generate.ServiceName(*m), s.Name
	}
	s.openQueues(m)
	var spec object
	switch {
	case s.Trigger.Kind == "":
		out.Warnings = []string{"the integration has no channel or job with its name; saving creates one"}
	case json.Unmarshal(current, &spec) != nil:
	case s.Trigger.Kind == "job":
		m.Source.Channel = nil
		m.Source.Job = generate.OwnSettings(*m, spec)
	default:
		m.Source.Channel, m.Source.Job = spec, nil
		m.Source.Channel = generate.OwnSettings(*m, spec)
	}
	return out, nil
}
