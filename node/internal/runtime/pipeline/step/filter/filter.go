// Package filter is the step that skips the records which do not meet a condition.
package filter

import (
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/step"
)

// Options are the settings of the step.
type Options struct {
	Test pipeline.Func[bool] `json:"-"` // false skips the record
}

// Compile returns the step for its settings in integration.yaml.
func Compile(c step.Compiler, settings model.Condition) pipeline.Step {
	return New(Options{Test: c.Condition("", settings)})
}

// New returns the step.
func New(options Options) pipeline.Step {
	start := func(run *pipeline.Run, _ pipeline.LookupLog) (*pipeline.Transform, error) {
		return &pipeline.Transform{Apply: func(record any, meta *pipeline.Meta) (any, error) {
			if passes, err := options.Test(run, record, meta); err != nil || !passes {
				return nil, err
			}
			return record, nil
		}}, nil
	}
	return pipeline.Step{Start: start, Replay: pipeline.Computes, Skips: true}
}
