package merge

import (
	"cmp"
	"maps"
	"slices"

	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// hasPosition reports whether only a channel's own state prevents it from reading old messages again.
func hasPosition(values odb.Values) bool {
	return values["/file/after"].JSON == `"keep"` || values["/imap/after"].JSON == `"keep"` || values["/sql/mode"].JSON == `"position"` ||
		values["/amqp/queue_type"].JSON == `"stream"`
}

// readsFromStart reports whether a new channel reads messages that another one may have processed.
func readsFromStart(values odb.Values) bool {
	if hasPosition(values) {
		return values["/imap/start"].JSON != `"new"` && values["/sql/start"].JSON != `"newest"`
	}
	return values["/kafka/from"].JSON == `"oldest"` && values["/kafka/group"].JSON == ""
}

// matchReplacements turns the deletion of a channel with a position, and the creation of one that
// does the same work, into a rename.
func (m *merger) matchReplacements() {
	if m.exact || !m.in.Prune || !m.isComplete() || len(m.in.Select) > 0 {
		return
	}
	fields, answered := m.layouts.of("channel"), slices.Concat(m.in.Answers.Take, m.in.Answers.Keep, m.in.Answers.Skip)
	work := func(fingerprints map[string]string) string {
		values := odb.Values{}
		for pointer, text := range fingerprints {
			if fields.at(pointer) != nil {
				values[pointer] = odb.Value{JSON: text}
			}
		}
		return fields.workOf("channel", values)
	}
	deleted, refs := map[string]*pair{}, map[string]string{}
	for _, p := range m.pairs {
		switch {
		case p.target == nil:
		case p.source != nil:
			refs[p.key()] = idMark + p.target.id
		case hasPosition(p.target.values) && !m.shared[p.target.id] && !slices.Contains(answered, p.target.key()):
			deleted[work(p.origin.Fields)] = p
		}
	}
	for _, p := range m.pairs {
		isNew := p.source != nil && !p.source.local && p.origin == nil && p.target == nil
		if !isNew || !hasPosition(p.source.values) {
			continue
		}
		values := maps.Clone(p.source.values)
		fields.link(values, func(kind, name string) string { return cmp.Or(refs[kind+"/"+name], m.target.ref(kind, name)) })
		if old := deleted[work(fields.fingerprints(values, false))]; old != nil {
			p.origin, p.target, old.origin, old.target = old.origin, old.target, nil, nil
		}
	}
	m.pairs = slices.DeleteFunc(m.pairs, func(p *pair) bool { return p.source == nil && p.origin == nil })
}

// checkPositions names each new channel that reads old messages. It is a conflict if the merge also
// deletes a channel that may have processed them.
func (m *merger) checkPositions() {
	input := func(values odb.Values) [3]string {
		return [3]string{values["/transport"].JSON, values["/connection"].JSON, cmp.Or(values["/sql/table"].JSON, values["/amqp/queue"].JSON)}
	}
	deleted := map[[3]string]string{}
	for _, p := range m.pairs {
		if p.kind == "channel" && p.target != nil && p.name == "" {
			deleted[input(p.target.values)] = p.target.key()
		}
	}
	for _, p := range m.pairs {
		if p.kind != "channel" || p.target != nil || p.name == "" || !readsFromStart(p.values) {
			continue
		}
		other := deleted[input(p.values)]
		m.out.Risks = append(m.out.Risks, promotionapi.MergeNotice{
			Code: "reads_from_start", Item: p.key(),
			Message: p.key() + " starts without a position, so it processes existing data, including any that " + cmp.Or(other, "a deleted or reverted channel") + " has processed",
		})
		if other != "" && !p.source.local && m.answers[p.key()] != take {
			p.items[0].Action, p.items[0].Cause, p.items[0].Related = promotionapi.MergeConflict, promotionapi.CauseDuplicate, other
		}
	}
}

// addDuplicateRisks names each consumer that starts to do the same work as another, unless that is a conflict already.
func (m *merger) addDuplicateRisks() {
	work := func(kind string, values odb.Values) string {
		if values["/enabled"].JSON == "false" {
			return ""
		}
		return m.layouts.of(kind).workOf(kind, values)
	}
	var starting []*pair
	paired := make(map[*object]*pair, len(m.pairs))
	for _, p := range m.pairs {
		paired[p.target] = p
		if p.name == "" || p.target != nil && maps.Equal(p.values, p.target.values) {
			continue
		}
		if now := work(p.kind, p.values); now != "" && (p.target == nil || now != work(p.kind, p.target.values)) {
			starting = append(starting, p)
		}
	}
	if len(starting) == 0 {
		return
	}
	running := map[string]string{} // keys by work
	for _, o := range m.target.all {
		if p, before := paired[o], work(o.kind, o.values); p == nil {
			running[before] = o.key()
		} else if p.name != "" && before == work(p.kind, p.values) {
			running[before] = p.kind + "/" + p.name
		}
	}
	for _, p := range starting {
		if now := work(p.kind, p.values); running[now] == "" {
			running[now] = p.key()
		} else if len(p.items) == 0 || p.items[0].Cause != promotionapi.CauseDuplicate {
			m.out.Risks = append(m.out.Risks, promotionapi.MergeNotice{
				Code: "possible_duplicate", Item: p.key(), Message: p.key() + " has the same input and service as " + running[now] + ", so the work may be done twice",
			})
		}
	}
}
