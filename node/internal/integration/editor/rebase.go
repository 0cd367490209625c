package editor

import (
	"encoding/json"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/integration/threeway"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

// Rebase carries the changes of a draft onto the stored version.
func (s Stored) Rebase(in integrationapi.RebaseRequest) (integrationapi.Rebased, error) {
	opened, err := s.Open()
	if err != nil {
		return integrationapi.Rebased{}, err
	}
	var origin *threeway.Version
	if in.Original != nil {
		origin = &threeway.Version{Model: *in.Original}
	}
	merged, conflicts, err := threeway.Merge(origin, threeway.Version{Model: in.Model}, threeway.Version{Model: opened.Model}, in.Answers)
	return integrationapi.Rebased{Model: merged.Model, Opened: &opened, Conflicts: conflicts}, err
}

// DeletedDefinitions returns the connections and credentials of an earlier configuration that a model uses and that no
// longer exist. Their secrets remain encrypted.
func DeletedDefinitions(earlier, now *odb.Snapshot, m model.Model) []integrationapi.NewDefinition {
	var deleted []integrationapi.NewDefinition
	for def := range earlier.All() {
		if _, exists := now.Get(def.Kind, def.Name); exists || def.Kind != "outgoing" && def.Kind != "security" {
			continue
		}
		var spec object
		if json.Unmarshal(def.Public().Spec, &spec) == nil {
			deleted = append(deleted, integrationapi.NewDefinition{Kind: def.Kind, Name: def.Name, Spec: spec})
		}
	}
	return usedDefinitions(m, deleted)
}
