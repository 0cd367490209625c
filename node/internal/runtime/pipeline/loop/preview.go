package loop

import (
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/repeated"
	"signalbox.internal/node/internal/runtime/pipeline/source/position"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Limits of a preview.
const (
	maxPreviewed     = 1000
	maxShown         = 100
	maxRepeatedLines = 10
)

// Preview returns what each step and target would get for some records, and writes nothing. It is meant for tests. meta
// may be nil.
func Preview(env pipeline.Environment, in *pipeline.Integration, records []any, meta *value.Object) (any, error) {
	fields := value.Of("run", "preview", "time", "2027-03-01T12:00:00Z").Merge(meta)
	run := &pipeline.Run{Call: pipeline.NewCall(env), Preview: true, Meta: pipeline.MetaOf(fields)}
	if err := position.Start(run, in.Position, store.StartedPosition{}); err != nil {
		return nil, err
	}
	return previewOf(run, in, only(&pipeline.Batch{Records: records}))
}

// shown is the data after one part of an integration.
type shown struct {
	count   int
	records []any

	all   []any // the results, if the target renders them
	files []any
}

// add counts a record, and reports whether it is among those that are shown.
func (s *shown) add() bool {
	s.count++
	return s.count <= maxShown
}

func (s shown) value() any {
	stage := value.Of("count", s.count, "records", s.records)
	if s.files != nil {
		return stage.With("files", s.files)
	}
	return stage
}

// preview runs an integration up to its writers.
type preview struct {
	*mapper
	repeatedKeys   *repeated.Keys
	counts         store.Counts
	waiting        int // the rejected records that would wait for an approval
	source         shown
	steps, results []shown
	rejected       []any
	repeatedLines  []any
	isTruncated    bool
}

func previewOf(run *pipeline.Run, in *pipeline.Integration, batches pipeline.Batches) (any, error) {
	m, err := newMapper(run, in, nil)
	if err != nil {
		return nil, err
	}
	p := &preview{mapper: m, repeatedKeys: repeated.New(run, in.Targets), steps: make([]shown, len(in.Steps)), results: make([]shown, len(in.Targets))}
	m.observe = func(step int, record any) {
		if s := &p.steps[step]; s.add() {
			s.records = append(s.records, record)
		}
	}
	for batch, err := range batches {
		if err == nil {
			err = p.add(*batch)
		}
		if err != nil {
			return nil, err
		}
		if p.isTruncated {
			break
		}
	}
	if err := p.addUnmatchedRows(); err != nil {
		return nil, err
	}
	if err := m.eachGroup(p.settle); err != nil {
		return nil, err
	}
	for i := range p.results {
		if s := &p.results[i]; s.all != nil {
			if s.files, err = in.Targets[i].Writer.Intent.Render(run, s.all); err != nil {
				return nil, run.Failing(err)
			}
		}
	}
	return p.value(), nil
}

func (p *preview) add(batch pipeline.Batch) error {
	if room := maxPreviewed - p.source.count; len(batch.Records) > room {
		batch.Records, batch.Skipped, p.isTruncated = batch.Records[:room], 0, true
	}
	items, err := p.itemsOf(&batch, batch.Changed)
	// Without steps and targets, the caller analyzes the sample, and needs all of it.
	for _, item := range items {
		if p.source.add() || len(p.steps)+len(p.results) == 0 {
			p.source.records = append(p.source.records, item.Source)
		}
	}
	if err == nil && batch.Changed == nil {
		items, err = p.process(items)
	}
	if err != nil {
		return err
	}
	p.counts.Skipped += batch.Skipped
	return p.settle(items)
}

// countOutcome counts an item that no target will reject.
func countOutcome(counts *store.Counts, item *pipeline.Item) {
	switch {
	case item.Problem != nil:
		counts.Rejected += item.Size()
	case item.Results != nil:
		counts.Written += item.Size()
	default:
		counts.Skipped += item.Size()
	}
}

func (p *preview) settle(items []*pipeline.Item) error {
	repeating, err := p.repeatedKeys.Find(items, p.metaOf, "")
	if err != nil {
		return err
	}
	for _, item := range repeating {
		if p.counts.Repeated++; p.counts.Repeated <= maxRepeatedLines {
			p.repeatedLines = append(p.repeatedLines, value.Int(item.Line))
		}
	}
	for _, item := range items {
		countOutcome(&p.counts, item)
		if asks(item) {
			p.waiting += item.Size()
		}
		if item.Problem != nil && len(p.rejected) < maxShown {
			p.rejected = append(p.rejected, value.AsObject(value.From(item.Problem)).With("record", item.Source))
		}
		for i, results := range item.Results {
			if err := p.show(i, results); err != nil {
				return err
			}
		}
	}
	return nil
}

func (p *preview) show(target int, results []any) (err error) {
	s, show := &p.results[target], p.in.Targets[target].Writer.Show
	if intent := p.in.Targets[target].Writer.Intent; intent != nil && intent.Render != nil {
		s.all = append(s.all, results...)
	}
	for _, result := range results {
		if !s.add() {
			continue
		}
		if show != nil {
			if result, err = show(p.run, result); err != nil {
				return err
			}
		}
		s.records = append(s.records, result)
	}
	return nil
}

func (p *preview) value() any {
	p.counts.Read = p.counts.Written + p.counts.Skipped + p.counts.Rejected
	result := value.Of(
		"counts", countsValue(p.counts), "source", p.source.value(), "steps", mapped(p.steps, shown.value),
		"targets", mapped(p.results, shown.value), "rejected", p.rejected, "truncated", p.isTruncated,
	)
	if p.waiting > 0 {
		result = result.With(pipeline.AwaitingApproval, value.Int(p.waiting))
	}
	if p.repeatedLines == nil {
		return result
	}
	return result.With("repeated_lines", p.repeatedLines)
}
