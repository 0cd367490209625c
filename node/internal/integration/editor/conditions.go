package editor

import (
	"maps"
	"slices"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/integration/propose"
	"signalbox.internal/node/wire/integrationapi"
)

// conditionsOf proposes the settings of a condition on each field that is text. data is nil without a sample.
func conditionsOf(stages []model.Stage, data *integrationapi.PreviewData, format string) map[string]model.Condition {
	found := map[string]model.Condition{}
	if data != nil {
		// An earlier stage has more records, so it overrides the later ones.
		for _, stage := range slices.Backward(append([]integrationapi.PreviewStage{data.Source}, data.Steps...)) {
			maps.Copy(found, propose.Conditions(stage.Records, format))
		}
	}
	proposals := map[string]model.Condition{}
	for _, stage := range stages {
		for _, f := range stage.Fields {
			if c := propose.ConditionOn(found, f); c.Type != "" {
				proposals[f.Path] = c
			}
		}
	}
	return proposals
}
