package loop

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/identify"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/step/changed"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// originOf identifies what the step changed can distinguish besides a record's own values. It is empty for a job.
func originOf(run *pipeline.Run, in *pipeline.Integration) string {
	at := in.ChangedAt()
	if at < 0 || run.IsJob {
		return ""
	}
	var named any = false
	if in.Steps[at].Changed.UsesMeta {
		named = mapped([]string{"file", "folder", "subject"}, run.Meta.Get)
	}
	parts := mapped([]string{"topic", "key", "sender", "params", "query"}, run.Meta.Get)
	return identify.Hash(value.JSON(append(parts, named)))[:16]
}

// entry is the rejection of a record, while this run delivers it. Its IDs and keys are those that a resend would use.
type entry struct {
	item    *pipeline.Item
	run     string            // the ID of the one that would resend it
	targets []*store.Identity // by the index of the target, followed by those of removed targets
	state   store.ResendState
}

// reopened continues the delivery of the records that earlier runs have rejected, so that each has one entry and one
// delivery. A nil one has no entries.
type reopened struct {
	run        *pipeline.Run
	in         *pipeline.Integration
	progress   *progress
	comparison *changed.Comparison
	// deliversOnce means that each record is meant to be delivered in only one run. Otherwise every run delivers all
	// that it reads.
	deliversOnce bool
	entries      map[string]*entry
	// waiting has the IDs of the entries whose records have passed all targets, but wait for the end of the run.
	waiting []string
}

func newReopened(run *pipeline.Run, in *pipeline.Integration, p *progress, comparison *changed.Comparison) *reopened {
	marks := in.AnyTarget(func(t *pipeline.Target) bool { return in.MayMark(t, run) })
	return &reopened{run: run, in: in, progress: p, comparison: comparison, deliversOnce: in.ChangedAt() >= 0 || marks, entries: map[string]*entry{}}
}

func (r *reopened) entryOf(item *pipeline.Item) *entry {
	if r == nil {
		return nil
	}
	return r.entries[item.ID]
}

// restore claims the rejections of a batch's records, and skips what the targets have received of them.
func (r *reopened) restore(all []*pipeline.Item, outlets []*outlet) error {
	items := filtered(all, func(item *pipeline.Item) bool { return !item.Listed && (item.Problem != nil || item.Results != nil) })
	if len(items) == 0 {
		return nil
	}
	found, err := r.run.Store.Reopen(mapped(items, func(item *pipeline.Item) string { return item.ID }), originOf(r.run, r.in))
	if err != nil {
		return err
	}
	var superseded []string
	for _, one := range found {
		if !one.Busy && len(one.Entries) == 0 {
			continue
		}
		item := items[one.Index]
		r.progress.any = true // the record has an entry, so the run does not fail as a whole
		item.Listed = one.Busy
		if one.Busy {
			continue
		}
		isSuperseded, err := r.open(item, one.Entries, outlets)
		if err != nil {
			return err
		}
		if isSuperseded {
			superseded = append(superseded, item.ID)
		}
	}
	if len(superseded) == 0 {
		return nil
	}
	// They end before any delivery, so that a later attempt cannot use them. This run now accounts for their records.
	return r.progress.commit(store.Commit{Resolved: superseded})
}

// open adds the entry of an item, unless that is superseded. If only the operator can decide what the targets receive,
// the item stays listed.
func (r *reopened) open(item *pipeline.Item, stored []store.OpenEntry, outlets []*outlet) (isSuperseded bool, err error) {
	input, err := r.run.Digest(item.Source)
	if err != nil {
		return false, err
	}
	identities, ok := r.identitiesOf(stored, input, outlets)
	item.Listed = !ok
	if !ok {
		return false, nil
	}
	if isSuperseded, err := r.isSuperseded(item, stored); err != nil || isSuperseded {
		return isSuperseded, err
	}
	e := &entry{item: item, run: stored[0].Run, targets: identities[0], state: *stored[0].State}
	e.state.Input, e.state.Receipts, e.state.Requests = input, merged(e.state.Receipts, nil), merged(e.state.Requests, nil)
	for _, o := range outlets {
		if item.Results != nil && item.IsDelivered(o.Name) { // by an earlier attempt
			if err := r.addReceipt(e, item, o, nil); err != nil {
				return false, err
			}
		}
		for i := range stored {
			if err := r.skipReceived(e, o, &stored[i], identities[i][o.index]); err != nil {
				return false, err
			}
		}
	}
	r.entries[item.ID] = e
	return false, nil
}

