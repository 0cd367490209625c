package loop

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
)

// sendRecords delivers a batch to a target that takes one result at a time.
func (d *delivery) sendRecords(items []*pipeline.Item, o *outlet) error {
	if o.Replies {
		return d.prepareReply(items, o)
	}
	if o.Response != nil {
		if err := d.late.load(o, items); err != nil {
			return err
		}
	}
	for i := 0; i < len(items) && !d.stopped; i++ {
		item := items[i]
		if err := d.sendRecord(item, o, len(items) > 1 || len(d.ordered) > 1); err != nil {
			return err
		}
		if item.Problem != nil || item.Incomplete != nil || item.Listed {
			continue
		}
		d.writeLog.addSent(o, item)
		if d.endsAt(item, o) {
			d.onSent(item)
		}
	}
	return nil
}

// endsAt reports whether an item has results for a target, and for no later one except the tables that mark its row.
func (d *delivery) endsAt(item *pipeline.Item, o *outlet) bool {
	later := d.ordered[slices.Index(d.ordered, o)+1:]
	isDue := func(other *outlet) bool {
		return len(item.Results[other.index]) > 0 && !slices.Contains(d.marking, other)
	}
	return len(item.ResultsOf(o.index)) > 0 && !slices.ContainsFunc(later, isDue)
}

// sendRecord sends the results of an item. A run that has other deliveries stores its progress anyway, so it can afford
// a write before the first.
func (d *delivery) sendRecord(item *pipeline.Item, o *outlet, hasOthers bool) error {
	own := []*pipeline.Item{item}
	pending := dueFor(o, own)
	for i, id := range pending.resultIDs {
		key, remembered, err := d.prepareRequest(item, o, id, hasOthers || len(pending.resultIDs) > 1)
		if err != nil {
			return err
		}
		response, err := o.send(pending.results[i], key, remembered)
		if err != nil {
			return d.failRequest(item, o, map[string]string{o.placeOf(item, id): key}, err)
		}
		if o.Response != nil {
			d.late.add(item, o, id, response)
		}
		o.received[id] = true
		if err := d.reopened.advance(o, own); err != nil {
			return err
		}
		var finished []string
		if i == len(pending.results)-1 {
			finished = pending.ids
		}
		d.once = true
		d.progress.mark(o.identity, finished, []string{id}, d.resentInput())
	}
	return nil
}

// prepareRequest stores what must precede a request, and returns the other arguments of [pipeline.Send].
func (d *delivery) prepareRequest(item *pipeline.Item, o *outlet, id string, hasOthers bool) (key, remembered string, err error) {
	if o.send == nil {
		if o.send, err = o.Writer.Request.Start(d.run); err != nil {
			return "", "", err
		}
	}
	if key, err = d.requestKey(item, o, id); err != nil {
		return "", "", err
	}
	if hasOthers && !o.HasKey() {
		if err := d.progress.record(); err != nil {
			return "", "", err
		}
	}
	if err := d.progress.flush(); err != nil || !d.remembers {
		return key, "", err
	}
	if remembered, err = d.run.Store.Sending(item.Claims); remembered != "" {
		remembered += "/" + strconv.Itoa(slices.Index(o.resultIDsOf(item), id))
	}
	return key, remembered, err
}

// requestKey returns an idempotency key. An incomplete mail retains its own even if a correction changes it, so that no
// recipient gets it twice.
func (d *delivery) requestKey(item *pipeline.Item, o *outlet, id string) (string, error) {
	if key, err := d.reopened.requestKey(item, o, id); err != nil || key != "" {
		return key, err
	}
	if d.resend == nil {
		return d.keyOf(id), nil
	}
	earlier := d.resend.state.Requests
	return cmp.Or(earlier[id], earlier[o.placeOf(item, id)], d.keyOf(id)), nil
}

// failRequest rejects an item for the error of a request, or returns that if it is no rejection. keys has the request's
// idempotency key by its place.
func (d *delivery) failRequest(item *pipeline.Item, o *outlet, keys map[string]string, cause error) error {
	// A resend has only this record, so its IDs do not count the equal requests of others.
	alone, err := o.idsAlone(d.run, o.identity, item)
	if err != nil {
		return err
	}
	item.Requests = merged(item.Requests, nil)
	for j, id := range o.resultIDsOf(item) {
		item.Requests[alone[j]] = d.keyOf(id)
	}
	reason := reject.As(cause)
	isUnconfirmed := reject.IsKind(cause, reject.Unconfirmed)
	if isUnconfirmed || pipeline.Details(cause).Get("sent") == true {
		d.writeLog.addUnconfirmed(o, []*pipeline.Item{item})
	}
	switch {
	case reason == nil:
		return cause
	case reason.Kind == reject.Incomplete:
		d.rejectIncomplete(item, o, reason, keys)
		return nil
	case isUnconfirmed:
		item.Unconfirmed = true
		d.progress.any = true // it needs an entry, even if no record is valid
	}
	d.reject(item, o, reason)
	return nil
}

// rejectIncomplete lets a row that can be marked pass the later targets first. Otherwise every later run would mail it again.
func (d *delivery) rejectIncomplete(item *pipeline.Item, o *outlet, reason *reject.Error, keys map[string]string) {
	d.progress.any = true
	item.Requests = merged(item.Requests, keys)
	if d.resend != nil {
		d.resend.state.Requests = merged(d.resend.state.Requests, keys)
	}
	if d.strict || len(d.marking) == 0 || item.Incomplete != nil {
		d.reject(item, o, reason)
		return
	}
	item.Incomplete = &pipeline.IncompleteTarget{Target: o.Name, Problem: d.run.Describe(reason, targetStage(o.Name), item.Line)}
}

// merged returns a new map with the entries of both, of which those of changes prevail.
func merged[V any](base, changes map[string]V) map[string]V {
	all := make(map[string]V, len(base)+len(changes))
	maps.Copy(all, base)
	maps.Copy(all, changes)
	return all
}
