package loop

import (
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
)

// limitReplay limits an input that is delivered again after a change of the mapping to what it may overwrite. It does
// nothing unless the attempt is such a replay, or resends a record that one has rejected.
func limitReplay(p *progress, items []*pipeline.Item, outlets []*outlet) error {
	if resend := p.begun.Resend; !p.begun.Replay && (resend == nil || !resend.State.Replayed) {
		return nil
	}
	for _, o := range outlets {
		if err := dropUnkeyed(items, o); err != nil {
			return err
		}
	}
	for _, o := range outlets {
		if !p.begun.Replay || !o.HasKey() {
			continue
		}
		if err := dropOutdated(p, items, o); err != nil {
			return err
		}
	}
	return nil
}

// dropUnkeyed removes the results without a key, because a repetition would duplicate them.
func dropUnkeyed(items []*pipeline.Item, o *outlet) error {
	for _, item := range items {
		var kept []any
		for i := 0; o.HasKey() && i < len(item.ResultsOf(o.index)); i++ {
			key, err := keyOfResult(o.Target, item.Results[o.index][i])
			if err != nil {
				return err
			}
			if key != nil {
				kept = append(kept, item.Results[o.index][i])
			}
		}
		setResults(item, o, kept)
	}
	return nil
}

// dropOutdated removes the results whose key later input has written. Each must have a key.
func dropOutdated(p *progress, items []*pipeline.Item, o *outlet) error {
	keys, err := keysOf(o, items)
	if err != nil || len(keys.owners) == 0 {
		return err
	}
	outdated, err := p.store.Outdated(keys.TableKeys, 0)
	if err != nil || len(outdated.Indexes) == 0 {
		return err
	}
	isOutdated := make([]bool, len(keys.owners))
	for _, i := range outdated.Indexes {
		isOutdated[i] = true
	}
	for first, item := range keys.owners {
		if first > 0 && item == keys.owners[first-1] {
			continue
		}
		var kept []any
		for i, result := range item.Results[o.index] {
			if !isOutdated[first+i] {
				kept = append(kept, result)
			}
		}
		setResults(item, o, kept)
	}
	return nil
}

func setResults(item *pipeline.Item, o *outlet, results []any) {
	if item.Results == nil {
		return
	}
	item.Results = slices.Clone(item.Results)
	item.Results[o.index] = results
	if hasNoResults(item.Results) {
		item.Results = nil
	}
}
