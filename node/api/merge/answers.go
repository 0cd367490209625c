package merge

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

const (
	take = "take"
	keep = "keep"
	skip = "skip"

	allConflicts = "all"
	nameField    = "name" // the field of a rename's item
)

// splitID splits KIND/NAME/FIELD into KIND/NAME and FIELD.
func splitID(id string) (key, field string) {
	if parts := strings.SplitN(id, "/", 3); len(parts) == 3 {
		return parts[0] + "/" + parts[1], parts[2]
	}
	return id, ""
}

// readAnswers indexes the answers and the selection. A misspelled one is an error, because the merge
// would copy what it was meant to retain. One that names something without a difference is not.
func (m *merger) readAnswers() {
	known := make(map[string]layout, len(m.pairs))
	for _, p := range m.pairs {
		known[p.key()] = p.fields
	}
	check := func(id string, valid func(l layout, field string) bool) {
		if key, field := splitID(id); known[key] == nil || strings.HasSuffix(id, "/") || !valid(known[key], field) {
			m.fail(codeUnknownItem, id, "%.200q is not part of this merge; use KIND/NAME or KIND/NAME/FIELD as the plan shows it", id)
		}
	}
	m.answers, m.values, m.selected = map[string]string{}, map[string][]string{}, map[string]bool{}
	for i, ids := range [][]string{m.in.Answers.Take, m.in.Answers.Keep, m.in.Answers.Skip} {
		answer := []string{take, keep, skip}[i]
		for _, id := range ids {
			id = odb.CleanName(id)
			if key, field := splitID(id); strings.Contains(field, "/") && !known[key].has(field) && known[key].has(FieldName(field)) {
				id = key + "/" + FieldName(field) // a JSON pointer, as diffs show it
			}
			if id != allConflicts && id != sourceItem {
				check(id, func(l layout, field string) bool { return field == "" || field == nameField || l.has(field) })
			}
			if other := m.answers[id]; other != "" && other != answer {
				m.fail("invalid", id, "%s has the answers %s and %s; choose one", id, other, answer)
			}
			m.answers[id] = answer
		}
	}
	for _, id := range slices.Sorted(maps.Keys(m.in.Answers.Values)) {
		check(id, func(l layout, field string) bool {
			f := l.at(l.pointerOf(field))
			return f != nil && f.Class != odb.ClassRuntime && !strings.HasPrefix(id, KindPackage+"/") && json.Valid(m.in.Answers.Values[id])
		})
		key, _ := splitID(id)
		m.values[key] = append(m.values[key], id)
	}
	for _, key := range m.in.Select {
		check(key, func(_ layout, field string) bool { return field == "" })
		m.selected[key] = true
	}
}

func (m *merger) isSelected(p *pair) bool { return len(m.selected) == 0 || m.selected[p.key()] }

// answerTo returns the most specific answer to an item, which may be named by any field of its unit.
func (m *merger) answerTo(p *pair, item promotionapi.MergeItem, u unit) string {
	if len(m.answers) == 0 {
		return ""
	}
	fields := []string{item.Field}
	for _, pointer := range slices.Sorted(slices.Values(u)) {
		fields = append(fields, FieldName(pointer))
	}
	for field := item.Field; strings.Contains(field, "."); {
		field = field[:strings.LastIndexByte(field, '.')]
		fields = append(fields, field)
	}
	for _, field := range fields {
		if answer := m.answers[p.key()+"/"+field]; answer != "" {
			return answer
		}
	}
	// Settling a conflict must not also copy the source's address or end a subscription.
	if answer := m.answers[p.key()]; answer != "" && (answer != take || item.Cause != promotionapi.CauseSite) {
		return answer
	}
	if answer := m.answers[allConflicts]; item.Action == promotionapi.MergeConflict && (answer != take || item.Cause != promotionapi.CauseSubscription) {
		return answer
	}
	return ""
}

// decide completes an item, applies its answer and adds it to the plan.
func (m *merger) decide(p *pair, item promotionapi.MergeItem, u unit) promotionapi.MergeItem {
	switch item.Answer = m.answerTo(p, item, u); item.Answer {
	case take:
		item.Action = promotionapi.MergeCopy
	case keep, skip:
		item.Action = promotionapi.MergeRetain
	}
	p.add(item)
	return item
}

func (p *pair) add(item promotionapi.MergeItem) {
	item.ID, item.Kind, item.Name = p.key(), p.kind, p.label
	if item.Field != "" {
		item.ID += "/" + item.Field
	}
	if p.target != nil || p.origin != nil {
		item.TargetID = p.id
	}
	p.items = append(p.items, item)
}

// isSettled reports whether the origin advances to the source's value, so that the next merge
// does not offer it again.
func isSettled(item promotionapi.MergeItem) bool {
	if item.Answer != "" {
		return item.Answer != skip
	}
	return item.Action == promotionapi.MergeCopy || item.Cause == promotionapi.CauseTarget || item.Cause == promotionapi.CauseSite
}
