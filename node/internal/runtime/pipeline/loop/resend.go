package loop

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

const choiceAdvice = `; to continue, choose in the correction form or add "$targets": {choices} to the record, ` +
	"where CHOICE is skip (the target receives nothing more) or send (it also receives the new values)"

var (
	notAnObject     = reject.Reason{Code: "correction_invalid", Text: "a corrected record must be a JSON object"}
	notationChanged = reject.Reason{
		Code: "notation_changed",
		Text: "the source's notation has changed from ({former}) to ({current}); check the record's numbers and dates, then resend it again",
	}
	otherGroup = reject.Reason{
		Code: "group_changed",
		Text: "the record now belongs to another group, which would lack its other records; deliver the corrected input again, and discard this record",
	}
	contradictsDelivery = reject.Reason{
		Code: "already_delivered",
		Text: "nothing was sent, because this changes or removes data that was already delivered to {targets} and must be corrected there" + choiceAdvice,
	}
	mayRepeatLeftovers = reject.Reason{
		Code: "rows_left",
		Text: "nothing was sent, because the rejected write may have left rows in {targets}, which must be deleted there before they are sent again" + choiceAdvice,
	}
)

// resend is one attempt to resend a rejected record.
type resend struct {
	state     *store.ResendState
	record    any    // which may be corrected
	input     string // its digest
	choices   any    // the operator's $targets
	responses any    // the operator's $responses
}

// parseResend separates a resent record from the operator's choices.
func parseResend(run *pipeline.Run, input any, state *store.ResendState) (r *resend, err error) {
	r = &resend{state: state, record: input, choices: value.Get(input, "$targets"), responses: value.Get(input, "$responses")}
	if r.choices != nil || r.responses != nil {
		r.record = value.AsObject(input).Without("$targets", "$responses")
	}
	r.input, err = run.Digest(r.record)
	return r, err
}

// batch returns the records of the rejection, which have the line that it had.
func (r *resend) batch(line int) (*pipeline.Batch, error) {
	records, isGroup := value.Get(r.record, "$rows").([]any)
	if !isGroup {
		records = []any{r.record}
	}
	if len(records) == 0 || slices.ContainsFunc(records, func(record any) bool { return value.AsObject(record) == nil }) {
		return nil, notAnObject.New()
	}
	return &pipeline.Batch{Records: records, Lines: slices.Repeat([]int{max(line, 1)}, len(records))}, nil
}

// conflict returns why a resend would misread its record or replace a whole group with a part of it, or nil.
func (r *resend) conflict(notation string, groups []string) *reject.Error {
	if r.state.Notation != notation {
		return notationChanged.New("former", cmp.Or(r.state.Notation, "default"), "current", cmp.Or(notation, "default"))
	}
	if slices.ContainsFunc(groups, func(group string) bool { return group != "" && group != r.state.Group }) {
		return otherGroup.New()
	}
	return nil
}

// receiptsOf describes the deliveries of a rejected item of the current batch.
func (d *delivery) receiptsOf(item *pipeline.Item) (state *store.ResendState, err error) {
	receipts := map[string]store.Receipt{}
	for _, o := range d.tracked {
		if item.Incomplete != nil && o.Name == item.Incomplete.Target { // the node knows who has its mails
			continue
		}
		received := o.receivedOf(item)
		if item.IsDelivered(o.Name) {
			received = nil
		} else if !slices.Contains(received, true) {
			continue
		}
		// If the mapping now rejects what an earlier attempt has delivered, the results are unknown, and match nothing.
		ids := []string{""}
		if item.Results != nil {
			if ids, err = o.idsAlone(d.run, o.identity, item); err != nil {
				return nil, err
			}
		}
		receipt, err := receiptOf(d.run, item, o, ids, received)
		if err != nil {
			return nil, err
		}
		receipt.Complete = received == nil
		receipts[o.identity.ID] = receipt
	}
	if item.Requests == nil && len(receipts) == 0 {
		return &store.ResendState{}, nil
	}
	state = &store.ResendState{Receipts: receipts, Requests: item.Requests}
	state.Targets = mapped(d.tracked, func(o *outlet) *store.Identity { return withUse(o.identity, receipts) })
	state.Input, err = d.run.Digest(item.Source)
	return state, err
}

