package definitions

import (
	"encoding/json"
	"fmt"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/importer"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/odb"
)

// servicesInTests warns about the test files that also define services.
func (p *project) servicesInTests() (warnings []api.BuildMessage) {
	for _, name := range (engine.Source{Files: p.found.Files}).PythonTests() {
		if engine.HasZatoService(p.found.Files[name]) {
			m := api.BuildMessage{
				Package: p.checked.Package, File: p.found.Path(name),
				Text: "the services of this file are not deployed, because it is a test file; to deploy them, move them to a file that is not named test_*.py or *_test.py",
			}
			m.Code = engine.MessageNotDeployed // a category; in a literal, the reference would list it as an error code
			warnings = append(warnings, m)
		}
	}
	return warnings
}

// missingTargets warns where the code names a service or a topic that is unavailable after the import.
func (p *project) missingTargets(documents []odb.Document, current []odb.Definition) (warnings []api.BuildMessage) {
	services, topics := map[string]bool{}, map[string]bool{}
	topicKey := func(name string) string { return strings.ToLower(importer.CleanName(name)) }
	add := func(kind, name string, raw json.RawMessage) {
		var spec struct {
			Package            string
			Topic              struct{ Name string }
			Topics, Subscribed []string
		}
		_ = json.Unmarshal(raw, &spec) // other kinds have fields with these names and other types
		switch kind {
		case "service":
			services[name] = spec.Package != p.checked.Package
		case "channel", "pubsub":
			for _, topic := range append(append(spec.Topics, spec.Subscribed...), spec.Topic.Name) {
				topics[topicKey(topic)] = true
			}
		}
	}
	for _, d := range current {
		add(d.Kind, d.Name, d.Spec)
	}
	for _, d := range documents {
		add(d.Kind, d.Name, d.Spec)
	}
	for _, s := range p.checked.Services {
		services[s.Name], topics[topicKey(s.Name)] = true, true
	}
	seen := map[position]bool{} // services can share code
	for _, s := range p.checked.Services {
		for _, use := range s.Calls {
			at, m := position{use.File, use.Line, use.Column}, api.BuildMessage{Package: p.checked.Package, File: use.File, Line: use.Line, Column: use.Column}
			switch {
			case use.Name == "" || seen[at] || services[use.Name]:
				continue
			case use.Kind == "service":
				m.Text = fmt.Sprintf("the service %q does not exist; deploy it or correct the name", use.Name)
			case use.Kind == "topic" && !topics[topicKey(use.Name)]:
				m.Text = fmt.Sprintf("the topic %q has no subscription, so publishing to it fails; add a subscription or correct the name", use.Name)
			default:
				continue
			}
			seen[at], warnings = true, append(warnings, p.located(m))
		}
	}
	return warnings
}
