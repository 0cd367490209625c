package merge

import (
	"maps"

	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// fieldMerge merges the fields of one pair.
type fieldMerge struct {
	*merger
	p                  *pair
	current            odb.Values        // the target's; nil for a new definition
	base, theirs, ours map[string]string // fingerprints of the origin, the source and the target
}

// mergeFields computes the values of a pair that exists after the merge.
func (m *merger) mergeFields(p *pair) {
	switch {
	case p.source == nil || p.name == "":
		return
	case p.source.local:
		p.applyLocal()
		return
	case p.target == nil && p.kind == KindPackage:
		p.values = p.source.values
		return
	case p.target != nil && !m.isSelected(p):
		return
	}
	f := fieldMerge{merger: m, p: p, current: p.values, theirs: maps.Clone(p.next.Fields), ours: p.fields.fingerprints(p.values, m.exact)}
	if p.origin != nil && p.target != nil {
		f.base = p.origin.Fields
	}
	p.values = odb.Values{}
	maps.Copy(p.values, f.current)
	for _, u := range p.fields.units(f.theirs, f.ours) {
		f.merge(u)
	}
	for pointer, v := range p.source.values { // a revert of a deletion also restores run-time fields
		if m.exact && p.target == nil && p.fields.at(pointer).Class == odb.ClassRuntime {
			p.values[pointer] = v
		}
	}
	for _, id := range m.values[p.key()] {
		_, field := splitID(id)
		pointer, value := p.fields.pointerOf(field), string(m.in.Answers.Values[id])
		if delete(p.values, pointer); value != "null" {
			p.values[pointer] = odb.Value{JSON: value}
		}
		p.add(promotionapi.MergeItem{Field: field, Op: odb.Update, Action: promotionapi.MergeCopy, Cause: promotionapi.CauseValue})
	}
}

// applyLocal replaces all but the run-time fields with those of a local document.
func (p *pair) applyLocal() {
	values := maps.Clone(p.source.values)
	for pointer, f := range p.fields {
		if f.Class == odb.ClassRuntime {
			unit{pointer}.assign(values, p.values)
		}
	}
	if p.target == nil {
		p.add(promotionapi.MergeItem{Op: odb.Create, Action: promotionapi.MergeCopy, Cause: promotionapi.CauseValue})
	} else if !maps.Equal(p.fields.fingerprints(values, false), p.fields.fingerprints(p.values, false)) {
		p.add(promotionapi.MergeItem{Op: odb.Update, Action: promotionapi.MergeCopy, Cause: promotionapi.CauseValue})
	}
	p.values, p.next = values, nil
}

func (u unit) assign(to, from odb.Values) {
	for _, pointer := range u {
		if delete(to, pointer); from[pointer].JSON != "" {
			to[pointer] = from[pointer]
		}
	}
}

func (f fieldMerge) merge(u unit) {
	p, field := f.p, f.p.fields.at(u[0])
	switch {
	case !p.fields.applies(field, p.values): // the definition has another type now
		u.assign(p.values, nil)
	case !p.fields.applies(field, p.source.values): // the target's type was retained
		f.postpone(u)
	case u.same(f.theirs, f.ours) && !u.hasPlaintext(p.source.values):
	default:
		item := f.decide(p, f.item(u), u)
		if item.Action == promotionapi.MergeCopy {
			u.assign(p.values, p.source.values)
		}
		if !isSettled(item) {
			f.postpone(u)
		}
	}
}

// postpone leaves the origin of a unit as it was.
func (f fieldMerge) postpone(u unit) {
	f.p.next.Edited = f.p.next.Edited || f.undoesEdit(f.p)
	for _, pointer := range u {
		setField(f.p.next.Fields, pointer, f.base[pointer])
	}
	if f.p.origin == nil && f.p.target != nil {
		f.p.next.Fields[u[0]] = unknown
	}
}

// item describes a difference before any answer.
func (f fieldMerge) item(u unit) promotionapi.MergeItem {
	p := f.p
	for pointer := range f.base { // a field of the unit that both sides have since removed
		if other := p.fields.at(pointer); other != nil && other.lead == u[0] && f.theirs[pointer]+f.ours[pointer] == "" {
			u = append(u, pointer)
		}
	}
	known := p.origin != nil && p.target != nil && f.base[u[0]] != unknown
	item := promotionapi.MergeItem{
		Op: odb.Update, Source: p.fields.show(u, p.source.values, f.names), Target: p.fields.show(u, f.current, f.names),
		SourceChanged: known && !u.same(f.base, f.theirs),
	}
	if p.kind != KindPackage {
		item.Field = FieldName(u[0])
	}
	site := !f.exact && p.fields.isSite(u, f.theirs, f.ours)
	switch {
	case p.target == nil || !p.fields.applies(p.fields.at(u[0]), f.current): // the target has no value to retain
		item.Op, item.Action, item.Cause = odb.Create, promotionapi.MergeCopy, promotionapi.CauseSource
		if site {
			item.Cause = promotionapi.CauseSite
		}
		return item
	case site:
		item.Action, item.Cause = promotionapi.MergeRetain, promotionapi.CauseSite
	default:
		item.Action, item.Cause = p.threeWay(known, item.SourceChanged, !u.same(f.base, f.ours) || f.discardsOwn(u) || f.undoesEdit(p))
	}
	if item.Action != promotionapi.MergeRetain && f.endsSubscription(u) {
		item.Action, item.Cause = promotionapi.MergeConflict, promotionapi.CauseSubscription
	}
	return f.reserve(p, item)
}

// discardsOwn reports whether copying a unit, such as the type, removes a field in which the
// target has a value of its own.
func (f fieldMerge) discardsOwn(u unit) bool {
	after := maps.Clone(f.p.values)
	u.assign(after, f.p.source.values)
	for pointer, own := range f.ours {
		field := f.p.fields.at(pointer)
		if own != f.base[pointer] && f.p.fields.applies(field, f.p.values) && !f.p.fields.applies(field, after) {
			return true
		}
	}
	return false
}
