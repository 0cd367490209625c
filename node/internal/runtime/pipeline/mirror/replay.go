package mirror

import (
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
)

// withoutEffects returns the run for an unchanged record, for which a script must not call other systems.
func withoutEffects(run *pipeline.Run) *pipeline.Run {
	isolated := *run
	isolated.Isolated = true
	return &isolated
}

// replayableSteps returns the steps after changed up to the first one that may have an effect, and whether those are all.
func replayableSteps(in *pipeline.Integration) (steps []pipeline.Step, complete bool) {
	later := in.Steps[in.ChangedAt()+1:]
	if end := slices.IndexFunc(later, func(s pipeline.Step) bool { return s.Replay == "" }); end >= 0 {
		return later[:end], false
	}
	return later, true
}

// stepsToReplay returns the later steps that unchanged records must pass, so that the mirror knows which rows they should
// have: all for a table that needs them, or else up to the last that skips.
func stepsToReplay(in *pipeline.Integration, tables []*table) []pipeline.Step {
	if in.ChangedAt() < 0 {
		return nil
	}
	steps, _ := replayableSteps(in)
	if slices.ContainsFunc(tables, func(t *table) bool { return t.rewritable && !t.target.MapsUnchanged }) {
		return steps
	}
	for len(steps) > 0 && !steps[len(steps)-1].Skips {
		steps = steps[:len(steps)-1]
	}
	return steps
}

// stepsOfKeys returns the steps without effects that the keys of the tables may need.
func stepsOfKeys(in *pipeline.Integration, tables []*table) []pipeline.Step {
	needed := 0
	for _, t := range tables {
		needed = max(needed, t.Steps)
	}
	return filter(in.Steps[:min(needed, len(in.Steps))], func(s pipeline.Step) bool { return s.Replay != "" })
}

// isComparable reports whether the values of all records that write a row of a table can be compared.
func isComparable(target *pipeline.Target) bool { return target.Late == nil && !target.Otherwise }

// isRewritable reports whether unchanged records can be mapped for a table, so that it can be rewritten without the other
// targets.
func isRewritable(in *pipeline.Integration, target *pipeline.Target) bool {
	isStreamed := slices.ContainsFunc(in.Steps, func(s pipeline.Step) bool { return s.Group != nil && s.Group.Streamed })
	_, complete := replayableSteps(in)
	return isComparable(target) && (target.MapsUnchanged || complete && !isStreamed)
}

// replay runs steps for records of one attempt that have not passed them. It does not alter the items.
type replay struct {
	memory     pipeline.MemoryLimit
	transforms []*pipeline.Transform
	metaOf     func(*pipeline.Item) *pipeline.Meta
}

func newReplay(run *pipeline.Run, steps []pipeline.Step, metaOf func(*pipeline.Item) *pipeline.Meta) (*replay, error) {
	r, isolated := &replay{memory: run.Memory, metaOf: metaOf}, withoutEffects(run)
	for _, step := range steps {
		own := isolated
		if step.Replay == pipeline.Reads {
			own = run
		}
		transform, err := step.Start(own, nil)
		if err != nil {
			return nil, err
		}
		r.transforms = append(r.transforms, transform)
	}
	return r, nil
}

// run returns the records after the steps, and the items that one of them skips. A rejected item is in neither.
func (r *replay) run(items []*pipeline.Item) (records map[*pipeline.Item]any, excluded map[*pipeline.Item]bool, err error) {
	records, excluded = make(map[*pipeline.Item]any, len(items)), map[*pipeline.Item]bool{}
	for _, item := range items {
		records[item] = item.Record
	}
	for _, transform := range r.transforms {
		if err := r.announce(transform, items, records); err != nil {
			return nil, nil, err
		}
		passed, budget := make([]*pipeline.Item, 0, len(items)), r.memory.Batch()
		for _, item := range items {
			next, err := transform.Apply(records[item], r.metaOf(item))
			if err == nil {
				err = budget.Add(next)
			}
			switch {
			case reject.Is(err):
				delete(records, item)
			case err != nil:
				return nil, nil, err
			case next == nil:
				delete(records, item)
				excluded[item] = true
			default:
				records[item], passed = next, append(passed, item)
			}
		}
		items = passed
	}
	return records, excluded, nil
}

func (r *replay) announce(transform *pipeline.Transform, items []*pipeline.Item, records map[*pipeline.Item]any) error {
	if transform.Announce == nil {
		return nil
	}
	for _, item := range items {
		if err := transform.Announce(records[item], r.metaOf(item)); err != nil {
			return err
		}
	}
	return nil
}
