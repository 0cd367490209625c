// Package queue stores the results of a target in a topic. A service of the same package delivers them; see
// [pipeline.Queue].
package queue

import (
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Options are what both ends of a queue know.
type Options struct {
	Name   string          `json:"name"` // of its topic and its service
	Kind   string          `json:"kind"` // of the target, such as hl7
	Writer pipeline.Writer `json:"-"`    // it must deliver one result at a time
}

// New returns a writer that stores each result in a queue. It is checked and previewed as without one.
func New(options Options) pipeline.Writer {
	inner := options.Writer
	requests := &pipeline.RequestWriter{Start: options.start}
	if inner.Request != nil {
		requests.Resource = inner.Request.Resource
	}
	intent := inner.Intent.With(value.Of("queue", true))
	if intent != nil {
		intent.Queue = options.Name
	}
	return pipeline.Writer{Request: requests, Check: options.check, CheckPreview: inner.CheckPreview, Show: inner.Show, Intent: intent}
}

func (o *Options) check(run *pipeline.Run, result any) error {
	if o.Writer.Check != nil {
		if err := o.Writer.Check(run, result); err != nil {
			return err
		}
	}
	return pipeline.CheckNoBlob(result)
}

func (o *Options) start(run *pipeline.Run) (pipeline.Send, error) {
	return func(result any, key, remembered string) (any, error) {
		message := value.Of(o.Kind, result)
		if remembered != "" {
			message = message.With("remembered", remembered)
		}
		args := value.Of("id", key, "topic", o.Name, "body", message)
		if len(run.QueuedKeys) > 0 {
			args = args.With("keys", run.QueuedKeys)
		}
		_, err := run.Do("topic.publish", args)
		return nil, run.Rejecting(err, pipeline.Unsendable)
	}, nil
}
