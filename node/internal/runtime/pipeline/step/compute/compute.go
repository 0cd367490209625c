// Package compute is the step that adds a field to the record, or to each element of one of its lists.
package compute

import (
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/field"
	"signalbox.internal/node/internal/runtime/pipeline/step"
)

// Options are the settings of the step.
type Options = step.Added

// Compile returns the step for its settings in integration.yaml.
func Compile(c step.Compiler, settings model.Value) pipeline.Step { return New(c.Add("", settings)) }

// New returns the step.
func New(options Options) pipeline.Step {
	start := func(run *pipeline.Run, _ pipeline.LookupLog) (*pipeline.Transform, error) {
		return &pipeline.Transform{Apply: func(record any, meta *pipeline.Meta) (any, error) {
			if len(options.Each) == 0 {
				v, err := options.Value(run, record, meta, record)
				if err != nil {
					return nil, err
				}
				return field.WithField(record, options.Name, v), nil
			}
			compute := field.Within(run, func(item any) (any, error) { return options.Value(run, record, meta, item) })
			return field.AddField(record, options.Each, options.Name, compute)
		}}, nil
	}
	return pipeline.Step{Start: start, Replay: pipeline.Computes}
}
