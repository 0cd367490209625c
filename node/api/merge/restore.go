package merge

import (
	"slices"

	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// RestoreKey is the entry of [projectapi.ProjectSource.Definitions] whose ID identifies the source's latest
// restore from a backup. It is also Related in the conflict that such a restore causes.
const RestoreKey = "restore"

func (m *merger) restoreID() string { return m.in.Source.Definitions[RestoreKey].ID }

// checkRestore adds a conflict if the merge changes something that the source last sent before it
// was restored. Revisions cannot show that, because a restored source uses their numbers again.
func (m *merger) checkRestore() {
	if m.restoreID() == "" || len(m.out.Items) > 0 { // checkAge has added the conflict
		return
	}
	offered := func(item promotionapi.MergeItem) bool {
		return item.Action == promotionapi.MergeCopy || item.Answer == skip
	}
	if !slices.ContainsFunc(m.pairs, func(p *pair) bool {
		return p.origin != nil && p.origin.Restore != m.restoreID() && slices.ContainsFunc(p.items, offered)
	}) {
		return
	}
	m.addSourceConflict(promotionapi.MergeItem{Related: RestoreKey})
}

// addSourceConflict completes and adds the item that only the answer "source" settles.
func (m *merger) addSourceConflict(item promotionapi.MergeItem) {
	item.ID, item.Kind, item.Name = sourceItem, sourceItem, m.in.Source.Name
	item.Op, item.Action, item.Cause = odb.Update, promotionapi.MergeConflict, promotionapi.CauseOlder
	if m.answers[sourceItem] == take {
		item.Action, item.Answer = promotionapi.MergeCopy, take
	}
	m.out.Items = append(m.out.Items, item)
}