// identitiesOf returns those of the targets for each rejection, or false if the operator must decide.
func (r *reopened) identitiesOf(stored []store.OpenEntry, input string, outlets []*outlet) (all [][]*store.Identity, ok bool) {
	mustNotRepeat := r.deliversOnce && !allHaveKeys(outlets)
	for i := range stored {
		one := &stored[i]
		if one.State.Leftovers != nil || one.State.Unconfirmed || one.Restored && mustNotRepeat {
			return nil, false
		}
		earlier := one.Targets
		if earlier == nil {
			earlier = one.State.Targets
		}
		identities, err := identifyTargets(r.in.Targets, earlier)
		if reject.Is(err) {
			return nil, false
		}
		hasCorrection := func(identity *store.Identity) bool { return cmp.Or(identity.Input, input) != input }
		if slices.ContainsFunc(identities, hasCorrection) || slices.ContainsFunc(outlets, func(o *outlet) bool { return needsResend(one, o, identities[o.index]) }) {
			return nil, false
		}
		all = append(all, identities)
	}
	return all, true
}

// resentMarks returns what the resends of a rejection have marked for a target.
func resentMarks(stored *store.OpenEntry, identity *store.Identity, scope string) (ids []string) {
	for _, one := range scopesOf(identity, scope) {
		ids = append(ids, stored.Marks[one]...)
	}
	return ids
}

// needsResend is true where only a resend has the responses of earlier resends, or knows which results of a late target
// it can skip.
func needsResend(stored *store.OpenEntry, o *outlet, identity *store.Identity) bool {
	if o.Response == nil && o.Late == nil {
		return false
	}
	receipt, hasReceipt := stored.State.Receipts[identity.ID]
	return len(resentMarks(stored, identity, resultScope(identity))) > 0 || hasReceipt && !receipt.Complete && o.Late != nil
}

// isSuperseded reports whether the targets that have accepted a record may have received other values for its key since.
func (r *reopened) isSuperseded(item *pipeline.Item, stored []store.OpenEntry) (bool, error) {
	isPartlyDelivered := func(one store.OpenEntry) bool { return len(one.State.Receipts)+len(one.Marks) > 0 }
	if r.comparison == nil || !slices.ContainsFunc(stored, isPartlyDelivered) {
		return false, nil
	}
	// A resend that was held back has also passed the step, so the last values alone do not prove it.
	if hasNewValues := r.comparison.HasNewValues(item); hasNewValues || item.ChangedKey == nil {
		return hasNewValues, nil
	}
	keys := store.TableKeys{Table: changedTable, Keys: []string{value.JSON(item.ChangedKey)}}
	outdated, err := r.run.Store.Outdated(keys, stored[len(stored)-1].Read)
	return len(outdated.Indexes) > 0, err
}

func (r *reopened) skipReceived(e *entry, o *outlet, stored *store.OpenEntry, identity *store.Identity) error {
	item, ownID := e.item, e.targets[o.index].ID
	if stored.Uncommitted && r.run.InQueryTransaction(o.Connection()) {
		delete(e.state.Receipts, ownID) // it was rolled back
		return nil
	}
	receipt, hasReceipt := stored.State.Receipts[identity.ID]
	responses := stored.State.Responses[identity.ID]
	if hasReceipt && !e.state.Receipts[ownID].Complete {
		e.state.Receipts[ownID] = receipt
		e.setResponses(ownID, responses)
	}
	complete := receipt.Complete || len(resentMarks(stored, identity, recordScope(identity))) > 0
	known := slices.Concat(receipt.IDs, resentMarks(stored, identity, resultScope(identity)))
	// Writing a key again is harmless, and a file of every run must be complete.
	isRepeated := item.Problem == nil && (o.keyOf != nil || o.Writer.Run != nil && !r.deliversOnce)
	if !complete && len(known) == 0 || isRepeated {
		return nil
	}
	received, err := r.receivedOf(item, o, identity, known)
	if err != nil {
		return err
	}
	hasAll := complete && (r.deliversOnce || o.Late != nil || !slices.Contains(received, false))
	if hasAll && !item.IsDelivered(o.Name) {
		item.Delivered = append(item.Delivered, o.Name)
	}
	for i, id := range o.resultIDsOf(item) {
		if !hasAll && !received[i] {
			continue
		}
		o.received[id] = true
		if i < len(responses) && responses[i] != nil {
			setResponse(item, o, i, &store.Response{ID: id, Text: responses[i].Text})
		}
	}
	return nil
}

// receivedOf reports for each result of an item whether its ID is among the known ones.
func (r *reopened) receivedOf(item *pipeline.Item, o *outlet, identity *store.Identity, known []string) ([]bool, error) {
	alone := func(values ...any) ([]string, error) { return r.run.IdentifyAlone(resultScope(identity), values...) }
	former, err := formerIDs(o, identity, item.ResultsOf(o.index), alone)
	if err != nil {
		return nil, err
	}
	ids, err := o.idsAlone(r.run, identity, item)
	slices.Sort(known)
	received := make([]bool, len(ids))
	for i, id := range ids {
		_, isKnown := slices.BinarySearch(known, id)
		_, wasKnown := slices.BinarySearch(known, cmp.Or(former[i], id))
		received[i] = isKnown || wasKnown
	}
	return received, err
}

