// Package pages is the source that reads the records of a request that returns JSON, from all its pages.
package pages

import (
	"signalbox.internal/node/internal/payload/verdict"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/response"
	"signalbox.internal/node/internal/runtime/pipeline/source/position"
	"signalbox.internal/node/internal/runtime/pipeline/source/prefetch"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// New returns the source.
func New(options Options) pipeline.Source {
	return pipeline.Source{Read: func(run *pipeline.Run, _ any) (pipeline.Batches, error) {
		lists, err := options.lists(run)
		if err != nil {
			return nil, err
		}
		return prefetch.Read(run, lists, options.Notations)
	}}
}

func (o *Options) lists(run *pipeline.Run) (prefetch.Lists, error) {
	if o.Paging == nil {
		return o.onlyList(run)
	}
	request, err := o.request(run, run.Meta)
	if err != nil {
		return nil, err
	}
	p := newPager(run, o, request)
	if tracker := position.Of(run.Call); tracker != nil && run.Durable {
		p.watchShifts(tracker)
	}
	return p.all, nil
}

func (o *Options) onlyList(run *pipeline.Run) (prefetch.Lists, error) {
	read := func(meta *pipeline.Meta) ([]any, error) {
		request, err := o.request(run, meta)
		if err != nil {
			return nil, err
		}
		return response.Repeating(run, o.Connection, func() ([]any, error) { return o.onlyPage(run, request) })
	}
	tracker := position.Of(run.Call)
	records, err := read(run.Meta)
	if err == nil {
		err = tracker.CheckLimit(records, read)
	}
	return func(yield func([]any, error) bool) {
		if yield(records, nil) {
			tracker.Following(records, read)(yield)
		}
	}, err
}

func (o *Options) request(run *pipeline.Run, meta *pipeline.Meta) (_ *value.Object, err error) {
	var values *value.Object
	if o.Params != nil {
		if values, err = o.Params(run, meta); err != nil {
			return nil, err
		}
	}
	params, query := response.SplitParams(o.Path, values)
	return response.WithBody(value.Of("path", o.Path, "params", params, "query", query), values), nil
}

func (o *Options) get() response.GetOptions {
	return response.GetOptions{Connection: o.Connection, Path: o.Path, Records: o.Records, AllowPartial: o.AllowPartial, Parent: o.Parent}
}

func (o *Options) onlyPage(run *pipeline.Run, request *value.Object) ([]any, error) {
	r, err := response.Read(run, o.Connection, request)
	if err != nil {
		return nil, err
	}
	expected := verdict.Expectation{Role: verdict.Source, Mirror: run.Mirrors}
	records, v, err := response.ReadRecords(run, o.get(), r, response.BodyOf(o.get(), r), expected)
	if err == nil {
		run.NoteDoubt(v.Doubt)
	}
	return records, err
}
