package merge

import (
	"cmp"
	"maps"
	"slices"

	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// decideExistence decides whether a pair exists after the merge, and under which name. Services
// follow their code instead; see [merger.mergeServices].
func (m *merger) decideExistence(p *pair) {
	switch {
	case p.kind == kindService:
	case p.source != nil && p.source.local:
		p.name = cmp.Or(p.name, p.label)
	case !m.isSelected(p):
	case p.source == nil:
		m.decideDeletion(p)
	case p.target == nil:
		m.decideCreation(p)
	default:
		m.decideName(p)
	}
}

// newOrigin returns the origin of a pair if all of the source is accepted.
func (m *merger) newOrigin(p *pair) *Origin {
	o := &Origin{
		Key: Key{m.in.Source.ID, p.id}, Kind: p.kind, Name: p.label, SourceID: p.source.identity.ID, SourceRevision: p.source.identity.Revision,
		Fields: p.fields.fingerprints(p.source.values, m.exact), Edited: p.source.identity.Edited, Restore: m.restoreID(),
	}
	o.Adopted = p.target != nil && (p.origin == nil || p.origin.Adopted || p.origin.ID != p.id)
	if p.origin != nil {
		o.SourceID = cmp.Or(o.SourceID, p.origin.SourceID)
	}
	return o
}

// threeWay returns the action and cause of a difference between the source and the target.
func (p *pair) threeWay(known, sourceChanged, targetChanged bool) (action, cause string) {
	switch {
	case !known && p.source.identity.Dependency:
		return promotionapi.MergeRetain, promotionapi.CauseDependency
	case !known:
		return promotionapi.MergeConflict, promotionapi.CauseNoOrigin
	case !sourceChanged:
		return promotionapi.MergeRetain, promotionapi.CauseTarget
	case targetChanged:
		return promotionapi.MergeConflict, promotionapi.CauseBoth
	}
	return promotionapi.MergeCopy, promotionapi.CauseSource
}

// undoesEdit reports whether a pair was last promoted with edits from a project folder, and now
// comes directly from the cluster. What looks like a change in the source may be the lack of those edits.
func (m *merger) undoesEdit(p *pair) bool {
	return p.origin != nil && p.origin.Edited && !m.in.FromFolder
}

// reserve retains an item of a definition that changes only on request.
func (m *merger) reserve(p *pair, item promotionapi.MergeItem) promotionapi.MergeItem {
	switch {
	case m.exact:
	case p.fields.isSetting():
		item.Action, item.Cause = promotionapi.MergeRetain, promotionapi.CauseSetting
	case p.target != nil && m.protected[p.target.key()] != "":
		item.Action, item.Related = promotionapi.MergeRetain, m.protected[p.target.key()]
		if item.Cause != promotionapi.CauseSite {
			item.Cause = promotionapi.CauseProtected
		}
	}
	return item
}

// differs reports whether values differ from the pair's origin in a portable field.
func (m *merger) differs(p *pair, values odb.Values) bool {
	now := p.fields.fingerprints(values, m.exact)
	return slices.ContainsFunc(p.fields.units(p.origin.Fields, now), func(u unit) bool {
		return !u.same(p.origin.Fields, now) && (m.exact || !p.fields.isSite(u, p.origin.Fields, now))
	})
}

func (m *merger) decideCreation(p *pair) {
	item := promotionapi.MergeItem{Op: odb.Create, Action: promotionapi.MergeCopy, Cause: promotionapi.CauseSource}
	if p.origin != nil {
		item.Action, item.Cause = p.threeWay(true, m.differs(p, p.source.values), true)
	} else if m.in.Untracked {
		item.Action, item.Cause = promotionapi.MergeConflict, promotionapi.CauseNoOrigin
	}
	if p.kind == KindPackage {
		item.Source = p.fields.show(unit{"/hash"}, p.source.values, nil)
	}
	item = m.decide(p, m.reserve(p, item), nil)
	// An untracked creation is planned before its answer, to show its fields, risks and duplicates.
	if item.Action == promotionapi.MergeCopy || item.Action == promotionapi.MergeConflict && m.in.Untracked {
		p.name = p.label
	}
	if p.name != "" || isSettled(item) {
		p.next = m.newOrigin(p)
		p.next.Declined = p.name == "" && (p.origin == nil || p.origin.Declined)
	}
}

func (m *merger) decideName(p *pair) {
	p.next = m.newOrigin(p)
	if p.name == p.label {
		return
	}
	base := p.name
	if p.origin != nil {
		base = p.origin.Name
	}
	item := promotionapi.MergeItem{Op: odb.Rename, Field: nameField, Source: encode(p.label), Target: encode(p.name)}
	if p.renamedHere && m.answers[p.key()+"/"+nameField] == "" { // taking a hotfix does not undo the rename
		item.Action, item.Cause = promotionapi.MergeRetain, promotionapi.CauseTarget
		p.add(item)
		return
	}
	item.Action, item.Cause = p.threeWay(p.origin != nil, p.label != base, p.name != base || m.undoesEdit(p))
	item = m.decide(p, m.reserve(p, item), nil)
	if item.Action == promotionapi.MergeCopy {
		p.name = p.label
	}
	if !isSettled(item) {
		p.next.Name, p.next.Edited = base, p.next.Edited || m.undoesEdit(p)
	}
}

// isComplete reports whether the source has deleted whatever the project lacks.
func (m *merger) isComplete() bool { return m.exact || m.in.Source.ID != "" && !m.in.Source.Partial }

func (m *merger) decideDeletion(p *pair) {
	if !m.isComplete() {
		return
	}
	if p.target == nil {
		p.next = nil
		return
	}
	hasState := slices.ContainsFunc(slices.Collect(maps.Keys(p.values)), func(pointer string) bool { return p.fields.at(pointer).Class == odb.ClassRuntime })
	item := promotionapi.MergeItem{Op: odb.Delete, Action: promotionapi.MergeConflict}
	switch {
	case !m.in.Prune:
		item.Action, item.Cause = promotionapi.MergeRetain, promotionapi.CauseNotPruned
	case hasState:
		item.Cause = promotionapi.CauseSubscription
	case m.shared[p.id]:
		item.Cause = promotionapi.CauseShared
	case p.origin.Adopted:
		item.Cause = promotionapi.CauseNoOrigin
	case p.name != p.origin.Name, m.differs(p, p.values), m.undoesEdit(p):
		item.Cause = promotionapi.CauseBoth
	default:
		item.Action, item.Cause = promotionapi.MergeCopy, promotionapi.CauseSource
	}
	item = m.decide(p, m.reserve(p, item), nil)
	if item.Action == promotionapi.MergeCopy {
		p.name = ""
	}
	if isSettled(item) {
		p.next = nil
	}
}