// requestKey returns the idempotency key of a request if its record has an entry, and otherwise "".
func (r *reopened) requestKey(item *pipeline.Item, o *outlet, id string) (string, error) {
	e := r.entryOf(item)
	if e == nil {
		return "", nil
	}
	identity := e.targets[o.index]
	ids, err := o.idsAlone(r.run, identity, item)
	if err != nil {
		return "", err
	}
	i, requests := slices.Index(o.resultIDsOf(item), id), e.state.Requests
	return cmp.Or(requests[ids[i]], requests[place(identity, i, len(ids))], idempotencyKey(r.in.Name+" "+e.run, ids[i])), nil
}

// advanceAll stores that a target has delivered a file of the whole run.
func (r *reopened) advanceAll(o *outlet) error {
	if r == nil {
		return nil
	}
	return r.advance(o, mapped(slices.Sorted(maps.Keys(r.entries)), func(id string) *pipeline.Item { return r.entries[id].item }))
}

// advance stores that a target has accepted results of some items.
func (r *reopened) advance(o *outlet, items []*pipeline.Item) error {
	for _, item := range items {
		e := r.entryOf(item)
		if e == nil || item.Problem != nil || len(item.ResultsOf(o.index)) == 0 {
			continue
		}
		var received []bool
		if o.Writer.Request != nil {
			received = o.receivedOf(item)
		}
		if err := r.addReceipt(e, item, o, received); err != nil {
			return err
		}
		delivered := []string{}
		for i, t := range r.in.Targets {
			if e.state.Receipts[e.targets[i].ID].Complete {
				delivered = append(delivered, t.Name)
			}
		}
		pending := &r.progress.pending
		pending.Advanced = slices.DeleteFunc(pending.Advanced, func(other store.Rejection) bool { return other.ID == item.ID })
		pending.Advanced = append(pending.Advanced, store.Rejection{ID: item.ID, Delivered: delivered, State: e.currentState()})
	}
	return nil
}

// reject returns what all runs have delivered of a rejected item if its record has an entry, and otherwise nil.
func (r *reopened) reject(item *pipeline.Item, outlets []*outlet) (*store.ResendState, error) {
	e := r.entryOf(item)
	if e == nil {
		return nil, nil
	}
	delete(r.entries, item.ID)
	for _, o := range outlets {
		identity := e.targets[o.index]
		// A table in the query's transaction has no receipt yet.
		if item.Results != nil && item.IsDelivered(o.Name) && !e.state.Receipts[identity.ID].Complete {
			if err := r.addReceipt(e, item, o, nil); err != nil {
				return nil, err
			}
		}
		for name, key := range item.Requests {
			if rest, ok := strings.CutPrefix(name, o.identity.ID+"/"); ok {
				e.state.Requests[identity.ID+"/"+rest] = key
			}
		}
	}
	all := e.currentState()
	state := &store.ResendState{Targets: all.Targets, Receipts: all.Receipts, Requests: all.Requests, Input: all.Input, Responses: all.Responses}
	for _, receipt := range all.Receipts {
		if !receipt.Complete { // a resend must produce the results that were partly delivered, so it retains their time
			state.Meta = all.Meta
		}
	}
	return state, nil
}

// settle resolves the entries of the items that have passed all targets.
func (r *reopened) settle(items []*pipeline.Item) {
	if r == nil || len(r.entries) == 0 {
		return
	}
	for _, item := range items {
		if r.entries[item.ID] != nil && item.Problem == nil && !item.Listed {
			r.waiting = append(r.waiting, item.ID)
		}
	}
	if r.run.Transactions == nil && !r.in.AnyTarget(func(t *pipeline.Target) bool { return t.Writer.Run != nil }) {
		r.resolve()
	}
}

// resolve follows once the files of the whole run are delivered, and the query is committed.
func (r *reopened) resolve() {
	if r == nil {
		return
	}
	for _, id := range r.waiting {
		delete(r.entries, id)
	}
	r.progress.pending.Resolved, r.waiting = append(r.progress.pending.Resolved, r.waiting...), nil
}

// addReceipt notes what a target has of an item. Without received, it has all results.
func (r *reopened) addReceipt(e *entry, item *pipeline.Item, o *outlet, received []bool) error {
	identity := e.targets[o.index]
	ids, err := o.idsAlone(r.run, identity, item)
	if err != nil {
		return err
	}
	if responses := item.Responses[o.index]; responses != nil {
		e.setResponses(identity.ID, withIDs(responses, ids))
	}
	e.state.Receipts[identity.ID], err = receiptOf(r.run, item, o, ids, received)
	return err
}

func (e *entry) setResponses(target string, responses []*store.Response) {
	if responses != nil {
		e.state.Responses = merged(e.state.Responses, map[string][]*store.Response{target: responses})
	}
}

func (e *entry) currentState() *store.ResendState {
	state := e.state
	state.Targets = mapped(e.targets, func(identity *store.Identity) *store.Identity {
		stored := withUse(identity, state.Receipts)
		stored.Input, stored.Added, stored.State = "", 0, nil // the progress of the resends has these
		return stored
	})
	return &state
}