// receiptOf returns the receipt for those of the IDs that a target has received. Without received, it has all.
func receiptOf(run *pipeline.Run, item *pipeline.Item, o *outlet, ids []string, received []bool) (r store.Receipt, err error) {
	r = store.Receipt{Complete: !slices.Contains(received, false), IDs: []string{}}
	for j, id := range ids {
		if j >= len(received) || received[j] {
			r.IDs = append(r.IDs, id)
		}
	}
	if o.keyOf != nil {
		r.Values, err = digestOfResults(run, item, o)
	}
	return r, err
}

// withUse returns a copy of an identity that counts as used if it has a receipt.
func withUse(identity *store.Identity, receipts map[string]store.Receipt) *store.Identity {
	stored := *identity
	_, stored.Used = receipts[identity.ID]
	return &stored
}

// withLeftovers adds the targets with leftover rows to those that have received a record, so that the correction form
// offers their choices.
func withLeftovers(delivered []string, state *store.ResendState) []string {
	return union(delivered, slices.Sorted(maps.Keys(state.Leftovers)))
}

func setDelivered(items []*pipeline.Item, o *outlet, delivered bool) {
	for _, item := range items {
		undeliver(item, o.Name)
		if delivered {
			item.Delivered = append(item.Delivered, o.Name)
		}
	}
}

// reconcile sets what each target receives of a valid resend. It fails if one would retain outdated values or get rows
// twice without the operator's consent.
func (d *delivery) reconcile(items []*pipeline.Item) error {
	if slices.ContainsFunc(items, hasProblem) {
		return nil
	}
	var outdated, repeating []*outlet
	for _, o := range d.tracked {
		if o.Late != nil && d.late != nil {
			if err := d.late.prepareResend(o, items); err != nil {
				return err
			}
		}
		switch isConsistent, err := d.reconcileTarget(o, items); {
		case err != nil:
			return err
		case !isConsistent:
			outdated = append(outdated, o)
		case d.resend.mayRepeatRows(o, items):
			repeating = append(repeating, o)
		default:
			continue
		}
		if value.Get(d.resend.choices, o.Name) == "skip" {
			setDelivered(items, o, true)
		}
	}
	if slices.ContainsFunc(items, hasProblem) {
		return nil
	}
	return cmp.Or(d.resend.requireChoices(outdated, contradictsDelivery), d.resend.requireChoices(repeating, mayRepeatLeftovers))
}

// reconcileTarget sets what a target receives, and returns false if it has a result that the record no longer produces.
func (d *delivery) reconcileTarget(o *outlet, items []*pipeline.Item) (bool, error) {
	state := d.resend.state
	receipt := state.Receipts[o.identity.ID]
	count := len(receipt.IDs) + o.identity.Added
	if count == 0 {
		return true, nil
	}
	for _, id := range receipt.IDs {
		o.received[id] = true
	}
	isOriginal := receipt.Complete && o.identity.Input == ""
	if d.resend.input == cmp.Or(o.identity.Input, state.Input) {
		// Results can also differ because of a new mapping, a lookup or the clock. Only another route matters then.
		if isOriginal {
			setDelivered(items, o, true)
		}
		return len(o.resultIDs) > 0 || !slices.ContainsFunc(items, func(item *pipeline.Item) bool { return item.Results != nil }), nil
	}
	values, err := d.run.Digest(slices.Concat(mapped(items, func(item *pipeline.Item) []any { return item.ResultsOf(o.index) })...))
	setDelivered(items, o, isOriginal && receipt.Values == values)
	return len(filtered(o.resultIDs, func(id string) bool { return o.received[id] })) >= count, err
}

func (r *resend) mayRepeatRows(o *outlet, items []*pipeline.Item) bool {
	hasLeftovers := slices.Contains(slices.Collect(maps.Values(r.state.Leftovers)), o.identity.Address)
	return o.Writer.Table != nil && hasLeftovers && len(dueFor(o, items).ids) > 0
}

// requireChoices fails unless the operator has chosen for each target.
func (r *resend) requireChoices(outlets []*outlet, reason reject.Reason) error {
	var choices value.Builder
	isOpen := false
	for _, o := range outlets {
		choice := value.Get(r.choices, o.Name)
		isOpen = isOpen || choice != "skip" && choice != "send"
		choices.Set(o.Name, "CHOICE")
	}
	if !isOpen {
		return nil
	}
	return reason.New("targets", strings.Join(mapped(outlets, nameOf), ", "), "choices", value.JSON(choices.Object()))
}
