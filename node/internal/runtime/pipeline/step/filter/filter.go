// Package filter is the step that skips the records which do not meet a condition.
package filter

import "signalbox.internal/node/internal/runtime/pipeline"

// Options are the settings of the step.
type Options struct {
	Test pipeline.Func[bool] `json:"-"` // false skips the record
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
